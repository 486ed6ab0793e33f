/** A native process of a node, from its start to its end. */

import { relative } from 'node:path';
import { limit, reportUncaught } from '../failures.js';
import { journal } from '../files/journal.js';
import type { Stack } from '../frames.js';
import { statusOf } from '../network/handle.js';
import { real } from '../real.js';
import { notify, terminal } from '../runtime/console.js';
import { FATAL_SIGNALS } from '../runtime/process.js';
import type { Timeout } from '../runtime/timers.js';
import { current } from '../start.js';
import { AddressSpace } from './address-space.js';
import { type Arguments, type Trap, Child } from './child.js';
import { listMappedWrites } from './descriptors/mapped-files.js';
import { Descriptors } from './descriptors/table.js';
import { hasDebugInformation, needsAddressSanitizer } from './elf.js';
import { LastWords } from './last-words.js';
import { type Host, Scheduler } from './scheduler.js';
import { Signals, nameOfSignal } from './signals.js';
import { listSourceLines } from './source-lines.js';
import { Thread } from './thread.js';
import { compile } from './tools.js';
import { type Result, orStatus } from './wait.js';
import { CALL_NAMES } from './x64.js';

/** An argument that is an `int` may have any upper half, so `| 0` comes before a comparison. */
export type Call = (process: Process, ...args: Arguments) => Result;

