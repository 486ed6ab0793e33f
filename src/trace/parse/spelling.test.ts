import { expect, test } from 'vitest';
import { didYouMean, findClosestWord } from './spelling.js';

test.each([
  ['balot', 'ballot'],
  ['blalot', 'ballot'],
  ['Ballot', 'ballot'],
  ['vlaue', 'value'],
  ['a', 'at'],
  ['value2', 'value'],
  ['completely different', undefined],
  ['xyz', undefined],
  ['', undefined],
])('the closest word to %j is %j', (word, suggestion) => {
  expect(findClosestWord(word, ['at', 'ballot', 'value'])).toBe(suggestion);
});

test('handles a 1 MB word and a non-string without suggesting anything', () => {
  expect(findClosestWord('x'.repeat(1e6), ['at', 'ballot'])).toBeUndefined();
  expect(didYouMean(7, ['at'], 'otherwise')).toBe('otherwise');
});
