import { describe, expect, it } from 'vitest';
import { below, randomNumbers, randomSequence } from './random.js';

describe('random numbers', () => {
  it('a seed that somebody wrote down gives what it always gave (first numbers, computed apart from this code)', () => {
    const three = (next: () => number): number[] => [next(), next(), next()];
    expect(three(randomNumbers(1, 1))).toEqual([4097991310, 174395833, 9652337]);
    expect(three(randomNumbers(7, 2 ** 32 + 5))).toEqual([3911909930, 1631866849, 2152831053]);
    expect(three(randomSequence(1))).toEqual([2693262067, 11749833, 2265367787]);
    expect(three(randomSequence(2 ** 31 - 1))).toEqual([1842962257, 546041740, 1654754255]);
  });

  it.each([
    ['a stream', randomNumbers(1, 1)],
    ['the sequence', randomSequence(1)],
  ])('%s is spread evenly (10,000 numbers below 10)', (_, next) => {
    const tens = Array.from({ length: 10 }, () => 0);
    for (let i = 0; i < 10_000; i++) tens[below(next, 10)]!++;
    for (const times of tens) expect(Math.abs(times - 1000)).toBeLessThan(150);
  });

  it('begins anew in each stream of a seed', () => {
    const firsts = Array.from({ length: 1000 }, (_, stream) => randomNumbers(1, stream)());
    expect(new Set(firsts).size).toBeGreaterThan(995);
  });
});
