/**
 * Continues a run that violated a rule. The model checker assumes that the nodes are correct from
 * then on, but the real nodes still have their bug, and whatever state it has corrupted.
 */

import { type ClusterRun, ClusterHarness, runOf } from '../harness/harness.js';
import { runLivenessPhase } from '../liveness/phase.js';
import type { SimulationBounds } from '../options/options.js';
import { shrinkTimeOf } from '../options/shrink-time.js';
import type { DrivenCluster } from '../run/cluster.js';
import { workOf } from '../shrink/budget.js';
import { generalRunNumberOf } from '../simulation/mix.js';
import { simulateRun } from '../simulation/simulator.js';
import type { Failure } from './failures.js';

/** The steps for all continuations of one search. */
export const CONTINUING_STEPS = 15_000;

/** Enough for a few changes of leader. */
const MAX_ADDED_ACTIONS = 200;

/** Its clusters start at the end of a given run. Their coverage does not count for the search. */
class ContinuingHarness extends ClusterHarness {
  constructor(
    private readonly parent: ClusterHarness,
    private readonly start: DrivenCluster,
  ) {
    super(
      parent.hosts,
      parent.disks,
      { ...parent.options, quietSteps: 0, kills: 0 },
      { traits: parent.traits },
    );
  }

  override async createCluster(): Promise<DrivenCluster> {
    const { nodes, performedActions, setup } = this.start;
    const { cluster } = await this.parent.perform(performedActions, 'none', true, setup);
    // The simulator ends only the faults that it has injected itself.
    await cluster.apply({ do: 'heal' });
    for (const node of nodes) await cluster.apply({ do: 'restart', node });
    return cluster;
  }
}

/** Repeats a run and simulates its continuation with this index. Throws DriverError. */
function continueRun(
  harness: ClusterHarness,
  bounds: SimulationBounds,
  { cluster }: ClusterRun,
  index: number,
): Promise<ClusterRun> {
  const actions = Math.min(
    bounds.actions ?? Infinity,
    cluster.performedActions.length + MAX_ADDED_ACTIONS,
  );
  return simulateRun(
    new ContinuingHarness(harness, cluster),
    { ...bounds, actions },
    generalRunNumberOf(index),
    { stopsAt: () => false },
  );
}

/**
 * Continues the runs in turn, until the steps or the time are spent. Yields each continuation with
 * the failure that it continues. Throws DriverError.
 */
export async function* continuationsOf<Start extends Pick<Failure, 'run'>>(
  harness: ClusterHarness,
  bounds: SimulationBounds,
  failures: readonly Start[],
  progress: (text: string) => void,
): AsyncGenerator<Start> {
  for (let index = 0, steps = 0; steps < CONTINUING_STEPS; index++)
    for (const failure of failures) {
      if (harness.options.isLate()) return;
      progress(`searching onwards from a rule violation: ${steps} steps`);
      const run = await harness.attempt(() => continueRun(harness, bounds, failure.run, index));
      yield { ...failure, run };
      // Starting a node is a step too, so even empty runs use up the budget.
      steps += run.cluster.nodes.length + run.actions.length;
    }
}

/**
 * Yields the runs in which to look for the harm of an unsafe failure. `original` is its run before
 * shrinking. Both are tried even if the `ShrinkTime` is up, because they may show the harm already.
 * Throws DriverError.
 */
export async function* trialsForHarm(
  harness: ClusterHarness,
  bounds: SimulationBounds,
  [shrunk, original]: readonly [Failure, Failure],
  progress: (text: string) => void,
): AsyncGenerator<ClusterRun> {
  let work = 0;
  // A simulation ends at a consensus violation, often before any node has learned of it.
  async function* withEnding(run: ClusterRun): AsyncGenerator<ClusterRun> {
    yield run;
    if (!violatesConsensus(run) || run.error !== undefined) return;
    const ended = await endWithoutFaults(harness, run);
    work += workOf(ended, harness.hosts);
    yield ended;
  }
  const starts = shrunk.run === original.run ? [shrunk] : [shrunk, original];
  for (const { run } of starts) yield* withEnding(run);
  const openStarts = starts.filter(({ run }) => !violatesConsensus(run));
  const time = shrinkTimeOf(harness.options);
  if (openStarts.length === 0 || time.isUp()) return;
  for await (const { run } of continuationsOf(harness, bounds, openStarts, progress)) {
    yield* withEnding(run);
    work += workOf(run, harness.hosts);
    if (work >= CONTINUING_STEPS || time.isUp()) return;
  }
}

const violatesConsensus = ({ cluster }: ClusterRun): boolean =>
  cluster.recorder.consensusViolation !== undefined;

/** Repeats a run, and adds the steps of a short liveness phase. */
function endWithoutFaults(harness: ClusterHarness, start: ClusterRun): Promise<ClusterRun> {
  const { nodes, performedActions, setup } = start.cluster;
  return harness.attempt(async () => {
    const { cluster } = await harness.perform(performedActions, 'none', true, setup);
    const phase = harness.livenessPhaseAt(nodes[0]!, cluster, MAX_ADDED_ACTIONS);
    await runLivenessPhase(cluster, { ...phase, steps: MAX_ADDED_ACTIONS }, 'none');
    cluster.settle();
    return runOf(cluster);
  });
}
