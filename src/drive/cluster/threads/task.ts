/** The data that the main thread and the simulation workers exchange. */

import type { Shard } from '../../../base/shard.js';
import type { RunSetup, Schedule } from '../../../schedule/schedule.js';
import type { ClientDeed } from '../../../trace/wire/wire.js';
import type { DriverOptions } from '../../adapter/driver.js';
import type { JudgedHello } from '../declarations/outcomes.js';
import type { ClusterHarness } from '../harness/harness.js';
import type { ClusterOptions, SimulationBounds } from '../options/options.js';
import type { RunStatistics } from '../progress/statistics.js';
import type { RunToUncaught } from '../recording/uncaught.js';
import type { NodeTraits } from '../run/traits.js';
import { chooseMix, runNumberOf } from '../simulation/mix.js';

export interface ModuleFile {
  readonly path: string;
  /** The URL of a module that each thread must import first, such as a TypeScript loader. */
  readonly loader?: string | undefined;
}

export interface CommandSubject {
  readonly command: readonly string[];
  readonly limits: Pick<DriverOptions, 'timeout' | 'startTimeout' | 'maxBytes'>;
}

/** Tells a worker how to start nodes of its own. */
export type WorkerSubject = CommandSubject | { readonly file: ModuleFile; readonly name: string };

export interface WorkerTask {
  readonly subject: WorkerSubject;
  /** The main thread's view of the adapter. A worker that gets another answer must stop. */
  readonly hello: JudgedHello;
  readonly operationTypes: readonly ClientDeed[];
  readonly options: Omit<ClusterOptions, 'isLate'>;
  readonly bounds: SimulationBounds;
  readonly traits: NodeTraits;
  readonly shard: Shard;
  /** Shared memory with the cells `NEXT_POSITION` and `POSITION_LIMIT`. */
  readonly control: Int32Array;
}

/** The cell with the first position, among the shard's runs, that no worker has taken. */
export const NEXT_POSITION = 0;
/** The cell with the position at which workers wait for the main thread, or `STOPPED`. */
export const POSITION_LIMIT = 1;
export const STOPPED = -1;

export interface WorkerResult {
  readonly position: number;
  /** Null if the run passed. */
  readonly failingSchedule: Pick<Schedule, keyof RunSetup | 'actions'> | null;
  readonly statistics: RunStatistics;
  readonly earlyErrors: readonly RunToUncaught[];
  /** The register operations that the worker used; null if one proved unsupported in this run. */
  readonly operationTypes: string | null;
}

/** Shards take the runs in turn, so each shard gets some of the first runs, which kill processes. */
export const runNumberAt = (
  harness: ClusterHarness,
  { number, shardCount }: Shard,
  position: number,
): number => runNumberOf(position * shardCount + number - 1, chooseMix(harness));

export const runCountOf = ({ number, shardCount }: Shard, runs: number): number =>
  Math.floor((runs + shardCount - number) / shardCount);
