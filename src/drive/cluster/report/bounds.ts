/** Says how much a cluster test has tried. */

import { SYSTEMATIC_KILL_SHARE } from '../options/options.js';
import { countOutages } from './assessment.js';
import type { ClusterSuiteResults } from './suite-results.js';

export interface ClusterBounds {
  readonly nodes: number;
  readonly values: number;
  readonly actions: number;
  readonly proposals: number;
  readonly crashes: number;
  readonly restarts: 'crash' | 'kill' | 'none';
  /**
   * The number of processes killed. Present only if the limit on kills (`--max-kills`) caused
   * schedules with crashes to be skipped.
   */
  readonly kills?: number;
  readonly seed: number;
  /** The bound on clock drift that the nodes declare. */
  readonly drift?: number;
  readonly systematic: {
    readonly schedules: number;
    readonly departures: number;
    readonly complete: number | null;
    readonly exhausted: boolean;
    readonly pruned: number | null;
  } | null;
  readonly random: { readonly runs: number } | null;
  /** The number of scripted runs that restart a node between two leaders. */
  readonly halfWay?: number;
  readonly replayed: number | null;
  /** The size of the additional cluster that was split into equal halves. */
  readonly halves?: number;
  /** For Fast Paxos: the number of runs of the full suite with one more node. */
  readonly oneMore?: number;
  readonly quiet: {
    readonly steps: number;
    readonly phases: number;
    /** The phases in which a minority stayed unreachable. */
    readonly minorityDown?: number;
  };
  readonly runs: number;
  readonly steps: number;
}

export function describeBounds(
  results: ClusterSuiteResults,
  failingSize: number | undefined,
): ClusterBounds {
  const { harness, replayed } = results;
  const { systematicResult, handoverRuns, randomRuns } = results.coverage;
  const minorityDown = countOutages(results);
  const { options, hosts } = harness;
  const { livenessPhaseCount, runCount, stepCount } = harness.statistics;
  const { nodes, values, actions, proposals, crashes, seed, quietSteps } = options;
  return {
    nodes: failingSize ?? nodes,
    values,
    actions,
    proposals,
    crashes,
    seed,
    ...(hosts.hello.clocks && { drift: hosts.hello.clocks.drift }),
    restarts: !harness.canCrash ? 'none' : hosts.caps.crash === true ? 'crash' : 'kill',
    ...(replayed === undefined &&
      !harness.mayKill(SYSTEMATIC_KILL_SHARE) && { kills: harness.statistics.crashCount }),
    systematic: systematicResult && {
      schedules: systematicResult.scheduleCount,
      departures: options.departures,
      complete: systematicResult.completedDelayBound,
      exhausted: systematicResult.isExhausted,
      pruned: systematicResult.prunedRunCount,
    },
    random: randomRuns === null ? null : { runs: randomRuns },
    ...(handoverRuns !== null && handoverRuns > 0 && { halfWay: handoverRuns }),
    replayed: replayed === undefined ? null : replayed.schedule.actions.length,
    quiet: {
      steps: quietSteps,
      phases: livenessPhaseCount,
      ...(minorityDown > 0 && { minorityDown }),
    },
    runs: runCount,
    steps: stepCount,
  };
}
