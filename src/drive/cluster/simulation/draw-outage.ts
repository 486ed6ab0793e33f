/** Draws the outages of simulated runs. */

import type { RandomChoices } from '../../../base/random-choices.js';
import type { Outage } from '../harness/harness.js';
import { findLeader, listOutages, mustProgress } from '../liveness/outages.js';
import type { Simulation } from './policies/policy.js';

type Scene = Pick<Simulation, 'harness' | 'network' | 'drawLoad'>;

/** Each round completes a request. A change may take effect some slots later, and two more must follow. */
const MAX_ROUNDS_PER_CHANGE = 8;

/** Of the outages after a change, this share spares the newest members, so that the quorum needs them. */
const NEWCOMER_SHARE = 0.7;

/** Draws an outage. If the cluster must get through it, it is counted, and the caller must make it. */
export function drawOutage(
  { harness: { traits, options }, network, drawLoad }: Scene,
  random: RandomChoices,
  isWanted: (down: readonly string[]) => boolean = () => true,
): { outage: Outage; isBinding: boolean } {
  const { cluster } = network;
  const { membership } = cluster;
  // A witness may hold no entries with which to help a lagging replica.
  const outages = traits.catchesUp && traits.witnesses ? [] : listOutages(cluster, isWanted);
  const down = outages.length === 0 ? [] : random.pick(outages);
  const others = cluster.layout.clients.filter((id) => !down.includes(id));
  const leader = findLeader(cluster);
  const node = others.find((id) => id === leader) ?? random.pick(others);
  if (down.length === 0) return { outage: { node }, isBinding: false };
  const isBinding =
    options.quietSteps > 0 && !cluster.isRunningOutOfTime && mustProgress(cluster, down);
  if (isBinding) {
    network.count('outages');
    if (membership.changeCount > 0) network.count('outagesAfterChanges');
    if (!membership.hasQuorumsWithout([...down, ...membership.newcomers]))
      network.count('outagesNeedingNewMembers');
  }
  const load = isBinding && down.some((id) => id === leader) && drawLoad?.();
  return { outage: { node, down, sudden: true, ...(load && { load }) }, isBinding };
}

/**
 * An outage counts only among nodes that have got past the last change of members. This yields checks
 * of the whole cluster until they have, and then an outage. The caller makes each before the next.
 */
export function* drawOutageAfterChange(scene: Scene, random: RandomChoices): Generator<Outage> {
  const { cluster } = scene.network;
  const { membership } = cluster;
  const sparesNewcomers = random.chance(NEWCOMER_SHARE);
  const isWanted = (down: readonly string[]): boolean =>
    !sparesNewcomers || !membership.newcomers.some((node) => down.includes(node));
  for (let round = 0; round < MAX_ROUNDS_PER_CHANGE && cluster.knowsMembers; round++) {
    yield {
      node: findLeader(cluster) ?? random.pick(cluster.nodes),
      ...scene.harness.goalsIn(cluster),
    };
    if (membership.changeCount === 0) return;
    const { outage, isBinding } = drawOutage(scene, random, isWanted);
    if (isBinding) yield outage;
    if (isBinding || outage.down === undefined) return;
  }
}
