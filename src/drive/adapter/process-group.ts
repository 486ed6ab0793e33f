/**
 * Starts a child process in its own process group, so that it can be killed with its descendants.
 */

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { type Readable, PassThrough } from 'node:stream';
import { launchOf } from '../../base/launch.js';
import { cleanUpAtExit } from './cleanup.js';
import type { DirectPipes } from './direct-pipes.js';
import { watchGroup } from './watchdog.js';
import { killWindowsTree, startOneAtATime } from './windows-processes.js';

export interface ProcessGroup {
  readonly child: ChildProcessWithoutNullStreams;
  /** If set, the child's standard streams are those of these pipes. */
  readonly pipes: DirectPipes | undefined;
  /**
   * Suspends the group, calls `action` and resumes the group. Returns false if the platform cannot
   * suspend it or the child has exited.
   */
  whileSuspended(action: () => void): boolean;
  /** Suspends or resumes the group. Does nothing if the platform cannot, or the group has ended. */
  setSuspended(isSuspended: boolean): void;
  /**
   * Kills the group and waits for its end. Resolves to false if a process that has the child's
   * stdout is still running. Safe to call repeatedly.
   */
  kill(): Promise<boolean>;
}

export const hasProcessGroups = process.platform !== 'win32';

/** A large process on a busy machine may need seconds to die. */
const SURVIVOR_AFTER_MS = 5000;

let startedCount = 0;

function signalGroup(child: ChildProcessWithoutNullStreams, signal: NodeJS.Signals): void {
  if (child.pid === undefined) return;
  try {
    if (hasProcessGroups) process.kill(-child.pid, signal);
    else if (signal === 'SIGKILL') killWindowsTree(child);
  } catch {
    // ESRCH: the group has no processes left.
  }
}

/**
 * Environment variable that all descendants inherit. It identifies processes that left the group
 * with setsid. The sample acceptors also take it as the sign of a test.
 */
const MARKER_VARIABLE = 'PAXCHECK_GROUP';

/** Calls `action`, which fails if its process has exited or belongs to another user. */
function ifAccessible<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}

/**
 * Kills every process whose marker starts with this one. Works only on Linux. To save time, it skips
 * the processes that are older than `firstPid`.
 */
export function killMarkedProcesses(marker: string, firstPid = 2): void {
  if (process.platform !== 'linux') return;
  const read = (name: string): string =>
    ifAccessible(() => readFileSync(`/proc/${name}`, 'latin1')) ?? '';
  const newestPid = Number(read('loadavg').split(' ').at(-1));
  const haveIdsWrapped = newestPid < firstPid;
  const marked = readdirSync('/proc')
    .map(Number)
    .filter((pid) => pid >= (haveIdsWrapped ? 2 : firstPid))
    .filter((pid) => read(`${pid}/environ`).includes(`${MARKER_VARIABLE}=${marker}`));
  // All are stopped first, so that none can react to the death of another.
  for (const signal of ['SIGSTOP', 'SIGKILL'])
    for (const pid of marked) ifAccessible(() => process.kill(pid, signal));
}

function closesWithin(stream: Readable, timeoutMs: number): Promise<boolean> {
  if (stream.closed) return Promise.resolve(true);
  return new Promise((resolve) => {
    // If this process was busy, it must first read what has arrived.
    const timer = setTimeout(() => setImmediate(() => resolve(stream.destroyed)), timeoutMs);
    stream.resume().once('close', () => {
      clearTimeout(timer);
      resolve(true);
    });
  });
}

/**
 * Starts the command, whose arguments stay text. The child's `error` event reports a failure to start.
 * `marker` is put into the child's environment so that `killMarkedProcesses` can find its
 * descendants.
 */
export function startProcessGroup(
  command: readonly string[],
  marker: string,
  pipes?: DirectPipes,
): ProcessGroup {
  const { file, args, options: launchOptions } = launchOf(command);
  const ownMarker = `${marker}/${++startedCount}/`;
  const options = {
    ...launchOptions,
    detached: hasProcessGroups,
    windowsHide: true,
    env: { ...process.env, [MARKER_VARIABLE]: ownMarker },
  };
  const child =
    pipes?.connect((stdio) => spawn(file, args, { ...options, stdio })) ??
    (hasProcessGroups
      ? spawn(file, args, options)
      : startOneAtATime(() => spawn(file, args, options)));
  const exitPromise = new Promise<void>((resolve) => {
    child.once('exit', () => resolve());
    child.once('error', () => resolve());
  });
  const unwatch =
    child.pid === undefined || !hasProcessGroups ? () => undefined : watchGroup(child.pid);
  const cleanup = cleanUpAtExit(() => {
    signalGroup(child, 'SIGKILL');
    unwatch();
  });
  // Descendants may outlive the child process, so kill the whole group when the child exits.
  child.once('exit', cleanup);
  const setSuspended = (isSuspended: boolean): void => {
    if (child.exitCode === null && child.signalCode === null)
      signalGroup(child, isSuspended ? 'SIGSTOP' : 'SIGCONT');
  };
  const kill = async (): Promise<boolean> => {
    const { stdin, stdout, stderr } = child;
    // Node closes `child.stdin` when the child exits. A process behind a launcher would then shut
    // down in good order, and save what a crash should lose.
    child.stdin = new PassThrough();
    setSuspended(true);
    killMarkedProcesses(ownMarker, child.pid);
    cleanup();
    await exitPromise;
    const hasEnded = await closesWithin(stdout, SURVIVOR_AFTER_MS);
    for (const stream of [stdin, stdout, stderr]) stream.destroy();
    return hasEnded;
  };
  let killed: Promise<boolean> | undefined;
  return {
    child,
    pipes,
    whileSuspended(action) {
      if (!hasProcessGroups || child.pid === undefined || child.exitCode !== null) return false;
      process.kill(-child.pid, 'SIGSTOP');
      try {
        action();
      } finally {
        process.kill(-child.pid, 'SIGCONT');
      }
      return true;
    },
    setSuspended,
    kill: () => (killed ??= kill()),
  };
}

const RELAYS: ReadonlySet<string> = new Set(['docker', 'podman', 'kubectl', 'ssh']);

/** Returns the command's program if it runs the adapter elsewhere, where a kill cannot reach it. */
export function relayOf(command: readonly string[]): string | undefined {
  const program = command.map((word) => basename(word, '.exe')).find((name) => name !== 'sudo');
  return program !== undefined && RELAYS.has(program) ? program : undefined;
}
