/** A story as a paxos-trace: so the rules are those of the trace checker, and what it costs is what the checker finds. */
import type { Transition } from '../../../model/synod.js';
import type { Ballot, PromiseMessage, Reply, Vote } from '../../../model/words.js';
import type { Trace } from '../../trace/trace.js';
import type { DriveAnnouncement, TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { PLAIN_NAMES } from '../../../model/words.js';
import type { Ballots } from './ballots.js';
import { LEADERS } from './ballots.js';
import { fastRule, moreWhereFast } from './fast.js';
import type { Letter, Story } from './story.js';
import type { RoleName } from './subject.js';
import type { Values } from './values.js';
import { ANY, CLIENTS_ASK } from './values.js';

export interface Cast {
  readonly role: RoleName;
  /** The subject, unless another node that runs the same has taken its place: see `nodeIn`. */
  readonly node: string;
  readonly acceptors: number;
  readonly ballots: Ballots;
  readonly values: Values;
  /** It leads a register: see lines.ts. */
  readonly isRegister?: boolean;
  /** Of a log, the value that nobody has to ask for, if it has one. */
  readonly noop?: unknown;
  /** Acceptors promise a ballot as often as they are asked. */
  readonly again?: boolean;
}

/** A trace, and after which of its events each part of the story is over. */
export interface Chronicle {
  readonly trace: Trace;
  readonly ends: readonly number[];
}

const NAME = 'case';

export const acceptorId = PLAIN_NAMES.acceptor;

/** Who was given the last input. */
export const nodeIn = ({ node }: Pick<Cast, 'node'>, story: Story): string =>
  story.reduce(
    (at, part) => (part.kind === 'input' && part.input.kind === 'another' ? part.input.node : at),
    node,
  );

export function chronicle(cast: Cast, story: Story, implementation: string): Chronicle {
  const events: TraceEvent[] = prelude(cast);
  const ends: number[] = [];
  const fast = fastBallots(cast, story);
  const more = (ballot: Ballot): number =>
    fast.includes(ballot) ? moreWhereFast(cast.acceptors) : 0;
  let { node } = cast;
  for (const part of story) {
    if (part.kind === 'step') events.push(...stepEvents(cast, part.transition));
    else {
      if (part.input.kind === 'another') ({ node } = part.input);
      if (part.input.kind === 'propose')
        events.push({ at: node, kind: 'propose', value: part.input.value });
      events.push(
        ...part.outcome.out.map((message) =>
          announced(node === cast.node ? cast : { ...cast, node }, message, part.told, more),
        ),
      );
    }
    ends.push(events.length);
  }
  const traced = events.map((event, index) => ({ event, line: index + 2 }));
  return {
    trace: {
      file: NAME,
      header: { ...headerOf(cast), source: { implementation } },
      headerLine: 1,
      events: traced,
      warnings: [],
    },
    ends,
  };
}

/** Sends its values to acceptors, where some ballot lets it. */
const CLIENT = 'c1';

/**
 * The lowest ballot needs no phase 1, and the checker takes for it the lowest in the trace: so it is named, unless it is the
 * subject's own. Values that acceptors have from clients were put forward.
 */
function prelude({ ballots, node, values }: Cast): TraceEvent[] {
  const owner = ballots.ownerOf(ballots.lowest);
  const clients = values.isFast
    ? CLIENTS_ASK.map((value): TraceEvent => ({
        at: CLIENT,
        kind: 'propose',
        value: values.token(value),
      }))
    : [];
  return [
    ...clients,
    ...(owner === node
      ? []
      : [{ at: owner, kind: 'prepare' as const, ballot: ballots.pair(ballots.lowest) }]),
  ];
}

const headers = new WeakMap<Cast, TraceHeader>();

function headerOf(cast: Cast): TraceHeader {
  if (!headers.has(cast)) headers.set(cast, headerFor(cast));
  return headers.get(cast)!;
}

function headerFor({ role, node, acceptors, isRegister, values, noop }: Cast): TraceHeader {
  const acceptorNodes = Array.from({ length: acceptors }, (_, index) => ({
    id: acceptorId(index),
    roles: ['acceptor' as const],
  }));
  return {
    format: 'paxos-trace',
    version: values.isFast ? '1.3' : '1.0',
    profile: values.isLog || values.isFast ? values.profile : 'synod',
    nodes: [
      ...acceptorNodes,
      ...(values.isFast ? [{ id: CLIENT, roles: ['client' as const] }] : []),
      ...LEADERS.map((id) => ({ id, roles: ['leader' as const] })),
      ...(role === 'learner' ? [{ id: node, roles: ['learner' as const] }] : []),
    ],
    quorums: { kind: 'majority' },
    ...(values.isFast && { fastQuorums: fastRule(acceptors) }),
    ballots: { kind: 'pair', owners: [...LEADERS] },
    order: 'total',
    complete: [
      'prepare',
      'promise',
      'accept',
      'accepted',
      'nack',
      'chosen',
      'decided',
      ...(isRegister === true ? [] : ['propose']),
    ],
    durable: 'before-send',
    ...(noop !== undefined && { noop }),
    source: { implementation: node },
  };
}

function stepEvents(cast: Cast, { action, replies }: Transition): TraceEvent[] {
  const { ballots, values } = cast;
  switch (action.kind) {
    case 'prepare':
      return [
        {
          at: ballots.ownerOf(action.ballot),
          kind: 'prepare',
          ballot: ballots.pair(action.ballot),
        },
      ];
    case 'accept': {
      const [at, told] = [ballots.ownerOf(action.ballot), values.proposed(action.value)];
      return [
        ...(told.any === true ? [] : [{ at, kind: 'propose' as const, value: told.value }]),
        { at, kind: 'accept', ballot: ballots.pair(action.ballot), ...told },
      ];
    }
    case 'crash':
    case 'act':
      return [];
    default:
      return replies.length === 0 ? [] : [replyEvent(cast, acceptorId(action.acceptor), replies)];
  }
}

/** The votes that an answer tells of: those that promises report are as good. */
export const votesTold = (replies: readonly Reply[]): Vote[] =>
  replies
    .map((reply) =>
      reply.kind === 'accepted'
        ? { ballot: reply.ballot, value: reply.value }
        : reply.kind === 'promise'
          ? reply.vote
          : null,
    )
    .filter((vote) => vote !== null);

/** As messages have it: the first slot that the promise tells of. The model counts those of which it does not. */
export const floorOf = ({ floor }: PromiseMessage): { readonly floor?: number } =>
  floor === undefined ? {} : { floor: floor + 1 };

function replyEvent({ ballots, values }: Cast, at: string, replies: readonly Reply[]): TraceEvent {
  const [reply] = replies as readonly [Reply];
  const ballot = ballots.pair(reply.ballot);
  switch (reply.kind) {
    case 'promise':
      return {
        at,
        kind: 'promise',
        ballot,
        votes: votesTold(replies).map((vote) => ({
          ballot: ballots.pair(vote.ballot),
          ...values.told(vote.value),
        })),
        ...floorOf(reply),
      };
    case 'accepted':
      return { at, kind: 'accepted', ballot, ...values.told(reply.value) };
    case 'nack':
      return { at, kind: 'nack', ballot, of: reply.of };
  }
}

/** `quorum`: whoever the subject had heard from when it said so; nobody else counts. */
function announced(
  { ballots, values, node }: Cast,
  message: DriveAnnouncement,
  told: readonly Letter[],
  more: (ballot: Ballot) => number,
): TraceEvent {
  switch (message.kind) {
    case 'prepare':
      return { at: node, kind: 'prepare', ballot: ballots.pair(ballots.rankOf(message.ballot)) };
    case 'accept': {
      const rank = ballots.rankOf(message.ballot);
      const promised = told.filter(
        ({ replies: [reply] }) => reply?.kind === 'promise' && reply.ballot === rank,
      );
      return {
        at: node,
        kind: 'accept',
        ballot: ballots.pair(rank),
        ...values.proposed(values.indexIn(message)),
        quorum: namesOf(promised),
      };
    }
    case 'chosen':
    case 'decided': {
      const value = values.indexIn(message);
      const best = bestHeard(told, value, more);
      return {
        at: node,
        kind: message.kind,
        ...values.told(value),
        ...(best.ballot > 0 && { ballot: ballots.pair(best.ballot) }),
        quorum: best.voters.map(acceptorId),
      };
    }
  }
}

const namesOf = (letters: readonly Letter[]): string[] =>
  [...new Set(letters.map(({ from }) => acceptorId(from)))].sort();

/** Ballots whose leaders let clients propose. */
export function fastBallots({ ballots, values }: Cast, story: Story): Ballot[] {
  if (!values.isFast) return [];
  const proposals = story.flatMap((part): Vote[] => {
    if (part.kind === 'step')
      return part.transition.action.kind === 'accept' ? [part.transition.action] : [];
    return part.outcome.out.flatMap((message) =>
      message.kind === 'accept'
        ? [{ ballot: ballots.rankOf(message.ballot), value: values.indexIn(message) }]
        : [],
    );
  });
  return proposals.filter(({ value }) => value === ANY).map(({ ballot }) => ballot);
}

/** The ballot in which most acceptors were heard to have voted for the value, and who they are. `more`: so many more are needed in this one than in others. */
export function bestHeard(
  told: readonly Letter[],
  value: number,
  more: (ballot: Ballot) => number = () => 0,
): { readonly ballot: Ballot; readonly voters: readonly number[] } {
  const voters = new Map<Ballot, Set<number>>();
  for (const { from, replies } of told) {
    for (const vote of votesTold(replies))
      if (vote.value === value)
        voters.set(vote.ballot, (voters.get(vote.ballot) ?? new Set()).add(from));
  }
  let best: { ballot: Ballot; voters: readonly number[]; score: number } = {
    ballot: 0,
    voters: [],
    score: -Infinity,
  };
  for (const [ballot, who] of voters) {
    const score = who.size - more(ballot);
    if (score > best.score)
      best = { ballot, voters: [...who].sort((one, other) => one - other), score };
  }
  return best;
}
