/** What starting and killing processes takes on Windows, which has no process groups. */

import { type ChildProcess, spawnSync } from 'node:child_process';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';

const LOCK_NAME = 'paxcheck: starting a process';
/** A thread may have been terminated while it held the lock. */
const LOCK_TIMEOUT_MS = 10_000;
const startLock =
  (getEnvironmentData(LOCK_NAME) as Int32Array | undefined) ??
  new Int32Array(new SharedArrayBuffer(4));
setEnvironmentData(LOCK_NAME, startLock);

/**
 * Processes that two threads start at once can inherit each other's pipes. One would then seem to
 * survive a kill, because the other keeps its stdout open.
 */
export function startOneAtATime<T>(start: () => T): T {
  while (Atomics.exchange(startLock, 0, 1) === 1)
    if (Atomics.wait(startLock, 0, 1, LOCK_TIMEOUT_MS) === 'timed-out') break;
  try {
    return start();
  } finally {
    Atomics.store(startLock, 0, 0);
    Atomics.notify(startLock, 0);
  }
}

/** taskkill can hang, and the thread is blocked while it runs. */
const TASKKILL_TIMEOUT_MS = 10_000;

export function killWindowsTree(child: ChildProcess): void {
  // The id of a process that has exited may be another's by now.
  if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
  const { status } = spawnSync('taskkill', ['/pid', String(child.pid), '/t', '/f'], {
    windowsHide: true,
    timeout: TASKKILL_TIMEOUT_MS,
  });
  if (status !== 0) child.kill('SIGKILL');
}
