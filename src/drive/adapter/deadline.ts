/**
 * A timeout that shares one timer among many short waits. Starting or ending a wait only updates a
 * number. The timer is rescheduled only if it fires before the deadline or would fire after the
 * deadline. deadline.test.ts compares this class with one timer per wait.
 */
const NEVER = Infinity;

export class Deadline {
  private timer: NodeJS.Timeout | undefined;
  /** The time at which the timer fires; `NEVER` if no timer is set. */
  private firesAt = NEVER;
  /** The deadline of the current wait; `NEVER` if nothing is awaited. */
  private dueAt = NEVER;

  constructor(private readonly onExpired: () => void) {}

  /** Starts a wait, replacing the current one. */
  set(milliseconds: number): void {
    this.dueAt = performance.now() + milliseconds;
    if (this.dueAt < this.firesAt) this.scheduleTimer();
  }

  /** Ends the current wait but leaves the timer running for reuse. */
  endWait(): void {
    this.dueAt = NEVER;
  }

  /** Ends the current wait and cancels the timer, so that it cannot keep the process alive. */
  clear(): void {
    this.endWait();
    clearTimeout(this.timer);
    this.firesAt = NEVER;
  }

  private scheduleTimer(): void {
    clearTimeout(this.timer);
    this.firesAt = this.dueAt;
    this.timer = setTimeout(() => this.onTimer(), this.dueAt - performance.now());
  }

  private onTimer(): void {
    this.firesAt = NEVER;
    const { dueAt: deadlineMs } = this;
    if (deadlineMs === NEVER) return;
    if (deadlineMs > performance.now()) this.scheduleTimer();
    // If this process was suspended, let it read pending input before declaring a timeout.
    else setImmediate(() => this.expire(deadlineMs));
  }

  private expire(deadlineMs: number): void {
    if (this.dueAt !== deadlineMs) return;
    this.endWait();
    this.onExpired();
  }
}
