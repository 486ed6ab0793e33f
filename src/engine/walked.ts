/** What random runs are asked for, and what they come back with: on the tables (random-walk.ts), or in the model (model-walk.ts). */
import type { Property } from '../../model/properties/properties.js';
import type { Action } from '../../model/synod.js';
import type { Limit } from './bfs/search.js';

export interface WalkOptions {
  readonly runs: number;
  /** Actions in a run at most; only such as change the state are taken. */
  readonly depth: number;
  /** 0 to 2^32 - 1. Run k of a seed is always the same, however many runs are asked for. */
  readonly seed: number;
  /** What to look at besides Agreement and Validity. Default: everything. */
  readonly properties?: readonly Property[];
  /** Go on after Agreement or Validity is broken. Default: false. */
  readonly exhaust?: boolean;
  /** States that are counted exactly; default: two million on the tables. */
  readonly maxDistinct?: number;
  /** Asked now and then; says why to end, if so. */
  readonly interrupted?: () => Limit | null;
  /** Told now and then. */
  readonly progress?: (progress: {
    readonly walks: number;
    readonly steps: number;
    readonly distinct: number;
  }) => void;
}

export interface Walked {
  /** Runs made, the last one perhaps not to its end. */
  readonly walks: number;
  readonly steps: number;
  /** Actions in the longest run. */
  readonly longest: number;
  /** Different states seen; if not exact, at least so many. */
  readonly distinct: { readonly count: number; readonly exact: boolean };
  readonly limit: Limit | null;
  /** How often each action that can change a state was taken. */
  readonly taken: ReadonlyMap<Action, number>;
  /** The first run that breaks each, or shows it to be possible. */
  readonly found: ReadonlyMap<
    Property,
    { readonly walk: number; readonly actions: readonly Action[] }
  >;
}
