/** One process of a node, from its start to its end: lines in, lines out, and limits on both. */

import { randomUUID } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import { cleanUpAtExit } from '../../adapter/cleanup.js';
import { type DriverErrorCode, DriverError } from '../../adapter/error.js';
import { LineBuffer } from '../../adapter/line-buffer.js';
import { StderrTail, describeExit, describeSpawnError } from '../../adapter/process-failure.js';
import {
  type ProcessGroup,
  killMarkedProcesses,
  startProcessGroup,
} from '../../adapter/process-group.js';
import { FloodMeter, formatBytes } from './limits.js';
import type { NetworkLimits } from './types.js';

/** Hints for the authors of Maelstrom nodes, in place of those about adapters. */
const HINTS = {
  ADAPTER_NOT_FOUND:
    'Check the spelling and the path. Everything after -- is the ' +
    "node's command, which runs in the current folder.",
  ADAPTER_TIMEOUT:
    'Reply to init with init_ok, with "dest" set to its "src" and "in_reply_to" to its "msg_id". ' +
    'End the line with a newline and flush stdout. If the node is just slow, raise --start-timeout.',
  ADAPTER_INVALID_ANSWER: 'Reply to init with a body of type init_ok.',
  ADAPTER_EXITED:
    'A node must run until it is killed, and a wrapper script must wait for its node. ' +
    'Look for the cause in its stderr.',
  ADAPTER_GARBAGE:
    'Write only messages to stdout: one JSON object per line, with "src", "dest" and "body". ' +
    'Send log output to stderr, and do not let threads interleave their lines.',
  ADAPTER_FLOOD:
    'Look for a loop that prints without waiting, or for messages that multiply. ' +
    'If the output is intended, log less or lower --rate.',
} satisfies Partial<Record<DriverErrorCode, string>>;

/** How long to wait for the last output of a process that has ended. */
const EXIT_GRACE_MS = 500;
/** An error quotes at most this much of the last line that the node was sent. */
const MAX_QUOTED_INPUT_CHARS = 1000;
const NEWLINE = Buffer.from('\n');

interface NodeProcessOptions {
  readonly id: string;
  readonly command: readonly string[];
  readonly limits: NetworkLimits;
  /** Shared by all nodes, because a message storm spreads over them. */
  readonly stdoutMeter: FloodMeter<NodeProcess>;
  readonly onStdoutLine: (line: string) => void;
  readonly onStderrLine: (line: string) => void;
  readonly onFailure: (error: DriverError) => void;
}

export class NodeProcess {
  private group: ProcessGroup | undefined;
  private killStrayProcesses: (() => void) | undefined;
  /** False once the process has failed or been killed. Its stdout is then ignored. */
  private isActive = true;
  /** Set when the process ends by itself. Resolves once that counts as a failure. */
  private endConfirmed: Promise<void> | undefined;
  private failureReported: Promise<void> | undefined;
  private unwrittenInput = '';
  /** The lines that wait for `markReady`. Undefined after it. */
  private deferredInput: string | undefined = '';
  private lastInputLine: string | undefined;
  private readonly lineBuffers = { stdout: new LineBuffer(), stderr: new LineBuffer() };
  private readonly stderrTail = new StderrTail();
  private readonly stderrMeter: FloodMeter<NodeProcess>;

  constructor(private readonly options: NodeProcessOptions) {
    this.stderrMeter = new FloodMeter(options.limits);
  }

  get hasPartialLine(): boolean {
    return this.lineBuffers.stdout.hasPartialLine;
  }

  start(): void {
    const { command } = this.options;
    const failToStart = (error: NodeJS.ErrnoException): void =>
      this.fail(
        'ADAPTER_NOT_FOUND',
        `cannot be started: ${describeSpawnError(command[0] ?? '', error)}`,
      );
    const marker = randomUUID();
    this.killStrayProcesses = cleanUpAtExit(() => killMarkedProcesses(marker));
    try {
      this.group = startProcessGroup(command, marker);
      this.group.child.on('error', failToStart);
      this.attachListeners(this.group);
    } catch (error) {
      // A malformed command throws at once.
      failToStart(error as Error);
    }
  }

  /** Queues a line for stdin. Returns false, and drops it, if too much input is unread. */
  send(line: string): boolean {
    if (this.isInputFull) return false;
    this.write(`${line}\n`);
    this.lastInputLine = line;
    return true;
  }

  /** Like `send`, but keeps the line back until `markReady` has been called. */
  sendWhenReady(line: string): boolean {
    if (this.deferredInput === undefined) return this.send(line);
    if (this.isInputFull) return false;
    this.deferredInput += `${line}\n`;
    return true;
  }

  markReady(): void {
    if (this.deferredInput) this.write(this.deferredInput);
    this.deferredInput = undefined;
  }

