/** `navigator.locks` for one start. Node's own belong to the real process, and would outlive a crash. */

import { AsyncResource } from 'node:async_hooks';
import type { Lock, LockInfo, LockOptions } from 'node:worker_threads';
import { invalidArgument } from '../files/calls.js';
import { perStart } from '../start.js';
import { ownProcess } from './process.js';

type Work = (lock: Lock | null) => unknown;

interface Request extends Lock {
  grant(): void;
  reject(error: unknown): void;
}

function checkOptions(name: string, options: LockOptions): void {
  const { mode = 'exclusive', ifAvailable = false, steal = false, signal } = options;
  if (!['shared', 'exclusive'].includes(mode))
    throw invalidArgument('mode', "'shared' or 'exclusive'");
  signal?.throwIfAborted();
  const isContradictory =
    (steal && (ifAvailable || mode === 'shared')) ||
    (signal !== undefined && (steal || ifAvailable));
  if (name.startsWith('-') || isContradictory)
    throw new DOMException('The name or the options are not supported', 'NotSupportedError');
}

const canShare = (one: Lock, other: Lock): boolean =>
  one.name !== other.name || (one.mode === 'shared' && other.mode === 'shared');

class LockManager {
  readonly #held = new Set<Request>();
  /** In the order of their turns. */
  readonly #pending = new Set<Request>();

  async request(
    givenName: unknown,
    ...rest: [Work] | [LockOptions | undefined, Work]
  ): Promise<unknown> {
    const [name, work] = [String(givenName), rest.at(-1)];
    const options = (rest.length > 1 ? (rest[0] ?? {}) : {}) as LockOptions;
    if (typeof work !== 'function') throw invalidArgument('callback', 'a function');
    checkOptions(name, options);
    const { mode = 'exclusive', ifAvailable, steal, signal } = options;
    const lock: Lock = { name, mode };
    if (ifAvailable && ![...this.#held, ...this.#pending].every((other) => canShare(lock, other)))
      return work(null);

    const { promise, resolve, reject } = Promise.withResolvers();
    const abort = (): void => {
      reject(signal!.reason);
      this.#drop(request);
    };
    const grant = AsyncResource.bind(() => {
      this.#held.add(request);
      signal?.removeEventListener('abort', abort);
      Promise.try(work, lock)
        .finally(() => this.#drop(request))
        .then(resolve, reject);
    });
    const request: Request = { ...lock, grant, reject };
    signal?.addEventListener('abort', abort);
    if (steal) this.#steal(request);
    else this.#pending.add(request);
    this.#grantWaiting();
    return promise;
  }

  query(): Promise<{ held: LockInfo[]; pending: LockInfo[] }> {
    const clientId = `node-${ownProcess().pid}-0`;
    const describe = (requests: Set<Request>): LockInfo[] =>
      [...requests].map(({ name, mode }) => ({ name, mode, clientId }));
    return Promise.resolve({ held: describe(this.#held), pending: describe(this.#pending) });
  }

  #steal(thief: Request): void {
    for (const holder of this.#held) {
      if (holder.name !== thief.name) continue;
      this.#held.delete(holder);
      holder.reject(new DOMException('The operation was aborted', 'AbortError'));
    }
    thief.grant();
  }

  #drop(request: Request): void {
    this.#held.delete(request);
    this.#pending.delete(request);
    this.#grantWaiting();
  }

  #grantWaiting(): void {
    const blockedNames = new Set<string>();
    for (const request of this.#pending) {
      if (!this.#held.values().every((holder) => canShare(request, holder)))
        blockedNames.add(request.name);
      if (blockedNames.has(request.name)) continue;
      this.#pending.delete(request);
      request.grant();
    }
  }
}

export const ownLocks = perStart(() => new LockManager());

export function replaceLocks(): void {
  Object.defineProperty(Object.getPrototypeOf(navigator), 'locks', { get: ownLocks });
}
