/** Hashing and rehashing for the segments of the visited set (see visited.ts). */

import { LEVEL_SHIFT, STATE_MASK } from '../space/layout.js';

/**
 * The number of distinct 32-bit hashes. Dividing a hash by this number gives its relative position
 * in the hash table.
 */
export const HASH_RANGE = 2 ** 32;

/**
 * One part of the visited set's hash table. It holds the states whose hashes have `prefix` as their
 * top `depth` bits.
 */
export interface Segment {
  readonly data: Uint32Array;
  /** The number of hash-table slots in this segment, excluding the overflow slots at the end. */
  readonly slots: number;
  readonly depth: number;
  readonly prefix: number;
  count: number;
}

/**
 * Copies the two-word states whose hashes belong to this hash-table segment from `source` into the
 * segment. If `tag` is not 0, copies only the states with that tag (breadth-first level plus one).
 * Returns the number of states copied, or -1 if they do not fit. The source is in hash order, so
 * the copy is one sequential pass.
 */
export function rehashTwoWordStates(
  source: Uint32Array,
  { data, slots, depth, prefix }: Segment,
  tag: number,
): number {
  const scale = (slots * 2 ** depth) / HASH_RANGE;
  const firstSlot = prefix * slots;
  const shift = 31 - depth;
  let count = 0;
  for (let offset = 0; offset < source.length; offset += 2) {
    const lastWord = source[offset + 1]!;
    const storedTag = lastWord >>> LEVEL_SHIFT;
    if (storedTag === 0 || (tag !== 0 && storedTag !== tag)) continue;
    const hash = hashPair(source[offset]!, lastWord);
    if ((hash >>> 1) >>> shift !== prefix) continue;
    let target = (((hash >>> 0) * scale - firstSlot) | 0) * 2 + 1;
    while (target < data.length && data[target] !== 0) target += 2;
    if (target >= data.length) return -1;
    data[target - 1] = source[offset]!;
    data[target] = lastWord;
    count++;
  }
  return count;
}

export function rehashWideStates(
  source: Uint32Array,
  { data, slots, depth, prefix }: Segment,
  tag: number,
  words: number,
): number {
  const scale = (slots * 2 ** depth) / HASH_RANGE;
  let count = 0;
  for (let offset = 0; offset < source.length; offset += words) {
    const storedTag = source[offset + words - 1]! >>> LEVEL_SHIFT;
    if (storedTag === 0 || (tag !== 0 && storedTag !== tag)) continue;
    const hash = hashOf(source, offset, words);
    if ((hash >>> 1) >>> (31 - depth) !== prefix) continue;
    let target = (((hash >>> 0) * scale - prefix * slots) | 0) * words;
    while (target < data.length && data[target + words - 1] !== 0) target += words;
    if (target >= data.length) return -1;
    for (let word = 0; word < words; word++) data[target + word] = source[offset + word]!;
    count++;
  }
  return count;
}

/**
 * Hashes a two-word state, ignoring the top bits that store its search level. The upper bits of the
 * hash depend on all bits of the state.
 */
export function hashPair(firstWord: number, secondWord: number): number {
  let hash = Math.imul(firstWord ^ (firstWord >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13) ^ (secondWord & STATE_MASK), 0xc2b2ae35);
  hash = Math.imul(hash ^ (hash >>> 16), 0x9e3779b1);
  return hash ^ (hash >>> 15);
}

/** Returns the hash of the packed state at `offset`. */
export function hashOf(keys: Uint32Array, offset: number, words: number): number {
  if (words === 2) return hashPair(keys[offset]!, keys[offset + 1]!);
  let hash = keys[offset]!;
  for (let word = 1; word < words; word++)
    hash = hashPair(
      hash,
      word === words - 1 ? keys[offset + word]! : foldHighBits(keys[offset + word]!, word),
    );
  return hash;
}

/**
 * Mixes a word's top eight bits into its lower bits. `hashPair` masks out the top bits of its
 * second argument, so they would otherwise not affect the hash.
 */
const foldHighBits = (word: number, wordIndex: number): number =>
  word ^ Math.imul(word >>> LEVEL_SHIFT, 0x9e3779b1 + wordIndex);
