/**
 * Identifies plain-data states by two 32-bit words. fingerprint.test.ts compares the hash with
 * `canonicalText`, which defines equality.
 *
 * With `keepsKeyOrder`, equal objects must also list the same keys in the same order. That includes
 * the key of an `undefined` field, because it keeps its position when a later step assigns to it.
 */

import { canonicalText, isPlainObject, orderedText } from './plain-data.js';

export interface Fingerprinter {
  /** The result of the latest call. */
  readonly words: Int32Array;
  /** Reads the whole state, and makes it the base for later calls of `fingerprint`. */
  setBase(state: unknown): void;
  /** Skips the objects that `state` shares with the base, which must not have been modified. */
  fingerprint(state: unknown): void;
}

/** Numbers the distinct states, so that no two states have the same words. */
export class ExactFingerprinter implements Fingerprinter {
  readonly words: Int32Array = new Int32Array(2);
  /** A Map holds at most 2^24 entries, so the texts are spread over several. */
  private readonly idsByText = Array.from({ length: 256 }, () => new Map<string, number>());
  private textCount = 0;

  constructor(private readonly keepsKeyOrder = false) {}

  setBase(state: unknown): void {
    this.fingerprint(state);
  }

  fingerprint(state: unknown): void {
    const text = this.keepsKeyOrder ? orderedText(state) : canonicalText(state);
    const ids = this.idsByText[hashText(text, TEXT_SEED_LOW) & 255]!;
    let id = ids.get(text);
    if (id === undefined) ids.set(text, (id = this.textCount++));
    this.words[0] = mix(id);
    this.words[1] = 1;
  }
}

/** A bijective 32-bit mixing function (lowbias32, by Chris Wellons). */
function mix(word: number): number {
  const first = Math.imul(word ^ (word >>> 16), 0x7feb352d);
  const second = Math.imul(first ^ (first >>> 15), 0x846ca68b);
  return second ^ (second >>> 16);
}

function hashText(text: string, seed: number): number {
  let hash = seed;
  for (let index = 0; index < text.length; index++)
    hash = mix(hash ^ text.charCodeAt(index)) + seed;
  return mix(hash | 0);
}

// Arbitrary constants that keep values of different types apart.
const [TEXT_SEED_LOW, TEXT_SEED_HIGH] = [0x3c6ef372, 0x510e527f];
const [INTEGER_LOW, INTEGER_HIGH] = [0x2545f491, 0x6a09e667];
const [INDEX_LOW, INDEX_HIGH] = [0x61c88647, 0x7ed55d17];
const [ARRAY_LOW, ARRAY_HIGH] = [0x1f83d9ab, 0x5be0cd19];
export const OBJECT_HASH: Hash = { low: 0x428a2f98, high: 0x71374491 };

export interface Hash {
  low: number;
  high: number;
}

export const hashOfText = (text: string): Hash => ({
  low: hashText(text, TEXT_SEED_LOW),
  high: hashText(text, TEXT_SEED_HIGH),
});

/** Hashes a key or a string value. The quote keeps the string "true" apart from the boolean. */
export const hashOfString = (text: string): Hash => hashOfText(`"${text}`);

/** Returns the hash of an ordered pair. */
export function hashOfPair(first: Hash, second: Hash): Hash {
  const firstLow = termLowOf(first, ARRAY_LOW);
  const low = termLowOf(second, firstLow);
  const high = termHighOf(second, termHighOf(first, ARRAY_HIGH, firstLow), low);
  return { low: mix(low ^ high), high };
}

const NULL_HASH = hashOfText('null');
const TRUE_HASH = hashOfText('true');
const FALSE_HASH = hashOfText('false');

const NO_VALUE = Symbol('no value');

/**
 * One position in the base state, with the hash of its value. The hash of an array or object is the
 * sum of one term for each child, so the order of keys does not matter.
 */
