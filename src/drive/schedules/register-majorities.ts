/**
 * Scripted schedules for registers. A write is partly delivered, and then two different majorities
 * serve clients in isolation, one after the other. The second majority must respect the result that
 * the first majority returned, and the original write must not be applied again. Random schedules
 * rarely lose enough messages at the right points.
 */
import { membersOf, setsOfSize } from '../../../model/quorum.js';
import type { DrivenCluster } from '../cluster/cluster.js';
import type { ClusterHarness, ClusterRun } from '../cluster/harness.js';

/**
 * The largest cluster for which these scripts run. Larger clusters have too many pairs of
 * majorities.
 */
const MAX_CLUSTER_SIZE = 3;

/** How often a waiting node's timer is fired before its request is abandoned. */
const MAX_RETRIES = 3;

export async function* registerMajorityRuns(harness: ClusterHarness): AsyncGenerator<ClusterRun> {
  const { nodes, hosts } = harness;
  if (
    !hosts.operationTypes.has('read') ||
    !hosts.operationTypes.has('write') ||
    nodes.length > MAX_CLUSTER_SIZE
  )
    return;
  const majorities = setsOfSize(nodes.length, Math.floor(nodes.length / 2) + 1).map((memberMask) =>
    membersOf(memberMask).map((node) => nodes[node]!),
  );
  for (let deliveredCount = 1, isWriteComplete = false; !isWriteComplete; deliveredCount++) {
    for (const firstMajority of majorities)
      for (const secondMajority of majorities)
        for (const operationType of ['read', 'write'] as const) {
          if (firstMajority === secondMajority) continue;
          const cluster = await harness.createCluster();
          await cluster.apply({
            do: 'propose',
            node: nodes[0]!,
            ...harness.registerRequest('write', cluster),
          });
          isWriteComplete = !(await cluster.deliverOldest(deliveredCount));
          await requestInIsolation(harness, cluster, firstMajority, 'read');
          await requestInIsolation(harness, cluster, secondMajority, operationType);
          await cluster.dropAllMessages();
          yield harness.finishRun(cluster, nodes[0]!);
        }
  }
}

/**
 * Drops all messages in flight and partitions the given group of nodes from the rest. Then sends
 * the operation to a node in the group other than the one that handled the initial write.
 */
async function requestInIsolation(
  harness: ClusterHarness,
  cluster: DrivenCluster,
  group: readonly string[],
  operationType: 'read' | 'write',
): Promise<void> {
  await cluster.dropAllMessages();
  const node = group.find((candidate) => candidate !== harness.nodes[0]) ?? group[0]!;
  await cluster.apply({
    do: 'partition',
    groups: [group, harness.nodes.filter((candidate) => !group.includes(candidate))],
  });
  await cluster.apply({ do: 'propose', node, ...harness.registerRequest(operationType, cluster) });
  for (let remainingRetries = MAX_RETRIES; remainingRetries > 0; remainingRetries--) {
    await cluster.deliverOldest(harness.options.actions);
    const timer = cluster.timers.find((candidate) => candidate.node === node);
    if (timer === undefined || cluster.isLastRequestAnswered) return;
    await cluster.apply({ do: 'fire', node, timer: timer.timer });
  }
}
