/**
 * Word-wise operations on bitsets at arbitrary bit offsets. They let the engine process 32 states
 * at a time when it stores one state per bit.
 */

import { lowestBit } from '../space/inputs.js';

/** A bitset with only bit 0 set. */
export const SINGLE_BIT: Uint32Array = Uint32Array.of(1);

/** Returns the indices of the set bits, in ascending order. */
export function setBitIndices(bits: Uint32Array): number[] {
  const indices: number[] = [];
  for (let word = 0; word < bits.length; word++)
    for (let remainingBits = bits[word]!; remainingBits !== 0; remainingBits &= remainingBits - 1)
      indices.push(word * 32 + lowestBit(remainingBits));
  return indices;
}

/**
 * Copies `count` bits, starting at `firstBit`, into `target`, and pads the last word with zeros.
 * `bits` must have one spare word at the end.
 */
export function readBits(
  bits: Uint32Array,
  firstBit: number,
  count: number,
  target: Uint32Array,
): void {
  const shift = firstBit & 31;
  const words = (count + 31) >>> 5;
  for (let index = 0, word = firstBit >>> 5; index < words; index++, word++)
    target[index] = (bits[word]! >>> shift) | ((bits[word + 1]! << 1) << (31 - shift));
  if ((count & 31) !== 0) target[words - 1]! &= ~(-1 << (count & 31));
}

/** ORs the first `words` words of `source` into `bits`, starting at `firstBit`. */
export function setBits(
  bits: Uint32Array,
  firstBit: number,
  source: Uint32Array,
  words: number,
): void {
  const shift = firstBit & 31;
  let word = firstBit >>> 5;
  let carry = 0;
  for (let index = 0; index < words; index++, word++) {
    const sourceWord = source[index]!;
    const shiftedBits = (sourceWord << shift) | carry;
    // Skip the write if there are no bits to add, so that unused memory pages are never touched.
    if (shiftedBits !== 0) bits[word]! |= shiftedBits;
    carry = (sourceWord >>> 1) >>> (31 - shift);
  }
  if (carry !== 0) bits[word]! |= carry;
}

/** Like `setBits`, but safe while other threads write to the same bitset. */
export function setBitsAtomically(
  bits: Uint32Array,
  firstBit: number,
  source: Uint32Array,
  words: number,
): void {
  const shift = firstBit & 31;
  let word = firstBit >>> 5;
  let carry = 0;
  for (let index = 0; index <= words; index++, word++) {
    const sourceWord = index < words ? source[index]! : 0;
    const shiftedBits = (sourceWord << shift) | carry;
    // Bits are never cleared, so the atomic write is needed only if it adds a bit.
    if (shiftedBits !== 0 && (shiftedBits & ~bits[word]!) !== 0)
      Atomics.or(bits, word, shiftedBits);
    carry = (sourceWord >>> 1) >>> (31 - shift);
  }
}
