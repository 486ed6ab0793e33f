/** Lets a command report what it has found before a signal ends it. */

import { constants } from 'node:os';
import { reportFailure } from './failure.js';
import { printSynchronously, sleepSync } from './print.js';
import { reportFailedSaves } from './save-text.js';
import { startSignalThread } from './signal-thread.js';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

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

function finish(signal: NodeJS.Signals): void {
  signalThread?.acknowledge();
  try {
    lastActions.cleanUp?.();
    sleepSync(REPEATED_SIGNAL_MS);
    // From here on a second signal ends the process, even if nobody reads the report.
    for (const name of SIGNALS) process.removeAllListeners(name);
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
  for (const signal of SIGNALS) process.prependListener(signal, onSignal);
  signalThread = startSignalThread(SIGNALS, finish);
}

/** Call this before printing the final report, so that no second report can follow it. */
export function stopHandlingInterrupts(): void {
  signalThread?.stop();
  signalThread = undefined;
  lastActions = {};
  for (const signal of SIGNALS) process.off(signal, onSignal);
}
