/** Node's timers on those of the host. An immediate belongs to the step that sets it. */

import { AsyncResource } from 'node:async_hooks';
import timers from 'node:timers';
import timerPromises from 'node:timers/promises';
import { promisify } from 'node:util';
import { abortError, codedError } from '../failures.js';
import { findTimerStack } from '../lines.js';
import { current, perStart } from '../start.js';

const MAX_DELAY_MS = 2 ** 31 - 1;

/** A loop that polls with setImmediate would never end its step, so further ones become timers. */
const MAX_IMMEDIATES_PER_STEP = 2000;

type Callback = (...args: unknown[]) => unknown;

const state = perStart((start) => {
  const pending = new Map<string, Timeout>();
  start.atEnd.push((isCrash) => isCrash || pending.forEach((timeout) => timeout.close()));
  return { pending, numbered: [] as Timeout[] };
});

export const hasTimerBefore = (timeMs: number): boolean =>
  state()
    .pending.values()
    .some((timeout) => timeout.dueMs < timeMs && timeout.hasRef());

abstract class Timer {
  #hasRef = true;

  abstract close(): unknown;

  ref(): this {
    this.#hasRef = true;
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

export class Timeout extends Timer {
  dueMs = 0;
  readonly #start = current();
  readonly #pending = state().pending;
  readonly #stack = findTimerStack();
  readonly #callback: () => unknown;
  readonly #ms: number;
  readonly #kind: 'timeout' | 'interval';
  #name: string | undefined;
  #id: number | undefined;
  #isClosed = false;

  constructor(callback: () => unknown, ms: number, kind: 'timeout' | 'interval' = 'timeout') {
    super();
    this.#callback = AsyncResource.bind(callback);
    this.#ms = ms >= 1 && ms <= MAX_DELAY_MS ? Math.trunc(ms) : 1;
    this.#kind = kind;
    this.refresh();
  }

  refresh(): this {
    const { host, hasEnded } = this.#start;
    if (this.#isClosed || hasEnded) return this;
    // It reuses a dead timer's name, because the simulator can only replace timers.
    for (let number = 1; this.#name === undefined; number++)
      if (!this.#pending.has(`${this.#kind}-${number}`)) this.#name = `${this.#kind}-${number}`;
    this.#pending.set(this.#name, this);
    this.dueMs = host.now() + this.#ms;
    host.setTimer(this.#name, this.#ms, () => this.#ring());
    return this;
  }

  #ring(): void {
    if (this.#stack) this.#start.step.lines.push({ fired: true, stack: this.#stack });
    if (this.#kind === 'interval') this.refresh();
    else this.#release();
    this.#callback();
  }

  #release(): void {
    if (this.#name === undefined) return;
    this.#pending.delete(this.#name);
    this.#start.host.cancelTimer(this.#name);
    this.#name = undefined;
  }

  close(): this {
    this.#isClosed = true;
    this.#release();
    return this;
  }

  [Symbol.toPrimitive](): number {
    return (this.#id ??= state().numbered.push(this));
  }
}

class Immediate extends Timer {
  #isCleared = false;

  constructor(callback: () => unknown) {
    super();
    current().soon(() => this.#isCleared || callback());
  }

  close(): void {
    this.#isCleared = true;
  }
}

function requireFunction(callback: unknown): void {
  if (typeof callback !== 'function')
    throw codedError(
      'ERR_INVALID_ARG_TYPE',
      'The "callback" argument must be of type function.',
      TypeError,
    );
}

function setImmediateInStep(callback: Callback, ...args: unknown[]): Timer {
  requireFunction(callback);
  const run = (): unknown => callback(...args);
  const count = ++current().step.immediateCount;
  return count > MAX_IMMEDIATES_PER_STEP ? new Timeout(run, 1) : new Immediate(run);
}

const setting =
  (kind: 'timeout' | 'interval') =>
  (callback: Callback, ms?: unknown, ...args: unknown[]): Timeout => {
    requireFunction(callback);
    const timeout: Timeout = new Timeout(() => callback.apply(timeout, args), Number(ms), kind);
    // An HTTP server's sweep compares real times in C++, and would keep every run busy.
    return callback.name === 'bound checkConnections' ? timeout.close() : timeout;
  };

function clear(timer: unknown): void {
  const found = typeof timer === 'object' ? timer : state().numbered[Number(timer) - 1];
  if (found instanceof Timer) found.close();
}

interface WaitOptions {
  readonly signal?: AbortSignal | undefined;
  readonly ref?: boolean | undefined;
}

function waitFor(
  setTimer: (callback: () => void) => Timer,
  value: unknown,
  { signal, ref = true }: WaitOptions = {},
): Promise<unknown> {
  const { promise, resolve, reject } = Promise.withResolvers();
  const timer = setTimer(() => {
    signal?.removeEventListener('abort', abort);
    resolve(value);
  });
  function abort(): void {
    timer.close();
    reject(abortError(signal!));
  }
  if (!ref) timer.unref();
  if (signal?.aborted === true) abort();
  else signal?.addEventListener('abort', abort);
  return promise;
}

const sleep = (ms = 1, value?: unknown, options?: WaitOptions): Promise<unknown> =>
  waitFor((callback) => new Timeout(callback, ms), value, options);

const yieldTurn = (value?: unknown, options?: WaitOptions): Promise<unknown> =>
  waitFor(setImmediateInStep, value, options);

/** Call it before node:http loads, which keeps the functions that it finds. */
export function replaceTimers(): void {
  const withCallbacks = {
    setTimeout: Object.assign(setting('timeout'), { [promisify.custom]: sleep }),
    setInterval: setting('interval'),
    setImmediate: Object.assign(setImmediateInStep, { [promisify.custom]: yieldTurn }),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
  };
  Object.assign(globalThis, withCallbacks);
  Object.assign(timers, withCallbacks);
  Object.assign(timerPromises, {
    setTimeout: sleep,
    setImmediate: yieldTurn,
    async *setInterval(...args: Parameters<typeof sleep>) {
      for (;;) yield await sleep(...args);
    },
    scheduler: {
      wait: (ms: number, options?: WaitOptions) => sleep(ms, undefined, options),
      yield: yieldTurn,
    },
  });
  AbortSignal.timeout = (ms) => {
    const controller = new AbortController();
    const reason = new DOMException('The operation was aborted due to timeout', 'TimeoutError');
    new Timeout(() => controller.abort(reason), ms).unref();
    return controller.signal;
  };
}
