/** The options and tuning constants of a multi-threaded exploration. */
import type { ExploreOptions } from '../engine.js';
import type { SearchLimits } from '../bfs/search.js';

export interface ThreadOptions extends SearchLimits, Pick<ExploreOptions, 'sweep'> {
  readonly threads: number;
  /**
   * The number of states that one thread searches before the others join, whether or not they are
   * ready. Setting it also starts the other threads at once for counting. By default they join when
   * that pays off.
   */
  readonly soloStates?: number;
  readonly checkpoint?: CheckpointOptions;
  /** Called with problems that do not end the search. */
  readonly warn?: (message: string) => void;
}

export interface CheckpointOptions {
  readonly dir: string;
  /**
   * The minimum time between checkpoints, in milliseconds. They are written at the end of a level.
   */
  readonly intervalMs: number;
  readonly resume: boolean;
}

/** How long the main thread waits for other threads before it yields to the event loop. */
export const MAIN_WAIT_MS = 20;
/** How long a worker waits for other threads before it checks again. */
export const WORKER_WAIT_MS = 1000;
/** One thread searches this many states in the time that workers take to start. */
export const DEFAULT_SOLO_STATES = 1 << 20;
