/**
 * Turns local states into lazy records, to tell which of their fields a property reads. No getter sees
 * that a field is absent, so the list of keys always counts as read.
 */

import type { Fields } from '../fields/place.js';
import { LazyRecord } from './lazy-records.js';

/** A node can have any number of local states. */
const MAX_RECORDS = 256;

type OnRead = (key: string) => void;

const lazyLocal = (local: Fields): LazyRecord<OnRead> =>
  new LazyRecord(
    Object.keys(local).map((key) => ({
      key,
      read(onRead: OnRead): unknown {
        onRead(key);
        return local[key];
      },
    })),
  );

/** Serves one place in a property's arguments. Each record stands for one local state, in case it is kept. */
export class LazyLocals {
  private readonly records = new Map<Fields, LazyRecord<OnRead>>();

  watch(local: Fields, onRead: OnRead): unknown {
    const { records } = this;
    if (records.size >= MAX_RECORDS) records.clear();
    if (!records.has(local)) records.set(local, lazyLocal(local));
    return records.get(local)!.reset(onRead);
  }
}
