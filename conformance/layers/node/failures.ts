/** Tells a program's own errors from mistakes of the adapter, and from limits of the layer. */

import { findOrigin, formatError, formatFrames, listCauses } from './frames.js';
import { current } from './start.js';

/** The errors that a mistake in the code causes, and that no lost call explains. */
const MISTAKES = /^(Assertion|Range|Reference|Syntax|Type)Error$/;

export const describeLimit = (what: string): string => `The host cannot control ${what}.`;

/** Ends the test without blame, even if the program catches the error that this returns. */
export function limit(what: string, stack = new Error().stack): Error {
  current().step.error ??= { message: describeLimit(what) + formatFrames(stack), hostLimit: true };
  return new Error(describeLimit(what));
}

/** Returns a function in place of one that the layer cannot simulate. It may be called with `new`. */
export const refusing = (what: string): (() => never) =>
  function () {
    throw limit(what);
  };

/** Node's own permissions refuse what has got past the layer. */
export function noteRefusal(error: unknown): void {
  for (const cause of listCauses(error))
    if (cause instanceof Error && Reflect.get(cause, 'code') === 'ERR_ACCESS_DENIED')
      limit(`a call that would leave the simulation: ${cause.message.split('.')[0]}`, cause.stack);
}

/** `fetch` reports a lost call as a TypeError with a cause. */
export const isMistake = (error: unknown): boolean =>
  error instanceof Error && MISTAKES.test(error.name) && error.cause === undefined;

/** The errors of sockets, files and timeouts have a code, and so do those of common clients. */
export const isFailedCall = (error: unknown): boolean =>
  error instanceof Error && !isMistake(error) && ('code' in error || error.cause !== undefined);

/** Fails the test, but lets the run go on, which may lead to something worse. */
export function reportUncaught(text: string): void {
  const start = current();
  start.step.uncaught ??= text;
  start.hasHadUncaught = true;
}

/** The adapter may miss what a dead program never set. */
export const isAdapterError = (error: unknown): boolean =>
  findOrigin(error) === 'adapter' && !current().hasHadUncaught;

export function reportAdapterError(error: unknown): void {
  noteRefusal(error);
  current().step.error ??= { message: formatError(error) };
}
