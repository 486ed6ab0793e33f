/**
 * Proxies tell which parts of a state a property reads. They behave like plain data, except in native
 * code such as `inspect` and `structuredClone`. Such a use *refuses* the proxy and voids the
 * evaluation. lazy-records.test.ts tries each way of reading a state in each kind of search.
 */

let refusalCount = 0;

/** The count tells what has happened, because the property may catch the exception. */
export function refuseProxy(): never {
  refusalCount++;
  throw new Error('The property needs plain data, so it will be evaluated again.');
}

/** Node's `inspect` bypasses the traps, but reads the target's tag whatever its options are. */
export class ProxyTarget {
  get [Symbol.toStringTag](): never {
    return refuseProxy();
  }
}

/** The traps of a proxy that supports only `get`. */
export const REFUSING_TRAPS: ProxyHandler<ProxyTarget> = {
  getPrototypeOf: () => Object.prototype,
  has: refuseProxy,
  ownKeys: refuseProxy,
  getOwnPropertyDescriptor: refuseProxy,
  set: refuseProxy,
  deleteProperty: refuseProxy,
  defineProperty: refuseProxy,
  preventExtensions: refuseProxy,
};

/** A native copy of a proxy fails without calling a trap. The function behaves as before. */
function countFailuresOf(owner: object, name: string): void {
  const watched = new Proxy(Reflect.get(owner, name) as () => unknown, {
    apply(copy, self, args): unknown {
      try {
        return Reflect.apply(copy, self, args);
      } catch (error) {
        refusalCount++;
        throw error;
      }
    },
  });
  Reflect.set(owner, name, watched);
}

/** A browser has no `process`, and some test environments have no `structuredClone`. */
const runtime: Partial<Pick<typeof globalThis, 'process' | 'structuredClone' | 'MessagePort'>> =
  globalThis;
const serializer = runtime.process?.getBuiltinModule('node:v8').Serializer.prototype;

// This cannot wait for a search, because a model may save the function when it loads.
if (runtime.structuredClone !== undefined) countFailuresOf(runtime, 'structuredClone');
if (serializer !== undefined) countFailuresOf(serializer, 'writeValue');
if (runtime.MessagePort !== undefined)
  countFailuresOf(runtime.MessagePort.prototype, 'postMessage');

/** Returns undefined if the evaluation has refused a proxy. */
export function tryOnProxies(evaluate: () => boolean): boolean | undefined {
  const countBefore = refusalCount;
  try {
    const answer = evaluate();
    return refusalCount === countBefore ? answer : undefined;
  } catch (error) {
    const isFailedClone = error instanceof Error && error.message.includes('could not be cloned');
    if (refusalCount === countBefore && !isFailedClone) throw error;
    return undefined;
  }
}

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
  const get = ({ values, context }: RecordTarget<C>, key: string | symbol): unknown => {
    const index = indices.get(key);
    if (index === undefined) return Reflect.get({}, key);
    return (values[index] ??= fields[index]![1](context));
  };
  const traps: ProxyHandler<RecordTarget<C>> = {
    ...REFUSING_TRAPS,
    get,
    has: (_, key) => indices.has(key) || key in Object.prototype,
    ownKeys: () => keys,
    getOwnPropertyDescriptor: (target, key) =>
      indices.has(key)
        ? { value: get(target, key), writable: true, enumerable: true, configurable: true }
        : undefined,
    set: (_, key) => !indices.has(key) && refuseProxy(),
    deleteProperty: (_, key) => !indices.has(key),
  };
  return (context, isPlain) => {
    if (!isPlain) return new Proxy(new RecordTarget(context, fields.length), traps);
    const record: Record<string, unknown> = {};
    for (const [key, read] of fields) record[key] = read(context);
    return record;
  };
}
