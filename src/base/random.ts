/**
 * Random numbers that can be had again: whole numbers below 2^32, the same for the same seed.
 * Users write seeds down (`explore --random`, schedules, learning): what a seed gave once it must always give, so neither sequence may change.
 */
export type RandomNumbers = () => number;

/** One of many sequences of a seed, each a stream of its own: sfc32, a small fast generator of good quality (Doty-Humphrey, PractRand). */
export function randomNumbers(seed: number, stream: number): RandomNumbers {
  let [a, b, c, counter] = [seed | 0, stream | 0, Math.floor(stream / 2 ** 32) | 0, 1];
  const next = (): number => {
    const result = (a + b + counter++) | 0;
    [a, b, c] = [b ^ (b >>> 9), (c + (c << 3)) | 0, (((c << 21) | (c >>> 11)) + result) | 0];
    return result >>> 0;
  };
  // The first numbers of similar seeds are similar.
  for (let i = 0; i < 15; i++) next();
  return next;
}

/** The only sequence of a seed: mulberry32, for whoever needs one and no more. */
export function randomSequence(seed: number): RandomNumbers {
  let state = seed | 0;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return (mixed ^ (mixed >>> 14)) >>> 0;
  };
}

/** The next number as one from 0 to `count`, without `count`. */
export const below = (next: RandomNumbers, count: number): number =>
  Math.floor((next() / 2 ** 32) * count);
