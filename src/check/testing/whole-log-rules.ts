/**
 * The rules of spec/whole-logs.md in their Raft variant (`"stamp": "entry"`), as the brute-force
 * test oracle applies them.
 */

import type { OracleBlindSpots, Progress } from './blind-spots.js';
import type { CompletionRules } from './completion-search.js';
import { type Entries, ballotEnds, endOf, isAhead, isPrefix } from './entries.js';
import {
  type GeneratedLog,
  type LogEnd,
  type LogEvent,
  type NodeId,
  BALLOTS,
  MAJORITY,
  NODES,
  recoveredPromise,
} from './log.js';

type ByBallot<T> = Readonly<Partial<Record<number, T>>>;

interface NodeState {
  readonly promised: number;
  readonly entries: Entries;
  readonly promises: ByBallot<{ readonly to: NodeId; readonly last: LogEnd }>;
  /**
   * For each ballot, the length of the longest log that the node voted for. Only logs that end with
   * an entry of that ballot are included.
   */
  readonly votes: ByBallot<number>;
}

export interface WholeLogState {
  readonly leaders: ByBallot<{ readonly node: NodeId; readonly entries: Entries }>;
  readonly nodes: Readonly<Record<NodeId, NodeState>>;
}

type State = WholeLogState;

const NEW_NODE: NodeState = { promised: 0, entries: [], promises: {}, votes: {} };

const withNode = (state: State, node: NodeId, changes: Partial<NodeState>): State => ({
  ...state,
  nodes: { ...state.nodes, [node]: { ...state.nodes[node], ...changes } },
});

const isAbsentOrEqual = (loggedValue: unknown, actualValue: unknown): boolean =>
  loggedValue === undefined || JSON.stringify(loggedValue) === JSON.stringify(actualValue);

function promise(state: State, node: NodeId, ballot: number, to: NodeId): State[] {
  const { promised, promises, entries } = state.nodes[node];
  if (ballot < promised || (promises[ballot]?.to ?? to) !== to) return [];
  const updatedPromises = { ...promises, [ballot]: { to, last: endOf(entries) } };
  return [withNode(state, node, { promised: ballot, promises: updatedPromises })];
}

function isElected({ nodes }: State, leader: NodeId, ballot: number): boolean {
  const supporters = Object.values(nodes).filter(({ promises }) => {
    const sentPromise = promises[ballot];
    return sentPromise?.to === leader && !isAhead(sentPromise.last, endOf(nodes[leader].entries));
  });
  return supporters.length >= MAJORITY;
}

function vote(state: State, node: NodeId, ballot: number, upto: number): State[] {
  const nodeState = state.nodes[node];
  const proposedEntries = state.leaders[ballot]?.entries.slice(0, upto);
  if (ballot < nodeState.promised || proposedEntries?.length !== upto) return [];
  const countsAsVote = proposedEntries.at(-1) === ballot && upto > (nodeState.votes[ballot] ?? 0);
  return [
    withNode(state, node, {
      promised: ballot,
      entries: isPrefix(proposedEntries, nodeState.entries) ? nodeState.entries : proposedEntries,
      votes: countsAsVote ? { ...nodeState.votes, [ballot]: upto } : nodeState.votes,
    }),
  ];
}

const isChosen = ({ nodes }: State, ballot: number, upto: number): boolean =>
  Object.values(nodes).filter(({ votes }) => (votes[ballot] ?? 0) >= upto).length >= MAJORITY;

const isDecidable = (state: State, node: NodeId, upto: number): boolean =>
  BALLOTS.some(
    (ballot) =>
      isChosen(state, ballot, upto) &&
      isPrefix(state.nodes[node].entries.slice(0, upto), state.leaders[ballot]!.entries),
  );

export class WholeLogRules implements CompletionRules<State> {
  readonly initial: State = { leaders: {}, nodes: { n1: NEW_NODE, n2: NEW_NODE, n3: NEW_NODE } };
  /** All lengths from 0 to that of the longest log that an event mentions. */
  private readonly lengths: readonly number[];

