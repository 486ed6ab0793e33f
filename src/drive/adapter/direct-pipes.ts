/**
 * A child process's standard streams as named pipes, which can also be read and written directly.
 * A round trip through streams, promises and the event loop costs more than most adapters need for
 * a command. Whatever is slow or unusual is left to the streams. direct-pipes.integration.test.ts
 * compares the two ways.
 */

import {
  type ChildProcess,
  type ChildProcessWithoutNullStreams,
  execFileSync,
} from 'node:child_process';
import { closeSync, constants, openSync, readSync, rmSync, writeSync } from 'node:fs';
import { Socket } from 'node:net';
import { resolve } from 'node:path';
import { ALARM_INTERVAL_MS, ReadAlarm, WAKE_BYTE } from './read-alarm.js';
import { withTemporaryFolder } from './temp-folder.js';

/** The event loop gets a turn this often, to handle signals, timers and stderr. */
const TIME_SLICE_MS = 10;

/**
 * How long direct reads pause after an interrupted one. The child may have been waiting for the
 * event loop, for example with a full stderr pipe, and this bounds the share of time that is lost so.
 */
const PAUSE_MS = 10 * ALARM_INTERVAL_MS;

/** A pipe takes up to 4096 bytes whole or not at all, and a character has at most three bytes. */
const MAX_ATOMIC_CHARS = Math.floor(4096 / 3);

/** The capacity of a pipe. */
const buffer = Buffer.allocUnsafe(65_536);

// All pipes of a thread share its alarm and its time slice.
let alarm: ReadAlarm | undefined;
let openCount = 0;
let sliceEndMs = 0;

function closeUnusedAlarm(): void {
  if (openCount > 0) return;
  alarm?.close();
  alarm = undefined;
}

interface Descriptors {
  readonly stdin: number;
  readonly stdout: number;
  readonly stderr: number;
  readonly blockingStdout: number;
  readonly childEnds: readonly number[];
}

function openNamedPipes(folder: string): Descriptors {
  const { O_RDONLY, O_WRONLY, O_RDWR, O_NONBLOCK } = constants;
  execFileSync('mkfifo', ['stdin', 'stdout', 'stderr'], { cwd: folder, stdio: 'ignore' });
  const opened: number[] = [];
  const open = (name: string, flags: number): number => {
    opened.push(openSync(resolve(folder, name), flags));
    return opened.at(-1)!;
  };
  try {
    // Opening one end of a pipe would wait for the other end.
    const placeholders = ['stdin', 'stdout', 'stderr'].map((name) => open(name, O_RDWR));
    const stdout = open('stdout', O_RDONLY | O_NONBLOCK);
    const descriptors = {
      stdin: open('stdin', O_WRONLY | O_NONBLOCK),
      stdout,
      stderr: open('stderr', O_RDONLY | O_NONBLOCK),
      childEnds: [open('stdin', O_RDONLY), open('stdout', O_WRONLY), open('stderr', O_WRONLY)],
    };
    // This proves that the alarm can reach the pipe, once it has no name.
    rmSync(resolve(folder, 'stdout'));
    const blockingStdout = open(`/proc/self/fd/${stdout}`, O_RDONLY);
    for (const descriptor of placeholders) closeSync(descriptor);
    return { ...descriptors, blockingStdout };
  } catch (error) {
    for (const descriptor of opened) closeSync(descriptor);
    throw error;
  }
}

export class DirectPipes {
  private readonly stdin: Socket;
  private readonly stdout: Socket;
  private readonly stderr: Socket;
  private unreadWakeBytes = 0;
  private pauseEndMs = 0;

  /** Returns undefined if this system cannot provide them. Destroying the streams closes them. */
  static open(): DirectPipes | undefined {
    if (process.platform !== 'linux') return undefined;
    try {
      return withTemporaryFolder((folder) => {
        alarm ??= new ReadAlarm();
        return new DirectPipes(openNamedPipes(folder), alarm);
      });
    } catch {
      closeUnusedAlarm();
      return undefined;
    }
  }

  private constructor(
    private readonly descriptors: Descriptors,
    private readonly readAlarm: ReadAlarm,
  ) {
    this.stdin = new Socket({ fd: descriptors.stdin, readable: false });
    this.stdout = new Socket({ fd: descriptors.stdout, writable: false });
    this.stderr = new Socket({ fd: descriptors.stderr, writable: false });
    openCount++;
    this.stdout.once('close', () => {
      closeSync(descriptors.blockingStdout);
      openCount--;
      closeUnusedAlarm();
    });
  }

  /** Calls `start` with the child's ends of the pipes, and gives the child object their streams. */
  connect(start: (stdio: number[]) => ChildProcess): ChildProcessWithoutNullStreams {
    const { stdin, stdout, stderr } = this;
    const { childEnds } = this.descriptors;
    try {
      const child = start([...childEnds]);
      Object.assign(child, { stdin, stdout, stderr, stdio: [stdin, stdout, stderr] });
      return child as ChildProcessWithoutNullStreams;
    } catch (error) {
      for (const stream of [stdin, stdout, stderr]) stream.destroy();
      throw error;
    } finally {
      for (const descriptor of childEnds) closeSync(descriptor);
    }
  }

  /** Writes a short text at once. Returns false, having written nothing, if the stream must do it. */
  write(text: string): boolean {
    const { stdin } = this;
    if (text.length > MAX_ATOMIC_CHARS || stdin.destroyed || stdin.writableLength > 0) return false;
    try {
      writeSync(this.descriptors.stdin, text);
      return true;
    } catch {
      // The stream waits if the pipe is full, and reports any other error.
      return false;
    }
  }

  /** Waits briefly for output, and returns it as Latin-1. After '', wait for the stream instead. */
  read(): string {
    const { stdout, readAlarm } = this;
    const nowMs = performance.now();
    if (nowMs > sliceEndMs) {
      sliceEndMs = nowMs + TIME_SLICE_MS;
      return '';
    }
    if (nowMs < this.pauseEndMs || !readAlarm.isReady) return '';
    if (stdout.destroyed || stdout.readableLength > 0) return '';
    const length = readAlarm.read(this.descriptors.blockingStdout, buffer);
    if (readAlarm.hasRung) {
      this.unreadWakeBytes++;
      this.pauseEndMs = nowMs + PAUSE_MS;
    }
    return this.withoutWakeBytes(buffer.toString('latin1', 0, length));
  }

  /** Data from the stdout stream must pass through this method too. */
  withoutWakeBytes(output: string): string {
    if (this.unreadWakeBytes === 0 || !output.includes(WAKE_BYTE)) return output;
    this.unreadWakeBytes--;
    return this.withoutWakeBytes(output.replace(WAKE_BYTE, ''));
  }

  /** Returns the part of stderr that the event loop has had no turn to read. */
  readStderr(): Buffer {
    try {
      const length = this.stderr.destroyed ? 0 : readSync(this.descriptors.stderr, buffer);
      return Buffer.from(buffer.subarray(0, length));
    } catch {
      // EAGAIN: the pipe is empty.
      return Buffer.alloc(0);
    }
  }
}
