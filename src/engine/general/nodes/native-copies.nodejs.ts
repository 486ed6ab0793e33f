/**
 * Tells the engine when a native copy fails, which saves it a second evaluation of each property.
 * Only a command can do so, because it runs before any model has saved one of these functions.
 */
import { Serializer } from 'node:v8';
import { MessagePort } from 'node:worker_threads';
import { relyOnReportedCopies, reportFailedCopy } from './proxies.js';

type Copier = (...args: unknown[]) => unknown;

const COPIERS = [
  [globalThis, 'structuredClone'],
  [Serializer.prototype, 'writeValue'],
  [MessagePort.prototype, 'postMessage'],
] as const;

const REPORTING_TRAPS: ProxyHandler<Copier> = {
  apply(copy, self, args): unknown {
    try {
      return Reflect.apply(copy, self, args);
    } catch (error) {
      reportFailedCopy();
      throw error;
    }
  },
};

/** The functions keep their results and errors. Returns a function that ends the watch. */
export function watchNativeCopies(): () => void {
  const restorers = COPIERS.map(([owner, name]) => {
    const original = Reflect.get(owner, name) as Copier;
    Reflect.set(owner, name, new Proxy(original, REPORTING_TRAPS));
    return () => Reflect.set(owner, name, original);
  });
  relyOnReportedCopies(true);
  return () => {
    relyOnReportedCopies(false);
    for (const restore of restorers) restore();
  };
}
