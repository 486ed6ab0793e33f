/**
 * Decides when the liveness phase skips ahead to a long timer. Fast ticks could use up its steps
 * before a correct node's back-off ends. But a skip also passes over heartbeats, which can depose a
 * stuck leader and so hide a stall. While there are heartbeats, it is therefore the last resort.
 */

import type { PendingTimer } from '../timers/timers.js';

/** Heartbeats have stopped if there was none in this many steps. */
const SILENCE_STEPS = 1000;

/**
 * The phase waits for a timer that is at most this many steps away. That is its default limit, and
 * not its own, so that the shrinker's short trials skip no timer that the whole phase waits for.
 */
const MAX_WAITING_STEPS = 20_000;

/** A recovery may need several timeouts in a row. The step limit grows by this factor for them. */
const TIMEOUTS_PER_RECOVERY = 4;

/** A phase begins with a backlog, so its pace is known only after this share of its steps. */
const WARM_UP_SHARE = 0.25;

/** A cluster gets this share of the steps to recover before a skip that leaves the result open. */
const DOUBTFUL_SKIP_SHARE = 0.75;

/** A shorter period may be that of a failure detector, which only very fast ticks put out of reach. */
const MIN_HOUSEKEEPING_PERIOD_MS = 60_000;

export class LongTimers {
  /** The first skip to what may be housekeeping. A recovery after it proves nothing. */
  doubtfulSkip: PendingTimer | undefined;
  private doubtfulChoice: PendingTimer | undefined;
  private lastHeartbeatStep = -Infinity;
  private skippedMs = 0;
  private sharedTickCount = 0;
  private coveredWaitMs = 0;
  private waitsUntilMs = 0;
  private readonly startMs: number;

  constructor(
    private readonly clock: { readonly nowMs: number; readonly hasCommonClock: boolean },
  ) {
    this.startMs = clock.nowMs;
  }

  get stepLimitFactor(): number {
    return this.clock.nowMs < this.waitsUntilMs ? TIMEOUTS_PER_RECOVERY : 1;
  }

  noteHeartbeat(step: number): void {
    this.lastHeartbeatStep = step;
  }

  /** The later steps fire one tick each, so the pace must count these as so many. */
  noteTicks(ticksInStep: number): void {
    this.sharedTickCount += ticksInStep - 1;
  }

  /** A chosen timer need not fire, because the cluster may recover just before. */
  noteSkip(timer: PendingTimer): void {
    if (timer === this.doubtfulChoice) this.doubtfulSkip ??= timer;
  }

  /** Returns the timer to fire now, if any. `timers` are the long ones, earliest first. */
  chooseSkip(
    timers: readonly PendingTimer[],
    steps: number,
    stepLimit: number,
  ): PendingTimer | undefined {
    const { nowMs } = this.clock;
    const isSilent = steps - this.lastHeartbeatStep > SILENCE_STEPS;
    const reachMs =
      (MAX_WAITING_STEPS * (nowMs - this.startMs - this.skippedMs)) /
      (steps + this.sharedTickCount);
    for (const timer of timers) {
      const waitMs = Math.max(0, timer.dueTimeMs - nowMs);
      const isDoubtful = this.mayBeHousekeeping(timer);
      const isLastResort =
        waitMs > reachMs && steps >= (isDoubtful ? DOUBTFUL_SKIP_SHARE : WARM_UP_SHARE) * stepLimit;
      if (isLastResort && isDoubtful && !isSilent) this.doubtfulChoice = timer;
      if (waitMs === 0 || isSilent || isLastResort) {
        this.skippedMs += waitMs;
        // The nodes need some time to act on what the skip has ended.
        this.waitsUntilMs += waitMs + (isLastResort ? this.coveredWaitMs : 0);
        return timer;
      }
      if (waitMs <= reachMs && waitMs > this.coveredWaitMs) {
        // Doubling keeps a timeout that recurs from prolonging the phase each time.
        this.coveredWaitMs = 2 * waitMs;
        this.waitsUntilMs = nowMs + TIMEOUTS_PER_RECOVERY * waitMs;
      }
    }
    return undefined;
  }

  /** Without a common clock, a skip moves no other node's time, and saved schedules rely on it. */
  private mayBeHousekeeping({ isBackOff, afterMs }: PendingTimer): boolean {
    return this.clock.hasCommonClock && !isBackOff && afterMs >= MIN_HOUSEKEEPING_PERIOD_MS;
  }
}
