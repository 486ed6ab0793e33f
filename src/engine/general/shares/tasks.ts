/** The messages between the search (../search.ts) and the share of each thread. */

import type { Coverage } from '../coverage/coverage.js';
import type { FieldUse } from '../fields/missing-fields.js';
import type { OrderFindings, SharedValue } from '../frontier.js';
import type { Unresolved } from '../recovery-queue.js';
import type { StepPaths } from './search-tree.js';

/** The values of `ExpandTask.signal`. After `PAUSE` the search continues, and after `STOP` it ends. */
export const RUN = 0;
export const PAUSE = 1;
export const STOP = 2;

/** Expands the share's states of one level, until a quota is used up or any thread signals. */
export interface ExpandTask {
  readonly kind: 'expand';
  readonly level: number;
  /** The states of this level that the share takes over first. */
  readonly adopted: readonly StepPaths[];
  readonly buffers: readonly ArrayBufferLike[];
  readonly signal: Int32Array;
  /** The number of new states that fit in the visited set, and that the state limit allows. */
  readonly slotQuota: number;
  readonly stateQuota: number;
  /** If no other share has work, this one continues with levels below this width. Otherwise 0. */
  readonly soloWidth: number;
}

/** Gives away groups of the next level's states, with these sizes. */
export interface GiveTask {
  readonly kind: 'give';
  readonly counts: readonly number[];
}

/** Helps to grow the visited set. */
export interface SplitTask {
  readonly kind: 'split';
  readonly buffers: readonly ArrayBufferLike[];
  readonly thread: number;
  readonly threadCount: number;
}

/** Runs the frontier's `OrderComparison`. `values` is absent if there is no other thread. */
export interface OrdersTask {
  readonly kind: 'orders';
  readonly values: readonly SharedValue[] | undefined;
  readonly signal: Int32Array;
}

export interface ShareOrders extends OrderFindings {
  readonly newValues: readonly SharedValue[];
}

/** Reports what is too slow to collect after every task. */
export interface SummaryTask {
  readonly kind: 'summary';
}

export interface ShareSummary {
  readonly coverage: Coverage;
  readonly fieldUses: readonly FieldUse[];
}

export type ShareTask = ExpandTask | GiveTask | SplitTask | OrdersTask | SummaryTask;

/** A share's totals after a task. */
export interface ShareReport {
  readonly level: number;
  readonly distinct: number;
  readonly transitions: number;
  /** The number of states that are left in the share's level, and that wait in the next. */
  readonly remaining: number;
  readonly waiting: number;
  /** The unfinished search for a recovery. Its start counts as `remaining`. */
  readonly unresolved: Unresolved | undefined;
  /** A hash of the states given away or taken over. The hashes of all shares cancel after a level. */
  readonly checksum: number;
  /** The step indices of the run that decides each property. */
  readonly runs: ReadonlyMap<number, readonly number[]>;
  /** The share's memory, without the visited set. */
  readonly bytes: number;
  readonly isHeapFull: boolean;
  /** The result of a `GiveTask`. */
  readonly given: readonly StepPaths[];
  /** The result of an `OrdersTask`, unless it was stopped. */
  readonly orders?: ShareOrders | undefined;
  /** The result of a `SummaryTask`. */
  readonly summary?: ShareSummary;
}

export interface SearchProgress {
  readonly expanded: number;
  readonly queued: number;
  /** See `Frontier.memoSize`. */
  readonly memoSize: number;
}

/** The other threads of a search, numbered from 1. Each runs a `SearchShare` of the same model. */
export interface SearchHelpers {
  /** Levels with fewer states are not worth dividing. */
  readonly minLevelWidth: number;
  /** Called every few milliseconds, so that threads can be started when they are needed. */
  noteProgress?(progress: SearchProgress): void;
  /** Called regularly. Returns the number of threads that can take tasks, which never falls. */
  readyCount(): number;
  assign(thread: number, task: ShareTask): void;
  /** Waits briefly for the end of the thread's task. Throws if a thread has failed. */
  reportOf(thread: number): ShareReport | undefined;
}

/** Thrown if only a search on one thread can give a reliable result for the model. */
export class NeedsOneThread extends Error {
  constructor(message = 'The model took different steps in two threads.') {
    super(message);
  }
}
