/**
 * A timeout for many short waits that shares one timer. Starting and ending a wait only updates a
 * number; the timer is rescheduled only if it fires before the deadline or would fire after it.
 * deadline.test.ts compares this with one timer per wait.
 */
const NEVER = Infinity;

export class Deadline {
  private timer: NodeJS.Timeout | undefined;
  /** The time at which the timer fires; `NEVER` if no timer is set. */
  private firesAt = NEVER;
  /** The deadline of the current wait; `NEVER` if nothing is awaited. */
  private due = NEVER;

  constructor(private readonly expired: () => void) {}

  /** Starts a wait, replacing the current one. */
  set(milliseconds: number): void {
    this.due = performance.now() + milliseconds;
    if (this.due < this.firesAt) this.arm();
  }

  /** Ends the current wait but leaves the timer running for reuse. */
  lift(): void {
    this.due = NEVER;
  }

  /** Ends the current wait and cancels the timer, so that it cannot keep the process alive. */
  clear(): void {
    this.lift();
    clearTimeout(this.timer);
    this.firesAt = NEVER;
  }

  private arm(): void {
    clearTimeout(this.timer);
    this.firesAt = this.due;
    this.timer = setTimeout(() => this.fired(), this.due - performance.now());
  }

  private fired(): void {
    this.firesAt = NEVER;
    const { due } = this;
    if (due === NEVER) return;
    if (due > performance.now()) this.arm();
    // If this process was suspended, let it read pending input before declaring a timeout.
    else setImmediate(() => this.expire(due));
  }

  private expire(dueAt: number): void {
    if (this.due !== dueAt) return;
    this.lift();
    this.expired();
  }
}
