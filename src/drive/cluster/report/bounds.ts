/** Says how much a cluster test has tried. */

import { countOutages } from './assessment.js';
import type { Selection } from './selection.js';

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

export function describeBounds({ described, confirming }: Selection): ClusterBounds {
  const { suite, findings } = described;
  const { hello, options, statistics, replayed } = suite;
  const { systematicResult, handoverRuns, randomRuns } = suite.coverage;
  const minorityDown = countOutages(suite);
  const { livenessPhaseCount, runCount, stepCount } = statistics;
  const { values, actions, proposals, crashes, seed, quietSteps } = options;
  const nodes = findings[0]?.nodes ?? options.nodes;
  return {
    nodes,
    values,
    actions,
    proposals,
    crashes,
    seed,
    ...(hello.clocks && { drift: hello.clocks.drift }),
    restarts: !suite.canCrash ? 'none' : hello.caps?.crash === true ? 'crash' : 'kill',
    ...(replayed === undefined && suite.hasSpentKills && { kills: statistics.crashCount }),
    systematic: systematicResult && {
      schedules: systematicResult.scheduleCount,
      departures: options.departures,
      complete: systematicResult.completedDelayBound,
      exhausted: systematicResult.isExhausted,
      pruned: systematicResult.prunedRunCount,
    },
    random: randomRuns === null ? null : { runs: randomRuns },
    ...(handoverRuns !== null && handoverRuns > 0 && { halfWay: handoverRuns }),
    replayed: replayed?.actionCount ?? null,
    quiet: {
      steps: quietSteps,
      phases: livenessPhaseCount,
      ...(minorityDown > 0 && { minorityDown }),
    },
    runs: runCount,
    steps: stepCount,
    ...(confirming && { halves: confirming.suite.options.nodes }),
    ...(confirming?.suite.purpose === 'second' && {
      oneMore: confirming.suite.statistics.runCount,
    }),
  };
}
