/**
 * Voting and Consensus as first-order systems, for any number of acceptors, ballots and values,
 * with the refinement mappings between the levels. They mirror the files in `model/refinement`.
 */

import { hasVote, maxBal } from '../../../model/history.js';
import { chosenValues } from '../../../model/learner.js';
import { messageHistoryOf } from '../../../model/synod.js';
import {
  acceptor,
  applyUpdates,
  all,
  and,
  ballot,
  below,
  equal,
  implies,
  NONE,
  not,
  or,
  some,
  value,
  type Formula,
  type Term,
} from '../formula/formula.js';
import { chosen, quorumAxiom, safeAt, type QuorumRule } from './invariant.js';
import { a, b, c, q, v } from './parts.js';
import { barred, member1, quiet, RELATIONS, reported, voted } from './relations.js';
import { type Clause, type Move, type Refinement, type System, relation } from './system.js';

const [A, X] = [acceptor('A'), acceptor('X')];
const [B, C, D, E] = [ballot('B'), ballot('C'), ballot('D'), ballot('E')];
const [V, W] = [value('V'), value('W')];

const isChosen = relation('isChosen');

const choose: Move = {
  name: 'choose',
  kind: 'choose',
  parameters: [v],
  guard: { 'nothing-chosen-yet': all([W], not(isChosen(W))) },
  updates: { isChosen: (x) => equal(x, v) },
};

const atMostOne = (predicate: (v: Term) => Formula): Clause => ({
  name: 'AtMostOneChosen',
  sentence: 'At most one value is chosen.',
  formula: all([V, W], implies(and(predicate(V), predicate(W)), equal(V, W))),
});

const CONSENSUS: System = {
  id: 'Consensus',
  relations: {
    isChosen: {
      sorts: ['value'],
      isInitiallyTrue: false,
      holdsInCluster: (cluster, [x], protocol) =>
        chosenValues(messageHistoryOf(protocol, cluster)).includes(x!),
    },
  },
  axioms: [],
  moves: [choose],
  clauses: [atMostOne(isChosen)],
  goals: [],
};

/** passed(a, b) means that acceptor a has moved past ballot b, that is, b < maxBal[a]. */
const hasPassedBallot = relation('passed');

/**
 * someVoted(b, v) means that some acceptor voted for v in b. The VotesSafe clause uses this
 * relation instead of quantifying over the voter. That quantifier would take the proof outside the
 * decidable fragment of first-order logic.
 */
const someVoted = relation('someVoted');

/**
 * The update that sets maxBal[a] to b, expressed as the new value of the relation passed(x, y),
 * which means y < maxBal[x].
 */
const raiseMaxBal = (x: Term, y: Term): Formula =>
  or(and(equal(x, a), below(y, b)), and(not(equal(x, a)), hasPassedBallot(x, y)));

const increaseMaxBal: Move = {
  name: 'increaseMaxBal',
  kind: 'increaseMaxBal',
  parameters: [a, b],
  guard: { 'ballot-above-max-ballot': some([E], and(below(E, b), not(hasPassedBallot(a, E)))) },
  updates: { passed: raiseMaxBal },
};

/**
 * ShowsSafeAt(q, b, v) of Voting.tla. The ballot c of the highest earlier vote is a parameter here,
 * instead of being existentially quantified.
 */
const showsSafeAt = and(
  below(c, b),
  all([A, E], implies(and(member1(A, q), below(E, b)), hasPassedBallot(A, E))),
  or(equal(c, NONE), some([A], and(member1(A, q), voted(A, c, v)))),
  all([A, D, W], implies(and(member1(A, q), below(c, D), below(D, b)), not(voted(A, D, W)))),
);

const voteFor: Move = {
  name: 'voteFor',
  kind: 'voteFor',
  parameters: [a, b, v, q, c],
  guard: {
    'ballot-not-below-max-ballot': not(hasPassedBallot(a, b)),
    'no-vote-in-ballot': all([W], not(voted(a, b, W))),
    'no-other-value-in-ballot': all(
      [A, W],
      implies(and(not(equal(A, a)), voted(A, b, W)), equal(W, v)),
    ),
    'some-quorum-shows-it-safe': showsSafeAt,
  },
  updates: {
    passed: raiseMaxBal,
    voted: (x, y, z) => or(voted(x, y, z), and(equal(x, a), equal(y, b), equal(z, v))),
    someVoted: (x, y) => or(someVoted(x, y), and(equal(x, b), equal(y, v))),
  },
};

