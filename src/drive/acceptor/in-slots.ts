/** One slot of what an acceptor of a log was given, and answered: there the rules of one decision hold. */
import type { History } from '../../../model/history.js';
import type { Ballot, Reply, Slots, Vote } from '../../../model/words.js';
import {
  historyIn,
  namesIn,
  repliesIn,
  slotOf,
  slotsOf,
  valuesInSlot,
  votesIn,
} from '../../../model/slots.js';
import type { Alphabet, Input } from './alphabet.js';

export type Judging = Pick<Alphabet, 'values' | 'names' | 'slots'>;

/** What was sent to an acceptor, and what it said. */
export interface Exchange {
  readonly history: History;
  readonly prepares: readonly Ballot[];
  readonly accepts: readonly Vote[];
}

export interface InSlot {
  readonly slot: number;
  readonly context: Exchange;
  readonly replies: readonly Reply[];
  readonly names: Alphabet['names'];
}

/** What is to be judged: as it is, or slot by slot. */
export function partsOf(all: Judging, context: Exchange, replies: readonly Reply[]): InSlot[] {
  if (all.slots === 1) return [{ slot: 0, context, replies, names: all.names }];
  return slotsOf(all).map((slot) => ({
    slot,
    context: {
      prepares: context.prepares,
      accepts: votesIn(all, context.accepts, slot),
      history: historyIn(all, context.history, slot),
    },
    replies: repliesIn(all, replies, slot),
    names: namesIn(all, all.names, slot),
  }));
}

/** The slots that the input can be answered about. */
export const slotsAsked = (all: Slots, input: Input): number[] =>
  input.kind === 'accept' ? [slotOf(all, input.value)] : slotsOf(all);

/** The answer in the numbers of the whole log. */
export function outOfSlot(all: Slots, reply: Reply, slot: number): Reply {
  const base = slot * valuesInSlot(all);
  if (reply.kind === 'accepted') return { ...reply, value: reply.value + base };
  return reply.kind === 'promise' && reply.vote !== null
    ? { ...reply, vote: { ...reply.vote, value: reply.vote.value + base } }
    : reply;
}
