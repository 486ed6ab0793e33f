/**
 * Chooses the next message of a liveness phase. Proposers that retry without a timer can duel
 * forever under a fixed order, which no real network keeps up. Each link stays in order.
 */

import { RandomChoices } from '../../../base/random-choices.js';
import type { DrivenCluster, InFlightMessage } from '../run/cluster.js';

export class DeliveryOrder {
  /** The seed is fixed, so that a `quiet` action replays. */
  private readonly random = new RandomChoices(1, 0);

  constructor(private readonly cluster: DrivenCluster) {}

  /** Returns the oldest message, unless one is on its way from or to the favoured node. */
  inTurn(favouredNode: string | null): InFlightMessage {
    const { cluster } = this;
    if (favouredNode !== null)
      for (const peer of cluster.nodes) {
        const message =
          cluster.oldestOnLink(favouredNode, peer) ?? cluster.oldestOnLink(peer, favouredNode);
        if (message !== undefined) return message;
      }
    return cluster.oldestInFlight()!;
  }

  atRandom(): InFlightMessage {
    const { cluster } = this;
    const { nodes } = cluster;
    return this.random.pick(
      nodes.flatMap((from) => nodes.flatMap((to) => cluster.oldestOnLink(from, to) ?? [])),
    );
  }
}