class Part implements Hash {
  value: unknown = NO_VALUE;
  low = 0;
  high = 0;
  /** The value's hash mixed with the hash of its key or index. */
  termLow = 0;
  termHigh = 0;
  /** The children. Entries beyond the counts are left from earlier states, for reuse. */
  readonly items: Part[] = [];
  itemCount = 0;
  readonly fields: Part[] = [];
  fieldCount = 0;

  constructor(
    readonly key: string,
    readonly keyLow: number,
    readonly keyHigh: number,
  ) {}
}

const NO_PART = new Part('', 0, 0);

const indexLow = (index: number): number => Math.imul(index + 1, INDEX_LOW);
const indexHigh = (index: number): number => Math.imul(index + 1, INDEX_HIGH);
export const termLowOf = ({ low, high }: Hash, keyLow: number): number =>
  mix(((low ^ keyLow) + high) | 0);
export const termHighOf = ({ high }: Hash, keyHigh: number, termLow: number): number =>
  mix(((high ^ keyHigh) + termLow) | 0);

/** How far an array item may have moved and still be recognised as part of the base. */
const MAX_ITEM_DISTANCE = 8;
const MAX_CACHED_TEXTS = 1 << 16;

/** Computes 64-bit hashes. A successor costs only as much as the parts that its step replaced. */
export class HashFingerprinter implements Fingerprinter {
  readonly words: Int32Array = new Int32Array(2);
  private readonly root = new Part('', 0, 0);
  /** The return value of the hash methods, reused to avoid allocation. */
  private readonly result: Hash = { low: 0, high: 0 };
  private readonly textHashes = new Map<string, Hash>();

  constructor(private readonly keepsKeyOrder = false) {}

  setBase(state: unknown): void {
    try {
      this.record(this.root, state);
    } catch (error) {
      explainFailure(state, error);
    }
    this.publish(this.root);
  }

  fingerprint(state: unknown): void {
    try {
      this.publish(state === this.root.value ? this.root : this.hash(state, this.root));
    } catch (error) {
      explainFailure(state, error);
    }
  }

  private publish({ low, high }: Hash): void {
    this.words[0] = low;
    this.words[1] = high;
  }

  /** Stores `value` and its hash in `part`. An object is always read, to notice modifications. */
  private record(part: Part, value: unknown): void {
    if (typeof value !== 'object' || value === null) {
      if (part.value === value) return;
      const { low, high } = this.hashPrimitive(value);
      part.low = low;
      part.high = high;
      part.itemCount = 0;
      part.fieldCount = 0;
    } else if (Array.isArray(value)) {
      this.recordArray(part, value);
    } else {
      this.recordObject(part, value);
    }
    part.value = value;
    part.termLow = termLowOf(part, part.keyLow);
    part.termHigh = termHighOf(part, part.keyHigh, part.termLow);
  }

  private recordArray(part: Part, array: readonly unknown[]): void {
    const { items } = part;
    let low = ARRAY_LOW;
    let high = ARRAY_HIGH;
    for (let index = 0; index < array.length; index++) {
      if (index === items.length) items.push(new Part('', indexLow(index), indexHigh(index)));
      const item = items[index]!;
      this.record(item, array[index]);
      low = (low + item.termLow) | 0;
      high = (high + item.termHigh) | 0;
    }
    part.low = low;
    part.high = high;
    part.itemCount = array.length;
    part.fieldCount = 0;
  }

  private recordObject(part: Part, object: object): void {
    if (!isPlainObject(object)) throw new TypeError('not a plain object');
    const { fields } = part;
    let { low, high } = this.keepsKeyOrder ? this.hashKeyOrder(object) : OBJECT_HASH;
    let count = 0;
    for (const key in object) {
      const value = object[key];
      if (value === undefined) continue;
      if (count === fields.length || fields[count]!.key !== key) {
        const keyHash = this.hashString(key);
        fields[count] = new Part(key, keyHash.low, keyHash.high);
      }
      const field = fields[count++]!;
      this.record(field, value);
      low = (low + field.termLow) | 0;
      high = (high + field.termHigh) | 0;
    }
    part.low = low;
    part.high = high;
    part.itemCount = 0;
    part.fieldCount = count;
  }

