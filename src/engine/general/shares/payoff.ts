/** Predicts from the progress of a search on one thread whether more threads would shorten it. */

import type { SearchProgress } from './tasks.js';

/** The time that a worker needs to load the model and reach full speed. */
const WARM_UP_MS = 1000;
/** Until then, the search runs too much unoptimised code to predict its speed. */
const MIN_SOLO_MS = 2 * WARM_UP_MS;
/** Threads hand over states, wait for each other, and take cores from the garbage collector. */
const THREAD_SLOWDOWN = 1.3;
/** Filling a memo entry takes about as long as expanding this many states from the memo. */
const STATES_PER_MEMO_ENTRY = 8;
/** The prediction is trusted up to this multiple of the states expanded so far. */
const MAX_EXTRAPOLATION = 4;
/** Keeps the number of samples logarithmic in the number of states. */
const SAMPLE_GROWTH = 1.1;

interface Sample extends SearchProgress {
  readonly elapsedMs: number;
}

/**
 * The ratio of queued to expanded states falls to 0 during a search. It usually falls ever more
 * slowly, so a straight line underestimates the rest, and errs on the side of one thread.
 */
function remainingStates(earlier: Sample, latest: Sample): number {
  const ratio = latest.queued / latest.expanded;
  const fall = Math.max(0, earlier.queued / earlier.expanded - ratio);
  const extrapolated = (ratio / fall) * (latest.expanded - earlier.expanded);
  return Math.max(latest.queued, Math.min(extrapolated, MAX_EXTRAPOLATION * latest.expanded));
}

export class ThreadPayoff {
  private readonly samples: Sample[] = [];

  constructor(private readonly threadCount: number) {}

  /** Call this regularly from the start of the search, because it compares with earlier calls. */
  shouldStartWorkers(progress: SearchProgress, elapsedMs: number): boolean {
    const { samples } = this;
    const latest = { ...progress, elapsedMs };
    if (latest.expanded > SAMPLE_GROWTH * (samples.at(-1)?.expanded ?? 0)) samples.push(latest);
    if (elapsedMs < MIN_SOLO_MS || latest.queued === 0) return false;
    // The queue grows unevenly within a level, so the two samples must be far apart.
    const earlier = samples.filter(({ expanded }) => 2 * expanded <= latest.expanded).at(-1);
    return earlier !== undefined && this.savedMs(earlier, latest) > WARM_UP_MS;
  }

  /** Threads divide the states among them, but each fills a memo of its own. */
  private savedMs(earlier: Sample, latest: Sample): number {
    const states = latest.expanded - earlier.expanded;
    const memoWork = STATES_PER_MEMO_ENTRY * (latest.memoSize - earlier.memoSize);
    const workPerThread = (memoWork + states / this.threadCount) / (memoWork + states);
    const msPerState = (latest.elapsedMs - earlier.elapsedMs) / states;
    return remainingStates(earlier, latest) * msPerState * (1 - THREAD_SLOWDOWN * workPerThread);
  }
}