export interface Ending {
  /** The exit status, or 128 plus the number of the signal. */
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Launch {
  readonly path: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  /** A client's end is no failure, and does not end its node. */
  readonly isClient: boolean;
  /** A client's standard input. */
  readonly input: string;
}

const COLOURS = /\p{Cc}\[[\d;]*m/gu;

/** The calls with which a program prints an error and ends. */
const GIVES_UP =
  /^(writev?|close|dup|fcntl|ioctl|lseek|(new)?fstat(at)?|mmap|brk|futex|get(pid|tid|random)|tg?kill|rt_sig\w+|sigaltstack|exit(_group)?)$/;

const NO_LINES =
  'has no debug information. For its lines, build it with -g, or in Rust with debug = true';

const BROKEN_PIPE =
  'SIGPIPE kills the program, which wrote to a closed connection. Ignore that signal, or send with MSG_NOSIGNAL.';

export class Process implements Host {
  readonly path: string;
  readonly isClient: boolean;
  readonly child: Child = new Child();
  readonly space: AddressSpace = new AddressSpace(this.child);
  readonly signals: Signals = new Signals(this.child);
  readonly scheduler: Scheduler;
  readonly files: Descriptors;
  readonly id: number;
  /** The threads that wait at each address. */
  readonly futexes: Map<number, Thread[]> = new Map<number, Thread[]>();
  /** For each context of asynchronous writes, the events of those that have ended. */
  readonly finishedWrites: Buffer[][] = [];
  /** The paths to which it has bound Unix sockets. */
  readonly socketNames: Set<string> = new Set<string>();
  readonly ending: PromiseWithResolvers<Ending> = Promise.withResolvers<Ending>();
  folder: string = real.process.cwd();
  alarm: Timeout | undefined;
  hasEnded = false;
  private readonly start = current();
  private readonly lastWords = new LastWords();
  private readonly output = { stdout: [] as Buffer[], stderr: [] as Buffer[] };

  constructor(
    { path, args, env, isClient, input }: Launch,
    private readonly calls: ReadonlyMap<string, Call>,
  ) {
    [this.path, this.isClient] = [path, isClient];
    this.start.isNative = true;
    this.start.atEnd.push(() => this.stop());
    const own = needsAddressSanitizer(path) ? [] : compile('random');
    const preloaded = [own, env.LD_PRELOAD ?? []].flat().join(' ');
    const variables = Object.entries({ ...env, LD_PRELOAD: preloaded }).map(
      ([name, value]) => `${name}=${value}`,
    );
    this.scheduler = new Scheduler(
      this,
      new Thread(this.space.load(path, [path, ...args], variables)),
    );
    this.id = this.thread.id;
    this.files = new Descriptors(
      this.scheduler.wake,
      (name, data) => this.print(name, data),
      isClient ? input : undefined,
    );
    if (this.start.explains && this.start.index === 0 && !isClient && !hasDebugInformation(path))
      notify(`${relative('', path)} ${NO_LINES}.`);
    this.scheduler.wake();
  }

  get thread(): Thread {
    return this.scheduler.thread;
  }

  /** Returns the program's lines that have led to the current call, if the answer is to name them. */
  findStack(): Stack | undefined {
    if (!this.start.explains || this.hasEnded) return undefined;
    return this.scheduler.isLoaded
      ? listSourceLines(this.child, this.space.code)
      : this.thread.waitsAt;
  }

  /** Every run names the line of a change to a file or of a pause, since that may be its fault. */
  findLine(): string {
    const isKnown = this.scheduler.isLoaded && hasDebugInformation(this.path);
    const stack = isKnown ? listSourceLines(this.child, this.space.code) : undefined;
    return (stack ?? this.thread.wokenAt)?.[0] ?? '';
  }

  answer({ number, args }: Trap): Result {
    const name = CALL_NAMES.get(number) ?? `number ${number}`;
    const call = this.calls.get(name);
    if (call === undefined)
      throw this.limit(`the system call ${name}. Configure the program to do without it`);
    journal().line = '';
    if (!GIVES_UP.test(name)) this.start.step.unavailable = undefined;
    return orStatus(() => call(this, ...args));
  }

  rest(): void {
    listMappedWrites();
    const panic = this.lastWords.takePanic();
    if (panic !== undefined && !this.isClient) reportUncaught(panic);
  }

  limit(what: string): Error {
    const error = limit(what, '');
    const { step } = this.start;
    if (step.error?.message === error.message) step.error.message += this.describePlace();
    return error;
  }

  /** Fails a call that most programs can do without. One that gives up at once is not blamed. */
  refuse(what: string, code: Parameters<typeof statusOf>[0]): number {
    this.start.step.unavailable = { what, stack: '' };
    return statusOf(code);
  }

  fail(error: unknown): void {
    this.limit(`a call of this program: ${(error as Error).message}`);
  }

  /** A thread takes it as it goes on. Without `thread`, any may. */
  raise(signal: number, thread?: Thread): void {
    (thread?.signals ?? this.signals.pending).add(signal);
    this.scheduler.wake();
  }

  endBySignal(signal: number, isFault = false): void {
    const name = nameOfSignal(signal);
    // The shim hears of every fault, unless the kernel finds no room to tell it.
    const isFailure = FATAL_SIGNALS.test(name) || this.child.frame === 0;
    const ending = `the program ${isFault ? 'crashes' : 'ends itself'} with ${name}`;
    if (name === 'SIGPIPE' && !this.isClient) notify(BROKEN_PIPE + this.describePlace());
    this.end(128 + signal, isFailure ? ending : undefined, isFault);
  }

  exit(status: number): void {
    this.end(status, status === 0 ? undefined : `the program exits with status ${status}`);
  }

  private end(status: number, failure: string | undefined, isFault = false): void {
    const fails = failure !== undefined && !this.isClient;
    if (fails) reportUncaught(this.lastWords.explain(failure, this.describePlace(isFault)));
    this.rest();
    this.files.closeAll();
    this.stop();
    const textOf = (parts: Buffer[]): string => Buffer.concat(parts).toString();
    const { stdout, stderr } = this.output;
    this.ending.resolve({ status, stdout: textOf(stdout), stderr: textOf(stderr) });
    if (this.isClient) return;
    notify(`the program has exited with ${status}.`);
    this.start.end(false);
  }

  private stop(): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    // A program that cannot be loaded has no threads.
    (this.scheduler as Scheduler | undefined)?.stop();
    this.alarm?.close();
    this.child.end();
  }

  private describePlace(isFault = false): string {
    if (this.child.frame === 0 || !this.scheduler.isLoaded) return '';
    if (!hasDebugInformation(this.path)) return `\n  (${relative('', this.path)} ${NO_LINES})`;
    const lines = listSourceLines(this.child, this.space.code, isFault) ?? [];
    return lines.map((line) => `\n  at ${line}`).join('');
  }

  /** Its streams claim to be a terminal, so it may print colours. */
  private print(name: 'stdout' | 'stderr', data: Buffer): void {
    const plain = data.includes(0x1b) ? Buffer.from(data.toString().replaceAll(COLOURS, '')) : data;
    if (this.isClient) this.output[name].push(plain);
    this.lastWords.add(plain.toString());
    terminal()[name].write(plain);
  }
}
