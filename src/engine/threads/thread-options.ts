/** The options and tuning constants of a multi-threaded exploration. */

import type { ExploreOptions } from '../paxos/engine.js';
import type { SearchLimits, SetupLimits } from '../search-limits.js';

export interface ThreadOptions extends SearchLimits, SetupLimits, Pick<ExploreOptions, 'sweep'> {
  readonly threads: number;
  /**
   * The number of states that the main thread searches alone before worker threads join, whether or
   * not the workers are ready. If this option is set, the counting strategy also starts the workers
   * immediately. By default, workers join when that is expected to save time.
   */
  readonly soloStates?: number;
  readonly checkpoint?: CheckpointOptions;
  /** A callback for warnings about problems that do not end the search. */
  readonly warn?: (message: string) => void;
}

export interface CheckpointOptions {
  readonly dir: string;
  /**
   * The minimum time between checkpoints, in milliseconds. A checkpoint is written only at the end
   * of a breadth-first level.
   */
  readonly intervalMs: number;
  readonly resume: boolean;
}

/** How long the main thread waits for other threads before it yields to the event loop. */
export const MAIN_WAIT_MS = 20;
/** How long a worker waits for other threads before it checks again. */
export const WORKER_WAIT_MS = 1000;
/**
 * The default number of states to search on one thread before workers join. Searching this many
 * takes about as long as starting the workers.
 */
export const DEFAULT_SOLO_STATES = 1 << 20;
