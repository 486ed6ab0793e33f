/**
 * Restates a single-decree trace as a run of the model, so that the lessons' picture can draw it.
 * The replies are the trace's own, which a correct node might not have sent.
 */

import type { History } from '../../../model/history.js';
import type { Action, Cluster } from '../../../model/synod.js';
import { type Ballot, type Reply, type Vote, NO_BALLOT, sameVote } from '../../../model/types.js';
import type { CompiledTrace } from '../../check/rules/compile.js';
import { isNoBallot } from '../../check/rules/symbol-table.js';
import type { BallotToken, TraceEvent } from '../../trace/wire/wire.js';
import { configFromOrigin } from '../run/config.js';
import { leaderIdOf, listDisplayNames, logsRequiredEvents } from '../run/origin.js';
import type { RunAction } from '../run/run-action.js';
import { type ExecutedStep, type Run, recordedRun } from '../run/run.js';
import type { TracePlayback } from './trace-playback.js';

export interface TraceRun {
  readonly run: Run;
  /** For each number of events, the number of the run's steps. A decision, for one, is no step. */
  readonly stepCounts: readonly number[];
}

/** More would not fit in the picture, or would make the invariants slow. */
const LIMITS = { acceptors: 5, leaders: 4, ballots: 6, events: 400 };

interface StoredState {
  readonly promised: Ballot;
  readonly vote: Vote | null;
  /** A faulty acceptor can have several votes in its highest ballot. */
  readonly votes: readonly Vote[];
}

function storedState(promised: Ballot, cast: readonly Vote[]): StoredState {
  const highest = Math.max(NO_BALLOT, ...cast.map(({ ballot }) => ballot));
  const votes = cast.filter(({ ballot }) => ballot === highest);
  return { promised: Math.max(promised, highest), vote: votes.at(-1) ?? null, votes };
}

/** Infers an acceptor's state from its replies, and from what it says that a restart recovered. */
function stateAfter(
  event: TraceEvent,
  { rankOf, valueOf }: CompiledTrace,
  state: StoredState,
  history: History,
): StoredState {
  const votesIn = (token: BallotToken): Vote[] =>
    history.votes.filter(({ ballot }) => ballot === rankOf(token));
  if (event.kind === 'promise')
    return { ...state, promised: Math.max(state.promised, rankOf(event.ballot)) };
  if (event.kind === 'accepted') {
    const others = state.votes.filter(({ ballot }) => ballot !== rankOf(event.ballot));
    return storedState(state.promised, [...others, ...votesIn(event.ballot)]);
  }
  if (event.kind !== 'restart') return state;
  const { promised, votes } = event;
  return storedState(
    promised === undefined ? state.promised : isNoBallot(promised) ? NO_BALLOT : rankOf(promised),
    votes?.flatMap(({ ballot, value }) =>
      value === undefined ? votesIn(ballot) : { ballot: rankOf(ballot), value: valueOf(value) },
    ) ?? state.votes,
  );
}

const messagesOf = ({ prepares, accepts, acceptors }: Cluster): string =>
  JSON.stringify([prepares, accepts, acceptors.map(({ history }) => history)]);

/** Returns the node that leads each ballot, which is `?` if unknown. Null if nodes share one. */
function ownersOf({ trace, ballots, rankOf, namedLeaderOf }: CompiledTrace): string[] | null {
  const owners = Array.from({ length: ballots }, () => new Set<string>());
  for (const { event } of trace.events)
    if (event.kind === 'prepare' || event.kind === 'accept')
      owners[rankOf(event.ballot) - 1]!.add(event.at);
  if (owners.some(({ size }) => size > 1)) return null;
  return owners.map(([owner], index) => owner ?? namedLeaderOf(index + 1) ?? '?');
}

/** Finds the event's message in its sender's history, where the checker has filled in any gaps. */
function replyOf(
  event: Extract<TraceEvent, { kind: 'promise' | 'accepted' }>,
  { rankOf, valueOf }: CompiledTrace,
  { promises, votes }: History,
): Reply | undefined {
  const ballot = rankOf(event.ballot);
  if (event.kind === 'accepted') {
    const [vote, ...others] = votes.filter(
      (cast) =>
        cast.ballot === ballot && (!('value' in event) || cast.value === valueOf(event.value)),
    );
    return vote && others.length === 0 ? { kind: 'accepted', ...vote } : undefined;
  }
  const reports = event.votes?.map((vote) =>
    vote.ballot === undefined ? null : { ballot: rankOf(vote.ballot), value: valueOf(vote.value) },
  );
  const [promise, ...others] = promises.filter(
    (sent) =>
      sent.ballot === ballot &&
      (reports === undefined || sameVote(sent.vote, reports.at(-1) ?? null)),
  );
  return promise && others.length === 0 ? { ...promise, kind: 'promise' } : undefined;
}

