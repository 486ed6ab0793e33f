/** A child process in a group of its own, so that it and all it started can be ended together. */
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { spawn } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';
import { undoAtExit } from './cleanup.js';
import { watchGroup } from './watchdog.js';

export interface ProcessGroup {
  readonly child: ChildProcessWithoutNullStreams;
  /** Stops everybody in the group where they are, calls `act`, and lets them go on; false if that is not possible here. */
  whileStopped(act: () => void): boolean;
  /** SIGKILL for everybody in the group; resolves when the child is gone. Harmless when it is gone already. */
  kill(): Promise<void>;
}

const canGroup = process.platform !== 'win32';

function killGroup(child: ChildProcessWithoutNullStreams): void {
  if (child.pid === undefined) return;
  try {
    if (canGroup) process.kill(-child.pid, 'SIGKILL');
    else child.kill('SIGKILL');
  } catch {
    // ESRCH: nobody is left.
  }
}

/** In the environment of whatever a group starts, so that those who left the group (setsid) can be found. */
const MARK = 'PAXCHECK_GROUP';

/** SIGKILL for every process that inherited this mark; only where Linux tells what processes inherited. */
export function endMarked(mark: string): void {
  if (process.platform !== 'linux') return;
  for (const pid of readdirSync('/proc')
    .map(Number)
    .filter((number) => number > 1 && number !== process.pid)) {
    try {
      if (readFileSync(`/proc/${pid}/environ`, 'latin1').split('\0').includes(`${MARK}=${mark}`))
        process.kill(pid, 'SIGKILL');
    } catch {
      // Gone, or not ours.
    }
  }
}

/** Starts the command without a shell; that it cannot be started is told by the child's `error` event. `mark`: see endMarked. */
export function startGroup(command: readonly string[], mark: string): ProcessGroup {
  const [file = '', ...args] = command;
  const child = spawn(file, args, {
    detached: canGroup,
    stdio: ['pipe', 'pipe', 'pipe'],
    windowsHide: true,
    env: { ...process.env, [MARK]: mark },
  });
  const gone = new Promise<void>((resolve) => {
    child.once('exit', () => resolve());
    child.once('error', () => resolve());
  });
  const forget = child.pid === undefined || !canGroup ? () => undefined : watchGroup(child.pid);
  const undo = undoAtExit(() => {
    killGroup(child);
    forget();
  });
  // Whom the child started may outlive it.
  child.once('exit', undo);
  return {
    child,
    whileStopped(act) {
      if (!canGroup || child.pid === undefined || child.exitCode !== null) return false;
      process.kill(-child.pid, 'SIGSTOP');
      try {
        act();
      } finally {
        process.kill(-child.pid, 'SIGCONT');
      }
      return true;
    },
    async kill() {
      undo();
      await gone;
      // Who left the group may hold the other ends for ever.
      for (const stream of [child.stdin, child.stdout, child.stderr]) stream.destroy();
    },
  };
}
