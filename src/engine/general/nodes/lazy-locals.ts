/** Turns local states into lazy records, to tell which of their fields a property reads. */
import { isRecord } from '../fields/place.js';
import type { Fields } from '../fields/place.js';
import { LazyRecord } from './lazy-records.js';

/** Stands for the list of keys. A property that reads every field may have seen that there is no other. */
const KEYS = Symbol();

/** A dictionary can have any number of key lists. */
const MAX_RECORDS = 256;

export type FieldKey = string | typeof KEYS;

/** Without a key, the property has used the local state as a whole. */
type OnRead = (key?: FieldKey) => void;

export const fieldOf = (local: Fields, key: FieldKey): unknown =>
  key === KEYS ? Object.keys(local) : local[key];

/** Any other local state counts as one value. */
export const hasFields = (local: unknown): local is Fields =>
  isRecord(local) && Object.keys(local).length > 0;

interface Context {
  readonly local: Fields;
  readonly onRead: OnRead;
}

class LazyLocal extends LazyRecord<Context> {
  constructor(keys: readonly string[]) {
    super(
      keys.map((key) => ({
        key,
        read({ local, onRead }) {
          onRead(key);
          return local[key];
        },
      })),
    );
  }

  /** Another local state may have a field that this one lacks. */
  override get(key: string | symbol): unknown {
    const { local, onRead } = this.context;
    if (typeof key === 'symbol' || key in Object.prototype) onRead();
    else if (!(key in local)) onRead(key);
    return super.get(key);
  }

  override keys(): (string | symbol)[] {
    this.context.onRead();
    return super.keys();
  }

  override describe(key: string | symbol): PropertyDescriptor | undefined {
    this.context.onRead();
    return super.describe(key);
  }

  protected override beforePlain(): void {
    this.context.onRead(KEYS);
  }
}

/** Serves one place in a property's arguments, and reuses its records. */
export class LazyLocals {
  private readonly byKeys = new Map<string, LazyLocal>();
  private readonly byLocal = new Map<Fields, LazyLocal>();

  watch(local: Fields, onRead: OnRead): unknown {
    return (this.byLocal.get(local) ?? this.recordFor(local)).reset({ local, onRead });
  }

  private recordFor(local: Fields): LazyLocal {
    const { byKeys, byLocal } = this;
    for (const cache of [byKeys, byLocal]) if (cache.size >= MAX_RECORDS) cache.clear();
    const keys = Object.keys(local);
    const text = JSON.stringify(keys);
    const record = byKeys.get(text) ?? new LazyLocal(keys);
    byKeys.set(text, record);
    byLocal.set(local, record);
    return record;
  }
}
