/** Lets a command report what it has found before a signal ends it. */

import { constants } from 'node:os';
import { ENDING_SIGNALS, isUnderNohup } from '../../base/signals.js';
import { reportFailure } from './failure.js';
import { startLauncherThread } from './launcher-thread.js';
import { findNpmLauncher } from './npm-launcher.js';
import { printSynchronously, sleepSync } from './print.js';
import { reportFailedSaves } from './save-text.js';
import { startSignalThread } from './signal-thread.js';

/** `timeout` and `npx` deliver one signal twice, which must not count as a second Ctrl-C. */
export const REPEATED_SIGNAL_MS = 100;
const RAISE = { attempts: 50, intervalMs: 20 };

/** Both actions must be synchronous. */
interface LastActions {
  readonly cleanUp?: () => void;
  readonly report?: (signal: NodeJS.Signals) => void;
}

let lastActions: LastActions = {};
let signalThread: ReturnType<typeof startSignalThread> | undefined;
/** Call this at the first signal, so that the death of npm does not cause a second one. */
let stopLauncherThread: (() => void) | undefined;

function finish(signal: NodeJS.Signals): void {
  signalThread?.acknowledge();
  stopLauncherThread?.();
  try {
    lastActions.cleanUp?.();
    sleepSync(REPEATED_SIGNAL_MS);
    // From here on a second signal ends the process, even if nobody reads the report.
    for (const name of ENDING_SIGNALS) process.removeAllListeners(name);
    if (process.stderr.isTTY) process.stderr.write('\r\u001b[K');
    printSynchronously();
    lastActions.report?.(signal);
    reportFailedSaves();
  } catch (error) {
    reportFailure(error);
  }
}

function onSignal(signal: NodeJS.Signals): void {
  finish(signal);
  // A signal thread that has only just started catches the signal once.
  for (let attempt = 0; attempt < RAISE.attempts; attempt++) {
    process.kill(process.pid, signal);
    sleepSync(RAISE.intervalMs);
  }
  // The first process of a container is immune to signals that it does not handle.
  process.exit(128 + constants.signals[signal]);
}

/**
 * From now on, a signal runs `actions` and then ends the process, even if the main thread is busy.
 * The actions replace those of an earlier call.
 */
export function handleInterrupts(actions: LastActions): void {
  lastActions = actions;
  if (signalThread !== undefined) return;
  for (const signal of ENDING_SIGNALS) process.prependListener(signal, onSignal);
  signalThread = startSignalThread(ENDING_SIGNALS, finish);
}

/** Call this before printing the final report, so that no second report can follow it. */
export function stopHandlingInterrupts(): void {
  signalThread?.stop();
  signalThread = undefined;
  lastActions = {};
  for (const signal of ENDING_SIGNALS) process.off(signal, onSignal);
}

/** For a command that stops by itself: Ctrl-C or SIGTERM calls `stop`, and a second one kills. */
export function onFirstInterrupt(stop: () => void): { readonly dispose: () => void } {
  const dispose = (): void => void process.off('SIGINT', listener).off('SIGTERM', listener);
  const listener = (): void => {
    stopLauncherThread?.();
    stop();
    sleepSync(REPEATED_SIGNAL_MS);
    dispose();
  };
  process.on('SIGINT', listener).on('SIGTERM', listener);
  return { dispose };
}

/** Makes paxcheck end with the `npx` that started it, and survive a hangup under `nohup`. */
export function bindToLauncher(): void {
  if (isUnderNohup) process.on('SIGHUP', () => undefined);
  const launcher = findNpmLauncher();
  if (launcher !== undefined) stopLauncherThread = startLauncherThread(launcher);
}
