/** The program's lines behind a step's messages, prints and timer, if `init` asks to explain. */

import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe } from 'node:diagnostics_channel';
import { type Stack, findOwnLine, listProgramLines } from './frames.js';
import { findRunning } from './start.js';

/** The program's call that Node carries out on a later tick. */
export const cause = new AsyncLocalStorage<Stack | undefined>();

/** For a socket or a request, the first call whose data has yet to leave. */
const unsentStacks = new WeakMap<object, Stack>();

export const isExplaining = (): boolean => findRunning()?.explains === true;

/** Set while a native program runs, whose lines are not on the stack of JavaScript. */
let findForeignStack: (() => Stack | undefined) | undefined;

export function withForeignStack<Result>(
  find: () => Stack | undefined,
  work: () => Result,
): Result {
  const outer = findForeignStack;
  findForeignStack = find;
  try {
    return work();
  } finally {
    findForeignStack = outer;
  }
}

export const findStack = (): Stack | undefined =>
  isExplaining() ? (findForeignStack ?? listProgramLines)() : undefined;

/** Also names a timer of the adapter, such as its client's timeout. */
export function findTimerStack(): Stack | undefined {
  const line = isExplaining() ? findOwnLine() : '';
  return findStack() ?? (line === '' ? undefined : [line]);
}

export function noteWrite(writer: object, stack: Stack | undefined = findStack()): void {
  if (stack !== undefined && !unsentStacks.has(writer)) unsentStacks.set(writer, stack);
}

export function takeWrite(writer: object | null | undefined): Stack | undefined {
  if (!writer || !isExplaining()) return undefined;
  const stack = unsentStacks.get(writer);
  unsentStacks.delete(writer);
  return stack;
}

/** node:http and `fetch` hold back what the program writes until they have a socket. */
export function followRequests(): void {
  const { prototype } = process.getBuiltinModule('node:http').OutgoingMessage;
  const send = Reflect.get(prototype, '_send') as (...args: unknown[]) => unknown;
  Reflect.set(prototype, '_send', function (this: object, ...args: unknown[]): unknown {
    noteWrite(this);
    return send.apply(this, args);
  });
  const realFetch = globalThis.fetch;
  globalThis.fetch = function fetch(...args) {
    return isExplaining() ? cause.run(findStack(), realFetch, ...args) : realFetch(...args);
  };
  // A reused connection may write in the context of an earlier request.
  subscribe('undici:request:create', (message) => {
    noteWrite((message as { request: object }).request, findStack() ?? cause.getStore());
  });
  subscribe('undici:client:sendHeaders', (message) => {
    const { request, socket } = message as Record<'request' | 'socket', object>;
    noteWrite(socket, takeWrite(request));
  });
}
