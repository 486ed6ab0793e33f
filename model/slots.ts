/**
 * Encodes Multi-Paxos slots in value indices: with V values per slot, value v of slot s is s * V +
 * v. Votes, promises and histories therefore keep their single-decree types, and the functions here
 * project them onto one slot.
 */

import type { History } from './history.js';
import type { ProposalContext } from './leader.js';
import {
  type Names,
  type PromiseMessage,
  type Reply,
  type Slots,
  type Value,
  type Vote,
  compareReplies,
} from './types.js';

export const valuesInSlot = ({ values, slots = 1 }: Slots): number => values / slots;
/** Returns the 0-based slot of a value. */
export const slotOf = (layout: Slots, value: Value): number =>
  Math.floor(value / valuesInSlot(layout));
export const slotsOf = ({ slots = 1 }: Slots): number[] =>
  Array.from({ length: slots }, (_, slot) => slot);

/** Returns the votes in `slot`, with values renumbered relative to the slot. */
export const votesIn = (layout: Slots, votes: readonly Vote[], slot: number): Vote[] =>
  votes
    .filter(({ value }) => slotOf(layout, value) === slot)
    .map((vote) => ({ ...vote, value: vote.value % valuesInSlot(layout) }));

/**
 * Returns one acceptor's promises as they apply to a single slot. A Multi-Paxos promise covers all
 * slots. If it lists no vote for this slot, it reports "no vote" here, unless the acceptor has
 * compacted the slot away.
 */
export function promisesIn(
  layout: Slots,
  promises: readonly PromiseMessage[],
  slot: number,
): PromiseMessage[] {
  const slotPromises: PromiseMessage[] = [];
  for (const { ballot, floor = 0 } of promises) {
    if (floor > slot || slotPromises.some((promise) => promise.ballot === ballot)) continue;
    const countBefore = slotPromises.length;
    for (const { ballot: reportBallot, floor: reportFloor = 0, vote } of promises) {
      if (
        reportBallot === ballot &&
        reportFloor <= slot &&
        vote !== null &&
        slotOf(layout, vote.value) === slot
      )
        slotPromises.push({
          kind: 'promise',
          ballot,
          vote: { ballot: vote.ballot, value: vote.value % valuesInSlot(layout) },
        });
    }
    if (slotPromises.length === countBefore)
      slotPromises.push({ kind: 'promise', ballot, vote: null });
  }
  return slotPromises;
}

export const historyIn = (
  layout: Slots,
  { promises, votes, nacks }: History,
  slot: number,
): History => ({
  promises: promisesIn(layout, promises, slot),
  votes: votesIn(layout, votes, slot),
  nacks,
});

/**
 * Returns the replies of one acceptor step as they apply to a single slot. The model sends a
 * Multi-Paxos promise as one reply per reported vote, so all promise replies of a step count as one
 * promise.
 */
export function repliesIn(layout: Slots, replies: readonly Reply[], slot: number): Reply[] {
  const promises = replies.filter((reply): reply is PromiseMessage => reply.kind === 'promise');
  const slotReplies: Reply[] = promisesIn(layout, promises, slot);
  for (const reply of replies) {
    if (reply.kind === 'nack') slotReplies.push(reply);
    if (reply.kind === 'accepted' && slotOf(layout, reply.value) === slot)
      slotReplies.push({ ...reply, value: reply.value % valuesInSlot(layout) });
  }
  return slotReplies.sort(compareReplies);
}

/**
 * Returns display names for the values of one slot, where each slot's values are numbered from 0.
 */
export const namesIn = (layout: Slots, names: Names, slot: number): Names => ({
  ...names,
  value: (value) => names.value(slot * valuesInSlot(layout) + value),
});

/**
 * Restricts a Multi-Paxos leader's state to the slot that it is proposing in. The promises for that
 * slot are computed on first use.
 */
export function inSlot(layout: Slots, context: ProposalContext): ProposalContext {
  if (layout.slots === undefined) return context;
  const slot = slotOf(layout, context.value);
  const valuesPerSlot = valuesInSlot(layout);
  const { ballot, opened, quorums } = context;
  let projectedPromises: ProposalContext['heard'] | undefined;
  return {
    ballot,
    opened,
    quorums,
    value: context.value % valuesPerSlot,
    proposed: context.proposed
      .filter((value) => slotOf(layout, value) === slot)
      .map((value) => value % valuesPerSlot),
    get heard() {
      return (projectedPromises ??= context.heard.map((promises) =>
        promisesIn(layout, promises, slot),
      ));
    },
    get log() {
      return { slot, slots: layout, proposed: context.proposed, heard: context.heard };
    },
  };
}