  setPaused(isPaused: boolean): void {
    this.group?.setSuspended(isPaused);
  }

  /** Reports the process's first failure. `predicate` continues a sentence about the node. */
  fail(code: keyof typeof HINTS, predicate: string): void {
    if (!this.isActive) return;
    this.isActive = false;
    const command = this.lastInputLine?.slice(0, MAX_QUOTED_INPUT_CHARS);
    // Wait one turn of the event loop, because the latest stderr may still be in its pipe.
    this.failureReported = setImmediate().then(() => {
      const stderr = this.stderrTail.lines();
      const context = { ...(command !== undefined && { command }), stderr };
      this.options.onFailure(
        new DriverError(code, `Node ${this.options.id} ${predicate}`, context, HINTS[code]),
      );
    });
  }

  /** Kills the process and its descendants. Resolves to false if one survives. Safe to repeat. */
  async kill(): Promise<boolean> {
    // Killing a process must not hide that it had already ended or failed.
    if (this.endConfirmed !== undefined) await this.endConfirmed;
    if (this.failureReported !== undefined) await this.failureReported;
    this.isActive = false;
    const hasEnded = (await this.group?.kill()) ?? true;
    this.killStrayProcesses?.();
    if (this.lineBuffers.stderr.hasPartialLine) this.onStderr(NEWLINE);
    return hasEnded;
  }

  private get isInputFull(): boolean {
    const unreadBytes =
      (this.group?.child.stdin.writableLength ?? 0) +
      this.unwrittenInput.length +
      (this.deferredInput?.length ?? 0);
    return unreadBytes >= this.options.limits.unreadBytes;
  }

  /** Batches the text, so that one system call writes all that one chunk of output causes. */
  private write(text: string): void {
    if (this.unwrittenInput === '')
      queueMicrotask(() => {
        this.group?.child.stdin.write(this.unwrittenInput);
        this.unwrittenInput = '';
      });
    this.unwrittenInput += text;
  }

  private attachListeners(group: ProcessGroup): void {
    const { child } = group;
    const closed = new Promise<void>((resolve) => child.once('close', () => resolve()));
    const onEnded = (reason: string): void => {
      if (this.isActive) this.endConfirmed ??= this.confirmEnd(group, closed, reason);
    };
    child.on('exit', () => onEnded('ended'));
    child.stdin.on('error', () => onEnded('closed its stdin'));
    child.stdout.on('end', () => onEnded('closed its stdout'));
    child.stdout.on('data', (chunk: Buffer) => this.onStdout(chunk));
    child.stderr.on('data', (chunk: Buffer) => this.onStderr(chunk));
  }

  /** Waits for the exit status and the end of stderr, which usually explain the failure. */
  private async confirmEnd(
    { child }: ProcessGroup,
    closed: Promise<void>,
    reason: string,
  ): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    await Promise.race([
      closed,
      new Promise((resolve) => (timer = setTimeout(resolve, EXIT_GRACE_MS))),
    ]);
    clearTimeout(timer);
    this.fail('ADAPTER_EXITED', describeExit(child) ?? reason);
  }

  private onStdout(chunk: Buffer): void {
    if (!this.isActive) return;
    const lines = this.splitLines('stdout', chunk);
    const flood = this.options.stdoutMeter.add(this, lines.length, chunk.length, performance.now());
    flood?.mainWriter.fail('ADAPTER_FLOOD', `flooded its stdout: the nodes wrote ${flood.amount}`);
    for (const line of lines) this.passOnStdoutLine(line);
  }

  private passOnStdoutLine(line: Buffer): void {
    if (this.isActive) this.options.onStdoutLine(line.toString('utf8'));
  }

  private onStderr(chunk: Buffer): void {
    this.stderrTail.push(chunk);
    const lines = this.splitLines('stderr', chunk);
    const flood = this.stderrMeter.add(this, lines.length, chunk.length, performance.now());
    if (flood) this.fail('ADAPTER_FLOOD', `flooded its stderr: it wrote ${flood.amount}`);
    for (const line of lines) this.options.onStderrLine(line.toString('utf8'));
  }

  /** Returns the lines that the chunk completes. Fails if a line is too long, complete or not. */
  private splitLines(stream: 'stdout' | 'stderr', chunk: Buffer): Buffer[] {
    const { lineBytes } = this.options.limits;
    const buffer = this.lineBuffers[stream];
    buffer.push(chunk);
    const lines = buffer.shiftAll();
    if (buffer.bufferedBytes > lineBytes || lines.some((line) => line.length > lineBytes))
      this.fail(
        'ADAPTER_FLOOD',
        `wrote a line of more than ${formatBytes(lineBytes)} to ${stream}`,
      );
    return lines;
  }
}
