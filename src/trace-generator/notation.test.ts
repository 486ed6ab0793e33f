import { expect, test } from 'vitest';
import { eventOf, eventsOf } from './notation.js';

test.each([
  ['synod', 'promise', '2', { ballot: 2, votes: [] }],
  ['synod', 'promise', 'ballot=2', { ballot: 2 }],
  ['multi', 'promise', '2 1:x@3', { ballot: 2, votes: [{ ballot: 1, slot: 3, value: 'x' }] }],
  ['multi', 'accept', '2 null', { ballot: 2, slot: 1, value: null }],
  ['multi', 'applied', '2 x ops=[a,"b"]', { slot: 2, value: 'x', ops: ['a', 'b'] }],
  ['whole-log', 'promise', '2 n1', { ballot: 2, to: 'n1' }],
] as const)('in %s, parses %s %s', (profile, kind, words, fields) =>
  expect(eventsOf(profile, `a,b ${kind} ${words};\n`)).toEqual(
    ['a', 'b'].map((at) => ({ at, kind, ...fields })),
  ),
);

test('refuses a word that has no field', () =>
  expect(() => eventOf('synod', 'a prepare 1 x')).toThrow('"x" needs a field name'));
