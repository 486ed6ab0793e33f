/**
 * Runs cleanup actions (ending child processes, removing folders) when paxcheck exits, including by
 * a signal or `process.exit`. SIGKILL cannot be caught; watchdog.ts covers that case.
 */

import { ENDING_SIGNALS } from '../../base/signals.js';

const pendingCleanups = new Set<() => void>();

export function runAllCleanups(): void {
  for (const cleanup of [...pendingCleanups].reverse()) {
    pendingCleanups.delete(cleanup);
    cleanup();
  }
}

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
export function cleanUpAtExit(cleanup: () => void): () => void {
  if (pendingCleanups.size === 0) installExitHandlers();
  pendingCleanups.add(cleanup);
  return () => {
    if (!pendingCleanups.delete(cleanup)) return;
    if (pendingCleanups.size === 0) removeExitHandlers();
    cleanup();
  };
}
