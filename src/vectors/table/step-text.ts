/** Describes inputs and waits in words. A runner prints these texts for the steps of a failure. */

import { type Notation, acceptorName } from './notation.js';
import {
  type AcceptorInput,
  type AcceptorReply,
  type Input,
  type Output,
  type SlotVote,
  type Wait,
  AWKWARD_VALUES,
  repeatsReplies,
} from './steps.js';

/** Longer lists of slots or votes lose their middle. */
const MAX_LIST_LENGTH = 6;

const DESCRIPTION_BY_VALUE = new Map<string, string>([
  [AWKWARD_VALUES.EMPTY, 'the empty value'],
  [AWKWARD_VALUES.UNICODE, 'a non-ASCII value'],
  [AWKWARD_VALUES.LONG, 'a long value'],
]);

const valueText = (value: string): string => DESCRIPTION_BY_VALUE.get(value) ?? value;

const voteText = (notation: Notation, { value, slot, ballot }: SlotVote): string =>
  `${valueText(value)} in ${slot === undefined ? '' : `slot ${slot}, `}ballot ${notation.ballotName(ballot)}`;

const abbreviated = (items: readonly string[]): readonly string[] =>
  items.length > MAX_LIST_LENGTH
    ? [...items.slice(0, MAX_LIST_LENGTH - 2), '...', items.at(-1)!]
    : items;

/** Writes ascending slots as ranges, such as `1-9, 12`. */
function slotRanges(slots: readonly number[]): string {
  const firsts = slots.filter((slot) => !slots.includes(slot - 1));
  const lasts = slots.filter((slot) => !slots.includes(slot + 1));
  const ranges = firsts.map((first, index) =>
    first === lasts[index] ? String(first) : `${first}-${lasts[index]!}`,
  );
  return abbreviated(ranges).join(', ');
}

/** Describes votes that differ only in their slots. */
function equalVotesText(notation: Notation, votes: readonly SlotVote[]): string {
  const first = votes[0]!;
  if (votes.length === 1) return voteText(notation, first);
  const slots = slotRanges(votes.map(({ slot }) => slot!));
  return `${valueText(first.value)} in slots ${slots}, ballot ${notation.ballotName(first.ballot)}`;
}

function reportText(notation: Notation, votes: readonly SlotVote[]): string {
  if (votes.length === 0) return 'no vote';
  const groups = Map.groupBy(votes, ({ ballot, value }) => `${ballot} ${value}`);
  const texts = [...groups.values()].map((group) => equalVotesText(notation, group));
  const count = votes.length > MAX_LIST_LENGTH ? `${votes.length} votes: ` : '';
  return count + abbreviated(texts).join('; ');
}

const fromSlotText = (slot: number | undefined): string =>
  slot === undefined ? '' : ` from slot ${slot} on`;

function requestText(
  notation: Notation,
  request: Extract<AcceptorInput, { kind: 'prepare' | 'accept' }>,
): string {
  const { ballot } = request.kind === 'prepare' ? request : request.vote;
  const sender = notation.rivalName(ballot) ?? 'a leader';
  const action =
    request.kind === 'prepare'
      ? `prepares ballot ${notation.ballotName(ballot)}${fromSlotText(request.from)}`
      : `proposes ${voteText(notation, request.vote)}`;
  return `${sender} ${action}${request.hold ? '; the write stays pending' : ''}`;
}

function replyText(notation: Notation, reply: AcceptorReply): string {
  const sender = acceptorName(reply.acceptor);
  if (reply.kind === 'accepted') return `${sender} votes for ${voteText(notation, reply.vote)}`;
  const ballot = notation.ballotName(reply.ballot);
  if (reply.kind === 'promise')
    return `${sender} promises ballot ${ballot}${fromSlotText(reply.floor)} and reports ${reportText(notation, reply.votes)}`;
  const inSlot = reply.slot === undefined ? '' : ` in slot ${reply.slot}`;
  const promised = notation.ballotName(reply.gapFrom ?? reply.ballot, reply.gap);
  return `${sender} refuses the ${reply.of} of ballot ${ballot}${inSlot}, having promised ${promised}`;
}

export function inputText(notation: Notation, input: Input): string {
  switch (input.kind) {
    case 'prepare':
    case 'accept':
      return requestText(notation, input);
    case 'promise':
    case 'accepted':
    case 'nack':
      return replyText(notation, input);
    case 'propose':
      return `a client requests ${valueText(input.value)}`;
    case 'decided':
      return `${valueText(input.value)} is decided in slot ${input.slot}`;
    case 'trim':
      return `discard the slots up to ${input.upto}`;
    case 'install':
      return `install a snapshot of the slots up to ${input.upto}`;
    case 'timeout':
      return 'timeout';
    case 'restart':
      return 'crash and restart';
  }
}

/** Also names the replies that the wait repeats, since a failure would make no sense without them. */
export function waitText(notation: Notation, wait: Wait): string {
  const text = awaitedText(notation, wait.until);
  if (!repeatsReplies(wait)) return text;
  const probes = wait.retry.filter(({ kind }) => kind !== 'timeout');
  const texts = new Set(probes.map((probe) => inputText(notation, probe)));
  return `${text}, and between timeouts: ${[...texts].join('; ')}`;
}

/** Describes a wait for any of the outputs, which an earlier step may already have caused. */
function awaitedText(notation: Notation, outputs: readonly Output[]): string {
  const first = outputs[0]!;
  if (outputs.some(({ kind }) => kind !== first.kind)) return 'wait until it has answered';
  // The awaited ballot has no number yet if the case stops in this step.
  if (first.kind === 'prepare') return 'wait until it has prepared a new ballot';
  if (first.kind !== 'accept') return `wait until it has sent its ${first.kind} message`;
  if (outputs.length === 1) return `wait until it has proposed ${voteText(notation, first.vote)}`;
  const votes = outputs.flatMap((output) => ('vote' in output ? output.vote : []));
  const { slot, value } = first.vote;
  const what = votes.every((vote) => vote.value === value) ? valueText(value) : 'a value';
  if (slot !== undefined && votes.every((vote) => vote.slot === slot))
    return `wait until it has proposed ${what} in slot ${slot}`;
  return `wait until it has proposed ${what}${(slot ?? 1) > 1 ? ` in slot ${slot} or later` : ''}`;
}
