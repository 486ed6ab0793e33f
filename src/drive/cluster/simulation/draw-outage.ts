/** Draws the outages of simulated runs. */
import type { RandomChoices } from '../../../base/random-choices.js';
import type { ClusterHarness, Outage } from '../harness.js';
import { findLeader, listOutages, mustProgress } from '../liveness/outages.js';
import type { Network } from './network.js';

/** Draws an outage, and counts it if the cluster must get through it. */
export function drawOutage(
  { traits, options }: ClusterHarness,
  network: Network,
  random: RandomChoices,
  isWanted: (down: readonly string[]) => boolean = () => true,
): { outage: Outage; isBinding: boolean } {
  const { cluster } = network;
  // A witness may hold no entries with which to help a lagging replica.
  const outages = traits.catchesUp && traits.witnesses ? [] : listOutages(cluster, isWanted);
  const down = outages.length === 0 ? [] : random.pick(outages);
  const others = cluster.nodes.filter((id) => !down.includes(id));
  const leader = findLeader(cluster);
  const node = others.find((id) => id === leader) ?? random.pick(others);
  if (down.length === 0) return { outage: { node }, isBinding: false };
  const isBinding =
    options.quietSteps > 0 && !cluster.isRunningOutOfTime && mustProgress(cluster, down);
  if (isBinding) network.count('outages');
  if (isBinding && cluster.membership.changeCount > 0) network.count('outagesAfterChanges');
  return {
    outage: { node, down, sudden: true },
    isBinding,
  };
}
