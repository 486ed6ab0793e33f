/** One failure in the JSON report of the cluster suite. */

import {
  type Severity,
  type Verdict,
  VERDICTS,
  isSafetySeverity,
} from '../../../../model/rules/rules.js';
import type { CheckResult } from '../../../check/pipeline.js';
import type { Finding } from '../../../check/rules/finding.js';
import type { NotedAction } from '../../../report/schedule/schedule-history.js';
import type { NodeAction, RunClocks, RunSetup } from '../../../schedule/schedule.js';
import type { TraceEvent, TraceHeader } from '../../../trace/wire/wire.js';
import type { Laggard } from '../progress/replica-positions.js';
import type { RunSteps } from '../run/steps.js';

export type ShrinkLimit = 'shrink-seconds' | 'shrink-runs' | 'max-seconds';

/** How a failing run was shrunk. */
export interface Shrinking {
  readonly originalActions: number;
  /** The number of shorter schedules that were tried. */
  readonly runs: number;
  /** The option whose limit ended shrinking early, or else a node's failure or a signal. */
  readonly stoppedBy?: ShrinkLimit | 'error' | 'interrupt';
}

/** Whether the nodes' own decisions or answers show that a finding is unsafe. */
export type Harm =
  | ({ readonly observed: true } & Pick<
      Finding,
      'rule' | 'line' | 'at' | 'expected' | 'got' | 'because'
    >)
  | {
      readonly observed: false;
      /** The number of longer runs in which the nodes did no harm either. */
      readonly trials: number;
      /** The number of other runs, judged by their outcomes alone, that had no harm. */
      readonly searchedRuns?: number;
      /** Set if this limit has ended the search for harm. */
      readonly stoppedBy?: 'shrink-seconds';
      /** The numbers of the reported events from which the verdict follows. */
      readonly restsOn: readonly number[];
    };

/** A failing schedule with the checker's explanation. */
export interface ClusterFinding extends RunSetup, Partial<RunSteps> {
  /** The id of the violated rule, such as `agreement`, or else `stuck` or `assertion`. */
  readonly rule: string;
  /** The rule that the run violates first, if that is another. */
  readonly cause?: string;
  /** The type of the message, or the other input, at which the failure begins. */
  readonly trigger: string;
  /** The names of the settings that have their first choice. */
  readonly defaultSettings?: readonly string[];
  readonly clocks?: RunClocks;
  readonly severity: Severity | 'liveness';
  readonly verdict: Verdict;
  readonly sentence: string;
  /**
   * The 1-based position of the violating event in the trace. The separate field `at` names the
   * node that logged it.
   */
  readonly line?: number;
  readonly at?: string;
  readonly expected: string;
  readonly got: string;
  readonly because: readonly number[];
  readonly actions: readonly NodeAction[];
  /** The events in order, each with the 0-based index of the action that caused it. */
  readonly events: readonly { readonly action: number; readonly event: TraceEvent }[];
  /**
   * The trace checker's text report on the run's events, which explains the rule violation and
   * whether it can break safety.
   */
  readonly check: readonly string[];
  readonly verboseCheck?: readonly string[];
  /** The numbers of the events that `check` lists, which include context such as a restart. */
  readonly citedEvents?: readonly number[];
  /** The violation with which the failure begins, if that is at an earlier event. */
  readonly firstViolation?: Pick<Finding, 'rule' | 'line' | 'because'>;
  /** The run's first finding of each rule, if possible in the harmed slot. */
  readonly violations?: readonly Omit<Finding, 'blocked'>[];
  /** Present if the verdict is `unsafe`, or harm was searched for. */
  readonly harm?: Harm;
  /** How a second run of the same schedule differed, if it did. */
  readonly differs?: string;
  /** The id of the simulated run that failed, as `--run` takes it. */
  readonly simulatedRun?: number;
  /** Set if the nodes vary the order of their recipients. Only the schedule then repeats the run. */
  readonly sortsOutput?: true;
  /** Set if the nodes were judged only by their outcomes. */
  readonly outcomesOnly?: true;
  /** For a damaged command: where the nodes' values were seen or declared to keep their commands. */
  readonly verbatim?: TraceHeader['verbatim'];
  /** The mistakes of the adapter that would together explain the failure. */
  readonly slips?: CheckResult['slips'];
  /** The number of simulated runs that the search had made. */
  readonly foundAfter?: number;
  /** For an assertion: the node's stack trace, or the end of its stderr. */
  readonly output?: readonly string[];
  /** For a stall: what the nodes do instead. */
  readonly reason?: string;
  /** For a cluster that completes requests: the replica that does not catch up. */
  readonly laggard?: Laggard;
  /** The last distinct actions of a failed liveness check, or the messages that a laggard keeps exchanging. */
  readonly lastActions?: readonly NotedAction[];
  /** Why the steps lack some of the nodes' states or printed lines. */
  readonly notRecorded?: string;
  readonly shrinking?: Shrinking;
  /** A much shorter run with the same cause but no harm. Reports show it in place of this one. */
  readonly shortRun?: ClusterFinding;
  /** The events as a paxos-trace file. */
  readonly trace: string;
}

export const worstFirst = (a: ClusterFinding, b: ClusterFinding): number =>
  VERDICTS.indexOf(a.verdict) - VERDICTS.indexOf(b.verdict) ||
  Number(b.harm?.observed === true) - Number(a.harm?.observed === true);

/** True for a stall or a violated safety rule, which fail a test even if it only `deviates`. */
export const isSeriousFinding = ({ severity }: Pick<ClusterFinding, 'severity'>): boolean =>
  severity === 'liveness' || isSafetySeverity(severity);
