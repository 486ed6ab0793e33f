import { expect, it } from 'vitest';
import { replaceTables } from './page.js';

const tables = { a: ['| new |'] };

it('replaces a marked table, and keeps the prose and other tables', () => {
  const pageWith = (rows: string): string => `Text.\n\n<!-- table:a -->\n\n${rows}\n\n| other |\n`;
  expect(replaceTables(pageWith('| old |\n| rows |'), tables)).toBe(pageWith('| new |'));
});

it.each([
  ['a missing', 'Text.\n'],
  ['an unknown', '<!-- table:a -->\n<!-- table:b -->\n'],
])('rejects a page with %s marker', (_, page) => {
  expect(() => replaceTables(page, tables)).toThrow('<!-- table:NAME -->');
});
