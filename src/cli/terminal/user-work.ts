/** Keeps what a user's module leaves running from spoiling the verdict, or the end of the command. */

import { flushOutput, redirectModuleOutput } from './print.js';

/** How long the module's timers get to run out, and to fail, before the report. */
const GRACE_MS = 1000;

let hasUserCode = false;
const strayErrors: unknown[] = [];

/** Call this before loading a user's module. */
export function prepareForUserCode(): void {
  hasUserCode = true;
  redirectModuleOutput();
}

/** Takes an uncaught exception or unhandled rejection. Returns false if it cannot be the user's. */
export function keepStrayError(error: unknown): boolean {
  if (hasUserCode && strayErrors.length === 0) strayErrors.push(error);
  return hasUserCode;
}

/** Node reports rejections only when it returns to its event loop, which a fast test never does. */
function letUserWorkEnd(): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      process.off('beforeExit', end);
      setImmediate(resolve);
    };
    const timer = setTimeout(end, GRACE_MS).unref();
    process.on('beforeExit', end);
  });
}

/**
 * Settles as `work` does, unless the user's code has thrown outside any call of ours. That error
 * comes first, because it often explains another, such as a promise that never settled.
 */
export async function unlessUserCodeFails<T>(
  work: Promise<T>,
  explain: (strayError: unknown) => unknown,
): Promise<T> {
  await Promise.allSettled([work]);
  if (hasUserCode) await letUserWorkEnd();
  if (strayErrors.length > 0) throw explain(strayErrors[0]);
  return work;
}

/** Ends the process once the output is written, even if the user's code has left a timer or socket. */
export async function endUserWork(): Promise<void> {
  if (!hasUserCode) return;
  await flushOutput();
  process.exit();
}