  /** `base` is the part that most likely shares children with `value`. */
  private hash(value: unknown, base: Part): Hash {
    if (typeof value !== 'object' || value === null) return this.hashPrimitive(value);
    return Array.isArray(value) ? this.hashArray(value, base) : this.hashObject(value, base);
  }

  private hashArray(array: readonly unknown[], base: Part): Hash {
    const { items, itemCount } = base;
    let low = ARRAY_LOW;
    let high = ARRAY_HIGH;
    for (let index = 0; index < array.length; index++) {
      const value = array[index];
      const item = index < itemCount ? items[index]! : NO_PART;
      if (item.value === value) {
        low = (low + item.termLow) | 0;
        high = (high + item.termHigh) | 0;
        continue;
      }
      const hash = findMovedItem(base, value, index) ?? this.hash(value, item);
      const termLow = termLowOf(hash, indexLow(index));
      low = (low + termLow) | 0;
      high = (high + termHighOf(hash, indexHigh(index), termLow)) | 0;
    }
    return this.resultOf(low, high);
  }

  private hashObject(object: object, { fields, fieldCount }: Part): Hash {
    if (!isPlainObject(object)) throw new TypeError('not a plain object');
    let { low, high } = this.keepsKeyOrder ? this.hashKeyOrder(object) : OBJECT_HASH;
    let position = 0;
    for (const key in object) {
      const value = object[key];
      if (value === undefined) continue;
      const field =
        position < fieldCount && fields[position]!.key === key ? fields[position++]! : NO_PART;
      if (field.value === value) {
        low = (low + field.termLow) | 0;
        high = (high + field.termHigh) | 0;
        continue;
      }
      const keyHash = field === NO_PART ? this.hashString(key) : undefined;
      const hash = this.hash(value, field);
      const termLow = termLowOf(hash, keyHash?.low ?? field.keyLow);
      low = (low + termLow) | 0;
      high = (high + termHighOf(hash, keyHash?.high ?? field.keyHigh, termLow)) | 0;
    }
    return this.resultOf(low, high);
  }

  private hashKeyOrder(object: object): Hash {
    let hash = OBJECT_HASH;
    for (const key in object) hash = hashOfPair(hash, this.hashString(key));
    return hash;
  }

  private hashPrimitive(value: unknown): Hash {
    if (typeof value === 'number' && (value | 0) === value)
      return this.resultOf(Math.imul(value, INTEGER_LOW), Math.imul(value + 1, INTEGER_HIGH));
    if (typeof value === 'string') return this.hashString(value);
    if (typeof value === 'boolean') return value ? TRUE_HASH : FALSE_HASH;
    return value === null ? NULL_HASH : hashOfText(canonicalText(value));
  }

  private hashString(text: string): Hash {
    let hash = this.textHashes.get(text);
    if (hash === undefined) {
      if (this.textHashes.size === MAX_CACHED_TEXTS) this.textHashes.clear();
      this.textHashes.set(text, (hash = hashOfString(text)));
    }
    return hash;
  }

  private resultOf(low: number, high: number): Hash {
    this.result.low = low;
    this.result.high = high;
    return this.result;
  }
}

/** Finds an item that an insertion, a removal or a permutation has moved to `index`. */
function findMovedItem(
  { items, itemCount }: Part,
  value: unknown,
  index: number,
): Part | undefined {
  if (index > 0 && index <= itemCount && items[index - 1]!.value === value) return items[index - 1];
  if (typeof value !== 'object') return undefined;
  const end = Math.min(itemCount, index + MAX_ITEM_DISTANCE);
  for (let other = Math.max(0, index - MAX_ITEM_DISTANCE); other < end; other++)
    if (items[other]!.value === value) return items[other];
  return undefined;
}

/** The hash methods keep no path, so `canonicalText` finds and names the unsupported value. */
function explainFailure(state: unknown, error: unknown): never {
  canonicalText(state);
  throw error;
}
