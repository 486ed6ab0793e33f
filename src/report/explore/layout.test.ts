import { expect, it } from 'vitest';
import { listLines, mutantLines } from './layout.js';

it('wraps a list at 80 columns without splitting an item', () => {
  const items = ['receive prepare (19,244)', 'receive accept (21,345)', 'restart (4,386)'];
  expect(listLines('acceptors: ', items)).toEqual([
    '          acceptors: receive prepare (19,244), receive accept (21,345),',
    '            restart (4,386)',
  ]);
});

it.each([
  ['legitimate', 'Variant:  title'],
  ['acceptor', 'Bug:      title'],
])('labels a mutant of role %s that breaks only an invariant', (role, line) => {
  expect(mutantLines({ title: 'title', breaks: 'invariant', role })).toEqual([line]);
});
