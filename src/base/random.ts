/**
 * A seeded generator of unsigned 32-bit integers. Users record seeds (`explore --random`,
 * schedules, learning), so the sequences in this file must never change.
 */
export type RandomNumbers = () => number;

/**
 * Creates the generator for one of a seed's many independent streams. It uses sfc32 (Doty-Humphrey,
 * PractRand).
 */
export function randomNumbers(seed: number, stream: number): RandomNumbers {
  let [a, b, c, counter] = [seed | 0, stream | 0, Math.floor(stream / 2 ** 32) | 0, 1];
  const nextRandom = (): number => {
    const result = (a + b + counter++) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (((c << 21) | (c >>> 11)) + result) | 0;
    return result >>> 0;
  };
  // Discard the first outputs, which are correlated for similar seeds.
  for (let i = 0; i < 15; i++) nextRandom();
  return nextRandom;
}

/** Creates a generator with a single stream per seed. It uses mulberry32. */
export function randomSequence(seed: number): RandomNumbers {
  let state = seed | 0;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixedBits = Math.imul(state ^ (state >>> 15), state | 1);
    mixedBits ^= mixedBits + Math.imul(mixedBits ^ (mixedBits >>> 7), mixedBits | 61);
    return (mixedBits ^ (mixedBits >>> 14)) >>> 0;
  };
}

/** Returns a random integer from 0 to `count - 1`. */
export const randomBelow = (nextRandom: RandomNumbers, count: number): number =>
  Math.floor((nextRandom() / 2 ** 32) * count);

export function shuffled<T>(nextRandom: RandomNumbers, items: readonly T[]): T[] {
  const remaining = [...items];
  return items.map(() => remaining.splice(randomBelow(nextRandom, remaining.length), 1)[0]!);
}
