/**
 * An adapter as a child process: one line out, one line in. Whatever it does instead of answering becomes a
 * DriverError, and its whole process group is ended with it. Lines may be written ahead of their calls: that is all that
 * pipelining is. What is recorded, checked, waited for and blamed is the call, so nothing else depends on it.
 *
 * This folder has what that takes. Read connection.ts first, which is all that others see of a conversation, and validate.ts, what
 * answers must be; process-group.ts, temp-folder.ts, cleanup.ts and watchdog.ts see to it that nothing stays behind.
 */
import { isAscii } from 'node:buffer';
import { randomUUID } from 'node:crypto';
import type { DriveAnswer, DriveCommand, HelloAnswer } from '../../trace/wire/wire.js';
import type { CommandBody, Connection, Recorder } from './connection.js';
import { checkedAnswer } from './connection.js';
import { undoAtExit } from './cleanup.js';
import { Deadline } from './deadline.js';
import type { DriverErrorCode } from './error.js';
import { DriverError } from './error.js';
import { LineBuffer } from './line-buffer.js';
import type { ProcessGroup } from './process-group.js';
import { endMarked, startGroup } from './process-group.js';
import type { Answering } from './validate.js';

export interface DriverOptions {
  /** Milliseconds for hello and init. Default: 10000. */
  readonly startTimeout?: number;
  /** Milliseconds for any other command. Default: 2000. */
  readonly timeout?: number;
  /** Bytes that the adapter may send before it is asked, its answer included. Default: 1 MiB. */
  readonly maxBytes?: number;
  readonly record?: Recorder;
  /** Default: `role`. */
  readonly answering?: Answering;
  /** Never sends a command before the last one is answered, also where the adapter allows that. */
  readonly lockStep?: boolean;
}

interface Waiting {
  readonly command: DriveCommand;
  readonly resolve: (answer: DriveAnswer) => void;
  readonly reject: (error: DriverError) => void;
  /** A line was there before the command was sent. */
  readonly answeredBefore: boolean;
}

const STDERR_LINES = 20;
const STDERR_BYTES = 8192;
/** Milliseconds in which the last output of a process that has ended arrives. */
const GRACE = 100;

/** Why the program cannot be started. */
function whyNot(program: string, { code, message }: NodeJS.ErrnoException): string {
  const name = JSON.stringify(program);
  if (code === 'ENOENT')
    return `there is no program ${name}, or not the one that its first line names`;
  if (code === 'EACCES') return `${name} is not a program that may be executed`;
  return message;
}

/** How the process ended; null while it runs. */
function fateOf({ exitCode, signalCode }: ProcessGroup['child']): string | null {
  if (signalCode !== null) return `was ended by ${signalCode}`;
  return exitCode === null ? null : `ended with exit code ${exitCode}`;
}

const PIPELINING_HINT =
  'it claims pipelining: one read may bring several commands, and each wants its answer, flushed and in order; if it cannot do that, leave caps.pipelining out of the answer to hello; if it is only slow, raise --timeout';

/** As in traces: what comes after may go through an answer by recursion. */
const MAX_DEPTH = 64;

const nestsDeeper = (value: unknown, levels: number): boolean =>
  typeof value === 'object' &&
  value !== null &&
  (levels === 0 || Object.values(value).some((inner) => nestsDeeper(inner, levels - 1)));

const utf8 = new TextDecoder('utf-8', { fatal: true });

export class Driver implements Connection {
  private group: ProcessGroup | undefined;
  /** Started, and told nothing yet. */
  private next: ProcessGroup | undefined;
  private lines = new LineBuffer();
  private stderr = '';
  private waiting: Waiting | undefined;
  private readonly deadline = new Deadline(() => this.fail('ADAPTER_TIMEOUT', this.silence()));
  private failure: DriverError | undefined;
  private lastCommand: string | undefined;
  private readonly mark = randomUUID();
  private sweep: (() => void) | undefined;
  private id = 0;
  /** Commands written and not yet called for. */
  private sentAhead: { readonly body: CommandBody; readonly line: string }[] = [];

  constructor(
    private readonly command: readonly string[],
    private readonly options: DriverOptions = {},
  ) {}

  /** The id of the process group; undefined before the start. */
  get pid(): number | undefined {
    return this.group?.child.pid;
  }

