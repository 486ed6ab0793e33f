/**
 * What a cluster test has found out, as plain data. The search and the replay return it, and
 * report.ts turns it into the report.
 */

import type { UnknownImpact } from '../../../check/diagnosis/impact-search.js';
import type { Schedule } from '../../../schedule/schedule.js';
import type { DriverError } from '../../adapter/error.js';
import type { JudgedHello } from '../declarations/outcomes.js';
import type { ClusterOptions } from '../options/options.js';
import type { ProbeTopic } from '../options/start-allowance.js';
import type { ClusterCoverage } from '../progress/coverage.js';
import type { RunStatistics } from '../progress/statistics.js';
import type { Excuse } from '../run/phase-ending.js';
import type { NodeTraits } from '../run/traits.js';
import type { ClusterFinding, Shrinking } from './finding.js';
import type { ShardLabel } from './shard.js';

/**
 * Receives the facts so far: at the start, and whenever a failure is found or has been shrunk.
 * `refresh` repeats them with the work that has followed, for a test that is interrupted.
 */
export type FactsListener<Facts> = (facts: Facts, refresh: () => Facts) => void;

export interface TestFacts {
  /** The user's own options, which some suites override. */
  readonly options: FailureOptions;
  /** The suites that have ended, in order, except those at a size that the nodes have refused. */
  readonly suites: readonly SuiteFacts[];
  /** The latest suite of a test that is under way. */
  readonly current?: SuiteFacts | undefined;
  /** The one of `suites` whose error has ended the test at once. */
  readonly endedBy?: SuiteFacts | undefined;
  /** Absent for a replay. */
  readonly sizes?: SizeFacts;
  readonly shard?: ShardLabel | undefined;
  readonly interruptedBy?: string;
  /** Set if an error outside the suites has ended the test. */
  readonly isAborted?: true;
  /** For each finding of the report, the same with what its final replay has added. */
  readonly recordings?: ReadonlyMap<ClusterFinding, ClusterFinding>;
}

export type FailureOptions = Partial<Pick<ClusterOptions, 'keepGoing' | 'knownFailures'>>;

export interface SizeFacts {
  /** The size that the user has asked for, that the nodes declare, or else the default. */
  readonly usual: number;
  /** True if a cluster with one more node is tested too. */
  readonly hasExtraNode: boolean;
  /** True if that cluster gets a whole suite, and is not only split into halves. */
  readonly hasSecondSuite: boolean;
  /** The further sizes at which the nodes did not start or soon failed, each with the error. */
  readonly errors: ReadonlyMap<number, string>;
}

/** A replay is a `main` suite. A `probe` only decides what is tested or shown. */
export type SuitePurpose = 'main' | 'halves' | 'second' | 'probe';

/** One search at one set of cluster sizes, or one replay. */
export interface SuiteFacts extends SuiteWork {
  readonly purpose: SuitePurpose;
  readonly hello: JudgedHello;
  readonly options: Omit<ClusterOptions, 'isLate' | 'notify' | 'shrinkTime'>;
  readonly traits: NodeTraits;
  readonly statistics: RunStatistics;
  readonly reached: ClusterCoverage;
  readonly failures: readonly FailureFacts[];
  readonly canCrash: boolean;
  /** True if the limit on kills has made the systematic search skip crashes. */
  readonly hasSpentKills: boolean;
  /** True if the time limit had passed. */
  readonly isLate: boolean;
  /** What the faults and workloads of simulated runs could not test. */
  readonly untestedParts: readonly string[];
  readonly unfinishedProbes: readonly ProbeTopic[];
  /** Set if unsafe nodes change a decided value as a register does, but declare no profile. */
  readonly looksLikeRegister?: boolean;
}

/** The facts that a suite knows of itself, and not from its harness. */
export interface SuiteWork {
  readonly coverage: SearchCoverage;
  /** Present if a node or its adapter has failed, and so ended the suite. */
  readonly ending?: Ending | undefined;
  /** The simulated runs of the whole search. */
  readonly requiredRuns?: number;
  /** What to do if the time limit has ended the search. */
  readonly timeAdvice?: string;
  /** The number of jobs among which the simulated runs are divided. */
  readonly shardCount?: number | undefined;
  /** True if the user has asked for one simulated run by its id. */
  readonly isSingleRun?: boolean;
  /** True if the user has limited the actions of a simulated run. */
  readonly hasShortRuns?: boolean;
  /** Present if a liveness phase was cut off and never finished. */
  readonly suspectedStalls?: SuspectedStalls | undefined;
  readonly nondeterminism?: string | null;
  /** A simulated run that failed in a worker thread, but passed when the main thread repeated it. */
  readonly unrepeatedRunNumber?: number | null;
  readonly replayed?: ReplayFacts;
}

