/**
 * A scripted schedule that exposes leaders that count a nack as a promise. One node has a proposal
 * in flight, promises its own next ballot and therefore rejects a rival's prepare. A rival that
 * counts this nack as a promise proposes its own value, and both values are chosen. Random
 * schedules rarely delay the right messages.
 */
import type { DrivenCluster, InFlightMessage } from '../cluster/cluster.js';
import type { ClusterHarness, ClusterRun } from '../cluster/harness.js';
import { deliverMatching, dropMatching, supportsPairScripts } from './partial-ballots.js';

/**
 * Yields one run that tests whether a leader counts a nack as a promise. The script needs nodes
 * that retry on a timer.
 */
export async function* nackAsPromiseRuns(harness: ClusterHarness): AsyncGenerator<ClusterRun> {
  const {
    nodes: [leader = '', voter = '', rival = ''],
    options,
  } = harness;
  if (!supportsPairScripts(harness) || options.schedules === 0) return;
  const cluster = await harness.createCluster();
  const propose = (node: string): Promise<boolean> =>
    cluster.apply({ do: 'propose', node, ...harness.nextRequest(cluster) });
  await propose(leader);
  await deliverUntilAccept(cluster, leader, [leader, voter]);
  await deliverWithinGroup(cluster, [], [leader]);
  const proposalMessages = new Set(cluster.inFlightMessages);
  const timer = cluster.timers.find(({ node }) => node === leader);
  if (timer !== undefined && cluster.recorder.consensusViolation === undefined) {
    await cluster.apply({ do: 'fire', node: leader, timer: timer.timer });
    await deliverWithinGroup(cluster, proposalMessages, [leader]);
    await dropMatching(cluster, (message) => !proposalMessages.has(message));
    await propose(rival);
    await deliverUntilAccept(cluster, rival, [leader, rival], proposalMessages);
    await cluster.deliverOldest(options.actions);
  }
  yield harness.finishRun(cluster, null);
}

/**
 * Delivers messages within the group until the node sends an accept. It delivers at most two rounds
 * of messages, the prepares and the promises.
 */
async function deliverUntilAccept(
  cluster: DrivenCluster,
  node: string,
  group: readonly string[],
  delayedMessages: Iterable<InFlightMessage> = [],
): Promise<void> {
  const hasProposed = (): boolean =>
    cluster.recorder.events.some(({ kind, at }) => kind === 'accept' && at === node);
  for (let wave = 0; wave < 2 && !hasProposed(); wave++)
    await deliverWithinGroup(cluster, delayedMessages, group);
}

/** Delivers the messages now in flight within the group, except the delayed ones. */
async function deliverWithinGroup(
  cluster: DrivenCluster,
  delayedMessages: Iterable<InFlightMessage>,
  group: readonly string[],
): Promise<void> {
  const delayedSet = new Set(delayedMessages);
  await deliverMatching(
    cluster,
    (message) =>
      !delayedSet.has(message) && group.includes(message.from) && group.includes(message.to),
  );
}
