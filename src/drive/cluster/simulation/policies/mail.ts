/** The messages of a run of contests (ballots.ts). None moves until it is asked for. */

import type { InFlightMessage } from '../../run/cluster.js';
import type { Network } from '../network.js';
import { ALL_WAVES } from './waves.js';

export class Mail {
  /** What has been sent since a contest last emptied this. Between two phases, the leader's calls. */
  outbox: InFlightMessage[] = [];
  readonly oldReplies: { readonly call: InFlightMessage; readonly reply: InFlightMessage }[] = [];
  /** The number of steps in which a node completed a request. */
  completionCount = 0;
  /** True once a leader's two phases have had calls of different shapes. */
  hasDistinctPhases = false;
  private readonly undelivered: Set<InFlightMessage>;

  constructor(readonly network: Network) {
    this.undelivered = new Set(network.cluster.inFlightMessages);
    network.onStep((step) => {
      if (network.hasCompleted(step)) this.completionCount++;
      for (const message of step.sent) {
        this.outbox.push(message);
        this.undelivered.add(message);
      }
    });
  }

  /** With `keepsCopy`, the message can arrive again if its link allows that. */
  async deliver(message: InFlightMessage, keepsCopy = true): Promise<void> {
    const { network } = this;
    this.undelivered.delete(message);
    if (network.goneMessages.has(message) || !network.clearWayFor(message)) return;
    if (keepsCopy) await network.deliverOutOfTurn(message);
    else {
      network.goneMessages.add(message);
      await network.deliver(message);
    }
    if (network.time.extendsSteps) await network.finishWork([message.to]);
  }

  /** Delivers messages whose answers stay out of the outbox. */
  async inform(messages: readonly InFlightMessage[]): Promise<void> {
    const { length } = this.outbox;
    for (const message of messages) await this.deliver(message, false);
    this.outbox.length = length;
  }

  /** Delivers what a group has yet to receive from its members, and whatever follows from that. */
  async spread(nodes: readonly string[]): Promise<void> {
    const group = this.network.reachOf(nodes);
    for (let count = 0; count < ALL_WAVES; count++) {
      const wave = [...this.undelivered].filter(
        ({ from, to }) => group.includes(from) && group.includes(to),
      );
      for (const message of wave) await this.deliver(message, false);
    }
  }
}
