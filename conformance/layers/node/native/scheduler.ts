/** Lets the threads of a process take turns. Each runs until it waits. */

import { AsyncLocalStorage } from 'node:async_hooks';
import { constants } from 'node:os';
import type { Stack } from '../frames.js';
import { withForeignStack } from '../lines.js';
import { statusOf } from '../network/handle.js';
import { Timeout } from '../runtime/timers.js';
import { current } from '../start.js';
import { getLong, setLong } from './bytes.js';
import { type Child, type Trap, RealCall, UNCHANGED } from './child.js';
import { AT_ONCE, NEVER, monotonic } from './clock.js';
import { type Signals, bitOf } from './signals.js';
import type { Thread } from './thread.js';
import { ENDED, type Result, Wait } from './wait.js';
import { CALL_INSTRUCTION_BYTES, CALL_NAMES, FRAME, readCycles } from './x64.js';

const { SIGKILL, SIGSEGV, SIGSYS, SIGVTALRM } = constants.signals;

/** A free lock makes no system call, so a thread can pause only before these. */
const SWITCH_POINTS = /^(connect|send(to|msg)|open(at)?|f(data)?sync|rename(at)?|unlink(at)?)$/;
const PAUSE_MS = 20;

const MAX_CALLS_PER_TURN = 300_000;
const MAX_COMPUTING_SECONDS = 5;

/** How much each kind of call that finds nothing to do counts towards `MAX_SPINS`. */
export const SPIN = { clock: 1, ready: 5, idle: 20 };
const MAX_SPINS = 2000;

/** A thread that spins on the clock sleeps this long. */
const SPIN_NANOS = 20e6;

/** A program rounds the time that is left until its deadline. */
const MAX_ROUNDING_MS = 1;

/** What the scheduler needs of its process. */
export interface Host {
  readonly child: Child;
  readonly signals: Signals;
  /** A client never pauses. */
  readonly isClient: boolean;
  readonly hasEnded: boolean;
  answer(trap: Trap): Result;
  findStack(): Stack | undefined;
  findLine(): string;
  /** Runs when all threads wait. */
  rest(): void;
  endBySignal(signal: number, isFault?: boolean): void;
  /** Ends the test without blame. */
  limit(what: string): Error;
  /** Ends the test for a fault of the layer. */
  fail(error: unknown): void;
}

export class Scheduler {
  readonly threads: Thread[];
  private readonly start = current();
  /** The thread whose registers the child has. */
  private loaded: Thread | undefined;
  /** Grows whenever a thread waits, or an input arrives. */
  private turns = 0;
  private isDue = false;
  /** The timers of the waits that have ended early in this turn. */
  private readonly spareTimers = new Set<Timeout>();
  /** A client's connections to its own node have no faults. */
  private readonly inOwnContext = AsyncLocalStorage.snapshot();

  constructor(
    private readonly host: Host,
    public thread: Thread,
  ) {
    this.threads = [thread];
  }

  /** True if the child's frame is that of the current thread. */
  get isLoaded(): boolean {
    return this.loaded === this.thread;
  }

  private isStopped(): boolean {
    return this.host.hasEnded || this.start.step.error !== undefined;
  }

  /** Call it when anything has changed for which a thread may wait. */
  readonly wake = (): void => {
    if (this.isDue || this.host.hasEnded) return;
    this.isDue = true;
    this.turns++;
    this.inOwnContext(() =>
      this.start.soon(() => {
        try {
          withForeignStack(
            () => this.host.findStack(),
            () => this.run(),
          );
        } catch (error) {
          this.host.fail(error);
        }
        this.isDue = false;
      }),
    );
  };

