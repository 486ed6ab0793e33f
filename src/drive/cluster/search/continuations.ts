/**
 * Continues a run that violated a rule. The model checker assumes that the nodes are correct from
 * then on, but the real nodes still have their bug, and whatever state it has corrupted.
 */
import type { DrivenCluster } from '../cluster.js';
import type { ClusterRun } from '../harness.js';
import { ClusterHarness } from '../harness.js';
import type { SimulationBounds } from '../options.js';
import { generalRunNumberOf } from '../simulation/run-numbers.js';
import { simulateRun } from '../simulation/simulator.js';

/** Enough for a few changes of leader. */
const MAX_ADDED_ACTIONS = 200;

/** Its clusters start at the end of a given run. Their coverage does not count for the search. */
class ContinuingHarness extends ClusterHarness {
  constructor(
    private readonly parent: ClusterHarness,
    private readonly start: DrivenCluster,
  ) {
    super(parent.hosts, parent.disks, { ...parent.options, quietSteps: 0, kills: 0 });
    this.traits = parent.traits;
  }

  override async createCluster(): Promise<DrivenCluster> {
    const { nodes, performedActions } = this.start;
    const { cluster } = await this.parent.perform(performedActions, 'none', true, nodes.length);
    // The simulator ends only the faults that it has injected itself.
    await cluster.apply({ do: 'heal' });
    for (const node of nodes) await cluster.apply({ do: 'restart', node });
    return cluster;
  }
}

/** Repeats a run and simulates its continuation with this index. Throws DriverError. */
export function continueRun(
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
    () => false,
  );
}
