/** Numbers the local states and messages of a node model, and detects code that modifies them. */

import { hashOfText, type Hash } from '../fingerprint.js';
import { ModelError } from '../model-error.js';
import {
  canonicalText,
  hiddenPartOf,
  isPlainObject,
  orderedText,
  quoteState,
  quoteText,
} from '../plain-data.js';
import type { Argument, Part } from './orders/recorded-call.js';
import { isUnchanged, snapshotOf, type Snapshot } from './snapshot.js';

/** Bounds the memory for snapshots. The earliest values are checked most often. */
const MAX_SNAPSHOTS = 1 << 14;

const MAX_RECENT_VALUES = 8;

interface Variants<T> {
  readonly firstId: number;
  /** The text that all variants share. */
  readonly text: string;
  readonly values: T[];
  keyCount?: number;
}

export function refuseMutation(culprit: string, beforeText: string, after: unknown): never {
  throw new ModelError(
    'STATE_MODIFIED',
    `${culprit} modified its input: ${quoteText(beforeText)} became ${quoteState(after)}.`,
    'Build a new value instead, as in { ...state, field: value } or [...inbox].sort().',
  );
}

/** Returns undefined for a circular value or a bigint, which `orderedText` then refuses. */
function jsonOf(value: unknown): string | undefined {
  try {
    return JSON.stringify(value);
  } catch {
    return undefined;
  }
}

/** True if the value's JSON omits and converts nothing, and so identifies the value. */
function isJson(value: unknown): boolean {
  if (typeof value === 'number') return Number.isFinite(value);
  if (typeof value !== 'object') return typeof value === 'string' || typeof value === 'boolean';
  if (value === null) return true;
  if (Array.isArray(value)) {
    for (let index = 0; index < value.length; index++) if (!isJson(value[index])) return false;
  } else {
    if (!isPlainObject(value)) return false;
    for (const key in value) if (!isJson(value[key])) return false;
  }
  return hiddenPartOf(value) === undefined;
}

function keyCountOf(value: unknown): number {
  if (typeof value !== 'object' || value === null) return 0;
  const items = Object.values(value);
  const ownCount = Array.isArray(value) ? 0 : items.length;
  return items.reduce((sum: number, item) => sum + keyCountOf(item), ownCount);
}

/** True if the value has the same keys, in the same order, and the same items as the plain data. */
function isCopyOf(data: unknown, value: unknown): boolean {
  if (data === value) return true;
  if (typeof data !== 'object' || typeof value !== 'object' || data === null || value === null)
    return false;
  if (Array.isArray(data)) {
    if (!Array.isArray(value) || data.length !== value.length) return false;
    for (let index = 0; index < data.length; index++)
      if (!isCopyOf(data[index], value[index])) return false;
    return true;
  }
  if (!isPlainObject(value)) return false;
  const keys = Object.keys(data);
  let count = 0;
  for (const key in value)
    if (key !== keys[count++] || !isCopyOf((data as typeof value)[key], value[key])) return false;
  return count === keys.length;
}

/** Tells apart the same values as `orderedText`, several times faster. */
function identityOf(value: unknown): string {
  const json = jsonOf(value);
  return json !== undefined && isJson(value) ? json : `~${orderedText(value)}`;
}

/**
 * Gives identical plain data the same id. *Variants* are values that differ only in the order of
 * their keys or in undefined fields. They have different ids, so that a handler gets the very value
 * that a run produces, but the same hash, so that the search merges them.
 */
export class ValueIds<T> {
  readonly values: T[] = [];
  /** Unlike the ids, the hashes depend only on the values, so all threads agree on them. */
  readonly hashes: Hash[] = [];
  /** The total length of the values as text. */
  textLength = 0;
  /** The variants of a value share one entry. */
  private readonly variants: Variants<T>[] = [];
  private readonly recentIds: number[] = [];
  private readonly texts: string[] = [];
  private readonly snapshots = new Map<number, Snapshot>();
  private readonly idByText = new Map<string, number>();
  private readonly variantsByText = new Map<string, Variants<T>>();

  /** With `keepsKeyOrder`, no two values are variants of each other. */
  constructor(private readonly keepsKeyOrder: boolean) {}

  get hasVariants(): boolean {
    return this.variantsByText.size < this.values.length;
  }

  idOf(value: T): number {
    const text = identityOf(value);
    return this.idByText.get(text) ?? this.add(value, text);
  }

  /** Faster than `idOf` if few values recur, but it does not notice a `hiddenPartOf` such a value. */
  idOfRecurring(value: T): number {
    const { recentIds, values } = this;
    for (let place = 0; place < recentIds.length; place++) {
      const id = recentIds[place]!;
      if (!isCopyOf(values[id], value)) continue;
      for (; place > 0; place--) recentIds[place] = recentIds[place - 1]!;
      return (recentIds[0] = id);
    }
    if (recentIds.unshift(this.idOf(value)) > MAX_RECENT_VALUES) recentIds.pop();
    return recentIds[0]!;
  }

  /** Returns the same id for all variants of a value. */
  firstEqualIdOf(id: number): number {
    return this.variants[id]!.firstId;
  }

  areEqual(id: number, otherId: number): boolean {
    return this.variants[id] === this.variants[otherId];
  }

  /** Compares without giving the value an id. */
  isVariantOf(id: number, value: T): boolean {
    if (value === this.values[id]) return true;
    const known = this.idByText.get(identityOf(value));
    if (known !== undefined) return this.areEqual(id, known);
    return !this.keepsKeyOrder && canonicalText(value) === this.variants[id]!.text;
  }

  partOf(id: number): Part {
    const value = this.values[id];
    const variants = this.variants[id]!;
    return {
      value,
      variants: variants.values,
      keyCount: (variants.keyCount ??= keyCountOf(value)),
    };
  }

  argumentOf(id: number): Argument {
    return { parts: [this.partOf(id)], assemble: ([value]) => value };
  }

  assertIntact(id: number, culprit: string): void {
    const snapshot = this.snapshots.get(id);
    if (snapshot !== undefined && isUnchanged(snapshot)) return;
    this.assertSameText(id, culprit);
    if (id < MAX_SNAPSHOTS) this.snapshots.set(id, snapshotOf(this.values[id]));
  }

  /** Slower than `assertIntact`, but also finds hidden additions, such as a symbol key. */
  assertSameText(id: number, culprit: string): void {
    const value = this.values[id];
    if (identityOf(value) !== this.texts[id])
      refuseMutation(culprit, this.variants[id]!.text, value);
  }

  private add(value: T, text: string): number {
    const id = this.values.push(value) - 1;
    const sharedText = this.keepsKeyOrder ? orderedText(value) : canonicalText(value);
    const variants = this.variantsByText.get(sharedText) ?? {
      firstId: id,
      text: sharedText,
      values: [],
    };
    variants.values.push(value);
    this.variants.push(variants);
    this.hashes.push(this.hashes[variants.firstId] ?? hashOfText(sharedText));
    this.texts.push(text);
    this.textLength += text.length;
    this.idByText.set(text, id);
    this.variantsByText.set(sharedText, variants);
    return id;
  }
}
