import { describe, expect, it } from 'vitest';
import { stateChangeLines, stateLines, toJsonValue } from './state-text.js';

const message = (ballot: number) => ({ ballot, type: 'prepare' });

describe('the changes between two states', () => {
  it.each([
    ['equal states', { a: 1, b: 2 }, { b: 2, a: 1 }, []],
    ['a primitive state', 1, 2, ['state: 1 -> 2']],
    ['a nested field', { a: { b: 1, c: 1 } }, { a: { b: 1, c: '1' } }, ['a.c: 1 -> "1"']],
    ['new and removed keys', { a: 1 }, { 'b c': null }, ['a is removed', '["b c"] = null']],
    ['an item by index', { a: [message(1), 0] }, { a: [message(2), 0] }, ['a[0].ballot: 1 -> 2']],
    ['one of several equal items', [0, 1, 0], [1, 1, 0], ['state[0]: 0 -> 1']],
    ['a swap', [0, 1], [1, 0], ['state[0]: 0 -> 1', 'state[1]: 1 -> 0']],
    ['a short list', { a: [1] }, { a: [1, 1] }, ['a: [1] -> [1, 1]']],
    [
      'a sorted set whose other items shift',
      { sent: [1, 2, 3].map(message) },
      { sent: [2, 3, 4].map(message) },
      ['sent: removed {type: "prepare", ballot: 1}', 'sent: added {type: "prepare", ballot: 4}'],
    ],
    [
      'a duplicate in a multiset',
      { sent: [1, 2].map(message) },
      { sent: [1, 1, 2].map(message) },
      ['sent: added {type: "prepare", ballot: 1}'],
    ],
  ])('%s', (_, before, after, expected) => {
    expect(stateChangeLines(before, after)).toEqual(expected);
  });
});

it('shows a state with one line per field, and splits long fields', () => {
  expect(stateLines({ round: 0, sent: [1, 2, 3].map(message) })).toEqual([
    'round = 0',
    ...[1, 2, 3].map((ballot) => `sent[${ballot - 1}] = {type: "prepare", ballot: ${ballot}}`),
  ]);
});

it('turns only values that JSON cannot express into text', () => {
  const cycle: unknown[] = [];
  cycle.push(cycle);
  expect(toJsonValue({ a: [1], b: undefined })).toEqual({ a: [1] });
  for (const value of [1n, NaN, new Set([1]), cycle, undefined])
    expect(toJsonValue(value)).toBeTypeOf('string');
});
