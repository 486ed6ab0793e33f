import { describe, expect, it } from 'vitest';
import { randomBelow, randomNumbers, randomSequence } from './random.js';

describe('random numbers', () => {
  it('recorded seeds keep producing the same numbers (expected values computed independently)', () => {
    const firstThree = (nextRandom: () => number): number[] => [
      nextRandom(),
      nextRandom(),
      nextRandom(),
    ];
    expect(firstThree(randomNumbers(1, 1))).toEqual([4097991310, 174395833, 9652337]);
    expect(firstThree(randomNumbers(7, 2 ** 32 + 5))).toEqual([3911909930, 1631866849, 2152831053]);
    expect(firstThree(randomSequence(1))).toEqual([2693262067, 11749833, 2265367787]);
    expect(firstThree(randomSequence(2 ** 31 - 1))).toEqual([1842962257, 546041740, 1654754255]);
  });

  it.each([
    ['a stream', randomNumbers(1, 1)],
    ['the sequence', randomSequence(1)],
  ])('%s is uniformly distributed (10,000 numbers below 10)', (_, nextRandom) => {
    const histogram = Array.from({ length: 10 }, () => 0);
    for (let i = 0; i < 10_000; i++) histogram[randomBelow(nextRandom, 10)]!++;
    for (const frequency of histogram) expect(Math.abs(frequency - 1000)).toBeLessThan(150);
  });

  it('different streams of one seed start with different numbers', () => {
    const firstNumbers = Array.from({ length: 1000 }, (_, stream) => randomNumbers(1, stream)());
    expect(new Set(firstNumbers).size).toBeGreaterThan(995);
  });
});
