/**
 * Infers which earlier events caused each event of a single-decree trace by sending it a message.
 * These are the edges between nodes in a space-time diagram.
 */
import type { AcceptorSet } from '../../model/quorum.js';
import { includesQuorum } from '../../model/quorum.js';
import type { CompiledTrace } from '../check/rules/compile.js';
import type { TraceEvent } from '../trace/wire/wire.js';
import type { ConvertedEventFields } from './convert.js';

/** A promise or vote of one acceptor, with the index of its event. */
interface AcceptorReply {
  readonly acceptor: string;
  readonly eventIndex: number;
}

/** The event index at which each message was first sent, keyed by ballot or by ballot and value. */
class SentMessages {
  readonly prepares = new Map<string, number>();
  readonly accepts = new Map<string, number>();
  /** Accepts keyed by ballot alone, because a nack does not name the value. */
  readonly acceptsByBallot = new Map<string, number>();
  readonly promises = new Map<string, AcceptorReply[]>();
  readonly votes = new Map<string, AcceptorReply[]>();
  /** For each value, the keys of the votes cast for it, one per ballot. */
  readonly voteKeysByValue = new Map<number, Set<string>>();
  /** The events that a `cause` field can name, by node and per-node index. */
  readonly indexedEvents = new Map<string, number>();
}

const recordFirst = <K>(indexByKey: Map<K, number>, key: K, eventIndex: number): void => {
  if (!indexByKey.has(key)) indexByKey.set(key, eventIndex);
};

function recordReply(
  repliesByKey: Map<string, AcceptorReply[]>,
  key: string,
  reply: AcceptorReply,
): void {
  const replies = repliesByKey.get(key);
  if (replies === undefined) repliesByKey.set(key, [reply]);
  else if (!replies.some(({ acceptor }) => acceptor === reply.acceptor)) replies.push(reply);
}

const eventKey = (at: string, i: number | string): string => `${i} ${at}`;

/**
 * Returns, for each event of a single-decree trace, the ascending indices of the events that caused
 * it.
 */
export function findSingleDecreeCauses(compiled: CompiledTrace): number[][] {
  const sentMessages = new SentMessages();
  return compiled.trace.events.map(({ event }, eventIndex) => {
    const causes = new Set([
      ...messageCauses(event, compiled, sentMessages),
      ...explicitCauses(event, sentMessages),
    ]);
    recordMessage(event, eventIndex, compiled, sentMessages);
    return [...causes].sort((a, b) => a - b);
  });
}

function explicitCauses({ cause }: TraceEvent, { indexedEvents }: SentMessages): number[] {
  const eventIndex = cause && indexedEvents.get(eventKey(cause.at, cause.i));
  return eventIndex === undefined ? [] : [eventIndex];
}

const toIndexList = (eventIndex: number | undefined): number[] =>
  eventIndex === undefined ? [] : [eventIndex];

function messageCauses(
  event: TraceEvent,
  compiled: CompiledTrace,
  sentMessages: SentMessages,
): number[] {
  const { phase1, phase2 } = compiled.quorums;
  switch (event.kind) {
    case 'promise':
      return toIndexList(sentMessages.prepares.get(ballotKey(event, compiled)));
    case 'accepted':
      return toIndexList(sentMessages.accepts.get(voteKey(event, compiled)));
    case 'nack':
      return toIndexList(
        (event.of === 'prepare' ? sentMessages.prepares : sentMessages.acceptsByBallot).get(
          ballotKey(event, compiled),
        ),
      );
    case 'accept':
      return repliesUsed(
        sentMessages.promises.get(ballotKey(event, compiled)) ?? [],
        event.quorum,
        phase1,
        compiled,
      ).eventIndices;
    case 'chosen':
    case 'decided':
    case 'returned': {
      if (event.value === undefined) return [];
      const { ballot, quorum } = event as ConvertedEventFields;
      const keys =
        ballot === undefined
          ? [...(sentMessages.voteKeysByValue.get(compiled.valueOf(event.value)) ?? [])]
          : [voteKey(event, compiled)];
      const candidates = keys.map((key) =>
        repliesUsed(sentMessages.votes.get(key) ?? [], quorum, phase2, compiled),
      );
      return (candidates.find(({ isQuorum }) => isQuorum) ?? candidates[0])?.eventIndices ?? [];
    }
    default:
      return [];
  }
}

const ballotKey = (event: ConvertedEventFields, { rankOf }: CompiledTrace): string =>
  String(rankOf(event.ballot!));
const voteKey = (event: ConvertedEventFields, compiled: CompiledTrace): string =>
  `${ballotKey(event, compiled)} ${compiled.valueOf(event.value)}`;

/**
 * Returns the replies that a receiver used: those of the acceptors it names, or else the earliest
 * ones that form a quorum. If there is no quorum, it returns all of them.
 */
function repliesUsed(
  replies: readonly AcceptorReply[],
  namedAcceptors: readonly string[] | undefined,
  quorums: readonly AcceptorSet[],
  { acceptors }: CompiledTrace,
): { readonly eventIndices: number[]; readonly isQuorum: boolean } {
  if (namedAcceptors !== undefined)
    return {
      eventIndices: replies
        .filter(({ acceptor }) => namedAcceptors.includes(acceptor))
        .map(({ eventIndex }) => eventIndex),
      isQuorum: true,
    };
  let members: AcceptorSet = 0;
  for (const [index, { acceptor }] of replies.entries()) {
    members |= 1 << acceptors.indexOf(acceptor);
    if (includesQuorum(quorums, members))
      return {
        eventIndices: replies.slice(0, index + 1).map(({ eventIndex }) => eventIndex),
        isQuorum: true,
      };
  }
  return { eventIndices: replies.map(({ eventIndex }) => eventIndex), isQuorum: false };
}

function recordMessage(
  event: TraceEvent,
  eventIndex: number,
  compiled: CompiledTrace,
  sentMessages: SentMessages,
): void {
  if (event.i !== undefined)
    recordFirst(sentMessages.indexedEvents, eventKey(event.at, event.i), eventIndex);
  switch (event.kind) {
    case 'prepare':
      recordFirst(sentMessages.prepares, ballotKey(event, compiled), eventIndex);
      break;
    case 'promise':
      recordReply(sentMessages.promises, ballotKey(event, compiled), {
        acceptor: event.at,
        eventIndex,
      });
      break;
    case 'accept':
      recordFirst(sentMessages.accepts, voteKey(event, compiled), eventIndex);
      recordFirst(sentMessages.acceptsByBallot, ballotKey(event, compiled), eventIndex);
      break;
    case 'accepted': {
      const value = compiled.valueOf(event.value);
      sentMessages.voteKeysByValue.set(
        value,
        (sentMessages.voteKeysByValue.get(value) ?? new Set()).add(voteKey(event, compiled)),
      );
      recordReply(sentMessages.votes, voteKey(event, compiled), {
        acceptor: event.at,
        eventIndex,
      });
      break;
    }
    default:
      break;
  }
}