  /**
   * A thread that keeps asking without waiting sleeps until something else has happened. Unless it has
   * read the clock, it sets no timer, which would use up the steps of the search.
   */
  spin(weight: number, result: Result): Result {
    const { thread, turns } = this;
    thread.spins += weight;
    if (thread.spins <= MAX_SPINS) return result;
    const due = thread.hasReadClock ? monotonic() + SPIN_NANOS : NEVER;
    [thread.spins, thread.hasReadClock] = [0.9 * MAX_SPINS, false];
    const attempt = (): Result | undefined => (this.turns === turns ? undefined : result);
    return new Wait(attempt, { due, otherwise: () => result, isPatient: true });
  }

  stop(): void {
    for (const { timer } of this.threads) timer?.close();
    for (const timer of this.spareTimers) timer.close();
  }

  private run(): void {
    const { threads } = this;
    let calls = 0;
    for (let waitingCount = 0; waitingCount < threads.length && !this.isStopped(); waitingCount++) {
      const { thread } = this;
      if (this.isReady(thread)) waitingCount = -1;
      while (thread.wait === undefined && !this.isStopped()) {
        if (++calls > MAX_CALLS_PER_TURN)
          throw this.host.limit('threads that keep each other busy, and never all wait');
        this.step(thread);
      }
      this.thread = threads[(threads.indexOf(thread) + 1) % threads.length]!;
      if (thread.wait === ENDED) threads.splice(threads.indexOf(thread), 1);
    }
    if (this.isStopped()) return;
    this.host.rest();
    this.setTimers();
  }

  /**
   * An event loop asks anew for the same deadline after each input, perhaps in another thread. It
   * keeps its timer, because a new one would count from the input, and its node would lose time.
   */
  private setTimers(): void {
    const { spareTimers } = this;
    const delays = new Map<Thread, number>();
    for (const thread of this.threads) {
      const { due } = thread.wait!;
      if (due === NEVER || thread.timer !== undefined) continue;
      // The calls since the wait began have moved the clock on by a little.
      const ms = Math.ceil((due - monotonic()) / 1e6 - 0.1);
      const dueMs = this.start.host.now() + ms;
      thread.timer = spareTimers
        .values()
        .find((timer) => timer.dueMs >= dueMs && timer.dueMs <= dueMs + MAX_ROUNDING_MS);
      if (thread.timer === undefined) delays.set(thread, ms);
      else spareTimers.delete(thread.timer);
    }
    for (const timer of spareTimers) timer.close();
    spareTimers.clear();
    for (const [thread, ms] of delays)
      thread.timer = withForeignStack(
        () => thread.waitsAt,
        () => this.createTimer(ms),
      );
  }

  private createTimer(ms: number): Timeout {
    const timer: Timeout = new Timeout(() => {
      for (const thread of this.threads) thread.isLate ||= thread.timer === timer;
      this.wake();
    }, ms);
    return timer;
  }

  private isReady(thread: Thread): boolean {
    const { wait } = thread;
    if (wait === undefined) return true;
    const result =
      wait.attempt() ?? (thread.isLate ? wait.timeOut() : this.interrupt(thread, wait));
    if (result === undefined) return false;
    if (thread.timer !== undefined && !thread.isLate) this.spareTimers.add(thread.timer);
    [thread.wait, thread.timer, thread.isLate] = [undefined, undefined, false];
    return this.finish(thread, result);
  }

  private interrupt(thread: Thread, { options: { onSignal, cancel } }: Wait): Result | undefined {
    const { child, signals } = this.host;
    const signal = onSignal && signals.nextFor(thread);
    if (signal === undefined) return undefined;
    cancel?.();
    if (onSignal === 'fails' || !signals.restartsCalls(signal)) return statusOf('EINTR');
    this.load(thread);
    const frame = child.saveFrame();
    setLong(frame, FRAME.instruction, getLong(frame, FRAME.instruction) - CALL_INSTRUCTION_BYTES);
    child.restoreFrame(frame);
    return thread.call;
  }

