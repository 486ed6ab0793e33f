/**
 * Partitions the acceptors into two halves. Nodes that treat half of them as a quorum then
 * decide two values. With an odd size one half is smaller, so three nodes reveal only a node that
 * decides alone.
 */

import type { ClusterHarness, ClusterRun } from '../harness/harness.js';
import type { Network } from '../simulation/network.js';
import { createPlainNetwork } from './plain-network.js';

/** Enough for three phases, each with two silent peers. */
const MAX_TIMEOUTS_PER_HALF = 6;

/**
 * Yields two runs in which the cluster is partitioned and one leader of each half receives a
 * different client value. The two runs send the requests in opposite orders.
 */
export async function* splitClusterRuns(harness: ClusterHarness): AsyncGenerator<ClusterRun> {
  const { nodes, layout, options } = harness;
  const { acceptors, leaders } = layout;
  const half = acceptors.slice(0, acceptors.length / 2);
  const side = layout.withCompanions(layout.groupOf([...half, ...leaders], half.length));
  const groups = [
    nodes.filter((node) => side.includes(node)),
    nodes.filter((node) => !side.includes(node)),
  ];
  if (groups[1]!.length === 0) return;
  for (const requestOrder of [groups, [...groups].reverse()]) {
    const cluster = await harness.createCluster();
    const network = createPlainNetwork(harness, cluster);
    await cluster.apply({ do: 'partition', groups });
    for (const group of requestOrder) {
      await network.request(layout.leaderAmong(group), harness.nextRequest(cluster));
      await serveAlone(network, group, options.actions);
    }
    yield harness.finishRun(cluster, null);
  }
}

/** A leader may go on only once its calls to the other half have timed out. */
async function serveAlone(
  network: Network,
  group: readonly string[],
  maxMessages: number,
): Promise<void> {
  const { layout, recorder, profile } = network.cluster;
  const hasCompleted = (): boolean =>
    recorder.events.some(
      ({ at, kind }) => group.includes(at) && profile.completionKinds.includes(kind),
    );
  await network.deliverOldest(maxMessages);
  for (let left = MAX_TIMEOUTS_PER_HALF; left > 0 && !hasCompleted(); left--) {
    if (!(await network.waitFor('end of call', layout.leaderAmong(group)))) return;
    await network.deliverOldest(maxMessages);
  }
}
