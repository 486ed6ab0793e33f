/** The options and raw result shared by both random walkers: random-walk.ts and model-walk.ts. */
import type { Property } from '../../model/properties/properties.js';
import type { Action } from '../../model/synod.js';
import type { StopReason } from './bfs/search.js';

export interface WalkOptions {
  readonly runs: number;
  /** The maximum number of actions per walk. Only state-changing actions are taken. */
  readonly depth: number;
  /**
   * The random seed, from 0 to 2^32 - 1. For a given seed, the k-th walk does not depend on how
   * many walks are requested.
   */
  readonly seed: number;
  /** The properties to check besides Agreement and Validity. Default: all. */
  readonly properties?: readonly Property[];
  /** Whether to continue after Agreement or Validity is violated. Default: false. */
  readonly exhaust?: boolean;
  /**
   * The maximum number of distinct states to count. Default: 2,000,000, or 50,000 in model-walk.ts.
   */
  readonly maxDistinct?: number;
  /**
   * A callback that the walker polls periodically. Returns the reason to stop, or null to continue.
   */
  readonly interrupted?: () => StopReason | null;
  /**
   * A callback that periodically receives the numbers of walks, steps and distinct states so far.
   */
  readonly progress?: (progress: {
    readonly walks: number;
    readonly steps: number;
    readonly distinct: number;
  }) => void;
}

export interface RawWalkResult {
  /** The number of walks started. The last one may have been cut short. */
  readonly walks: number;
  readonly steps: number;
  /** The number of actions in the longest walk. */
  readonly longest: number;
  /** The number of distinct states visited. It is a lower bound unless `exact` is true. */
  readonly distinct: { readonly count: number; readonly exact: boolean };
  readonly limit: StopReason | null;
  /** How often each state-changing action was taken. */
  readonly timesTaken: ReadonlyMap<Action, number>;
  /**
   * For each property, the first random walk that violates it or, for a reachability property,
   * satisfies it.
   */
  readonly firstFindings: ReadonlyMap<
    Property,
    { readonly walk: number; readonly actions: readonly Action[] }
  >;
}
