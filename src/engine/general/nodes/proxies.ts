/**
 * Proxies tell which parts of a state a property reads. They behave like plain data, except in native
 * code such as `inspect` and `structuredClone`. Such a use *refuses* the proxy and voids the
 * evaluation. proxies.test.ts tries each way of reading a state in each kind of search.
 *
 * A native copy of a proxy fails without calling a trap, and the property may hide the error. Unless
 * such failures are reported here, each evaluation is therefore *repeated* on objects with getters,
 * which native code does call. They cannot replace the proxies, because `inspect` does not.
 */

let refusalCount = 0;
let readCount = 0;
let areFailedCopiesReported = false;
let isRepeat = false;

/** While this is set, `reportFailedCopy` must be called whenever a native copy fails. */
export function relyOnReportedCopies(isRelied: boolean): void {
  areFailedCopiesReported = isRelied;
}

export function reportFailedCopy(): void {
  refusalCount++;
}

/** The count tells what has happened, because the property may catch the exception. */
export function refuseProxy(): never {
  refusalCount++;
  throw new Error('The property needs more plain data, so it will be evaluated again.');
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

/** While this is true, a state must be built without proxies. */
export const isRepeating = (): boolean => isRepeat;

/** For each read of a field that has a getter in the repeat. */
export function countRead(): void {
  readCount++;
}

const UNCOPYABLE = {
  get field(): never {
    return refuseProxy();
  },
};

/**
 * For traps that refuse to list the keys. A repeat can therefore add a key that only a native copy
 * will find, to an ordinary object that passes every other read on to the proxy.
 */
export function unlistedProxy<T extends ProxyTarget>(target: T, traps: ProxyHandler<T>): object {
  const proxy = new Proxy(target, traps);
  return isRepeat ? { __proto__: proxy, '\0': UNCOPYABLE } : proxy;
}

/** Without an answer, the evaluation has thrown the error. */
interface Attempt {
  answer: boolean | undefined;
  error: unknown;
  reads: number;
}

function attempt(evaluate: () => boolean, isRepeated: boolean): Attempt {
  const result: Attempt = { answer: undefined, error: undefined, reads: -readCount };
  isRepeat = isRepeated;
  try {
    result.answer = evaluate();
  } catch (error) {
    result.error = error;
  }
  isRepeat = false;
  result.reads += readCount;
  return result;
}

/**
 * Returns undefined if the evaluation has refused a proxy. `evaluate` must build a new state each
 * time. `beforeRepeat` can look for a modification that the repeat would undo, as in `reverse`.
 */
export function tryOnProxies(
  evaluate: () => boolean,
  beforeRepeat?: () => void,
): boolean | undefined {
  const countBefore = refusalCount;
  const { answer, error, reads } = attempt(evaluate, false);
  if (refusalCount === countBefore && (!areFailedCopiesReported || answer === undefined)) {
    if (answer !== undefined) beforeRepeat?.();
    const repeat = attempt(evaluate, true);
    // A property with a cache may read less.
    if (repeat.answer !== answer || repeat.reads > reads) return undefined;
  }
  if (refusalCount !== countBefore) return undefined;
  if (answer === undefined) throw error;
  return answer;
}