  /** Returns false if the thread must wait. */
  private finish(thread: Thread, result: Result): boolean {
    if (!(result instanceof Wait)) {
      thread.outcome = result;
      return true;
    }
    const { isPatient = false } = result.options;
    const early = isPatient ? undefined : result.attempt();
    if (early !== undefined) return this.finish(thread, early);
    if (result.due === AT_ONCE) return this.finish(thread, this.spin(SPIN.idle, result.timeOut()));
    [thread.wait, thread.wokenAt] = [result, undefined];
    if (this.isLoaded) thread.waitsAt = this.host.findStack();
    if (!isPatient) [thread.spins, thread.hasReadClock, this.turns] = [0, false, this.turns + 1];
    return false;
  }

  private load(thread: Thread): void {
    const { child } = this.host;
    if (this.loaded === thread) return;
    if (this.loaded !== undefined) this.loaded.frame = child.saveFrame();
    child.restoreFrame(thread.frame);
    this.loaded = thread;
  }

  /** Lets a thread run up to its next call or fault, and answers that. */
  private step(thread: Thread): void {
    const { host } = this;
    this.load(thread);
    this.takeSignal(thread);
    if (host.hasEnded) return;
    let trap = host.child.resume(thread.outcome, thread.pointer);
    for (let seconds = 1; trap?.signal === SIGVTALRM; seconds++) {
      if (seconds >= MAX_COMPUTING_SECONDS)
        throw host.limit('a loop that computes for seconds without a system call');
      trap = host.child.resume(UNCHANGED, thread.pointer);
    }
    if (trap === undefined) host.endBySignal(SIGKILL);
    else this.takeTrap(thread, trap);
  }

  private takeTrap(thread: Thread, trap: Trap): void {
    thread.spins += SPIN.clock * trap.readings;
    thread.hasReadClock ||= trap.readings > 0;
    if (trap.signal === SIGSYS) {
      thread.call = trap.number;
      this.finish(thread, this.mayPause(trap));
    } else this.takeFault(thread, trap.signal);
  }

  private takeSignal(thread: Thread): void {
    const { child, signals } = this.host;
    const signal = signals.nextFor(thread);
    if (signal === undefined) return;
    signals.remove(thread, signal);
    if (!signals.hasHandler(signal)) {
      this.host.endBySignal(signal);
      return;
    }
    const { outcome } = thread;
    const result = outcome instanceof RealCall ? child.call(outcome) : outcome;
    const frame = child.saveFrame();
    if (result !== UNCHANGED) setLong(frame, FRAME.result, result);
    signals.enterHandler(thread, signal, frame, false);
    thread.outcome = UNCHANGED;
  }

  private takeFault(thread: Thread, signal: number): void {
    const { child, signals } = this.host;
    const frame = child.saveFrame();
    thread.outcome = UNCHANGED;
    if (signal === SIGSEGV && readCycles(frame, this.readCode(frame), monotonic())) {
      child.restoreFrame(frame);
      thread.hasReadClock = true;
      this.finish(thread, this.spin(SPIN.clock, UNCHANGED));
    } else if (signals.hasHandler(signal) && (thread.mask & bitOf(signal)) === 0n)
      signals.enterHandler(thread, signal, frame, true);
    else this.host.endBySignal(signal, true);
  }

  private readCode(frame: Buffer): Buffer {
    try {
      return this.host.child.read(getLong(frame, FRAME.instruction), 4);
    } catch {
      return Buffer.alloc(0); // The program has jumped to nowhere.
    }
  }

  private mayPause(trap: Trap): Result {
    const { start, host } = this;
    const { step } = start;
    const isSwitchPoint =
      !host.isClient &&
      !start.isPaused &&
      this.threads.length > 1 &&
      SWITCH_POINTS.test(CALL_NAMES.get(trap.number) ?? '');
    if (!isSwitchPoint || ++step.switchPointCount !== step.faults.pause) return host.answer(trap);
    step.met.pause = host.findLine();
    start.isPaused = true;
    start.host.setTimer('pause', PAUSE_MS, () => {
      start.isPaused = false;
      this.wake();
    });
    return new Wait(() => {
      if (start.isPaused) return undefined;
      this.load(this.thread);
      return host.answer(trap);
    });
  }
}
