/** Describes inputs and waits in words. A runner prints these texts for the steps of a failure. */
import type { JsonObject } from './format.js';
import { ballotText } from './notation.js';
import type { BallotJson } from './notation.js';
import { AWKWARD_VALUES } from './steps.js';

interface Vote {
  readonly slot?: number;
  readonly ballot: BallotJson;
  readonly value: string;
}

/** The fields of all kinds of message. Each kind has only some of them. */
interface Message extends Vote {
  readonly kind: string;
  readonly votes: readonly Vote[];
  readonly from?: number;
  readonly floor?: number;
  readonly of: string;
  readonly promised: BallotJson;
}

/** Longer lists of slots or votes lose their middle. */
const MAX_LIST_LENGTH = 6;

const DESCRIPTION_BY_VALUE = new Map<string, string>([
  [AWKWARD_VALUES.EMPTY, 'the empty value'],
  [AWKWARD_VALUES.UNICODE, 'a non-ASCII value'],
  [AWKWARD_VALUES.LONG, 'a long value'],
]);

const valueText = (value: string): string => DESCRIPTION_BY_VALUE.get(value) ?? value;

const voteText = ({ value, slot, ballot }: Vote): string =>
  `${valueText(value)} in ${slot === undefined ? '' : `slot ${slot}, `}ballot ${ballotText(ballot)}`;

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
function equalVotesText(votes: readonly Vote[]): string {
  const first = votes[0]!;
  if (votes.length === 1) return voteText(first);
  const slots = slotRanges(votes.map(({ slot }) => slot!));
  return `${valueText(first.value)} in slots ${slots}, ballot ${ballotText(first.ballot)}`;
}

function reportText(votes: readonly Vote[]): string {
  if (votes.length === 0) return 'no vote';
  const votesByKey = new Map<string, Vote[]>();
  for (const vote of votes) {
    const key = JSON.stringify([vote.ballot, vote.value]);
    votesByKey.set(key, [...(votesByKey.get(key) ?? []), vote]);
  }
  const count = votes.length > MAX_LIST_LENGTH ? `${votes.length} votes: ` : '';
  return count + abbreviated([...votesByKey.values()].map(equalVotesText)).join('; ');
}

const fromSlotText = (slot: number | undefined): string =>
  slot === undefined ? '' : ` from slot ${slot} on`;

function deliveryText(sender: string, message: Message): string {
  const ballot = `ballot ${ballotText(message.ballot)}`;
  switch (message.kind) {
    case 'prepare':
      return `${sender} prepares ${ballot}${fromSlotText(message.from)}`;
    case 'accept':
      return `${sender} proposes ${voteText(message)}`;
    case 'promise':
      return `${sender} promises ${ballot}${fromSlotText(message.floor)} and reports ${reportText(message.votes)}`;
    case 'accepted':
      return `${sender} votes for ${voteText(message)}`;
    case 'nack':
      return `${sender} refuses the ${message.of} of ${ballot}, having promised ${ballotText(message.promised)}`;
    default:
      throw new Error(`there is no text for a message of kind ${message.kind}`);
  }
}

export function inputText(input: JsonObject): string {
  const { command, from = 'a leader', message, hold, value, slot, upto } = input;
  switch (command) {
    case 'deliver':
      return (
        deliveryText(from as string, message as Message) +
        (hold === true ? '; the write stays pending' : '')
      );
    case 'propose':
      return `a client requests ${valueText(value as string)}`;
    case 'decided':
      return `${valueText(value as string)} is decided in slot ${slot as number}`;
    case 'trim':
      return `discard the slots up to ${upto as number}`;
    case 'install':
      return `install a snapshot of the slots up to ${upto as number}`;
    case 'timeout':
      return 'timeout';
    case 'restart':
      return 'crash and restart';
    default:
      throw new Error(`there is no text for the input ${JSON.stringify(input)}`);
  }
}

/** Describes a wait for any of the messages, which an earlier step may already have caused. */
export function waitText(awaitedMessages: readonly JsonObject[]): string {
  const [first, ...others] = awaitedMessages as unknown as readonly [Message, ...Message[]];
  if (others.some(({ kind }) => kind !== first.kind)) return 'wait until it has answered';
  // The awaited ballot has no number yet if the case stops in this step.
  if (first.kind === 'prepare') return 'wait until it has prepared a new ballot';
  if (first.kind !== 'accept') return `wait until it has sent its ${first.kind} message`;
  if (others.length === 0) return `wait until it has proposed ${voteText(first)}`;
  const isOneSlot = first.slot !== undefined && others.every(({ slot }) => slot === first.slot);
  return `wait until it has proposed a value${isOneSlot ? ` in slot ${first.slot}` : ''}`;
}
