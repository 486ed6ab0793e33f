/**
 * Projects a Multi-Paxos acceptor's inputs and replies onto one slot, where the single-decree rules
 * apply.
 */

import { type History, EMPTY_HISTORY } from '../../../model/history.js';
import {
  historyIn,
  namesIn,
  repliesIn,
  slotOf,
  slotsOf,
  valuesInSlot,
  votesIn,
} from '../../../model/slots.js';
import type { Ballot, Reply, Slots, Vote } from '../../../model/types.js';
import type { Alphabet, Input } from './alphabet.js';

export type CheckingBounds = Pick<Alphabet, 'values' | 'names' | 'slots'>;

/** The requests that an acceptor has received and the replies that it has sent. */
export interface AcceptorHistory {
  readonly history: History;
  readonly prepares: readonly Ballot[];
  readonly accepts: readonly Vote[];
}

export interface SlotProjection {
  readonly slot: number;
  readonly context: AcceptorHistory;
  readonly replies: readonly Reply[];
  readonly names: Alphabet['names'];
}

/** Returns the replies that cast or report a vote which belongs to no tested slot. */
export const repliesOutsideSlots = ({ values }: Slots, replies: readonly Reply[]): Reply[] =>
  replies.filter((reply) => {
    const vote = reply.kind === 'promise' ? reply.vote : reply.kind === 'accepted' ? reply : null;
    return vote !== null && vote.value >= values;
  });

/**
 * Splits the history and replies into one projection per slot. Replies that belong to no slot get a
 * further projection, in which nothing was proposed.
 */
export function projectOntoSlots(
  bounds: CheckingBounds,
  context: AcceptorHistory,
  replies: readonly Reply[],
): SlotProjection[] {
  if (bounds.slots === 1) return [{ slot: 0, context, replies, names: bounds.names }];
  const projections = slotsOf(bounds).map((slot) => ({
    slot,
    context: {
      prepares: context.prepares,
      accepts: votesIn(bounds, context.accepts, slot),
      history: historyIn(bounds, context.history, slot),
    },
    replies: repliesIn(bounds, replies, slot),
    names: namesIn(bounds, bounds.names, slot),
  }));
  const otherReplies = repliesOutsideSlots(bounds, replies);
  if (otherReplies.length === 0) return projections;
  return [
    ...projections,
    {
      slot: bounds.slots,
      context: { prepares: context.prepares, accepts: [], history: EMPTY_HISTORY },
      replies: otherReplies,
      names: bounds.names,
    },
  ];
}

/** Returns the slots that a reply to this input can concern. */
export const slotsAffectedBy = (bounds: Slots, input: Input): number[] =>
  input.kind === 'accept' ? [slotOf(bounds, input.value)] : slotsOf(bounds);

/**
 * Converts a reply about a single slot back to the Multi-Paxos encoding, in which a value's index
 * also encodes its slot.
 */
export function liftReplyFromSlot(bounds: Slots, reply: Reply, slot: number): Reply {
  const firstValueIndex = slot * valuesInSlot(bounds);
  if (reply.kind === 'accepted') return { ...reply, value: reply.value + firstValueIndex };
  return reply.kind === 'promise' && reply.vote !== null
    ? { ...reply, vote: { ...reply.vote, value: reply.vote.value + firstValueIndex } }
    : reply;
}
