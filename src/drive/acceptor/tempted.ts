/**
 * Whether an input puts a rule to the test: some answer that one could give to it would break the rule. An acceptor
 * that was never tempted has not kept a rule; it is "not tested".
 */
import type { Reply, Vote } from '../../../model/words.js';
import type { Alphabet, Input } from './alphabet.js';
import { valuesInSlot } from '../../../model/slots.js';
import { outOfSlot, partsOf, slotsAsked } from './in-slots.js';
import type { Context } from './judge.js';
import { brokenBy, sent } from './judge.js';

type Size = Pick<Alphabet, 'ballots' | 'values'>;

const ballotsOf = ({ ballots }: Size): number[] =>
  Array.from({ length: ballots }, (_, index) => index + 1);
const valuesOf = ({ values }: Size): number[] =>
  Array.from({ length: values }, (_, value) => value);

/** The answers other than a refusal that this input could conceivably get. */
export function conceivable(alphabet: Size, input: Input): Reply[] {
  if (input.kind === 'accept')
    return valuesOf(alphabet).map((value) => ({ kind: 'accepted', ballot: input.ballot, value }));
  if (input.kind !== 'prepare') return [];
  const votes: (Vote | null)[] = [
    null,
    ...ballotsOf(alphabet).flatMap((ballot) =>
      valuesOf(alphabet).map((value) => ({ ballot, value })),
    ),
  ];
  return votes.map((vote) => ({ kind: 'promise', ballot: input.ballot, vote }));
}

/** What it could conceivably answer, about each slot that it is asked about, with what is known there. */
function answersTo(
  alphabet: Alphabet,
  before: Context,
  input: Input,
): { readonly slot: number; readonly context: Context; readonly reply: Reply }[] {
  const asked = slotsAsked(alphabet, input);
  const parts = partsOf(alphabet, sent(before, input), []).filter(({ slot }) =>
    asked.includes(slot),
  );
  const values = valuesInSlot(alphabet);
  const inSlot: Input = input.kind === 'accept' ? { ...input, value: input.value % values } : input;
  return parts.flatMap(({ slot, context }) =>
    conceivable({ ballots: alphabet.ballots, values }, inSlot).map((reply) => ({
      slot,
      context,
      reply,
    })),
  );
}

/** The ids of the rules that the input tempts to break. */
export const tempted = (alphabet: Alphabet, before: Context, input: Input): Set<string> =>
  new Set(
    answersTo(alphabet, before, input).flatMap(({ context, reply }) =>
      brokenBy(context, reply).map((broken) => broken.rule),
    ),
  );

/** The answers that no rule forbids here, a refusal aside. */
export function permitted(alphabet: Alphabet, before: Context, input: Input): Reply[] {
  const right = answersTo(alphabet, before, input)
    .filter(({ context, reply }) => brokenBy(context, reply).length === 0)
    .map(({ slot, reply }) => outOfSlot(alphabet, reply, slot));
  // One promise is for all slots: that there is nothing to report in one says nothing beside a vote in another.
  const reports = right.filter((reply) => reply.kind !== 'promise' || reply.vote !== null);
  return alphabet.slots > 1 && reports.length > 0
    ? reports
    : [...new Map(right.map((reply) => [JSON.stringify(reply), reply])).values()];
}
