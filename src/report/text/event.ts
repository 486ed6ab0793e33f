/** An event of a log in a few words, as it was logged: `a1 promise 2, no vote`. */
import { shorten, showText } from '../../trace/parse/show.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type {
  BallotToken,
  Index,
  LogEnd,
  PromisedBallot,
  ProposeEvent,
  ReportedVote,
  TraceEvent,
} from '../../trace/wire/wire.js';

/** Acceptors or votes that are named one by one. */
const MAX_LISTED = 5;

const ballotText = (token: BallotToken | []): string =>
  Array.isArray(token) ? JSON.stringify(token) : String(token);

const valueText = (value: unknown): string => shorten(canonicalJson(value));

function listed<T>(items: readonly T[], textOf: (item: T) => string): string {
  const more = items.length - MAX_LISTED;
  return [...items.slice(0, MAX_LISTED).map(textOf), ...(more > 0 ? [`${more} more`] : [])].join(
    ', ',
  );
}

const voteText = ({
  ballot,
  value,
  slot,
}: Partial<Pick<ReportedVote, 'value' | 'slot'>> & Pick<ReportedVote, 'ballot'>): string =>
  `${ballotText(ballot)}${value === undefined ? '' : ` ${valueText(value)}`}${slotText(slot)}`;
const votesText = (votes: readonly ReportedVote[]): string =>
  votes.length === 0
    ? 'no vote'
    : `${votes.length === 1 ? 'vote' : 'votes'} ${listed(votes, voteText)}`;
const slotText = (slot: Index | undefined): string =>
  slot === undefined ? '' : ` in slot ${slot}`;
const fromText = (from: Index | undefined): string =>
  from === undefined ? '' : ` from slot ${from}`;
const uptoText = (upto: Index | undefined): string =>
  upto === undefined ? '' : ` up to slot ${upto}`;
/** Of logs that are adopted as a whole. */
const lengthText = (upto: Index | undefined): string =>
  upto === undefined ? '' : ` up to entry ${upto}`;
const endText = ([ballot, length]: LogEnd): string =>
  Number(length) === 0
    ? 'no entry'
    : `${length} ${Number(length) === 1 ? 'entry' : 'entries'}, the last of ballot ${ballotText(ballot)}`;
const ofText = (quorum: readonly string[] | undefined): string =>
  quorum === undefined ? '' : ` of ${listed(quorum, String)}`;
const inText = (ballot: BallotToken | undefined): string =>
  ballot === undefined ? '' : ` in ${ballotText(ballot)}`;
const promisedText = (promised: PromisedBallot): string =>
  Array.isArray(promised) && promised.length === 0
    ? 'nothing promised'
    : `promised ${ballotText(promised)}`;

/** What a node has, as far as it was logged, each part with a comma before it. */
function stateText({
  promised,
  votes,
}: {
  readonly promised?: PromisedBallot;
  readonly votes?: readonly ReportedVote[];
}): string {
  return `${promised === undefined ? '' : `, ${promisedText(promised)}`}${votes === undefined ? '' : `, ${votesText(votes)}`}`;
}

/** What a client asks for. */
function operationText({
  does,
  value,
  expected,
}: Pick<ProposeEvent, 'does' | 'value' | 'expected'>): string {
  if (does === 'read') return 'read';
  return does === 'compare-and-set'
    ? `compare-and-set ${valueText(value)} in place of ${valueText(expected ?? null)}`
    : `propose ${valueText(value)}`;
}

/** What happened, without the node. */
function actText(event: TraceEvent): string {
  switch (event.kind) {
    case 'prepare':
      return `prepare ${ballotText(event.ballot)}${fromText(event.from)}${slotText(event.slot)}`;
    case 'promise':
      if (event.last !== undefined)
        return `promise ${ballotText(event.ballot)}${event.to === undefined ? '' : ` to ${event.to}`}, its log has ${endText(event.last)}`;
      return `promise ${ballotText(event.ballot)}${fromText(event.from)}${slotText(event.slot)}, ${event.votes === undefined ? 'votes not logged' : votesText(event.votes)}`;
    case 'trim':
    case 'snapshot':
    case 'read':
      return `${event.kind}${uptoText(event.upto)}`;
    case 'configure':
      return `configure epoch ${event.epoch}: ${listed(event.members, String)}${fromText(event.from)}`;
    case 'accept':
      return `accept ${voteText(event)}${event.any === undefined ? '' : ' any'}${lengthText(event.upto)}${event.quorum === undefined ? '' : `, promises${ofText(event.quorum)}`}`;
    case 'accepted':
      return `accepted ${voteText(event)}${uptoText(event.upto)}`;
    case 'nack':
      return `nack of ${event.of} ${ballotText(event.ballot)}${stateText(event)}`;
    case 'chosen':
    case 'decided':
      return `${event.kind}${event.value === undefined ? '' : ` ${valueText(event.value)}`}${lengthText(event.upto)}${inText(event.ballot)}${slotText(event.slot)}${event.quorum === undefined ? '' : `, votes${ofText(event.quorum)}`}`;
    case 'restart':
      return `restart${stateText(event)}${slotText(event.slot)}`;
    case 'state':
      return `state${stateText(event)}${event.decided === undefined ? '' : `, decided ${listed(event.decided, ({ value, slot }) => `${valueText(value)}${slotText(slot)}`)}`}`;
    case 'lost':
      return event.count === 0 ? 'may have lost lines' : `lost ${event.count ?? 'some'} lines`;
    case 'propose':
      return `${operationText(event)}${slotText(event.slot)}`;
    case 'returned':
      return `returned${event.value === undefined ? '' : ` ${valueText(event.value)}`}${event.applied === false ? ', not applied' : ''}${slotText(event.slot)}`;
    default:
      return `${event.kind}${'value' in event ? ` ${valueText(event.value)}` : ''}${'slot' in event ? slotText(event.slot) : ''}`;
  }
}

/** Node and event, without the place in the source. */
export const describeEvent = (event: TraceEvent): string =>
  `${event.at} ${actText(event)}${'x-in-part' in event ? ', which the log tells only in part' : ''}`;

/** The line of a log in other words than ours that the event was made of; undefined for events that a trace had. */
export const lineOfLog = (event: TraceEvent | undefined): string | undefined =>
  (event as { readonly 'x-line'?: string } | undefined)?.['x-line'];

/** The same with the place in the source that logged it, where it is known. */
export const describeLogged = (event: TraceEvent): string =>
  `${describeEvent(event)}${event.loc === undefined ? '' : ` (${showText(event.loc)})`}`;
