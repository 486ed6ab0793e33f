import { expect, test } from 'vitest';
import { type CheckStep, withNotes } from './last-actions.js';

const prepare = (ballot: number) => ({ type: 'prepare', ballot });
const sending = (ballot: number, at: string, node = 'n1'): CheckStep => ({
  node,
  out: [{ to: 'n2', message: prepare(ballot), at }],
});
const LAST = { do: 'deliver', from: 'n1', to: 'n2', message: prepare(900) } as const;

test.each([
  ['its own line', [sending(1, 'a.py:1'), sending(900, 'a.py:2')], 'a.py:2'],
  ['the line of its kind', [sending(1, 'a.py:1'), sending(2, 'a.py:1')], 'a.py:1'],
  ['no line if its kind has two', [sending(1, 'a.py:1'), sending(2, 'a.py:2')], undefined],
  ["no other node's line", [sending(1, 'a.py:1', 'n3')], undefined],
])('the last message of a stall gets %s', (_, steps, line) => {
  expect(withNotes(LAST, steps).at).toBe(line);
});

test.each([
  [['a.py:1', undefined, 'a.py:1'], ['a.py:1']],
  [['a.py:1', 'a.py:2'], undefined],
])('after timers from %j, the last one is from %j', (lines, setAt) => {
  const steps = lines.map((line, index) => ({
    timer: `sleep-${index}`,
    ...(line && { setAt: [line] }),
  }));
  expect(withNotes({ do: 'fire', node: 'n1', timer: 'sleep-99' }, steps).setAt).toEqual(setAt);
});
