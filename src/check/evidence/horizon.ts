/**
 * Proves that a node was still logging after a given event happened at another node. A vote follows
 * its proposal and a promise follows its prepare, so a node that answered a leader's message logged
 * that answer after everything that the leader had logged before the message.
 *
 * The proof takes two passes, because each node's log file is read separately. The first pass keeps
 * each node's latest answer in each ballot, and the second finds the messages that were answered.
 */

import { ballotOrder } from '../../trace/wire/ballots.js';
import type { BallotToken, TraceEvent, TraceHeader } from '../../trace/wire/wire.js';

const ANSWERED_KIND: Readonly<Record<string, string>> = { promise: 'prepare', accepted: 'accept' };

export class CausalHorizon {
  /**
   * The highest slot in which each node answered a leader's message, keyed by the message's kind
   * and ballot.
   */
  private readonly answers = new Map<string, Map<string, number>>();
  /**
   * The index of the latest answered message, keyed by the answering node and then by the leader.
   */
  private readonly latestAnsweredIndices = new Map<string, Map<string, number>>();
  private readonly leaders = new Map<string, string>();
  private readonly keyOfBallot: (ballot: BallotToken) => string;

  private readonly areBallotsShared: boolean;

  constructor(header: TraceHeader) {
    this.areBallotsShared = header.ballots.shared === true;
    const order = ballotOrder(header);
    this.keyOfBallot = (ballot) => order.key(ballot);
  }

  recordAnswer(event: TraceEvent): void {
    if (event.kind !== 'promise' && (event.kind !== 'accepted' || 'upto' in event)) return;
    const key = `${ANSWERED_KIND[event.kind]!} ${this.keyOfBallot(event.ballot)}`;
    const slots = this.answers.get(key) ?? new Map<string, number>();
    this.answers.set(key, slots);
    slots.set(event.at, Math.max(slots.get(event.at) ?? -1, Number(event.slot ?? -1)));
  }

  recordLeaderMessage(event: TraceEvent): void {
    if (event.kind !== 'prepare' && event.kind !== 'accept') return;
    // The promises may have answered a rival's prepare.
    if (event.kind === 'prepare' && this.areBallotsShared) return;
    const ballot = this.keyOfBallot(event.ballot);
    if (!this.leaders.has(ballot)) this.leaders.set(ballot, event.at);
    const slots = this.answers.get(`${event.kind} ${ballot}`);
    for (const [node, slot] of slots ?? []) {
      if (slot !== Number(event.slot ?? -1)) continue;
      // Match only the first copy of a message. A resent copy proves nothing about order, because
      // the node may have answered the original.
      slots!.delete(node);
      const latestByLeader = this.latestAnsweredIndices.get(node) ?? new Map<string, number>();
      this.latestAnsweredIndices.set(
        node,
        latestByLeader.set(event.at, Math.max(latestByLeader.get(event.at) ?? -1, Number(event.i))),
      );
    }
  }

  /** Returns the node that sent the ballot's messages, in any slot. */
  leaderOf(ballot: BallotToken): string | undefined {
    return this.leaders.get(this.keyOfBallot(ballot));
  }

  /**
   * Returns true if the node's last logged event is known to have happened after the given event.
   */
  hasLoggedAfter(node: string, { at, i }: TraceEvent): boolean {
    return (this.latestAnsweredIndices.get(node)?.get(at) ?? -1) >= Number(i ?? Infinity);
  }
}
