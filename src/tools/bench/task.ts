/**
 * Defines benchmark tasks. A task has one expected answer and a list of competing programs
 * (contenders).
 */

import { plural } from '../../base/base.js';
import { type PaxcheckBuild, paxcheckA1Contender, paxcheckContenders } from './peers/paxcheck.js';
import type { BenchAnswer, Contender, Peer, ModelEncoding } from './peers/peers.js';
import { FASTEST_PEER } from './peers/stateright.js';
import { type Workload, A1_ACTIONS, workloadId, expectedDepth } from './peers/workloads.js';

/**
 * The speed goal for paxcheck in a benchmark task. If the field `of` is 'seconds', the field `most`
 * is a time limit in seconds. Otherwise `of` names another model checker, and `most` is the allowed
 * fraction of that checker's time.
 */
export interface SpeedGoal {
  readonly most: number;
  readonly of: { readonly who: string; readonly mode: string } | 'seconds';
  /** Why the goal has not been met so far, if known. */
  readonly reason?: string;
}

/** The limits for one mode of paxcheck in a task that compares CPU times. */
export interface CpuGoal {
  readonly mode: string;
  /** The allowed CPU time, as a multiple of the reference program's. */
  readonly maxRatio: number;
  /** The allowed peak memory of the process, divided by the number of states. */
  readonly maxBytesPerState?: number;
  /** The allowed peak memory of the process. */
  readonly maxMegabytes?: number;
}

export interface CpuComparison {
  readonly reference: Pick<Contender, 'who' | 'mode'>;
  readonly goals: readonly CpuGoal[];
}

export interface BenchTask {
  /**
   * A unique task id. It must stay the same across versions, because old and new results are
   * matched by id.
   */
  readonly id: string;
  readonly title: string;
  readonly unit: 'states' | 'actions' | 'answers';
  /** The expected answer. Results files contain this property name. */
  readonly right: BenchAnswer;
  readonly goal?: SpeedGoal;
  /** If set, the report compares CPU times instead of wall-clock times. */
  readonly cpuComparison?: CpuComparison;
  /**
   * The programs to measure. Ratios of wall-clock times in the report are relative to the first
   * program in this list.
   */
  readonly contenders: readonly Contender[];
}

const titleOf = ({ acceptors, ballots, slots, isRegister, values, symmetry }: Workload): string =>
  [
    plural(acceptors, 'acceptor'),
    plural(ballots, 'ballot'),
    ...(slots === undefined ? [] : [`a replicated log of ${plural(slots, 'slot')}`]),
    isRegister ? 'a register' : plural(values, 'value'),
    symmetry === 'none' ? 'no symmetry reduction' : 'symmetry reduction',
  ].join(', ');

const A1_GOAL_SECONDS = 0.3;

/**
 * With fewer states than this, a competing model checker finishes before Node has loaded paxcheck.
 */
const STARTUP_BOUND_STATES = 1_000_000;
const COLD_START_REASON = 'Node start-up and unoptimized code dominate such a short run';

export const explorationTask = (
  bounds: Workload,
  peers: readonly Peer[],
  encodings: readonly ModelEncoding[],
  builds: readonly PaxcheckBuild[],
): BenchTask => ({
  id: workloadId(bounds),
  title: titleOf(bounds),
  unit: 'states',
  right: { count: bounds.states, depth: expectedDepth(bounds) },
  ...(bounds.goal !== undefined && {
    goal: {
      most: bounds.goal,
      of: FASTEST_PEER,
      ...(bounds.states < STARTUP_BOUND_STATES && { reason: COLD_START_REASON }),
    },
  }),
  contenders: [
    ...builds.flatMap((build) => paxcheckContenders(bounds, build)),
    ...peers
      .filter(
        ({ supportsAllProtocols }) =>
          supportsAllProtocols === true ||
          (bounds.slots === undefined && bounds.isRegister !== true),
      )
      .flatMap((peer) => encodings.flatMap((encoding) => peer.contenders(bounds, encoding))),
  ],
});

export const a1ViolationTask = (builds: readonly PaxcheckBuild[]): BenchTask => ({
  id: 'A1',
  title: 'find the shortest counterexample for mutant A1',
  unit: 'actions',
  right: { count: A1_ACTIONS },
  goal: { most: A1_GOAL_SECONDS, of: 'seconds', reason: COLD_START_REASON },
  contenders: builds.map(paxcheckA1Contender),
});
