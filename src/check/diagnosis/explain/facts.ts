/**
 * Extracts the facts that an explanation must account for: the logged votes, promises, proposals,
 * decisions and crashes.
 */
import type { AcceptorSet } from '../../../../model/quorum.js';
import { setOf } from '../../../../model/quorum.js';
import type { Ballot, PromiseMessage, Vote } from '../../../../model/types.js';
import type { TracedEvent } from '../../../trace/trace.js';
import type {
  AcceptEvent,
  RestartEvent,
  StateEvent,
  TraceEvent,
} from '../../../trace/wire/wire.js';
import type { CompiledTrace } from '../../rules/compile.js';
import { isUnknownVotesMarker } from '../../rules/hidden-votes.js';
import { translateDecision } from '../../rules/learner.js';
import { highestVoteAmong, isNoBallot, translateVotes } from '../../rules/symbol-table.js';

/** A logged promise. `at` is the index of its event among the events being explained. */
export interface LoggedPromise extends PromiseMessage {
  readonly at: number;
}

/**
 * The state that an acceptor logs in a `restart` or `state` event. A field is undefined if the
 * event omits it.
 */
export interface LoggedState {
  readonly at: number;
  readonly promised: Ballot | undefined;
  readonly highest: Ballot | undefined;
}

/** A vote that the trace logs or reports. */
export interface KnownVote extends Vote {
  /** The index of the first event that mentions the vote. */
  readonly firstMentionIndex: number;
  /** True if that event is the vote itself, and false if it only reports the vote. */
  readonly isCast: boolean;
}

export interface AcceptorFacts {
  readonly votes: Map<Ballot, KnownVote>;
  readonly promises: LoggedPromise[];
  readonly loggedStates: LoggedState[];
  /** The indices of the events at which the acceptor may have crashed with an unlogged vote. */
  readonly crashIndices: number[];
}

export interface LoggedProposal extends Vote {
  readonly at: number;
  readonly node: string;
  readonly usedQuorum: AcceptorSet | undefined;
}

export interface LoggedDecision extends ReturnType<typeof translateDecision> {
  readonly at: number;
}

export interface TraceFacts {
  readonly compiled: CompiledTrace;
  readonly lines: readonly TracedEvent[];
  readonly acceptors: readonly AcceptorFacts[];
  readonly proposals: readonly LoggedProposal[];
  readonly decisions: readonly LoggedDecision[];
  /**
   * Returns the direct predecessors of each event: the previous event in total order, or else the
   * node's previous event and the event's cause.
   */
  readonly predecessors: () => readonly (readonly number[])[];
  readonly hides: {
    readonly votes: boolean;
    readonly promises: boolean;
    readonly proposals: boolean;
  };
}

/** Extracts the facts from events that have no safety finding. */
export function extractFacts(compiled: CompiledTrace, lines: readonly TracedEvent[]): TraceFacts {
  const hasUnknownVotes = lines.some(({ event }) => isUnknownVotesMarker(event));
  const hides = (kind: TraceEvent['kind']): boolean =>
    !compiled.isComplete(kind) || (kind === 'accepted' && hasUnknownVotes);
  const acceptors = compiled.acceptors.map((): AcceptorFacts => ({
    votes: new Map(),
    promises: [],
    loggedStates: [],
    crashIndices: [],
  }));
  const [proposals, decisions]: [LoggedProposal[], LoggedDecision[]] = [[], []];
  const crashedNodes = new Set<string>();
  lines.forEach(({ event }, eventIndex) => {
    const acceptorFacts = acceptors[compiled.acceptors.indexOf(event.at)];
    if (acceptorFacts !== undefined)
      readAcceptorEvent(compiled, acceptorFacts, event, eventIndex, crashedNodes, hides('restart'));
    if (event.kind === 'accept') proposals.push(toLoggedProposal(compiled, event, eventIndex));
    decisions.push(
      ...decisionsIn(compiled, event).map((decision) => ({ ...decision, at: eventIndex })),
    );
  });
  return {
    compiled,
    lines,
    acceptors,
    proposals,
    decisions: withoutRepeats(compiled, lines, decisions),
    predecessors: () => computePredecessors(compiled, lines),
    hides: { votes: hides('accepted'), promises: hides('promise'), proposals: hides('accept') },
  };
}

const toLoggedProposal = (
  { rankOf, valueOf, acceptors }: CompiledTrace,
  { at: node, ballot, value, quorum }: AcceptEvent,
  eventIndex: number,
): LoggedProposal => ({
  ballot: rankOf(ballot),
  value: valueOf(value),
  at: eventIndex,
  node,
  usedQuorum: quorum === undefined ? undefined : setOf(quorum.map((id) => acceptors.indexOf(id))),
});

/** Returns the decisions that an event reports. */
function decisionsIn(
  compiled: CompiledTrace,
  event: TraceEvent,
): ReturnType<typeof translateDecision>[] {
  switch (event.kind) {
    case 'chosen':
    case 'decided':
      return [translateDecision(compiled, event)];
    case 'applied':
      return [translateDecision(compiled, { value: event.value })];
    case 'returned':
      return event.value === undefined ? [] : [translateDecision(compiled, { value: event.value })];
    case 'state':
      return (event.decided ?? []).map(({ value }) => translateDecision(compiled, { value }));
    default:
      return [];
  }
}

