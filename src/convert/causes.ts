/**
 * Infers which earlier events caused each event of a single-decree trace by sending it a message.
 * These are the edges between nodes in a space-time diagram.
 */

import { type AcceptorSet, includesQuorum } from '../../model/quorum.js';
import type { CompiledTrace } from '../check/rules/compile.js';
import { findStoredLines } from '../check/rules/stored-lines.js';
import type { TraceEvent } from '../trace/wire/wire.js';
import type { ConvertedEventFields } from './convert.js';

/** A promise or vote of one acceptor, with the index of its event. */
interface AcceptorReply {
  readonly acceptor: string;
  readonly eventIndex: number;
}

/** The event index at which each message was first sent, keyed by ballot or by ballot and value. */
class SentMessages {
  readonly prepareIndexByBallot = new Map<string, number>();
  readonly acceptIndexByProposal = new Map<string, number>();
  /**
   * The event index of each ballot's first accept message. The key is the ballot alone, because a
   * nack does not name the value.
   */
  readonly acceptsByBallot = new Map<string, number>();
  readonly promises = new Map<string, AcceptorReply[]>();
  readonly votes = new Map<string, AcceptorReply[]>();
  /**
   * For each value, the ballots in which acceptors voted for it. Each entry is a lookup key made of
   * the ballot and the value.
   */
  readonly voteKeysByValue = new Map<number, Set<string>>();
  /**
   * The position in the trace of each event that a `cause` field can refer to, keyed by the event's
   * node and per-node sequence number.
   */
  readonly positionByEventKey = new Map<string, number>();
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
 * it. A stored entry answers no proposal, and causes no decision.
 */
export function findSingleDecreeCauses(
  compiledTrace: CompiledTrace,
  storedLines = findStoredLines(compiledTrace),
): number[][] {
  const sentMessages = new SentMessages();
  return compiledTrace.trace.events.map(({ event, line }, eventIndex) => {
    const isMessage = !storedLines.has(line);
    const causes = new Set([
      ...(isMessage ? messageCauses(event, compiledTrace, sentMessages) : []),
      ...explicitCauses(event, sentMessages),
    ]);
    if (event.i !== undefined)
      recordFirst(sentMessages.positionByEventKey, eventKey(event.at, event.i), eventIndex);
    if (isMessage) recordMessage(event, eventIndex, compiledTrace, sentMessages);
    return [...causes].sort((a, b) => a - b);
  });
}

function explicitCauses({ cause }: TraceEvent, { positionByEventKey }: SentMessages): number[] {
  const eventIndex = cause && positionByEventKey.get(eventKey(cause.at, cause.i));
  return eventIndex === undefined ? [] : [eventIndex];
}

const toIndexList = (eventIndex: number | undefined): number[] =>
  eventIndex === undefined ? [] : [eventIndex];

function messageCauses(
  event: TraceEvent,
  compiledTrace: CompiledTrace,
  sentMessages: SentMessages,
): number[] {
  const { phase1, phase2 } = compiledTrace.quorums;
  switch (event.kind) {
    case 'promise':
      return toIndexList(
        sentMessages.prepareIndexByBallot.get(candidacyKey(event, event.to, compiledTrace)),
      );
    case 'accepted':
      return toIndexList(sentMessages.acceptIndexByProposal.get(voteKey(event, compiledTrace)));
    case 'nack':
      return toIndexList(
        (event.of === 'prepare'
          ? sentMessages.prepareIndexByBallot
          : sentMessages.acceptsByBallot
        ).get(ballotKey(event, compiledTrace)),
      );
    case 'accept':
      return repliesUsed(
        sentMessages.promises.get(candidacyKey(event, event.at, compiledTrace)) ??
          sentMessages.promises.get(ballotKey(event, compiledTrace)) ??
          [],
        event.quorum,
        phase1,
        compiledTrace,
      ).eventIndices;
    case 'chosen':
    case 'decided':
    case 'returned': {
      const { ballot, quorum, upto } = event as ConvertedEventFields;
      if (event.value === undefined && (ballot === undefined || upto === undefined)) return [];
      const keys =
        ballot === undefined
          ? [...(sentMessages.voteKeysByValue.get(compiledTrace.valueOf(event.value)) ?? [])]
          : [voteKey(event, compiledTrace)];
      const candidates = keys.map((key) =>
        repliesUsed(sentMessages.votes.get(key) ?? [], quorum, phase2, compiledTrace),
      );
      return (candidates.find(({ isQuorum }) => isQuorum) ?? candidates[0])?.eventIndices ?? [];
    }
    default:
      return [];
  }
}

const ballotKey = (event: ConvertedEventFields, { rankOf }: CompiledTrace): string =>
  String(rankOf(event.ballot!));
/** In a whole-log protocol, a ballot may have several candidates, and a promise may name one. */
const candidacyKey = (
  event: ConvertedEventFields,
  candidate: string | undefined,
  compiledTrace: CompiledTrace,
): string => ballotKey(event, compiledTrace) + (candidate === undefined ? '' : ` ${candidate}`);
/** A whole-log vote is for a log length, whether or not it logs a value. */
const voteKey = (event: ConvertedEventFields, compiledTrace: CompiledTrace): string =>
  `${ballotKey(event, compiledTrace)} ${event.upto ?? compiledTrace.valueOf(event.value)}`;

/**
 * Returns the acceptor replies that a leader or learner acted on. If `namedAcceptors` is given,
 * returns the replies of those acceptors. Otherwise returns the earliest replies that form a
 * quorum, or all replies if they form no quorum.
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
  compiledTrace: CompiledTrace,
  sentMessages: SentMessages,
): void {
  switch (event.kind) {
    case 'prepare':
      recordFirst(sentMessages.prepareIndexByBallot, ballotKey(event, compiledTrace), eventIndex);
      recordFirst(
        sentMessages.prepareIndexByBallot,
        candidacyKey(event, event.at, compiledTrace),
        eventIndex,
      );
      break;
    case 'promise':
      recordReply(sentMessages.promises, candidacyKey(event, event.to, compiledTrace), {
        acceptor: event.at,
        eventIndex,
      });
      break;
    case 'accept':
      recordFirst(sentMessages.acceptIndexByProposal, voteKey(event, compiledTrace), eventIndex);
      recordFirst(sentMessages.acceptsByBallot, ballotKey(event, compiledTrace), eventIndex);
      break;
    case 'accepted': {
      const value = compiledTrace.valueOf(event.value);
      sentMessages.voteKeysByValue.set(
        value,
        (sentMessages.voteKeysByValue.get(value) ?? new Set()).add(voteKey(event, compiledTrace)),
      );
      recordReply(sentMessages.votes, voteKey(event, compiledTrace), {
        acceptor: event.at,
        eventIndex,
      });
      break;
    }
    default:
      break;
  }
}