  async start(): Promise<HelloAnswer> {
    this.lines = new LineBuffer();
    this.sweep ??= undoAtExit(() => endMarked(this.mark));
    try {
      this.group = this.takeNext() ?? startGroup(this.command, this.mark);
    } catch (error) {
      // Of an empty name, or one that no name can be.
      throw this.fail('ADAPTER_NOT_FOUND', `cannot be started: ${(error as Error).message}`);
    }
    this.listenTo(this.group);
    const answer = await this.call({ command: 'hello', versions: [1] });
    if (!('version' in answer))
      throw this.fail(
        'ADAPTER_INVALID_ANSWER',
        'does not answer hello with version, implementation and roles',
      );
    if (answer.version !== 1)
      throw this.fail(
        'ADAPTER_INVALID_ANSWER',
        `wants version ${answer.version} of the protocol; this kit speaks 1`,
      );
    return answer;
  }

  call(body: CommandBody): Promise<DriveAnswer> {
    const command = { id: ++this.id, ...body };
    return new Promise((resolve, reject) => {
      if (this.failure !== undefined) {
        reject(this.failure);
        return;
      }
      const sent = this.sentAhead.shift();
      this.lastCommand = sent?.body === body ? sent.line : JSON.stringify(command);
      if (sent !== undefined && sent.line !== this.lastCommand)
        throw new Error(`${sent.line} was sent ahead, and not ${this.lastCommand}`);
      this.deadline.set(this.timeFor(command));
      this.waiting = {
        command,
        resolve,
        reject,
        answeredBefore: sent === undefined && this.lines.ready,
      };
      this.options.record?.({ command });
      if (sent === undefined) this.write(`${this.lastCommand}\n`);
      this.takeLine();
    });
  }

  ahead(bodies: readonly CommandBody[]): void {
    if (this.failure !== undefined || this.options.lockStep === true) return;
    const next = this.id + this.sentAhead.length + 1;
    const lines = bodies.map((body, at) => ({
      body,
      line: `{"id":${next + at},${JSON.stringify(body).slice(1)}`,
    }));
    this.sentAhead.push(...lines);
    this.write(lines.map(({ line }) => `${line}\n`).join(''));
  }

  prepare(): void {
    if (this.next !== undefined || this.failure !== undefined) return;
    this.next = startGroup(this.command, this.mark);
    // If it cannot be started, the next start says so.
    this.next.child.on('error', () => undefined);
  }

  private takeNext(): ProcessGroup | undefined {
    const { next } = this;
    this.next = undefined;
    return next?.child.exitCode === null &&
      next.child.signalCode === null &&
      next.child.pid !== undefined
      ? next
      : undefined;
  }

  async again(): Promise<HelloAnswer> {
    await this.kill();
    this.failure = undefined;
    this.stderr = '';
    return this.start();
  }

  whileStopped(act: () => void): boolean {
    return this.group?.whileStopped(act) ?? false;
  }

  async kill(): Promise<void> {
    const { group } = this;
    this.group = undefined;
    this.sentAhead = [];
    this.deadline.clear();
    this.options.record?.({ killed: true });
    await group?.kill();
  }

  async close(): Promise<void> {
    this.deadline.clear();
    await this.next?.kill();
    if (this.group !== undefined) await this.end(this.group);
    this.sweep?.();
  }

  private async end(group: ProcessGroup): Promise<void> {
    const exited = new Promise((resolve) => group.child.once('exit', resolve));
    if (this.waiting === undefined) this.group = undefined;
    if (this.failure === undefined && group.child.exitCode === null) {
      group.child.stdin.end(
        `${JSON.stringify({ id: this.id + this.sentAhead.length + 1, command: 'stop' } satisfies DriveCommand)}\n`,
      );
      await Promise.race([exited, new Promise((resolve) => setTimeout(resolve, GRACE).unref())]);
    }
    this.group = undefined;
    await group.kill();
  }

  private write(lines: string): void {
    const { group } = this;
    // A pipe that was closed before tells only whoever writes.
    group?.child.stdin.write(lines, (error) => {
      if (error) this.ended(group, 'closed its input');
    });
  }

  private timeFor({ command }: DriveCommand): number {
    return command === 'hello' || command === 'init'
      ? (this.options.startTimeout ?? 10_000)
      : (this.options.timeout ?? 2000);
  }

  private silence(): string {
    const { command } = this.waiting!;
    const half = this.lines.unfinished ? ', but half a line, without its newline' : '';
    return `gave no answer to ${command.command} within ${this.timeFor(command) / 1000} s${half}`;
  }

