/**
 * The slots of a log, as numbers. Value v of slot s is s * V + v, where each slot has V values of its own. So votes, promises and
 * histories are those of one decision, and whatever is said about a slot is found by its values.
 */
import type { History } from './history.js';
import type { ProposalContext } from './leader.js';
import type { Names, PromiseMessage, Reply, Slots, Value, Vote } from './words.js';
import { byRelease } from './words.js';

export const valuesInSlot = ({ values, slots = 1 }: Slots): number => values / slots;
/** The slot of a value, from 0. */
export const slotOf = (all: Slots, value: Value): number => Math.floor(value / valuesInSlot(all));
export const slotsOf = ({ slots = 1 }: Slots): number[] =>
  Array.from({ length: slots }, (_, slot) => slot);

/** The votes in the slot, with their values as numbers within it. */
export const votesIn = (all: Slots, votes: readonly Vote[], slot: number): Vote[] =>
  votes
    .filter(({ value }) => slotOf(all, value) === slot)
    .map((vote) => ({ ...vote, value: vote.value % valuesInSlot(all) }));

/** What the promises of one acceptor say about the slot. A promise is for all slots; where it reports no vote, it says that there is none, unless the slot was trimmed. */
export function promisesIn(
  all: Slots,
  promises: readonly PromiseMessage[],
  slot: number,
): PromiseMessage[] {
  const told: PromiseMessage[] = [];
  for (const { ballot, floor = 0 } of promises) {
    if (floor > slot || told.some((known) => known.ballot === ballot)) continue;
    const before = told.length;
    for (const { ballot: same, floor: from = 0, vote } of promises) {
      if (same === ballot && from <= slot && vote !== null && slotOf(all, vote.value) === slot)
        told.push({
          kind: 'promise',
          ballot,
          vote: { ballot: vote.ballot, value: vote.value % valuesInSlot(all) },
        });
    }
    if (told.length === before) told.push({ kind: 'promise', ballot, vote: null });
  }
  return told;
}

export const historyIn = (
  all: Slots,
  { promises, votes, nacks }: History,
  slot: number,
): History => ({
  promises: promisesIn(all, promises, slot),
  votes: votesIn(all, votes, slot),
  nacks,
});

/** Of several promises of one step each reports a vote; together they are one promise for all slots. */
export function repliesIn(all: Slots, replies: readonly Reply[], slot: number): Reply[] {
  const promises = replies.filter((reply): reply is PromiseMessage => reply.kind === 'promise');
  const inIt: Reply[] = promisesIn(all, promises, slot);
  for (const reply of replies) {
    if (reply.kind === 'nack') inIt.push(reply);
    if (reply.kind === 'accepted' && slotOf(all, reply.value) === slot)
      inIt.push({ ...reply, value: reply.value % valuesInSlot(all) });
  }
  return inIt.sort(byRelease);
}

/** Names for the values of this slot. */
export const namesIn = (all: Slots, names: Names, slot: number): Names => ({
  ...names,
  value: (value) => names.value(slot * valuesInSlot(all) + value),
});

/** What the leader knows about the slot of its value: all that one of one decision would. The promises are looked at when it asks for them. */
export function inSlot(all: Slots, context: ProposalContext): ProposalContext {
  if (all.slots === undefined) return context;
  const slot = slotOf(all, context.value);
  const each = valuesInSlot(all);
  const { ballot, opened, quorums } = context;
  let heard: ProposalContext['heard'] | undefined;
  return {
    ballot,
    opened,
    quorums,
    value: context.value % each,
    proposed: context.proposed
      .filter((value) => slotOf(all, value) === slot)
      .map((value) => value % each),
    get heard() {
      return (heard ??= context.heard.map((promises) => promisesIn(all, promises, slot)));
    },
    get log() {
      return { slot, slots: all, proposed: context.proposed, heard: context.heard };
    },
  };
}
