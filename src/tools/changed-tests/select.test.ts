import { expect, test } from 'vitest';
import { selectTests } from './select.js';

const TESTS = ['a/map.test.ts', 'a/map.slow.test.ts', 'a/big-map.test.ts', 'b/c/map.test.ts'];

test.each(['a/map.ts', 'a/map.mjs'])('selects the tests named after %s, of any kind', (file) => {
  expect(selectTests(file, '', TESTS)).toEqual(['a/map.test.ts', 'a/map.slow.test.ts']);
});

test('selects only itself for a test file', () => {
  expect(selectTests('a/map.test.ts', 'big-map.test.ts', TESTS)).toEqual(['a/map.test.ts']);
});

test.each([
  ['map.test.ts', ['b/c/map.test.ts']],
  ['a/map.test.ts', ['a/map.test.ts']],
  ['../../a/map.test.ts', ['a/map.test.ts']],
  ['absent.test.ts', []],
])('resolves a mention of %s to the nearest match', (name, expected) => {
  expect(selectTests('b/c/cache.ts', `// See ${name}.`, TESTS)).toEqual(expected);
});