/**
 * Drops repeated decisions. A decision without a ballot or voters adds nothing after any earlier
 * decision.
 */
function withoutRepeats(
  { isInOrder }: CompiledTrace,
  lines: readonly TracedEvent[],
  decisions: readonly LoggedDecision[],
): LoggedDecision[] {
  const seenKeys = new Set<string>();
  return decisions.filter(({ at: eventIndex, ballot, counted }) => {
    const scope = isInOrder ? '' : lines[eventIndex]!.event.at;
    const keys = [scope, `${scope} ${ballot} ${counted}`];
    if (seenKeys.has(ballot === undefined && counted === undefined ? keys[0]! : keys[1]!))
      return false;
    for (const key of keys) seenKeys.add(key);
    return true;
  });
}

function readAcceptorEvent(
  compiled: CompiledTrace,
  acceptorFacts: AcceptorFacts,
  event: TraceEvent,
  eventIndex: number,
  crashedNodes: Set<string>,
  hidesRestarts: boolean,
): void {
  const recordVotes = (votes: readonly Vote[], isCast: boolean): void => {
    for (const vote of votes)
      if (!acceptorFacts.votes.has(vote.ballot))
        acceptorFacts.votes.set(vote.ballot, { ...vote, firstMentionIndex: eventIndex, isCast });
  };
  switch (event.kind) {
    case 'promise': {
      const votes = translateVotes(compiled, event.votes ?? []);
      acceptorFacts.promises.push({
        kind: 'promise',
        ballot: compiled.rankOf(event.ballot),
        vote: highestVoteAmong(votes),
        at: eventIndex,
      });
      recordVotes(votes, false);
      break;
    }
    case 'accepted':
      recordVotes(
        [{ ballot: compiled.rankOf(event.ballot), value: compiled.valueOf(event.value) }],
        true,
      );
      break;
    case 'crash':
      acceptorFacts.crashIndices.push(eventIndex);
      crashedNodes.add(event.at);
      break;
    case 'restart':
      // After a logged crash the restart is no further crash, unless an unlogged restart may lie
      // between them.
      if (!crashedNodes.has(event.at) || hidesRestarts) acceptorFacts.crashIndices.push(eventIndex);
      crashedNodes.delete(event.at);
      recordLoggedState(
        compiled,
        acceptorFacts,
        compiled.header.durable === 'none'
          ? { ...event, promised: event.promised ?? [], votes: event.votes ?? [] }
          : event,
        eventIndex,
        recordVotes,
      );
      break;
    case 'state':
      recordLoggedState(compiled, acceptorFacts, event, eventIndex, recordVotes);
      break;
    default:
      break;
  }
}

function recordLoggedState(
  compiled: CompiledTrace,
  acceptorFacts: AcceptorFacts,
  { promised, votes }: RestartEvent | StateEvent,
  eventIndex: number,
  recordVotes: (votes: readonly Vote[], isCast: boolean) => void,
): void {
  const loggedVotes = votes && translateVotes(compiled, votes);
  recordVotes(loggedVotes ?? [], false);
  acceptorFacts.loggedStates.push({
    at: eventIndex,
    promised:
      promised === undefined ? undefined : isNoBallot(promised) ? 0 : compiled.rankOf(promised),
    highest: loggedVotes && (highestVoteAmong(loggedVotes)?.ballot ?? 0),
  });
}

function computePredecessors(
  { isInOrder }: CompiledTrace,
  lines: readonly TracedEvent[],
): number[][] {
  if (isInOrder) return lines.map((_, eventIndex) => (eventIndex === 0 ? [] : [eventIndex - 1]));
  const eventsByNode = new Map<string, { readonly i: bigint; readonly at: number }[]>();
  // A reconstructed order may have been written without indices. Causes are then ignored.
  lines.forEach(
    ({ event: { at: node, i } }, eventIndex) =>
      i !== undefined && appendToGroup(eventsByNode, node, { i: BigInt(i), at: eventIndex }),
  );
  const lastIndexByNode = new Map<string, number>();
  return lines.map(({ event: { at: node, cause } }, eventIndex) => {
    // The cause may be an event of an ignored kind, so use the last event up to it. A cause that
    // comes later is dropped: no order satisfies all causes if this one does not.
    const causeIndex =
      cause &&
      eventsByNode
        .get(cause.at)
        ?.filter(({ i }) => i <= BigInt(cause.i))
        .at(-1)?.at;
    const predecessors = [lastIndexByNode.get(node), causeIndex].filter(
      (index) => index !== undefined && index < eventIndex,
    ) as number[];
    lastIndexByNode.set(node, eventIndex);
    return predecessors;
  });
}

function appendToGroup<T>(lists: Map<string, T[]>, key: string, item: T): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}
