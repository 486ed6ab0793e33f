/** What starting and killing processes takes on Windows, which has no process groups. */

import { type ChildProcess, type SpawnSyncReturns, spawnSync } from 'node:child_process';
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

/**
 * Returns `root` and its descendants, oldest first. Each row of `listing` has a parent's id and its
 * child's, in order of creation. A process that is older than its parent's id is another's orphan.
 */
export function processTreeIn(listing: string, root: number): number[] {
  const tree: number[] = [];
  for (const [, parent, id] of listing.replaceAll('\0', '').matchAll(/^(\d+) +(\d+)/gm))
    if (Number(id) === root || tree.includes(Number(parent))) tree.push(Number(id));
  return tree;
}

/** Both taskkill and wmic can hang, and the thread is blocked while they run. */
const TOOL_TIMEOUT_MS = 10_000;

const run = (program: string, ...args: string[]): SpawnSyncReturns<string> =>
  spawnSync(program, args, { encoding: 'latin1', windowsHide: true, timeout: TOOL_TIMEOUT_MS });

export function killWindowsTree(child: ChildProcess): void {
  // The id of a process that has exited may be another's by now.
  if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
  if (run('taskkill', '/pid', String(child.pid), '/t', '/f').status === 0) return;
  // Wine's taskkill lacks /t, and recent versions of Windows lack wmic.
  const { status, stdout } = run('wmic', 'process', 'get', 'ParentProcessId,ProcessId');
  // Children go first, because a launcher's death may close their stdin.
  for (const pid of processTreeIn(status === 0 ? stdout : '', child.pid).reverse()) {
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      // The process has exited.
    }
  }
  child.kill('SIGKILL');
}
