/**
 * Runs cleanup actions (ending child processes, removing folders) when paxcheck exits, including by
 * a signal or `process.exit`. SIGKILL cannot be caught; watchdog.ts covers that case.
 */

import { ENDING_SIGNALS } from '../../base/signals.js';

/** Each with whether it removes a built program. */
const pendingCleanups = new Map<() => void, boolean>();

function runCleanups(keepsBuilds: boolean): void {
  for (const [cleanup, isBuild] of [...pendingCleanups].reverse()) {
    if (isBuild && keepsBuilds) continue;
    pendingCleanups.delete(cleanup);
    cleanup();
  }
}

export const runAllCleanups = (): void => runCleanups(false);

/** Lets an interrupted test start its program once more, for the report. */
export const runCleanupsExceptBuilds = (): void => runCleanups(true);

function onSignal(signal: NodeJS.Signals): void {
  runAllCleanups();
  removeExitHandlers();
  process.kill(process.pid, signal);
}

function installExitHandlers(): void {
  process.on('exit', runAllCleanups);
  for (const signal of ENDING_SIGNALS) process.on(signal, onSignal);
}

function removeExitHandlers(): void {
  process.off('exit', runAllCleanups);
  for (const signal of ENDING_SIGNALS) process.off(signal, onSignal);
}

/**
 * Registers `cleanup` to run at process exit. It must be synchronous and must not throw. Returns a
 * function that runs it early; it runs at most once.
 */
export function cleanUpAtExit(cleanup: () => void, { isBuild = false } = {}): () => void {
  if (pendingCleanups.size === 0) installExitHandlers();
  pendingCleanups.set(cleanup, isBuild);
  return () => {
    if (!pendingCleanups.delete(cleanup)) return;
    if (pendingCleanups.size === 0) removeExitHandlers();
    cleanup();
  };
}
