/**
 * Measures a child process: its wall-clock time and, if GNU time is installed, its CPU time and
 * peak memory.
 */
import type { ChildProcess } from 'node:child_process';
import { spawn, spawnSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Program } from './peers/peers.js';

export interface ProcessRun {
  readonly seconds: number;
  /** The CPU time of all its threads. On a busy machine it is more reliable than `seconds`. */
  readonly cpuSeconds?: number;
  readonly peakBytes: number | undefined;
  readonly output: string;
  /** The last part of the process's stderr. */
  readonly stderrTail: string;
  /** Null if a signal ended the process. */
  readonly exitCode: number | null;
  readonly hasTimedOut: boolean;
}

const GNU_TIME = '/usr/bin/time';
const STDERR_TAIL_CHARS = 500;

/**
 * With extra CA certificates, Node loads all certificates at start-up. That takes longer than the
 * start-up itself, so the variable is unset.
 */
const CHILD_ENV = { ...process.env, NODE_EXTRA_CA_CERTS: undefined };

const hasGnuTime = (): boolean => {
  const { error, stderr } = spawnSync(GNU_TIME, ['-f', '%M', process.execPath, '--version'], {
    encoding: 'utf8',
  });
  return error === undefined && /^\d+\s*$/.test(stderr);
};

export class Stopwatch {
  readonly measuresMemory = hasGnuTime();
  #running: ChildProcess | undefined;

  /** Programs run in `folder` and are killed after `maxSeconds`. */
  constructor(
    private readonly folder: string,
    private readonly maxSeconds: number,
  ) {}

  /**
   * Runs and measures the program. Never rejects: a failure to start is reported in `stderrTail`.
   */
  async run({ command, args }: Program): Promise<ProcessRun> {
    const usageFile = join(this.folder, 'usage');
    // GNU time reads the usage from the kernel after the process ends. It adds a millisecond to
    // every contender.
    const [program, ...programArgs] = this.measuresMemory
      ? [GNU_TIME, '-o', usageFile, '-f', '%M %U %S', command, ...args]
      : [command, ...args];
    const startTime = performance.now();
    // Use a separate process group, so that killing it also kills its children.
    const child = spawn(program, programArgs, {
      cwd: this.folder,
      env: CHILD_ENV,
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.#running = child;
    let [output, stderrTail, hasTimedOut] = ['', '', false];
    child.stdout.setEncoding('utf8').on('data', (text: string) => (output += text));
    child.stderr
      .setEncoding('utf8')
      .on('data', (text: string) => (stderrTail = (stderrTail + text).slice(-STDERR_TAIL_CHARS)));
    const timer = setTimeout(() => {
      hasTimedOut = true;
      this.stop();
    }, this.maxSeconds * 1000);
    const exitCode = await new Promise<number | null>((resolve) => {
      child.on('error', (error) => {
        stderrTail = error.message;
        resolve(null);
      });
      child.on('close', resolve);
    });
    const seconds = (performance.now() - startTime) / 1000;
    clearTimeout(timer);
    this.#running = undefined;
    return {
      seconds,
      ...(this.measuresMemory ? readUsageFile(usageFile) : { peakBytes: undefined }),
      output,
      stderrTail: stderrTail.trim(),
      exitCode,
      hasTimedOut,
    };
  }

  /** Kills the running program, if there is one. */
  stop(): void {
    if (this.#running?.pid === undefined) return;
    try {
      process.kill(-this.#running.pid, 'SIGKILL');
    } catch {
      // The process has already exited.
    }
  }
}

/**
 * Parses GNU time's output: kilobytes and seconds, preceded by a line about the exit code if that
 * is not 0.
 */
function readUsageFile(file: string): Pick<ProcessRun, 'cpuSeconds' | 'peakBytes'> {
  try {
    const [kilobytes, user, system] = readFileSync(file, 'utf8')
      .trim()
      .split('\n')
      .at(-1)!
      .split(' ')
      .map(Number) as [number, number, number];
    return Number.isFinite(kilobytes + user + system)
      ? { peakBytes: kilobytes * 1024, cpuSeconds: user + system }
      : { peakBytes: undefined };
  } catch {
    return { peakBytes: undefined };
  } finally {
    rmSync(file, { force: true });
  }
}
