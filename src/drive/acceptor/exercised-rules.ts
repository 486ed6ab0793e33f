/**
 * Determines which rules an input exercises. An input exercises a rule if some possible answer to
 * the input would violate the rule. A rule that no input exercised is reported as "not tested"
 * rather than as satisfied.
 */

import { valuesInSlot } from '../../../model/slots.js';
import type { Reply, Vote } from '../../../model/types.js';
import type { Alphabet, Input } from './alphabet.js';
import { type AcceptorContext, findReplyViolations, recordInput } from './check-answer.js';
import { liftReplyFromSlot, projectOntoSlots, slotsAffectedBy } from './slot-projection.js';

type AlphabetBounds = Pick<Alphabet, 'ballots' | 'values'>;

const ballotsOf = ({ ballots }: AlphabetBounds): number[] =>
  Array.from({ length: ballots }, (_, index) => index + 1);
const valuesOf = ({ values }: AlphabetBounds): number[] =>
  Array.from({ length: values }, (_, value) => value);

/** Returns all replies to this input, correct or not, other than a nack. */
export function possibleReplies(alphabet: AlphabetBounds, input: Input): Reply[] {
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

/**
 * Returns, for each slot that the input concerns, the acceptor's possible replies and its history
 * in that slot.
 */
function possibleRepliesBySlot(
  alphabet: Alphabet,
  contextBefore: AcceptorContext,
  input: Input,
): { readonly slot: number; readonly context: AcceptorContext; readonly reply: Reply }[] {
  const affectedSlots = slotsAffectedBy(alphabet, input);
  const projections = projectOntoSlots(alphabet, recordInput(contextBefore, input), []).filter(
    ({ slot }) => affectedSlots.includes(slot),
  );
  const values = valuesInSlot(alphabet);
  const slotInput: Input =
    input.kind === 'accept' ? { ...input, value: input.value % values } : input;
  return projections.flatMap(({ slot, context }) =>
    possibleReplies({ ballots: alphabet.ballots, values }, slotInput).map((reply) => ({
      slot,
      context,
      reply,
    })),
  );
}

/** Returns the ids of the rules that the input exercises. */
export const findExercisedRules = (
  alphabet: Alphabet,
  contextBefore: AcceptorContext,
  input: Input,
): Set<string> =>
  new Set(
    possibleRepliesBySlot(alphabet, contextBefore, input).flatMap(({ context, reply }) =>
      findReplyViolations(context, reply).map((violation) => violation.rule),
    ),
  );

/**
 * Returns the promises or votes that the acceptor could send without violating a rule, given its
 * history.
 */
export function permittedReplies(
  alphabet: Alphabet,
  contextBefore: AcceptorContext,
  input: Input,
): Reply[] {
  const validReplies = possibleRepliesBySlot(alphabet, contextBefore, input)
    .filter(({ context, reply }) => findReplyViolations(context, reply).length === 0)
    .map(({ slot, reply }) => liftReplyFromSlot(alphabet, reply, slot));
  // A Multi-Paxos promise covers all slots, so leave out the replies that report no vote if any
  // slot has a vote to report.
  const informativeReplies = validReplies.filter(
    (reply) => reply.kind !== 'promise' || reply.vote !== null,
  );
  return alphabet.slots > 1 && informativeReplies.length > 0
    ? informativeReplies
    : [...new Map(validReplies.map((reply) => [JSON.stringify(reply), reply])).values()];
}
