import { expect, it } from 'vitest';
import { listChanges } from './json-changes.js';

it('names the entries that a truncation removes, and not those that stay', () => {
  expect(listChanges('log', [{ op: 'x' }, 'y'], [{ op: 'x' }])).toEqual([
    { path: 'log[1]', before: 'y', after: undefined },
  ]);
});

it('notices the removal of a key that objects also inherit', () => {
  expect(listChanges('store', { constructor: 1 }, {})).toEqual([
    { path: 'store.constructor', before: 1, after: undefined },
  ]);
});
