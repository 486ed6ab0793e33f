/** How a caller limits, watches and runs a search, in either engine. */

/** The reason why a search ended before it had explored every state. */
export type StopReason = 'states' | 'memory' | 'time' | 'interrupt' | 'levels';

export interface SearchLimits {
  readonly maxStates?: number;
  /** The memory limit for states, summed over all partitions. */
  readonly maxBytes?: number;
  /**
   * A callback that the search polls in every round. Returns the reason to stop, or null to
   * continue.
   */
  readonly interrupted?: () => StopReason | null;
  /** A callback that receives the search's progress after every round. */
  readonly progress?: (progress: Progress) => void;
}

/** Thrown if a limit is reached before the search has visited its first state. */
export class SetupStopped extends Error {
  constructor(readonly limit: StopReason) {
    super('The search was stopped before it began.');
  }
}

/** How far one task of a longer computation has come. */
export interface TaskProgress {
  /** What is being done, such as `tabulating acceptor states`. */
  readonly task: string;
  readonly doneCount: number;
  readonly totalCount?: number;
}

export type TaskListener = (progress: TaskProgress) => void;

/** A task reports its progress once for this many items. */
export const ITEMS_PER_REPORT = 64;

export interface SetupLimits {
  /**
   * Runs work that precedes the search and does not poll `interrupted`, such as tabulation. Throws
   * SetupStopped if it abandons that work.
   */
  readonly runSetup?: <T>(setup: (onProgress?: TaskListener) => T) => T;
}

export const setUpWithin = <T>(
  { runSetup }: SetupLimits,
  setup: (onProgress?: TaskListener) => T,
): T => (runSetup === undefined ? setup() : runSetup(setup));

export interface Progress {
  readonly states: number;
  readonly bytes: number;
  /**
   * The length, in actions, up to which every run has been explored. Only breadth-first search
   * reports it.
   */
  readonly length?: number;
  /**
   * The number of unexpanded states in the current and the next level. Only breadth-first search
   * reports it.
   */
  readonly queue?: number;
  /**
   * The estimated fraction of the work that is done, from 0 to 1. Only the sweep and counting
   * strategies report it.
   */
  readonly done?: number;
  /** An invariant that sets of states have found violated, while its counterexample is sought. */
  readonly violated?: string;
}

/** Runs a generator to completion and returns its result. */
export function runToCompletion<T>(generator: Generator<unknown, T>): T {
  for (;;) {
    const iteration = generator.next();
    if (iteration.done === true) return iteration.value;
  }
}
