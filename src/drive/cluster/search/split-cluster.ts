/**
 * Partitions the cluster into two halves. Nodes that treat half of the cluster as a quorum then
 * decide two values. With an odd size one half is smaller, so three nodes reveal only a node that
 * decides alone.
 */
import type { ClusterHarness, ClusterRun } from '../harness.js';
import { createPlainNetwork } from './plain-network.js';

/**
 * Yields two runs in which the cluster is partitioned and one node of each half receives a
 * different client value. The two runs send the requests in opposite orders.
 */
export async function* splitClusterRuns(harness: ClusterHarness): AsyncGenerator<ClusterRun> {
  const { nodes, options } = harness;
  if (nodes.length < 2) return;
  const middleIndex = Math.floor(nodes.length / 2);
  const groups = [nodes.slice(0, middleIndex), nodes.slice(middleIndex)];
  for (const requestOrder of [groups, [...groups].reverse()]) {
    const cluster = await harness.createCluster();
    const network = createPlainNetwork(harness, cluster);
    await cluster.apply({ do: 'partition', groups });
    for (const [node] of requestOrder) {
      await network.perform({ do: 'propose', node: node!, ...harness.nextRequest(cluster) });
      await network.deliverOldest(options.actions);
    }
    yield harness.finishRun(cluster, null);
  }
}
