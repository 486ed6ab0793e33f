/** Enumerates the orders in which a learner can receive the votes of a correct cluster. */

import { allows } from '../../../model/guard.js';
import { EMPTY_HISTORY, addReply, highestVoteBelow } from '../../../model/history.js';
import { referenceLeader } from '../../../model/leader.js';
import { type Quorums, majorities } from '../../../model/quorum.js';
import { combinationsOf, range } from '../../../model/util/lists.js';
import { toModelVote } from '../table/role.js';
import type { AcceptorReply } from '../table/steps.js';

export type DeliveredVote = Extract<AcceptorReply, { kind: 'accepted' }>;
export type Delivery = readonly DeliveredVote[];

export interface DeliveryBounds {
  readonly acceptors: number;
  readonly length: number;
  readonly ballots: number;
  /** The slots that the votes can be in. Single-decree Paxos has the one slot `undefined`. */
  readonly slots: readonly (number | undefined)[];
  /** Whether an acceptor may appear again, with the same vote or another one. */
  readonly repeatsAcceptors: boolean;
}

const VALUES = ['x', 'y'];

/**
 * Returns true if a correct cluster can cast these votes. The run takes the ballots in increasing
 * order, and every acceptor promises each of them, so no vote breaks a promise. It remains to ask
 * the leader's guard whether some quorum's reports allow each value.
 */
export function canBeCast(votes: Delivery, quorums: Quorums): boolean {
  return votes.every(({ vote: proposal }) => {
    const votesInSlot = votes.filter(({ vote }) => vote.slot === proposal.slot);
    const heard = range(0, quorums.acceptors - 1).map((promiser) => {
      const history = votesInSlot
        .filter(({ acceptor }) => acceptor === promiser)
        .reduce(
          (earlier, { vote }) => addReply(earlier, { kind: 'accepted', ...toModelVote(vote) }),
          EMPTY_HISTORY,
        );
      const { ballot } = proposal;
      return [{ kind: 'promise' as const, ballot, vote: highestVoteBelow(history, ballot) }];
    });
    const proposed = votesInSlot
      .filter(({ vote }) => vote.ballot === proposal.ballot)
      .map(({ vote }) => toModelVote(vote).value);
    const context = { ...toModelVote(proposal), opened: true, proposed, heard, quorums };
    return allows(referenceLeader.mayAccept, context);
  });
}

/** Acceptors and values are interchangeable, so each is introduced in a fixed order. */
function nextVotes(delivery: Delivery, bounds: DeliveryBounds): DeliveredVote[] {
  const usedAcceptors = new Set(delivery.map(({ acceptor }) => acceptor)).size;
  const usedValues = new Set(delivery.map(({ vote }) => vote.value)).size;
  const choices = combinationsOf([
    range(
      bounds.repeatsAcceptors ? 0 : usedAcceptors,
      Math.min(usedAcceptors, bounds.acceptors - 1),
    ),
    range(1, bounds.ballots),
  ]);
  return choices.flatMap(([acceptor, ballot]) =>
    bounds.slots.flatMap((slot) =>
      VALUES.slice(0, usedValues + 1).map((value) => ({
        kind: 'accepted' as const,
        acceptor: acceptor!,
        vote: { ...(slot !== undefined && { slot }), ballot: ballot!, value },
      })),
    ),
  );
}

/** Only the order of ballots matters, so a delivery that skips a ballot repeats another one. */
function usesLowestBallots(delivery: Delivery): boolean {
  const ballots = new Set(delivery.map(({ vote }) => vote.ballot));
  return Math.max(...ballots) === ballots.size;
}

/** Returns every delivery within the bounds, up to symmetry. Shorter ones are their prefixes. */
export function deliveries(bounds: DeliveryBounds): Delivery[] {
  const quorums = majorities(bounds.acceptors);
  let prefixes: Delivery[] = [[]];
  for (let length = 0; length < bounds.length; length++)
    prefixes = prefixes
      .flatMap((prefix) => nextVotes(prefix, bounds).map((vote) => [...prefix, vote]))
      .filter((delivery) => canBeCast(delivery, quorums));
  return prefixes.filter(usesLowestBallots);
}
