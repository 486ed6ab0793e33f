/**
 * The state of the links between nodes, and a guess at the leader. Both use only who sends to whom,
 * never a message's contents, so they suit any protocol.
 */

import type { LinkDecision, Message } from './network/types.js';

export type LinkRule = (from: string, to: string) => LinkDecision | readonly LinkDecision[];

export const HEALTHY: LinkRule = () => 0;

const TRAFFIC_HALF_LIFE_MS = 300;

/** Applies `decision` to the messages between `side` and the other nodes. */
export const cutAround =
  (side: readonly string[], decision: LinkDecision = 'drop'): LinkRule =>
  (from, to) =>
    side.includes(from) === side.includes(to) ? 0 : decision;

export class Links {
  rule = HEALTHY;
  /** The recent messages from each node to each other node, weighted by their age. */
  private readonly trafficByNode = new Map<string, Map<string, number>>();
  private agedAtMs = 0;

  constructor(private readonly latencyMs: number) {}

  decide({ from, dest, sentAtMs }: Pick<Message, 'from' | 'dest' | 'sentAtMs'>): LinkDecision[] {
    if (sentAtMs > this.agedAtMs + TRAFFIC_HALF_LIFE_MS) {
      this.scaleTraffic(2 ** ((this.agedAtMs - sentAtMs) / TRAFFIC_HALF_LIFE_MS));
      this.agedAtMs = sentAtMs;
    }
    const traffic = this.trafficByNode.get(from) ?? new Map<string, number>();
    this.trafficByNode.set(from, traffic.set(dest, (traffic.get(dest) ?? 0) + 1));
    return [this.rule(from, dest)]
      .flat()
      .map((decision) => (typeof decision === 'number' ? decision + this.latencyMs : decision));
  }

  /** Lets any later message outweigh the traffic so far, such as a deposed leader's backlog. */
  discountTraffic(): void {
    this.scaleTraffic(1e-4);
  }

  /**
   * A leader sends to all nodes. A follower may send as much, but only to the leader, so a node's
   * busiest link hardly counts.
   */
  apparentLeader(nodes: readonly string[]): string {
    const scoreOf = (node: string): number => {
      const weights = [...(this.trafficByNode.get(node)?.values() ?? [])];
      return weights.reduce((sum, weight) => sum + weight, 0) - 0.99 * Math.max(0, ...weights);
    };
    return nodes.reduce((leader, node) => (scoreOf(node) > scoreOf(leader) ? node : leader));
  }

  private scaleTraffic(factor: number): void {
    for (const traffic of this.trafficByNode.values())
      for (const [dest, weight] of traffic) traffic.set(dest, weight * factor);
  }
}
