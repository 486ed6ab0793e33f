/**
 * Starts a child process in its own process group, so that it can be killed with its descendants.
 */
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { spawn } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';
import { cleanUpAtExit } from './cleanup.js';
import type { DirectPipes } from './direct-pipes.js';
import { watchGroup } from './watchdog.js';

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
  /** Sends SIGKILL to the group and resolves when the child has exited. Safe to call repeatedly. */
  kill(): Promise<void>;
}

const hasProcessGroups = process.platform !== 'win32';

function signalGroup(child: ChildProcessWithoutNullStreams, signal: NodeJS.Signals): void {
  if (child.pid === undefined) return;
  try {
    if (hasProcessGroups) process.kill(-child.pid, signal);
    else if (signal === 'SIGKILL') child.kill(signal);
  } catch {
    // ESRCH: the group has no processes left.
  }
}

/**
 * Environment variable that all descendants inherit. It identifies processes that left the group
 * with setsid.
 */
const MARKER_VARIABLE = 'PAXCHECK_GROUP';

/** Sends SIGKILL to every process whose environment has this marker. Works only on Linux. */
export function killMarkedProcesses(marker: string): void {
  if (process.platform !== 'linux') return;
  for (const pid of readdirSync('/proc')
    .map(Number)
    .filter((candidatePid) => candidatePid > 1 && candidatePid !== process.pid)) {
    try {
      if (
        readFileSync(`/proc/${pid}/environ`, 'latin1')
          .split('\0')
          .includes(`${MARKER_VARIABLE}=${marker}`)
      )
        process.kill(pid, 'SIGKILL');
    } catch {
      // The process has exited or belongs to another user.
    }
  }
}

/**
 * Starts the command without a shell. The child's `error` event reports a failure to start.
 * `marker` is put into the child's environment so that `killMarkedProcesses` can find its
 * descendants.
 */
export function startProcessGroup(
  command: readonly string[],
  marker: string,
  pipes?: DirectPipes,
): ProcessGroup {
  const [file = '', ...args] = command;
  const options = {
    detached: hasProcessGroups,
    windowsHide: true,
    env: { ...process.env, [MARKER_VARIABLE]: marker },
  };
  const child =
    pipes?.connect((stdio) => spawn(file, args, { ...options, stdio })) ??
    spawn(file, args, options);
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
    setSuspended(isSuspended) {
      if (child.exitCode === null && child.signalCode === null)
        signalGroup(child, isSuspended ? 'SIGSTOP' : 'SIGCONT');
    },
    async kill() {
      cleanup();
      await exitPromise;
      // A process that left the group could keep the pipes open forever.
      for (const stream of [child.stdin, child.stdout, child.stderr]) stream.destroy();
    },
  };
}
