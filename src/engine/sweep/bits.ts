/** Many bits at a time, between any two places in arrays of words: 32 states of a sheet move with one operation. */
import { lowestBit } from '../space/inputs.js';

/** A single bit. */
export const ONE: Uint32Array = Uint32Array.of(1);

/** The numbers of the bits that are set, in ascending order. */
export function numbersIn(bits: Uint32Array): number[] {
  const numbers: number[] = [];
  for (let word = 0; word < bits.length; word++)
    for (let rest = bits[word]!; rest !== 0; rest &= rest - 1)
      numbers.push(word * 32 + lowestBit(rest));
  return numbers;
}

/** Copies `count` bits from number `from` on into the words of `to`, and zeros after them up to a whole word. `bits` has a word more than they need. */
export function readBits(bits: Uint32Array, from: number, count: number, to: Uint32Array): void {
  const shift = from & 31;
  const words = (count + 31) >>> 5;
  for (let at = 0, word = from >>> 5; at < words; at++, word++)
    to[at] = (bits[word]! >>> shift) | ((bits[word + 1]! << 1) << (31 - shift));
  if ((count & 31) !== 0) to[words - 1]! &= ~(-1 << (count & 31));
}

/** Sets those bits from number `to` on that are set in the first `words` words of `set`. */
export function setBits(bits: Uint32Array, to: number, set: Uint32Array, words: number): void {
  const shift = to & 31;
  let word = to >>> 5;
  let carry = 0;
  for (let at = 0; at < words; at++, word++) {
    const here = set[at]!;
    const wanted = (here << shift) | carry;
    // Many words are empty, and their memory need not be touched.
    if (wanted !== 0) bits[word]! |= wanted;
    carry = (here >>> 1) >>> (31 - shift);
  }
  if (carry !== 0) bits[word]! |= carry;
}

/** The same, while others do it too. */
export function setBitsTogether(
  bits: Uint32Array,
  to: number,
  set: Uint32Array,
  words: number,
): void {
  const shift = to & 31;
  let word = to >>> 5;
  let carry = 0;
  for (let at = 0; at <= words; at++, word++) {
    const here = at < words ? set[at]! : 0;
    const wanted = (here << shift) | carry;
    // A bit that is set stays so.
    if (wanted !== 0 && (wanted & ~bits[word]!) !== 0) Atomics.or(bits, word, wanted);
    carry = (here >>> 1) >>> (31 - shift);
  }
}
