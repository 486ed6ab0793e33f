/** A run of the model as a trace: what each node would have logged. */
import { chosenValues } from '../../model/learner.js';
import type { Quorums } from '../../model/quorum.js';
import { membersOf, quorumsIn, setsOfSize } from '../../model/quorum.js';
import { slotOf, valuesInSlot } from '../../model/slots.js';
import type { Cluster, Synod, Transition } from '../../model/synod.js';
import { anyOf, letsClients, saidIn } from '../../model/synod.js';
import type { Ballot, Reply, Slots, Value, Vote } from '../../model/words.js';
import { PLAIN_NAMES } from '../../model/words.js';
import type { QuorumRule, ReportedVote, TraceEvent, TraceHeader } from './wire/wire.js';

export interface RunLike {
  readonly start: Cluster;
  readonly transitions: readonly Transition[];
}

export interface RunTraceOptions {
  readonly id?: string;
  readonly title?: string;
  /** The quorums that the header declares, if not those of the protocol. */
  readonly quorums?: Quorums;
}

const acceptorId = PLAIN_NAMES.acceptor;
const valueOf = PLAIN_NAMES.value;
/** Two leaders take turns. */
const leaderId = (ballot: Ballot): string => `p${((ballot - 1) % 2) + 1}`;
/** A learner for each value, so that a disagreement is one between nodes. */
const learnerId = (value: Value): string => `l${value + 1}`;

/** How votes are written. */
type Write = (vote: Vote) => ReportedVote & { readonly any?: true };
const wireVote: Write = ({ ballot, value }) => ({ ballot, value: valueOf(value) });
/** Each ballot of a register has a value of its own. */
const valueOfBallot = (ballot: Ballot): string => `v${ballot}`;
const registerVote: Write = ({ ballot }) => ({ ballot, value: valueOfBallot(ballot) });
/** A leader may let clients propose. */
const fastVote =
  (protocol: Synod): Write =>
  (vote) =>
    letsClients(protocol, vote) ? { ballot: vote.ballot, any: true } : wireVote(vote);
/** Slots are counted from 1. */
const logVote =
  (all: Slots): Write =>
  ({ ballot, value }) => ({
    slot: slotOf(all, value) + 1,
    ballot,
    value: valueOf(value % valuesInSlot(all)),
  });

const writerFor = (protocol: Synod): Write =>
  protocol.profile === 'register'
    ? registerVote
    : protocol.profile === 'fast'
      ? fastVote(protocol)
      : protocol.slots === undefined
        ? wireVote
        : logVote(protocol);

function quorumRule(quorums: Quorums): QuorumRule {
  const sameSets = (one: readonly number[], other: readonly number[]): boolean =>
    one.length === other.length && one.every((set) => other.includes(set));
  const majority = setsOfSize(quorums.acceptors, Math.floor(quorums.acceptors / 2) + 1);
  if (sameSets(quorums.phase1, majority) && sameSets(quorums.phase2, majority))
    return { kind: 'majority' };
  if (quorums.symmetric)
    return {
      kind: 'flexible',
      phase1: membersOf(quorums.phase1[0] ?? 0).length,
      phase2: membersOf(quorums.phase2[0] ?? 0).length,
    };
  const named = (sets: readonly number[]): string[][] =>
    sets.map((set) => membersOf(set).map(acceptorId));
  return { kind: 'sets', phase1: named(quorums.phase1), phase2: named(quorums.phase2) };
}

/** What came back after a restart, where the state has the reference's variables. */
function broughtBack(
  state: unknown,
  write: Write,
): Partial<{ promised: Ballot | []; votes: ReportedVote[] }> {
  if (
    state === null ||
    typeof state !== 'object' ||
    !('promised' in state) ||
    !('vote' in state || 'votes' in state)
  )
    return {};
  const {
    promised,
    vote,
    votes = [vote ?? null],
  } = state as { promised: Ballot; vote?: Vote | null; votes?: readonly (Vote | null)[] };
  return {
    promised: promised === 0 ? [] : promised,
    votes: votes.filter((one) => one !== null).map(write),
  };
}

function replyEvent(at: string, reply: Reply, write: Write): TraceEvent {
  switch (reply.kind) {
    case 'promise':
      return {
        at,
        kind: 'promise',
        ballot: reply.ballot,
        votes: reply.vote === null ? [] : [write(reply.vote)],
        ...(reply.floor !== undefined && { floor: reply.floor + 1 }),
      };
    case 'accepted':
      return { at, kind: 'accepted', ...write(reply) };
    case 'nack':
      return { at, kind: 'nack', ballot: reply.ballot, of: reply.of };
  }
}

