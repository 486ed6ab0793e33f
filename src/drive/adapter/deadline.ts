/**
 * One timer for many short waits. To begin and to end a wait costs next to nothing: the timer is set anew only when it has
 * run out before the wait has, or would run out too late.
 */
const NEVER = Infinity;

export class Deadline {
  private timer: NodeJS.Timeout | undefined;
  /** When the timer runs out, and when the wait does; `NEVER`: there is none. */
  private firesAt = NEVER;
  private due = NEVER;

  constructor(private readonly expired: () => void) {}

  /** Begins to wait, or begins anew. */
  set(milliseconds: number): void {
    this.due = performance.now() + milliseconds;
    if (this.due < this.firesAt) this.arm();
  }

  /** What was waited for has come. */
  lift(): void {
    this.due = NEVER;
  }

  /** The same; and no timer is left that would keep the process alive. */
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
    // A process that was stopped for a while first reads what came meanwhile.
    else setImmediate(() => this.expire(due));
  }

  private expire(due: number): void {
    if (this.due !== due) return;
    this.lift();
    this.expired();
  }
}
