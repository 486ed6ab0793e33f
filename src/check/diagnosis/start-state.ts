/**
 * The cluster state just after a rule violation, from which the model checker searches for a
 * disagreement, and functions that shrink that state.
 */

import type { AcceptorState } from '../../../model/acceptor.js';
import { distinct } from '../../../model/learner.js';
import {
  type AcceptorSet,
  includesQuorum,
  membersOf,
  quorumsIn,
  setOf,
  setsOfSize,
  sizeOf,
} from '../../../model/quorum.js';
import type { Cluster } from '../../../model/synod.js';
import type { Ballot, Value } from '../../../model/types.js';
import type { Limits } from '../evidence/limits.js';
import type { CompiledTrace } from '../rules/compile.js';

export interface ImpactSearchLimits {
  /**
   * A deadline test that the search polls. If it returns true, the search stops and reports the
   * safety impact as unknown.
   */
  readonly isLate?: (() => boolean) | undefined;
  /** The state limit of one search. It overrides `impact-states`. */
  readonly maxStates?: number | undefined;
  readonly limits?: Limits | undefined;
}

export interface StartState {
  readonly cluster: Cluster;
  readonly decided: readonly Value[];
  /** Values that no client is known to have requested. */
  readonly unrequestedValues?: readonly Value[];
  readonly limits?: ImpactSearchLimits;
}

/** Returns the ballots and values that occur in the start state, ascending. */
export function usedBallotsAndValues({ cluster, decided }: StartState): {
  readonly ballots: Ballot[];
  readonly values: Value[];
} {
  const acceptors = cluster.acceptors.map(({ state, history }) => ({
    ...(state as AcceptorState),
    history,
  }));
  const votes = [
    ...cluster.accepts,
    ...acceptors.flatMap(({ vote, history }) => [
      ...history.votes,
      ...history.promises.flatMap((promise) => promise.vote ?? []),
      ...(vote === null ? [] : [vote]),
    ]),
  ];
  const promisedBallots = acceptors.flatMap((acceptor) => [
    acceptor.promised,
    ...acceptor.history.promises.map(({ ballot }) => ballot),
  ]);
  return {
    ballots: distinct(
      [...cluster.prepares, ...promisedBallots, ...votes.map(({ ballot }) => ballot)].filter(
        (ballot) => ballot > 0,
      ),
    ),
    values: distinct([...decided, ...votes.map(({ value }) => value)]),
  };
}

/**
 * Returns the lowest ballot that any acceptor currently promises. No acceptor can vote below it.
 */
export const lowestPromise = ({ cluster }: StartState): Ballot =>
  Math.min(...cluster.acceptors.map(({ state }) => (state as AcceptorState).promised));

/**
 * Returns the ballot whose leader has proposed without phase 1 because it is the lowest, or 0. The
 * trace was checked on that assumption, so a continuation must not add a lower ballot.
 */
export function ballotWithoutPhase1(
  { needsPhase1, isComplete, quorums }: CompiledTrace,
  { cluster: { accepts, acceptors } }: StartState,
): Ballot {
  const ballot = accepts.find((accept) => !needsPhase1(accept.ballot))?.ballot;
  if (ballot === undefined || !isComplete('promise')) return 0;
  const promisers = acceptors.flatMap(({ history }, acceptor) =>
    history.promises.some((promise) => promise.ballot === ballot) ? acceptor : [],
  );
  return includesQuorum(quorumsIn(quorums, ballot).phase1, setOf(promisers)) ? 0 : ballot;
}

/** Returns the ballots in which an acceptor has cast, reported or recovered a vote. */
const votedBallots = ({ cluster }: StartState): Set<Ballot> =>
  new Set(
    cluster.acceptors.flatMap(({ state, history }) =>
      [
        ...history.votes,
        ...history.promises.map(({ vote }) => vote),
        (state as AcceptorState).vote,
      ].flatMap((vote) => (vote === null ? [] : [vote.ballot])),
    ),
  );

/** Returns the state with only the prepares, promises and proposals of the selected ballots. */
const filterBallots = (
  { cluster, ...otherFields }: StartState,
  shouldKeep: (ballot: Ballot) => boolean,
): StartState => ({
  ...otherFields,
  cluster: {
    ...cluster,
    prepares: cluster.prepares.filter(shouldKeep),
    accepts: cluster.accepts.filter(({ ballot }) => shouldKeep(ballot)),
    acceptors: cluster.acceptors.map(({ state, history }) => ({
      state,
      history: {
        ...history,
        promises: history.promises.filter(({ ballot }) => shouldKeep(ballot)),
      },
    })),
  },
});

/**
 * Drops the ballots that have no votes and can never receive one, because such ballots cannot
 * affect the search's outcome.
 */
function withoutDeadBallots(startState: StartState): StartState {
  const [floor, votes] = [lowestPromise(startState), votedBallots(startState)];
  return filterBallots(startState, (ballot) => ballot >= floor || votes.has(ballot));
}

/**
 * Keeps only the ballots that have a proposal or a vote, or that are some acceptor's current
 * promise. The reduced state allows a subset of the original runs.
 */
export function withActiveBallotsOnly(startState: StartState): StartState {
  const activeBallots = new Set([
    ...votedBallots(startState),
    ...startState.cluster.accepts.map(({ ballot }) => ballot),
    ...startState.cluster.acceptors.map(({ state }) => (state as AcceptorState).promised),
  ]);
  return filterBallots(startState, (ballot) => activeBallots.has(ballot));
}

/** Removes the acceptors that belong to no quorum, because no correct leader uses their replies. */
function withoutNonVotingAcceptors(compiledTrace: CompiledTrace): CompiledTrace {
  const { quorums, acceptors, names } = compiledTrace;
  const quorumMembers = membersOf(
    [...quorums.phase1, ...quorums.phase2].reduce((union, set) => union | set, 0),
  );
  if (quorumMembers.length === acceptors.length || quorums.fast !== undefined) return compiledTrace;
  const renumberMembers = (sets: readonly AcceptorSet[]): AcceptorSet[] =>
    sets.map((set) => setOf(membersOf(set).map((member) => quorumMembers.indexOf(member))));
  const [phase1, phase2] = [renumberMembers(quorums.phase1), renumberMembers(quorums.phase2)];
  const areAllOfOneSize = (sets: readonly AcceptorSet[]): boolean =>
    sets.length === setsOfSize(quorumMembers.length, sizeOf(sets[0]!)).length &&
    sets.every((set) => sizeOf(set) === sizeOf(sets[0]!));
  return {
    ...compiledTrace,
    acceptors: quorumMembers.map((index) => acceptors[index]!),
    quorums: {
      ...quorums,
      acceptors: quorumMembers.length,
      phase1,
      phase2,
      symmetric: areAllOfOneSize(phase1) && areAllOfOneSize(phase2),
    },
    names: { ...names, acceptor: (index) => names.acceptor(quorumMembers[index] ?? index) },
  };
}

/** Removes the acceptors and ballots that cannot affect the outcome. */
export function withoutIrrelevantParts(
  originalTrace: CompiledTrace,
  { cluster, ...otherFields }: StartState,
): { readonly compiledTrace: CompiledTrace; readonly reducedState: StartState } {
  const compiledTrace = withoutNonVotingAcceptors(originalTrace);
  return {
    compiledTrace,
    reducedState: withoutDeadBallots({
      ...otherFields,
      cluster: {
        ...cluster,
        acceptors: compiledTrace.acceptors.map(
          (id) => cluster.acceptors[originalTrace.acceptors.indexOf(id)]!,
        ),
      },
    }),
  };
}
