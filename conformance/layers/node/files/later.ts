/** Runs a call of node:fs, at once or as the thread pool would. */

import { AsyncResource } from 'node:async_hooks';
import { abortError } from '../failures.js';
import { findOwnLine } from '../frames.js';
import { current } from '../start.js';
import { CALLS, type Options } from './calls.js';
import { cp } from './copy.js';
import { journal } from './journal.js';
import { overlay } from './overlay.js';

const PAUSE_MS = 20;

const ALL_CALLS = { ...CALLS, cp };

export type CallName = keyof typeof ALL_CALLS;
export type Callback = (error: unknown, ...results: unknown[]) => void;

export const CALL_NAMES = Object.keys(ALL_CALLS) as CallName[];

/** The calls that take a `signal`, with the position of their options. */
const ABORTABLE: Partial<Record<CallName, number>> = {
  ...{ readFile: 1, writeFile: 2, appendFile: 2 },
  ...{ stat: 1, lstat: 1, fstat: 1 },
};

function throwIfAborted(name: CallName, args: readonly unknown[]): void {
  const signal = (args[ABORTABLE[name] ?? -1] as Options | null | undefined)?.signal;
  if (signal?.aborted === true) throw abortError(signal);
}

/** An asynchronous call must give its `line`, because its frames are gone when it takes effect. */
export function callNow(name: CallName, args: readonly unknown[], line?: string): unknown {
  if (current().hasEnded) throw new Error('The process has ended.');
  journal().line = line;
  try {
    return (ALL_CALLS[name] as (...all: readonly unknown[]) => unknown)(...args);
  } catch (error) {
    for (const field of ['message', 'path', 'dest']) {
      const text: unknown = Reflect.get(error as object, field);
      if (typeof text === 'string')
        Reflect.set(error as object, field, overlay().withoutRoot(text));
    }
    throw error;
  }
}

/** Each asynchronous call is a switch point. The one that pauses takes effect in a later step. */
function mustPause(): boolean {
  const { step, isPaused } = current();
  return !isPaused && ++step.switchPointCount === step.faults.pause;
}

export function callLater(name: CallName, args: readonly unknown[], callback: Callback): void {
  const start = current();
  const line = findOwnLine();
  function complete(): void {
    let result: unknown;
    try {
      throwIfAborted(name, args);
      result = callNow(name, args, line);
    } catch (error) {
      callback(error);
      return;
    }
    callback(null, result);
  }
  if (start.hasEnded || !mustPause()) {
    start.soon(complete);
    return;
  }
  start.step.met.pause = line;
  start.isPaused = true;
  const resume = AsyncResource.bind(() => start.soon(complete));
  start.host.setTimer('pause', PAUSE_MS, () => {
    start.isPaused = false;
    resume();
  });
}

export function promised(name: CallName, ...args: unknown[]): Promise<unknown> {
  const { promise, resolve, reject } = Promise.withResolvers();
  callLater(name, args, (error, result) => (error === null ? resolve(result) : reject(error)));
  // As in Node, an error gets the frames of the functions that await it.
  return promise.catch((error: unknown) => {
    if (error instanceof Error) Error.captureStackTrace(error);
    throw error;
  });
}
