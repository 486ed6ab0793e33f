/** What a search or a replay hands to the report. */

import type { Schedule } from '../../../schedule/schedule.js';
import type { ClusterHarness, ClusterRun } from '../harness/harness.js';
import type { Excuse } from '../run/phase-ending.js';
import type { SuspectedStalls } from '../search/stuck-suspects.js';
import type { ReportedFailure, SearchCoverage } from '../triage/failures.js';

/** How closely a replay followed the actions of its schedule. */
export interface ReplayFit {
  readonly matched: number;
  /** The matched actions whose message differs from the saved one. */
  readonly changed: number;
  readonly skipped: number;
  /** Why the schedule does not fit the nodes. The replay then cannot pass. */
  readonly mismatch?: string;
  /** Set if the mismatch is a stall that a correct cluster may have too. */
  readonly excusedStall?: Excuse;
  /** Set if the schedule was saved with another bound on drift than the nodes declare. */
  readonly changedClocks?: string;
}

export interface ClusterSuiteResults {
  readonly harness: ClusterHarness;
  readonly coverage: SearchCoverage;
  readonly failures: readonly ReportedFailure[];
  /** The simulated runs of the whole search. */
  readonly requiredRuns?: number;
  /** What to do if the time limit has ended the search. */
  readonly timeAdvice?: string;
  /** The number of jobs among which the simulated runs are divided. */
  readonly shardCount?: number | undefined;
  /** True if the user has asked for one simulated run by its number. */
  readonly isSingleRun?: boolean;
  /** True if the user has limited the actions of a simulated run. */
  readonly hasShortRuns?: boolean;
  /** Present if a liveness phase was cut off and never finished. */
  readonly suspectedStalls?: SuspectedStalls | undefined;
  readonly nondeterminism?: string | null;
  /** A simulated run that failed in a worker thread, but passed when the main thread repeated it. */
  readonly unrepeatedRunNumber?: number | null;
  readonly replayed?: {
    readonly schedule: Schedule;
    readonly run: ClusterRun;
    readonly fit: ReplayFit;
    readonly decidesWithoutFaults: boolean;
  };
}