function eventsOf({ action, next, replies }: Transition, write: Write): TraceEvent[] {
  switch (action.kind) {
    case 'prepare':
      return [{ at: leaderId(action.ballot), kind: 'prepare', ballot: action.ballot }];
    case 'accept':
      return [{ at: leaderId(action.ballot), kind: 'accept', ...write(action) }];
    case 'crash': {
      const at = acceptorId(action.acceptor);
      return [
        { at, kind: 'crash' },
        { at, kind: 'restart', ...broughtBack(next.acceptors[action.acceptor]!.state, write) },
      ];
    }
    default:
      return asOnePromise(
        replies.map((reply) => replyEvent(acceptorId(action.acceptor), reply, write)),
      );
  }
}

/** In a log a promise reports the votes in all slots at once. */
function asOnePromise(events: TraceEvent[]): TraceEvent[] {
  const [first] = events;
  if (
    events.length < 2 ||
    first?.kind !== 'promise' ||
    !events.every((event) => event.kind === 'promise' && event.ballot === first.ballot)
  )
    return events;
  return [
    {
      ...first,
      votes: events.flatMap((event) => (event.kind === 'promise' ? (event.votes ?? []) : [])),
    },
  ];
}

/** What learners decide in this step: each value once, by a learner of its own. */
function decisions(protocol: Synod, before: Cluster, after: Cluster): TraceEvent[] {
  const believed = (cluster: Cluster): Value[] => [
    ...new Set([
      ...chosenValues(saidIn(protocol, cluster)),
      ...protocol.learner(saidIn(protocol, cluster)),
    ]),
  ];
  if (protocol.profile === 'register') return readings(protocol, before, after);
  const known = believed(before);
  return believed(after)
    .filter((value) => !known.includes(value))
    .map((value) =>
      protocol.slots === undefined
        ? { at: learnerId(value), kind: 'decided', value: valueOf(value) }
        : decidedIn(protocol, value),
    );
}

const decidedIn = (all: Slots, value: Value): TraceEvent => {
  const { ballot: _ballot, ...decided } = logVote(all)({ ballot: 0, value });
  return { at: learnerId(value % valuesInSlot(all)), kind: 'decided', ...decided };
};

/** The same of a register, whose learners tell ballots. */
function readings(protocol: Synod, before: Cluster, after: Cluster): TraceEvent[] {
  const known = protocol.learner(saidIn(protocol, before));
  const fresh = protocol
    .learner(saidIn(protocol, after))
    .filter((ballot) => !known.includes(ballot));
  return fresh.map((ballot) => ({
    at: learnerId(0),
    kind: 'decided',
    ballot,
    value: valueOfBallot(ballot),
  }));
}

/** Header and events; every kind of event that the model has is logged without exception. */
export function traceOfRun(
  protocol: Synod,
  run: RunLike,
  options: RunTraceOptions = {},
): [TraceHeader, ...TraceEvent[]] {
  let before = run.start;
  const events = run.transitions.flatMap((transition) => {
    const decided = decisions(protocol, before, transition.next);
    before = transition.next;
    return [...eventsOf(transition, writerFor(protocol)), ...decided];
  });
  return [headerFor(protocol, events.length, options), ...events];
}

/** One for each value of clients. */
const learnersOf = (protocol: Synod): number =>
  protocol.profile === 'register'
    ? 1
    : protocol.profile === 'fast'
      ? anyOf(protocol)
      : valuesInSlot(protocol);

function headerFor(protocol: Synod, events: number, options: RunTraceOptions): TraceHeader {
  const nodes = (ids: string[], role: 'acceptor' | 'leader' | 'learner') =>
    ids.map((id) => ({ id, roles: [role] }));
  const upTo = (n: number): number[] => Array.from({ length: n }, (_, index) => index);
  return {
    format: 'paxos-trace',
    version: protocol.quorums.fast === undefined ? '1.0' : '1.3',
    ...(options.id !== undefined && { id: options.id }),
    ...(options.title !== undefined && { title: options.title }),
    profile: protocol.profile === 'bit' ? 'register' : (protocol.profile ?? 'synod'),
    nodes: [
      ...nodes(upTo(protocol.machines.length).map(acceptorId), 'acceptor'),
      ...nodes(['p1', 'p2'], 'leader'),
      ...nodes(upTo(learnersOf(protocol)).map(learnerId), 'learner'),
    ],
    quorums: quorumRule(options.quorums ?? protocol.quorums),
    ...(protocol.quorums.fast !== undefined && {
      fastQuorums: quorumRule({
        ...protocol.quorums,
        ...quorumsIn(protocol.quorums, protocol.quorums.fast.ballots[0]!),
      }),
    }),
    ballots: { kind: 'integer' },
    order: 'total',
    complete: ['prepare', 'promise', 'accept', 'accepted', 'nack', 'decided', 'crash', 'restart'],
    durable: 'before-send',
    source: { implementation: 'paxcheck model' },
    events,
  };
}