export interface Ending {
  readonly error: DriverError;
  /** The schedule that led to the error. */
  readonly schedule: Schedule;
  /** Absent if the failure was not shrunk, or did not recur. */
  readonly shrinking?: Shrinking | undefined;
  /** The edge-case value that the schedule proposes, if any. */
  readonly edgeValue?: unknown;
}

/**
 * The kinds of failure, most severe first. `consensus` means that the run itself violates agreement
 * or validity, `safety` that it violates a rule that agreement may depend on, and `error` that a
 * node or its adapter fails.
 */
export type FailureKind = 'consensus' | 'safety' | 'error' | 'stuck' | 'deviation';

export interface FailureFacts {
  readonly kind: FailureKind;
  /** Absent for an adapter's error, and for a stall that only ignored events could have ended. */
  readonly finding: ClusterFinding | undefined;
  readonly violatedRules: readonly string[];
  /** The node of the run's first violation. */
  readonly causeAt: string | undefined;
  /** Present if the model checker could not tell whether the violation can break safety. */
  readonly unknownImpact: UnknownImpact | undefined;
  readonly usesUnsafeQuorumSizes: boolean;
  /** True if the shrunk schedule does not have this failure without its duplicated messages. */
  readonly needsDuplicate: boolean;
  /** True for an exception that a program has outlived. */
  readonly isUncaught: boolean;
  readonly stall: StallFacts | undefined;
}

export interface StallFacts {
  /** The name of the liveness property. */
  readonly property: string;
  readonly steps: number;
  readonly isUnderLoad: boolean;
  /** True if the schedule has nothing but the liveness check. */
  readonly hasNoFaults: boolean;
  /** True if a node that is no acceptor stays unreachable. */
  readonly cutsOffNonVoter: boolean;
}

export interface SearchCoverage {
  readonly systematicResult: SystematicResult | null;
  /** The number of scripted handovers (handovers.ts), or null if they were skipped. */
  readonly handoverRuns: number | null;
  /** The number of random runs, or null if the random search was skipped. */
  readonly randomRuns: number | null;
  /** The number of liveness checks with a minority down (minority-down.ts). */
  readonly minorityDownRuns?: number;
  readonly values?: EdgeValueCoverage;
  /** True if the time limit ended the systematic search or the simulation early. */
  readonly wasCutShort?: boolean;
  /** Set if the search has not reached its end, with the reason. */
  readonly unfinished?: 'under way' | 'error';
}

export const NO_SEARCH: SearchCoverage = {
  systematicResult: null,
  handoverRuns: null,
  randomRuns: null,
};

export interface SystematicResult {
  readonly scheduleCount: number;
  /**
   * The highest delay bound (number of deviations from the default order) for which all schedules
   * were run or pruned. Null if the search did not even finish the schedules without deviations.
   */
  readonly completedDelayBound: number | null;
  /** True if every schedule within the bounds was run or pruned. */
  readonly isExhausted: boolean;
  /** The number of runs pruned at a known state, or null if the nodes do not report their state. */
  readonly prunedRunCount: number | null;
}

/** The edge-case values that were tested, and those that a node refused, with its reason. */
export interface EdgeValueCoverage {
  readonly testedValues: readonly unknown[];
  readonly refusals: ReadonlyMap<unknown, string>;
}

/** The number of unconfirmed stalls, and the first of them. */
export interface SuspectedStalls {
  readonly runs: number;
  readonly schedule: Schedule;
  readonly simulatedRun?: number;
}

export interface ReplayFacts {
  readonly actionCount: number;
  readonly fit: ReplayFit;
  /** What the replayed run alone has reached. */
  readonly reached: ClusterCoverage;
  readonly decidesWithoutFaults: boolean;
  /** True if one of the schedule's liveness checks could not start. */
  readonly hasSkippedCheck: boolean;
  /** True if the schedule does not fit because the nodes declare other clocks. */
  readonly isClockMismatch: boolean;
}

/** How closely a replay followed the actions of its schedule. */
export interface ReplayFit {
  readonly matched: number;
  /** The matched actions whose message differs from the saved one. */
  readonly changed: number;
  readonly skipped: number;
  /** The number of the first action that was skipped or changed. */
  readonly departedAt?: number;
  /** True if the failure is not in the saved run, but in one that was adapted to the nodes. */
  readonly isAdapted?: true;
  /** Why the schedule does not fit the nodes. The replay then cannot pass. */
  readonly mismatch?: string;
  /** Set if the mismatch is a stall that a correct cluster may have too. */
  readonly excusedStall?: Excuse;
  /** Set if the schedule was saved with another bound on drift than the nodes declare. */
  readonly changedClocks?: string;
}