const VOTING_CLAUSES: readonly Clause[] = [
  {
    name: 'VoteHasBallot',
    sentence: 'Every vote has a ballot.',
    formula: all([V], not(someVoted(NONE, V))),
  },
  {
    name: 'MaxBallotIsOneBallot',
    sentence: 'An acceptor that has passed a ballot has also passed all lower ballots.',
    formula: all(
      [A, B, C],
      implies(and(hasPassedBallot(A, B), below(C, B)), hasPassedBallot(A, C)),
    ),
  },
  {
    name: 'SomebodyVoted',
    sentence: 'The helper relation records every vote of every acceptor.',
    formula: and(
      all([A, B, V], implies(voted(A, B, V), someVoted(B, V))),
      all([B, V], implies(someVoted(B, V), some([X], voted(X, B, V)))),
    ),
  },
  {
    name: 'OneValuePerBallot',
    sentence: 'All votes of a ballot are for the same value.',
    formula: all([B, V, W], implies(and(someVoted(B, V), someVoted(B, W)), equal(V, W))),
  },
  {
    name: 'VotesSafe',
    sentence: 'Every vote is for a safe value.',
    formula: all(
      [B, V],
      implies(someVoted(B, V), applyUpdates(safeAt(B, V), { left: hasPassedBallot })),
    ),
  },
];

const AT_MOST_ONE_CHOSEN = atMostOne(chosen);

/**
 * Creates the Voting system, which refines Consensus: a vote that completes a quorum chooses a
 * value.
 */
export const votingWith = (rule: QuorumRule): System => ({
  id: 'Voting',
  relations: {
    voted: RELATIONS.voted!,
    passed: {
      sorts: ['acceptor', 'ballot'],
      isInitiallyTrue: false,
      holdsInCluster: (cluster, [x, y]) => maxBal(cluster.acceptors[x!]!.history) > y!,
    },
    someVoted: {
      sorts: ['ballot', 'value'],
      isInitiallyTrue: false,
      holdsInCluster: ({ acceptors }, [x, y]) =>
        acceptors.some(({ history }) => hasVote(history, { ballot: x!, value: y! })),
    },
  },
  axioms: [quorumAxiom(rule)],
  moves: [increaseMaxBal, voteFor],
  clauses: VOTING_CLAUSES,
  goals: [AT_MOST_ONE_CHOSEN],
  refinement: {
    abstractSystem: CONSENSUS,
    relationMapping: { isChosen: chosen },
    abstractMoveByKind: { voteFor: choose },
    assumedClauses: [AT_MOST_ONE_CHOSEN],
  },
});

/**
 * The refinement mapping from Synod (Paxos) to Voting, in which maxBal is the acceptor's stored
 * promise. Voting requires evidence that a value is safe; that evidence is the leader's phase 1
 * quorum and the highest vote that the quorum reported.
 */
export const refinesVoting = (rule: QuorumRule): Refinement => ({
  abstractSystem: votingWith(rule),
  relationMapping: { voted, passed: barred, someVoted: (x, y) => some([X], voted(X, x, y)) },
  abstractMoveByKind: { promise: increaseMaxBal, vote: voteFor },
  witness: {
    parameters: [b, v, q, c],
    establishingMoveKind: 'accept',
    formula: and(
      below(c, b),
      all([A], implies(member1(A, q), quiet(A, b, c))),
      or(equal(c, NONE), some([A], and(member1(A, q), reported(A, b, c, v)))),
    ),
  },
});

/**
 * An invariant clause that only the refinement proof needs. Safety does not depend on it: acceptor
 * variants that promise an equal or lower ballot violate the clause and are still safe.
 */
export const REPORT_IS_LOWER: Clause = {
  name: 'ReportIsLower',
  sentence: 'A promise reports only a vote from a lower ballot.',
  formula: all([A, B, C, V], implies(reported(A, B, C, V), below(C, B))),
};
