/** Makes the records of a state, whose fields are computed only when a property reads them. */
import { countRead, isRepeating, ProxyTarget, refuseProxy, REFUSING_TRAPS } from './proxies.js';

/**
 * A property's *plainness* says which records of its state are plain objects. It rises with each
 * refusal, and no further, because a plain record counts as read in full.
 */
export const PLAIN = { nothing: 0, groups: 1, nodes: 2, inboxes: 3, everything: 4 } as const;

export type Fields<C> = readonly (readonly [key: string, read: (context: C) => unknown])[];

class RecordTarget<C> extends ProxyTarget {
  readonly values: unknown[];

  constructor(
    readonly context: C,
    fieldCount: number,
  ) {
    super();
    this.values = new Array<unknown>(fieldCount);
  }
}

/**
 * Returns a function that makes records with these fields. Unless a record is plain, it computes a
 * field when that is first read. Each is a new object, because a property may cache by identity.
 */
export function recordMaker<C>(fields: Fields<C>): (context: C, isPlain: boolean) => unknown {
  const keys = Object.keys(Object.fromEntries(fields));
  const indices = new Map<string | symbol, number>(fields.map(([key], index) => [key, index]));
  const valueOf = ({ values, context }: RecordTarget<C>, key: string | symbol): unknown => {
    const index = indices.get(key);
    if (index === undefined) return Reflect.get({}, key);
    return (values[index] ??= fields[index]![1](context));
  };
  const get = (target: RecordTarget<C>, key: string | symbol): unknown => {
    if (indices.has(key)) countRead();
    return valueOf(target, key);
  };
  const traps: ProxyHandler<RecordTarget<C>> = {
    ...REFUSING_TRAPS,
    get,
    has: (_, key) => indices.has(key) || key in Object.prototype,
    ownKeys: () => keys,
    getOwnPropertyDescriptor: (target, key) =>
      indices.has(key)
        ? { value: valueOf(target, key), writable: true, enumerable: true, configurable: true }
        : undefined,
    set: (_, key) => !indices.has(key) && refuseProxy(),
    deleteProperty: (_, key) => !indices.has(key),
  };
  const withGetters = (target: RecordTarget<C>): object => {
    const record = {};
    for (const key of keys)
      Object.defineProperty(record, key, { get: () => get(target, key), enumerable: true });
    return record;
  };
  return (context, isPlain) => {
    if (!isPlain) {
      const target = new RecordTarget(context, fields.length);
      return isRepeating() ? withGetters(target) : new Proxy(target, traps);
    }
    const record: Record<string, unknown> = {};
    for (const [key, read] of fields) record[key] = read(context);
    return record;
  };
}
