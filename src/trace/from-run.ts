/** Converts a run of the model to the trace that its nodes would have logged. */

import { chosenValues } from '../../model/learner.js';
import { modelProfileOf } from '../../model/profiles.js';
import { type Quorums, membersOf, quorumsIn, setsOfSize } from '../../model/quorum.js';
import { slotOf, valuesInSlot } from '../../model/slots.js';
import {
  type Cluster,
  type Synod,
  type Transition,
  fastAnyValue,
  isAnyProposal,
  messageHistoryOf,
} from '../../model/synod.js';
import {
  type Ballot,
  type Reply,
  type Slots,
  type Value,
  type Vote,
  PLAIN_NAMES,
} from '../../model/types.js';
import { range } from '../../model/util/lists.js';
import { declaringRunStart } from './wire/versions.js';
import type { QuorumRule, ReportedVote, TraceEvent, TraceHeader } from './wire/wire.js';

export interface RunLike {
  readonly start: Cluster;
  readonly transitions: readonly Transition[];
}

export interface RunTraceOptions {
  readonly id?: string;
  readonly title?: string;
  /** The quorums to declare in the header. Defaults to the protocol's quorums. */
  readonly quorums?: Quorums;
}

const acceptorId = PLAIN_NAMES.acceptor;
const valueName = PLAIN_NAMES.value;
/**
 * Returns the node ID of a ballot's leader. Leader p1 owns the odd ballots and p2 the even ones.
 */
const leaderId = (ballot: Ballot): string => `p${((ballot - 1) % 2) + 1}`;
/**
 * Returns the ID of the learner that decides this value. Each value gets its own learner, so that
 * an agreement violation appears as two nodes deciding differently.
 */
const learnerId = (value: Value): string => `l${value + 1}`;

/** Converts a vote of the model to its fields in a trace event. */
type VoteEncoder = (vote: Vote) => ReportedVote & { readonly any?: true };
const encodeVoteWithValue: VoteEncoder = ({ ballot, value }) => ({
  ballot,
  value: valueName(value),
});
/**
 * Returns the value that a ballot writes to a CASPaxos register. Every ballot writes a different
 * value.
 */
export const valueOfBallot = (ballot: Ballot): string => `v${ballot}`;
const encodeRegisterVote: VoteEncoder = ({ ballot }) => ({ ballot, value: valueOfBallot(ballot) });
/**
 * Encodes a Fast Paxos vote or proposal. An "any" proposal, which lets clients propose values
 * directly, is written as `any: true` instead of a value.
 */
const fastVoteEncoder =
  (protocol: Synod): VoteEncoder =>
  (vote) =>
    isAnyProposal(protocol, vote) ? { ballot: vote.ballot, any: true } : encodeVoteWithValue(vote);
/** Writes a Multi-Paxos vote. Trace slots count from 1, model slots from 0. */
const slotVoteEncoder =
  (slotConfig: Slots): VoteEncoder =>
  ({ ballot, value }) => ({
    slot: slotOf(slotConfig, value) + 1,
    ballot,
    value: valueName(value % valuesInSlot(slotConfig)),
  });

const voteEncoderFor = (protocol: Synod): VoteEncoder =>
  modelProfileOf(protocol).hasDerivedValues
    ? encodeRegisterVote
    : modelProfileOf(protocol).hasFastBallots
      ? fastVoteEncoder(protocol)
      : protocol.slots === undefined
        ? encodeVoteWithValue
        : slotVoteEncoder(protocol);

