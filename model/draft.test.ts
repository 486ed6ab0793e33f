import { expect, test } from 'vitest';
import { draft, isFinished } from './draft.js';

test('a draft keeps its fields, and a list of finished entries omits it', () => {
  const entries = [{ id: 'old' }, draft({ id: 'new' })];
  expect(entries.map(({ id }) => id)).toEqual(['old', 'new']);
  expect(entries.filter(isFinished)).toEqual([{ id: 'old' }]);
});
