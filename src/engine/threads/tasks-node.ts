/** The messages between the main thread and its workers. */
import type { Checkpoint, SavedPart } from './checkpoint-node.js';
import type { CountedPart } from '../count/count.js';
import type { HandOver } from './hand-over.js';
import type { LevelsImage } from '../bfs/levels.js';
import type { SearchLimits, Tally } from '../bfs/search.js';
import type { Meeting } from './shared-search.js';
import type { Arena } from './shared-sweep.js';
import type { SweepPart } from '../sweep/sweep.js';
import type { TableImage } from '../bfs/visited.js';

/** A task for a worker that has built its state space. */
export type WorkerTask = CountTask | SearchTask | SweepTask;

export interface CountTask {
  readonly kind: 'count';
  /** The shared index of the next unclaimed work item. */
  readonly ledger: Int32Array;
  readonly maxBytes: number;
}

export interface SweepTask {
  readonly kind: 'sweep';
  readonly arena: Arena;
  readonly id: number;
}

export interface SearchTask {
  readonly kind: 'search';
  /** Null if the search has only one thread. */
  readonly meeting: Meeting | null;
  readonly id: number;
  readonly limits: Pick<SearchLimits, 'maxStates' | 'maxBytes'>;
  readonly dir?: string;
  /** The serial number of the next checkpoint. */
  readonly serial: number;
  readonly checkpoint?: Checkpoint;
  readonly snapshot?: HandOver;
}

/** A partition's counts and stored states at the end of a search. */
export interface PartReport extends Tally {
  readonly kind: 'end';
  readonly table: TableImage;
  readonly levels: LevelsImage;
}

/** Reports that a partition could not save its states. The search continues. */
export interface Unsaved {
  readonly kind: 'unsaved';
  readonly reason: string;
}

export interface SweepReport {
  readonly kind: 'swept';
  readonly part: SweepPart;
}

export interface CountReport {
  readonly kind: 'counted';
  readonly part: CountedPart | null;
}

/** Reports that the worker has built its state space. */
export interface Ready {
  readonly kind: 'ready';
}

export type Attempt = SavedPart | Unsaved;
export type FromWorker = Attempt | CountReport | PartReport | Ready | SweepReport;