function toQuorumRule(quorums: Quorums): QuorumRule {
  const areSameSets = (a: readonly number[], b: readonly number[]): boolean =>
    a.length === b.length && a.every((set) => b.includes(set));
  const majority = setsOfSize(quorums.acceptors, Math.floor(quorums.acceptors / 2) + 1);
  if (areSameSets(quorums.phase1, majority) && areSameSets(quorums.phase2, majority))
    return { kind: 'majority' };
  if (quorums.symmetric)
    return {
      kind: 'flexible',
      phase1: membersOf(quorums.phase1[0] ?? 0).length,
      phase2: membersOf(quorums.phase2[0] ?? 0).length,
    };
  const toAcceptorIds = (sets: readonly number[]): string[][] =>
    sets.map((set) => membersOf(set).map(acceptorId));
  return {
    kind: 'sets',
    phase1: toAcceptorIds(quorums.phase1),
    phase2: toAcceptorIds(quorums.phase2),
  };
}

/**
 * Returns the promise and votes that an acceptor recovered after a restart. Returns an empty object
 * if the state lacks the standard fields `promised` and `vote` or `votes`.
 */
function recoveredState(
  state: unknown,
  encodeVote: VoteEncoder,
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
    votes: votes.filter((slotVote) => slotVote !== null).map(encodeVote),
  };
}

function replyEvent(at: string, reply: Reply, encodeVote: VoteEncoder): TraceEvent {
  switch (reply.kind) {
    case 'promise':
      return {
        at,
        kind: 'promise',
        ballot: reply.ballot,
        votes: reply.vote === null ? [] : [encodeVote(reply.vote)],
        ...(reply.floor !== undefined && { floor: reply.floor + 1 }),
      };
    case 'accepted':
      return { at, kind: 'accepted', ...encodeVote(reply) };
    case 'nack':
      return { at, kind: 'nack', ballot: reply.ballot, of: reply.of };
  }
}

function eventsOf({ action, next, replies }: Transition, encodeVote: VoteEncoder): TraceEvent[] {
  switch (action.kind) {
    case 'prepare':
      return [{ at: leaderId(action.ballot), kind: 'prepare', ballot: action.ballot }];
    case 'accept':
      return [{ at: leaderId(action.ballot), kind: 'accept', ...encodeVote(action) }];
    case 'crash': {
      const at = acceptorId(action.acceptor);
      return [
        { at, kind: 'crash' },
        {
          at,
          kind: 'restart',
          ...recoveredState(next.acceptors[action.acceptor]!.state, encodeVote),
        },
      ];
    }
    default:
      return mergePromises(
        replies.map((reply) => replyEvent(acceptorId(action.acceptor), reply, encodeVote)),
      );
  }
}

/**
 * Merges the per-slot promises of one ballot into one promise that reports the votes of all slots.
 */
function mergePromises(events: TraceEvent[]): TraceEvent[] {
  const [firstEvent] = events;
  if (
    events.length < 2 ||
    firstEvent?.kind !== 'promise' ||
    !events.every((event) => event.kind === 'promise' && event.ballot === firstEvent.ballot)
  )
    return events;
  return [
    {
      ...firstEvent,
      votes: events.flatMap((event) => (event.kind === 'promise' ? (event.votes ?? []) : [])),
    },
  ];
}

/** Returns a `decided` event for each value that is first chosen or learned in this step. */
function newDecidedEvents(
  protocol: Synod,
  clusterBefore: Cluster,
  clusterAfter: Cluster,
): TraceEvent[] {
  const decidedValues = (cluster: Cluster): Value[] => [
    ...new Set([
      ...chosenValues(messageHistoryOf(protocol, cluster)),
      ...protocol.learner(messageHistoryOf(protocol, cluster)),
    ]),
  ];
  if (modelProfileOf(protocol).hasDerivedValues)
    return newRegisterDecidedEvents(protocol, clusterBefore, clusterAfter);
  const previouslyDecidedValues = decidedValues(clusterBefore);
  return decidedValues(clusterAfter)
    .filter((value) => !previouslyDecidedValues.includes(value))
    .map((value) =>
      protocol.slots === undefined
        ? { at: learnerId(value), kind: 'decided', value: valueName(value) }
        : decidedEventInSlot(protocol, value),
    );
}

