/**
 * A timeout that shares one timer among many short waits. Starting or ending a wait only updates a
 * number. The timer is rescheduled only if it fires before the deadline or would fire after the
 * deadline. deadline.test.ts compares this class with one timer per wait.
 */
const NEVER = Infinity;

export class Deadline {
  private timer: NodeJS.Timeout | undefined;
  /** The time at which the timer fires; `NEVER` if no timer is set. */
  private timerFireTimeMs = NEVER;
  /** The deadline of the current wait; `NEVER` if nothing is awaited. */
  private deadlineMs = NEVER;

  constructor(private readonly onExpired: () => void) {}

  /** Starts a wait, replacing the current one. */
  set(milliseconds: number): void {
    this.deadlineMs = performance.now() + milliseconds;
    if (this.deadlineMs < this.timerFireTimeMs) this.scheduleTimer();
  }

  /** Ends the current wait but leaves the timer running for reuse. */
  endWait(): void {
    this.deadlineMs = NEVER;
  }

  /** Ends the current wait and cancels the timer, so that it cannot keep the process alive. */
  clear(): void {
    this.endWait();
    clearTimeout(this.timer);
    this.timerFireTimeMs = NEVER;
  }

  private scheduleTimer(): void {
    clearTimeout(this.timer);
    this.timerFireTimeMs = this.deadlineMs;
    this.timer = setTimeout(() => this.onTimer(), this.deadlineMs - performance.now());
  }

  private onTimer(): void {
    this.timerFireTimeMs = NEVER;
    const { deadlineMs } = this;
    if (deadlineMs === NEVER) return;
    if (deadlineMs > performance.now()) this.scheduleTimer();
    // If this process was suspended, let it read pending input before declaring a timeout.
    else setImmediate(() => this.expire(deadlineMs));
  }

  private expire(deadlineMs: number): void {
    if (this.deadlineMs !== deadlineMs) return;
    this.endWait();
    this.onExpired();
  }
}
