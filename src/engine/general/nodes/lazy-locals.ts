/**
 * Turns local states into lazy records, to tell which of their fields a property reads. No getter sees
 * that a field is absent, so the list of keys always counts as read.
 */
import type { Fields } from '../fields/place.js';
import { LazyRecord } from './lazy-records.js';

/** A dictionary can have any number of key lists. */
const MAX_RECORDS = 256;

type OnRead = (key: string) => void;

interface Context {
  readonly local: Fields;
  readonly onRead: OnRead;
}

type LazyLocal = LazyRecord<Context>;

const lazyLocal = (keys: readonly string[]): LazyLocal =>
  new LazyRecord(
    keys.map((key) => ({
      key,
      read({ local, onRead }: Context): unknown {
        onRead(key);
        return local[key];
      },
    })),
  );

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
    const record = byKeys.get(text) ?? lazyLocal(keys);
    byKeys.set(text, record);
    byLocal.set(local, record);
    return record;
  }
}
