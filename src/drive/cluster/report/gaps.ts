/** Why a cluster test cannot pass whatever it has found, each reason with its remedy. */

import { count, plural } from '../../../base/base.js';
import type { ClusterCoverage } from '../progress/coverage.js';
import { listEventGaps } from './event-advice.js';
import type { ClusterSuiteResults } from './suite-results.js';
import { EXCUSED_REPLAY } from './unjudged-checks.js';

export interface Gap {
  readonly reason: string;
  /** Absent if the reason names it. */
  readonly remedy?: string;
  /** Set if the runs say nothing about the nodes, so that advice on those would mislead. */
  readonly voidsTest?: true;
}

export const describeGap = ({ reason, remedy }: Gap): string =>
  remedy === undefined ? `${reason}.` : `${reason}. ${remedy}`;

export const wasCutShort = ({ coverage, harness, replayed }: ClusterSuiteResults): boolean =>
  replayed === undefined && (coverage.wasCutShort === true || harness.options.isLate());

export const adviseMoreTime = ({ timeAdvice }: ClusterSuiteResults): string =>
  timeAdvice ?? 'Raise or omit --max-seconds.';

/** Whatever the time limit has left out might have failed. */
export function lackOfTimeOf(results: ClusterSuiteResults): Gap | undefined {
  if (!wasCutShort(results)) return undefined;
  const { harness, requiredRuns = 0 } = results;
  const { simulatedRuns } = harness.reached;
  return {
    reason:
      simulatedRuns < requiredRuns
        ? `time ran out after ${count(simulatedRuns)} of the ${plural(requiredRuns, 'simulated run')} that a pass needs`
        : 'time ran out before the last checks that a pass needs',
    remedy: adviseMoreTime(results),
  };
}

export const TOO_EARLY: Gap = {
  reason: 'no violations so far',
  remedy: 'Let the test finish. To shorten a search, lower --random-runs and --max-schedules.',
  voidsTest: true,
};

export function replayGapOf({ replayed, harness }: ClusterSuiteResults): Gap | undefined {
  const { mismatch, changedClocks, excusedStall } = replayed?.fit ?? {};
  if (mismatch === undefined) return undefined;
  if (excusedStall !== undefined)
    return { reason: mismatch, remedy: EXCUSED_REPLAY[excusedStall].advice, voidsTest: true };
  const { clocks } = harness.hosts.hello;
  return {
    reason: `the schedule cannot be replayed on these nodes: ${mismatch}`,
    remedy:
      mismatch === changedClocks
        ? 'Search again without --replay, because the schedule may not reach its bug on other clocks. To replay it anyway, ' +
          (clocks
            ? `set "clocks": {"drift": ${clocks.drift}} in the file.`
            : 'remove "clocks" from the file.')
        : 'Check that the schedule belongs to this implementation. If its messages, timers or settings were ' +
          'changed, change them in the file too, or save a new schedule with --save.',
    voidsTest: true,
  };
}

/** A confirmed stall settles the question, whatever the trials that shrank it have needed. */
function doubtfulSkipOf({ harness, failures }: ClusterSuiteResults): Gap | undefined {
  const timer = harness.statistics.doubtfulSkip;
  if (timer === undefined || failures.some(({ run }) => run.stuckNode !== null)) return undefined;
  return {
    reason:
      `the cluster was stuck until all clocks jumped to a timer of ${timer.afterMs} ms at ${timer.node}; ` +
      'to tell a stall from a slow recovery, shorten that timer to a few seconds',
  };
}

export function listGaps(results: ClusterSuiteResults, reached: ClusterCoverage): Gap[] {
  const { harness, coverage, failures, suspectedStalls, unrepeatedRunNumber = null } = results;
  const { lostLineCount } = harness.statistics;
  const gaps: (Gap | false)[] = [
    replayGapOf(results) ?? false,
    doubtfulSkipOf(results) ?? false,
    coverage.endedBy !== undefined && { reason: 'an error ended the search' },
    unrepeatedRunNumber !== null && {
      reason:
        `simulated run ${unrepeatedRunNumber} failed in a worker thread but ` +
        (harness.options.isLate()
          ? 'time ran out before it failed again'
          : 'passed when repeated, so the nodes are not deterministic'),
      remedy:
        'Test again with --threads 1. ' +
        'Keep no state outside the nodes, and use neither the clock nor unseeded random numbers.',
      voidsTest: true,
    },
    lostLineCount > 0 && {
      reason: `the nodes report that ${lostLineCount} of their events were lost`,
      remedy: 'Make the nodes report every event, because a lost event can hide a violation.',
    },
    suspectedStalls !== undefined &&
      (coverage.isUnderWay || failures.some(({ failureKind }) => failureKind === 'error')
        ? {
            reason: `the cluster may be stuck in ${plural(suspectedStalls.runs, 'run')}, which is not yet confirmed`,
          }
        : {
            reason: 'time ran out before it was clear whether a busy cluster is stuck',
            remedy: adviseMoreTime(results),
          }),
    ...listEventGaps(reached, { isReplay: results.replayed !== undefined }),
    lackOfTimeOf(results) ?? false,
  ];
  return gaps.filter((gap) => gap !== false);
}

/** Lists all that keeps a report from passing even without its findings. */
export const listMissingEvidence = ({
  gaps = [],
  shortfall,
}: {
  readonly gaps?: readonly string[];
  readonly shortfall?: string;
}): readonly string[] => (shortfall === undefined ? gaps : [...gaps, shortfall]);