/** Returns no step for an event that the picture omits, and null if the model has none for it. */
function stepsOf(
  event: TraceEvent,
  compiledTrace: CompiledTrace,
  leaders: readonly string[],
  before: Cluster,
  after: Cluster,
): ExecutedStep[] | null {
  const { rankOf, valueOf, acceptors } = compiledTrace;
  const acceptor = acceptors.indexOf(event.at);
  const taken = (action: Action, ...replies: Reply[]): ExecutedStep[] => [
    { action, before, after, transition: { action, next: after, replies } },
  ];
  const fault = (action: RunAction): ExecutedStep => ({ action, before, after, transition: null });
  const node = leaders.indexOf(event.at);
  const ofLeader = (kind: 'leaderDown' | 'leaderUp'): ExecutedStep[] =>
    node < 0 ? [] : [fault({ kind, role: 'leader', node })];
  const sendsNothing = messagesOf(before) === messagesOf(after);
  switch (event.kind) {
    case 'prepare':
      return sendsNothing ? [] : taken({ kind: 'prepare', ballot: rankOf(event.ballot) });
    case 'accept':
      if (sendsNothing) return [];
      return taken({ kind: 'accept', ballot: rankOf(event.ballot), value: valueOf(event.value) });
    case 'promise':
    case 'accepted': {
      const reply = replyOf(event, compiledTrace, after.acceptors[acceptor]!.history);
      if (reply === undefined) return null;
      const { ballot } = reply;
      return reply.kind === 'accepted'
        ? taken({ kind: 'vote', acceptor, ballot, value: reply.value }, reply)
        : taken({ kind: 'promise', acceptor, ballot }, reply);
    }
    case 'nack': {
      const ballot = rankOf(event.ballot);
      const reply: Reply = { kind: 'nack', ballot, of: event.of };
      if (event.of === 'prepare') return taken({ kind: 'promise', acceptor, ballot }, reply);
      const proposal = before.accepts.filter((sent) => sent.ballot === ballot).at(-1);
      return proposal === undefined ? null : taken({ kind: 'vote', acceptor, ...proposal }, reply);
    }
    case 'crash':
      return [
        ...ofLeader('leaderDown'),
        ...(acceptor < 0 ? [] : [fault({ kind: 'down', acceptor })]),
      ];
    case 'restart':
      if (!sendsNothing) return null;
      return [...ofLeader('leaderUp'), ...(acceptor < 0 ? [] : taken({ kind: 'crash', acceptor }))];
    case 'lost':
      return null;
    default:
      return sendsNothing ? [] : null;
  }
}

/** Returns null if the model cannot follow the trace, or the picture has no room for it. */
export function runOfTrace(playback: TracePlayback): TraceRun | null {
  const { compiledTrace, protocol, labelValue } = playback;
  const { trace, acceptors, ballots, quorums, names } = compiledTrace;
  const isTooLarge =
    acceptors.length > LIMITS.acceptors ||
    ballots > LIMITS.ballots ||
    trace.events.length > LIMITS.events;
  if (isTooLarge || ballots === 0 || !logsRequiredEvents(compiledTrace)) return null;
  const owners = ownersOf(compiledTrace);
  const leaders = [...new Set(owners)].sort();
  if (owners === null || leaders.length > LIMITS.leaders) return null;
  const states = acceptors.map(() => storedState(NO_BALLOT, []));
  const withStates = (cluster: Cluster): Cluster => ({
    ...cluster,
    acceptors: cluster.acceptors.map(({ history }, index) => ({ history, state: states[index] })),
  });
  const start = withStates(playback.clusterAt(0));
  const recordedSteps: ExecutedStep[] = [];
  const stepCounts = [0];
  for (const [index, { event }] of trace.events.entries()) {
    const cluster = playback.clusterAt(index + 1);
    const acceptor = acceptors.indexOf(event.at);
    if (acceptor >= 0)
      states[acceptor] = stateAfter(
        event,
        compiledTrace,
        states[acceptor]!,
        cluster.acceptors[acceptor]!.history,
      );
    const after = withStates(cluster);
    const before = recordedSteps.at(-1)?.after ?? start;
    const steps = stepsOf(event, compiledTrace, leaders, before, after);
    if (steps === null) return null;
    stepCounts.push(recordedSteps.push(...steps));
  }
  const bounds = { acceptors: acceptors.length, ballots, values: protocol.values };
  const config = configFromOrigin({
    title: trace.file,
    start,
    decided: [],
    bounds,
    quorums,
    displayNames: listDisplayNames(bounds, { ...names, ballot: playback.names.ballot }, labelValue),
    leaders: leaders.map((leader) => leaderIdOf(leader, acceptors)),
    ballotOwners: owners.map((owner) => leaders.indexOf(owner)),
  });
  return { run: recordedRun(config, recordedSteps), stepCounts };
}
