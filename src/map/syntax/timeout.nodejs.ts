/**
 * Runs synchronous code with a timeout, because a regular expression can backtrack practically
 * forever. Requires Node.
 */

import { Script } from 'node:vm';

const script = new Script('globalThis[Symbol.for("paxcheck.bounded")]()');

/**
 * Runs `work` and returns true, or returns false if it timed out and was interrupted at an
 * arbitrary point.
 */
export function runWithTimeout(work: () => void, timeoutMs: number): boolean {
  const globalKey = Symbol.for('paxcheck.bounded');
  Object.defineProperty(globalThis, globalKey, { value: work, configurable: true });
  try {
    script.runInThisContext({ timeout: timeoutMs });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return false;
    throw error;
  } finally {
    Reflect.deleteProperty(globalThis, globalKey);
  }
}