const decidedEventInSlot = (slotConfig: Slots, value: Value): TraceEvent => {
  const { ballot: _ballot, ...slotAndValue } = slotVoteEncoder(slotConfig)({ ballot: 0, value });
  return { at: learnerId(value % valuesInSlot(slotConfig)), kind: 'decided', ...slotAndValue };
};

/**
 * Returns the new `decided` events for a CASPaxos register. In the register model, the learner
 * reports ballots instead of values.
 */
function newRegisterDecidedEvents(
  protocol: Synod,
  clusterBefore: Cluster,
  clusterAfter: Cluster,
): TraceEvent[] {
  const previouslyDecidedBallots = protocol.learner(messageHistoryOf(protocol, clusterBefore));
  const newlyDecidedBallots = protocol
    .learner(messageHistoryOf(protocol, clusterAfter))
    .filter((ballot) => !previouslyDecidedBallots.includes(ballot));
  return newlyDecidedBallots.map((ballot) => ({
    at: learnerId(0),
    kind: 'decided',
    ballot,
    value: valueOfBallot(ballot),
  }));
}

/** A run may continue from a later state, and its trace then lacks the earlier events. */
const isBeforeAnyRequest = ({ prepares, accepts }: Cluster): boolean =>
  prepares.length === 0 && accepts.length === 0;

/**
 * Converts a run of the model to a trace header and events. The trace is complete: no event of any
 * kind that the model supports is omitted.
 */
export function traceOfRun(
  protocol: Synod,
  run: RunLike,
  options: RunTraceOptions = {},
): [TraceHeader, ...TraceEvent[]] {
  let clusterBefore = run.start;
  const events = run.transitions.flatMap((transition) => {
    const decidedEvents = newDecidedEvents(protocol, clusterBefore, transition.next);
    clusterBefore = transition.next;
    return [...eventsOf(transition, voteEncoderFor(protocol)), ...decidedEvents];
  });
  const header = headerFor(protocol, events.length, options);
  return [isBeforeAnyRequest(run.start) ? declaringRunStart(header) : header, ...events];
}

/**
 * Returns the number of learner nodes: one for each value that clients can propose, or one for a
 * register.
 */
const learnerCount = (protocol: Synod): number =>
  modelProfileOf(protocol).hasDerivedValues
    ? 1
    : modelProfileOf(protocol).hasFastBallots
      ? fastAnyValue(protocol)
      : valuesInSlot(protocol);

function headerFor(protocol: Synod, eventCount: number, options: RunTraceOptions): TraceHeader {
  const nodes = (ids: string[], role: 'acceptor' | 'leader' | 'learner') =>
    ids.map((id) => ({ id, roles: [role] }));
  return {
    format: 'paxos-trace',
    version: protocol.quorums.fast === undefined ? '1.0' : '1.3',
    ...(options.id !== undefined && { id: options.id }),
    ...(options.title !== undefined && { title: options.title }),
    profile: modelProfileOf(protocol).traceProfile,
    nodes: [
      ...nodes(range(0, protocol.machines.length - 1).map(acceptorId), 'acceptor'),
      ...nodes(['p1', 'p2'], 'leader'),
      ...nodes(range(0, learnerCount(protocol) - 1).map(learnerId), 'learner'),
    ],
    quorums: toQuorumRule(options.quorums ?? protocol.quorums),
    ...(protocol.quorums.fast !== undefined && {
      fastQuorums: toQuorumRule({
        ...protocol.quorums,
        ...quorumsIn(protocol.quorums, protocol.quorums.fast.ballots[0]!),
      }),
    }),
    ballots: { kind: 'integer' },
    order: 'total',
    complete: ['prepare', 'promise', 'accept', 'accepted', 'nack', 'decided', 'crash', 'restart'],
    durable: 'before-send',
    source: { implementation: 'paxcheck model' },
    events: eventCount,
  };
}