  constructor(
    private readonly log: GeneratedLog,
    private readonly blindSpots: OracleBlindSpots,
  ) {
    const mentionedLengths = log.events.map(
      ({ upto, last, log: ends }) => upto ?? (last ?? ends?.at(-1))?.[1],
    );
    const maxLength = Math.max(0, ...mentionedLengths.map((length) => length ?? 0));
    this.lengths = Array.from({ length: maxLength + 1 }, (_, length) => length);
  }

  applyLogged(state: State, event: LogEvent): State[] {
    const { at, ballot = 0, upto = 0 } = event;
    const nodeState = state.nodes[at];
    switch (event.kind) {
      case 'promise':
        return isAbsentOrEqual(event.last, endOf(nodeState.entries))
          ? promise(state, at, ballot, event.to!)
          : [];
      case 'accept':
        return this.propose(state, at, ballot, upto);
      case 'accepted':
        return vote(state, at, ballot, upto);
      case 'chosen': {
        // A leader's `chosen` event also counts as its own vote.
        const statesWithOwnVote =
          state.leaders[ballot]?.node === at ? vote(state, at, ballot, upto) : [];
        return [statesWithOwnVote[0] ?? state].filter((nextState) =>
          isChosen(nextState, ballot, upto),
        );
      }
      case 'decided':
        return isDecidable(state, at, upto) ? [state] : [];
      case 'restart': {
        const promised = recoveredPromise(event) ?? nodeState.promised;
        const keepsLog = isAbsentOrEqual(event.log, ballotEnds(nodeState.entries));
        return keepsLog && promised >= nodeState.promised
          ? [withNode(state, at, { promised })]
          : [];
      }
      case 'prepare':
      case 'crash':
      case 'lost':
        return [state];
    }
  }

  applyUnlogged(state: State, progress: Progress): State[] {
    return NODES.flatMap((node) =>
      BALLOTS.flatMap((ballot) => [...this.unloggedSteps(state, progress, node, ballot)].flat()),
    );
  }

  /**
   * Yields the states after each unlogged step that a node could take. The simulator sends each
   * promise and proposal only once, so an unlogged step never repeats a logged one of those kinds.
   */
  private *unloggedSteps(
    state: State,
    progress: Progress,
    node: NodeId,
    ballot: number,
  ): Generator<State[]> {
    const { blindSpots } = this;
    const loggedEvents = this.log.events.filter((event) => event.ballot === ballot);
    const accepts = loggedEvents.filter(({ kind }) => kind === 'accept');
    const candidates = NODES.filter((candidate) => accepts.every(({ at }) => at === candidate));
    const hasPromised = loggedEvents.some(({ kind, at }) => kind === 'promise' && at === node);

    const isElectionOpen = state.leaders[ballot] === undefined;
    if (isElectionOpen && !hasPromised && blindSpots.canBeUnlogged(node, 'promise', progress))
      for (const leader of candidates) yield promise(state, node, ballot, leader);
    if (candidates.includes(node) && blindSpots.canBeUnlogged(node, 'accept', progress))
      for (const upto of this.lengths)
        if (!accepts.some((accept) => accept.upto === upto))
          yield this.propose(state, node, ballot, upto);
    if (blindSpots.canBeUnlogged(node, 'accepted', progress))
      for (const upto of this.lengths.slice(1)) yield vote(state, node, ballot, upto);
  }

  private propose(state: State, node: NodeId, ballot: number, upto: number): State[] {
    const leader = state.leaders[ballot];
    const ownEntries = state.nodes[node].entries;
    if ((leader?.node ?? node) !== node || upto < ownEntries.length) return [];
    if (ballot < state.nodes[node].promised) return [];
    // A leader's first `accept` counts as its own promise.
    const electedStates =
      leader === undefined
        ? promise(state, node, ballot, node).filter((nextState) =>
            isElected(nextState, node, ballot),
          )
        : [state];
    const entries = [...ownEntries, ...Array<number>(upto - ownEntries.length).fill(ballot)];
    return electedStates.map((nextState) => ({
      ...withNode(nextState, node, { entries }),
      leaders: { ...nextState.leaders, [ballot]: { node, entries } },
    }));
  }
}
