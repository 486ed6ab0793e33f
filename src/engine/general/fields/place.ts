/**
 * A *place* is a path into a model's data, such as `nodes.acceptors.*.vote`. All items of a list,
 * and all entries of a dictionary keyed by node, ballot or slot, share the place `*`.
 */

import { isObjectLiteral } from '../../../../model/nodes/text.js';

export type Fields = Readonly<Record<string, unknown>>;

export const ENTRY = '*';

/** Keys and values can be unbounded, so the tables need bounds. */
const MAX_KEYS = 256;
const MAX_VALUES = 12;
const MAX_DEPTH = 12;

export const isRecord = (value: unknown): value is Fields => isObjectLiteral(value);
export const isContainer = (value: unknown): value is Fields =>
  Array.isArray(value) || isRecord(value);
export const isIdentifier = (key: string): boolean => /^[\p{L}_$][\p{L}\d_$]*$/u.test(key);

export class Places {
  readonly all: Place[] = [];
  /** Grows when a place gets a new field, or a new value of what may be a flag or a phase. */
  discoveries = 0;

  constructor(private readonly nodeNames: readonly string[]) {}

  add(path: string, depthLeft = MAX_DEPTH): Place {
    const place = new Place(this, path, depthLeft);
    this.all.push(place);
    return place;
  }

  /** Returns `ENTRY` for a key that looks like data: `7`, `b2`, a node, or the lack of one. */
  segmentOf(key: string): string {
    const isData =
      !isIdentifier(key) ||
      /\d$|^(null|undefined|none|true|false)$/.test(key) ||
      this.nodeNames.includes(key);
    return isData ? ENTRY : key;
  }
}

export class Place {
  /** The fields that some value had here. */
  readonly children = new Map<string, Place>();
  /** The fields that a restart has removed here. */
  readonly dropped = new Set<string>();
  /** True for a whole state or message, which is a record even if it starts as `{}`. */
  isWhole = false;
  /** True if an object here was empty, or there are too many keys for a record. */
  mayBeDictionary = false;
  /** True if one object here had values of several types, as a record has. */
  hasMixedTypes = false;
  private readonly childByKey = new Map<string, Place>();
  private readonly values: unknown[] = [];

  constructor(
    private readonly places: Places,
    readonly path: string,
    readonly depthLeft: number,
  ) {}

  child(key: string): Place {
    const known = this.childByKey.get(key);
    if (known !== undefined) return known;
    const isFull = this.childByKey.size >= MAX_KEYS;
    this.mayBeDictionary ||= isFull;
    const segment = isFull ? ENTRY : this.places.segmentOf(key);
    const child = this.children.get(segment) ?? this.declare(segment);
    if (!isFull) this.childByKey.set(key, child);
    return child;
  }

  declare(key: string, child = this.places.add(`${this.path}.${key}`, this.depthLeft - 1)): Place {
    this.children.set(key, child);
    this.childByKey.set(key, child);
    this.places.discoveries++;
    return child;
  }

  /** Records the value's fields. Skips what it shares with `base`, which was noted here before. */
  note(value: unknown, base?: unknown): void {
    if (typeof value === 'number' || this.depthLeft === 0) return;
    if (typeof value !== 'object' || value === null) this.noteValue(value);
    else if (Array.isArray(value)) this.noteItems(value, Array.isArray(base) ? base : []);
    else this.noteFields(value as Fields, base as Fields | null | undefined);
  }

  /** Returns a stand-in for the value that reports each field read from it, at any depth. */
  watch<T>(value: T, onRead: (place: Place, key: string, field: unknown) => void): T {
    if (!isContainer(value) || this.depthLeft === 0) return value;
    const isList = Array.isArray(value);
    // A proxy may not replace the fields of a frozen object, and writes must not reach the original.
    const copy = (isList ? [...(value as unknown[])] : { ...value }) as Record<
      PropertyKey,
      unknown
    >;
    return new Proxy(copy, {
      get: (_, key) => {
        const field = copy[key];
        if (typeof key === 'symbol' || typeof field === 'function') return field;
        if (!isList || field === undefined) onRead(this, key, field);
        if (typeof field !== 'object' || field !== value[key]) return field;
        return (copy[key] = this.child(isList ? ENTRY : key).watch(field, onRead));
      },
      getOwnPropertyDescriptor: (_, key) => {
        if (!isList && typeof key === 'string') onRead(this, key, copy[key]);
        return Reflect.getOwnPropertyDescriptor(copy, key);
      },
      has: (_, key) => {
        if (!isList && typeof key === 'string') onRead(this, key, copy[key]);
        return key in copy;
      },
    }) as T;
  }

  private noteValue(value: unknown): void {
    if (this.values.length === MAX_VALUES || this.values.includes(value)) return;
    this.values.push(value);
    this.places.discoveries++;
  }

  private noteItems(items: readonly unknown[], base: readonly unknown[]): void {
    const child = this.child(ENTRY);
    for (let index = 0; index < items.length; index++) {
      const item = items[index];
      // An insertion moves the later items by one.
      if (item !== base[index] && (index === 0 || item !== base[index - 1]))
        child.note(item, base[index]);
    }
  }

  private noteFields(fields: Fields, base: Fields | null | undefined): void {
    let isEmpty = true;
    let previous: unknown;
    for (const key in fields) {
      isEmpty = false;
      const field = fields[key];
      if (field !== undefined && field !== null) {
        this.hasMixedTypes ||= previous !== undefined && typeof previous !== typeof field;
        previous = field;
      }
      const baseField = base?.[key];
      if (field !== baseField || field === undefined) this.child(key).note(field, baseField);
    }
    if (isEmpty && !this.isWhole) this.mayBeDictionary = true;
  }
}