  private listenTo(group: ProcessGroup): void {
    const { child } = group;
    const mine = (): boolean => this.group === group;
    child.on('error', (error: NodeJS.ErrnoException) => {
      if (mine())
        this.fail(
          'ADAPTER_NOT_FOUND',
          `cannot be started: ${whyNot(this.command[0] ?? '', error)}`,
        );
    });
    child.stdout.on('data', (chunk: Buffer) => {
      if (mine()) this.received(chunk);
    });
    child.stderr.on('data', (chunk: Buffer) => {
      this.stderr = (this.stderr + chunk.toString('utf8')).slice(-STDERR_BYTES);
    });
    child.on('exit', () => this.ended(group, 'ended'));
    child.stdout.on('end', () => this.ended(group, 'closed its output'));
    // Told to whoever wrote.
    child.stdin.on('error', () => undefined);
  }

  /** What was answered before the end may still be on its way. */
  private ended(group: ProcessGroup, how: string): void {
    if (this.group !== group) return;
    setTimeout(() => {
      if (this.group === group && this.waiting !== undefined)
        this.fail('ADAPTER_EXITED', `${fateOf(group.child) ?? how} before it answered`);
    }, GRACE);
  }

  private received(chunk: Buffer): void {
    this.lines.push(chunk);
    this.takeLine();
    // What calls wait for, or will in a moment, they measure themselves.
    if (this.waiting === undefined && this.sentAhead.length === 0 && this.lines.bytes > this.most)
      this.flooded();
  }

  private get most(): number {
    return this.options.maxBytes ?? 1 << 20;
  }

  private flooded(): DriverError {
    return this.fail('ADAPTER_FLOOD', `sent more than ${this.most} bytes where one answer was due`);
  }

  /** Gives the next line to whoever waits for one. Lines that nobody waits for stay, and meet the next command. */
  private takeLine(): void {
    const { waiting } = this;
    if (waiting === undefined) return;
    const line = this.lines.shift();
    if ((line?.length ?? this.lines.bytes) >= this.most) this.flooded();
    if (line === undefined || this.failure !== undefined) return;
    try {
      const answer = checkedAnswer(
        waiting.command,
        this.parse(line, waiting.command),
        (code, message) => this.fail(code, message),
        this.options.answering,
      );
      if (waiting.answeredBefore)
        throw this.fail(
          'ADAPTER_WRONG_ID',
          `answered command ${waiting.command.id} (${waiting.command.command}) before it was sent`,
        );
      this.deadline.lift();
      this.waiting = undefined;
      this.options.record?.({ answer });
      waiting.resolve(answer);
    } catch (error) {
      // Told to whoever waits by fail() already.
      if (!(error instanceof DriverError)) throw error;
    }
  }

  private parse(line: Buffer, { command }: DriveCommand): unknown {
    let text: string;
    try {
      // The decoder says the same of both, and takes longer.
      text = isAscii(line) ? line.toString('latin1') : utf8.decode(line);
    } catch {
      throw this.fail('ADAPTER_GARBAGE', `answered ${command} with bytes that are not UTF-8`);
    }
    let answer: unknown;
    try {
      answer = JSON.parse(text);
    } catch {
      throw this.fail(
        'ADAPTER_GARBAGE',
        `answered ${command} with a line that is not JSON: ${JSON.stringify(text.slice(0, 80))}`,
      );
    }
    if (text.length > 2 * MAX_DEPTH && nestsDeeper(answer, MAX_DEPTH))
      throw this.fail(
        'ADAPTER_INVALID_ANSWER',
        `gave ${command} an answer that is not valid: it nests more than ${MAX_DEPTH} deep`,
      );
    return answer;
  }

  /** Ends the conversation for good. Returns the error, which whoever waits is given too. */
  private fail(code: DriverErrorCode, message: string): DriverError {
    if (this.failure !== undefined) return this.failure;
    const stderr = this.stderr
      .split('\n')
      .filter((line) => line.trim() !== '')
      .slice(-STDERR_LINES);
    const hint =
      code === 'ADAPTER_TIMEOUT' && this.sentAhead.length > 0 ? PIPELINING_HINT : undefined;
    this.failure = new DriverError(
      code,
      `the adapter ${message}`,
      { ...(this.lastCommand !== undefined && { command: this.lastCommand }), stderr },
      hint,
    );
    const { waiting } = this;
    this.waiting = undefined;
    this.deadline.clear();
    void this.group?.kill();
    waiting?.reject(this.failure);
    return this.failure;
  }
}
