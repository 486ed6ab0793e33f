/**
 * The inductive invariant of Paxos and the safety properties that it implies. The invariant has two
 * groups of clauses. The clauses about messages prove safety for any acceptor that satisfies them.
 * The clauses about acceptor variables show that the reference acceptor does satisfy them.
 */

import {
  acceptor,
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
  term,
  value,
  type Formula,
  type Term,
} from '../formula/formula.js';
import {
  barred,
  left,
  member1,
  member2,
  never,
  promised,
  proposed,
  quiet,
  reported,
  stored,
  voted,
} from './relations.js';
import type { Clause } from './system.js';

const A = acceptor('A');
const [B, C, D] = [ballot('B'), ballot('C'), ballot('D')];
const [V, W] = [value('V'), value('W')];
const Q = term('Q', 'quorum1');
const R = term('R', 'quorum2');

/**
 * SafeAt(b, v): no value other than v can be chosen in a ballot below b. For each lower ballot and
 * other value, every phase 2 quorum has a member that promised a higher ballot without casting that
 * vote.
 *
 * The executable model states SafeAt with a phase 1 quorum instead. That form has a cycle of
 * quantifier alternations between quorums and values, which puts it outside the decidable logic
 * EPR.
 */
export const safeAt = (b: Term, v: Term): Formula =>
  all(
    [C, W, R],
    implies(
      and(not(equal(C, NONE)), below(C, b), not(equal(W, v))),
      some([A], and(member2(A, R), left(A, C), not(voted(A, C, W)))),
    ),
  );

export const MESSAGE_CLAUSES: readonly Clause[] = [
  {
    name: 'ProposalHasBallot',
    property: 'TypeOK',
    sentence: 'Every proposal has a ballot.',
    formula: all([V], not(proposed(NONE, V))),
  },
  {
    name: 'OneProposalPerBallot',
    property: 'OneValuePerBallot',
    sentence: 'At most one value is proposed in each ballot.',
    formula: all([B, V, W], implies(and(proposed(B, V), proposed(B, W)), equal(V, W))),
  },
  {
    name: 'VoteHasProposal',
    property: 'VoteHasProposal',
    sentence: 'Every vote is for a value that the leader of its ballot proposed.',
    formula: all([A, B, V], implies(voted(A, B, V), proposed(B, V))),
  },
  {
    name: 'SafeAt',
    property: 'SafeAt',
    sentence:
      'Every proposal is safe: for each lower ballot, every phase 2 quorum has a member ' +
      'that promised a higher ballot without voting there for another value.',
    formula: all([B, V], implies(proposed(B, V), safeAt(B, V))),
  },
  {
    name: 'PromiseLeaves',
    property: 'PromiseKept',
    sentence: 'An acceptor that promised a ballot has abandoned all lower ballots.',
    formula: all([A, B, C], implies(and(promised(A, B), below(C, B)), left(A, C))),
  },
  {
    name: 'ReportIsPromise',
    property: 'PromiseReportsHighestVote',
    sentence: 'An acceptor reports a vote to a ballot only if it promised that ballot.',
    formula: all([A, B, C], implies(quiet(A, B, C), promised(A, B))),
  },
  {
    name: 'NoVoteAboveReport',
    property: 'PromiseReportsHighestVote',
    sentence:
      'An acceptor cast no vote between the vote that it reported and the ballot that it promised.',
    formula: all(
      [A, B, C, D, V],
      implies(and(quiet(A, B, C), below(C, D), below(D, B)), not(voted(A, D, V))),
    ),
  },
  {
    name: 'ReportWasCast',
    property: 'PromiseReportsHighestVote',
    sentence: 'The vote that a promise reports was cast.',
    formula: all([A, B, C, V], implies(reported(A, B, C, V), voted(A, C, V))),
  },
];

/** The clauses that relate the reference acceptor's variables to the messages it sent. */
export const ACCEPTOR_CLAUSES: readonly Clause[] = [
  {
    name: 'PromiseStored',
    property: 'PromiseKept',
    sentence: 'The stored promise is at least as high as every promise that the acceptor sent.',
    formula: all([A, B], implies(left(A, B), barred(A, B))),
  },
  {
    name: 'PromiseIsOneBallot',
    property: 'PromiseKept',
    sentence: 'If the stored promise rejects a ballot, it also rejects all lower ballots.',
    formula: all([A, B, C], implies(and(barred(A, B), below(C, B)), barred(A, C))),
  },
  {
    name: 'VoteRaisesPromise',
    property: 'PromiseReportsHighestVote',
    sentence: 'The stored promise is at least as high as every vote that the acceptor cast.',
    formula: all([A, B, C, V], implies(and(voted(A, B, V), below(C, B)), barred(A, C))),
  },
  {
    name: 'NoVoteStored',
    property: 'PromiseReportsHighestVote',
    sentence: 'An acceptor that stores no vote has never voted.',
    formula: all([A, B, V], implies(never(A), not(voted(A, B, V)))),
  },
  {
    name: 'StoredWasCast',
    property: 'PromiseReportsHighestVote',
    sentence: 'An acceptor stores only a vote that it cast.',
    formula: all([A, B, V], implies(stored(A, B, V), voted(A, B, V))),
  },
  {
    name: 'StoredIsHighest',
    property: 'PromiseReportsHighestVote',
    sentence: 'An acceptor stores its highest vote.',
    formula: all([A, B, C, V, W], implies(and(stored(A, B, V), below(B, C)), not(voted(A, C, W)))),
  },
];

export const INVARIANT: readonly Clause[] = [...MESSAGE_CLAUSES, ...ACCEPTOR_CLAUSES];

/** ChosenAt(b, v): a quorum of phase 2 voted for v in b. */
export const chosenAt = (b: Term, v: Term): Formula =>
  some([R], all([A], implies(member2(A, R), voted(A, b, v))));

/** chosen of Voting.tla: v is chosen in some ballot. */
export const chosen = (v: Term): Formula => some([B], chosenAt(B, v));

/**
 * Builds condition P2, P2a or P2b of "Paxos Made Simple": if v is chosen in ballot b, then any
 * value chosen, voted for or proposed in a higher ballot is v.
 */
function higherHasValue(
  name: string,
  sentence: string,
  occursInBallot: (c: Term, w: Term) => Formula,
): Clause {
  return {
    name,
    property: name,
    sentence,
    formula: all(
      [B, C, V, W],
      implies(and(chosenAt(B, V), below(B, C), occursInBallot(C, W)), equal(V, W)),
    ),
  };
}

const PAPER_GOALS: readonly Clause[] = [
  higherHasValue('P2', 'Once a value is chosen, higher ballots choose only that value.', chosenAt),
  higherHasValue(
    'P2a',
    'Once a value is chosen, every vote in a higher ballot is for that value.',
    (c, w) => some([acceptor('E')], voted(acceptor('E'), c, w)),
  ),
  higherHasValue(
    'P2b',
    'Once a value is chosen, every higher ballot proposes that value.',
    proposed,
  ),
];

/**
 * Returns the safety properties to prove, for a learner whose decisions are defined by `decides`. A
 * chosen value always counts as decided.
 */
export function goalsFor(decides: (v: Term) => Formula): readonly Clause[] {
  const isChosenOrDecided = (v: Term): Formula => or(chosen(v), decides(v));
  return [
    {
      name: 'OneValuePerBallot',
      property: 'OneValuePerBallot',
      sentence: 'All votes of a ballot are for the same value.',
      formula: all(
        [A, B, V, W],
        implies(
          and(voted(A, B, V), some([acceptor('E')], voted(acceptor('E'), B, W))),
          equal(V, W),
        ),
      ),
    },
    {
      name: 'VotesSafe',
      property: 'VotesSafe',
      sentence: 'Every vote is for a safe value.',
      formula: all([acceptor('E'), B, V], implies(voted(acceptor('E'), B, V), safeAt(B, V))),
    },
    {
      name: 'DecidedIsChosen',
      property: 'DecidedIsChosen',
      sentence: 'A learner decides only a chosen value.',
      formula: all([V], implies(decides(V), chosen(V))),
    },
    {
      name: 'Validity',
      property: 'Validity',
      sentence: 'Every chosen or decided value was proposed.',
      formula: all([V], implies(isChosenOrDecided(V), some([B], proposed(B, V)))),
    },
    ...PAPER_GOALS,
    {
      name: 'Agreement',
      property: 'Agreement',
      sentence: 'No two different values are chosen or decided.',
      formula: all([V, W], implies(and(isChosenOrDecided(V), isChosenOrDecided(W)), equal(V, W))),
    },
  ];
}

const QUORUMS_INTERSECT: Clause = {
  name: 'QuorumsIntersect',
  property: 'QuorumsIntersect',
  sentence: 'Every phase 1 quorum intersects every phase 2 quorum.',
  formula: all([Q, R], some([A], and(member1(A, Q), member2(A, R)))),
};

const QUORUMS_NOT_EMPTY: Clause = {
  name: 'QuorumsNotEmpty',
  sentence: 'No quorum is empty.',
  formula: and(all([Q], some([A], member1(A, Q))), all([R], some([A], member2(A, R)))),
};

/**
 * The assumption about quorums. With `majority` and `flexible`, quorums of the two phases
 * intersect; with `any`, they are merely non-empty.
 */
export type QuorumRule = 'majority' | 'flexible' | 'any';

export const quorumAxiom = (rule: QuorumRule): Clause =>
  rule === 'any' ? QUORUMS_NOT_EMPTY : QUORUMS_INTERSECT;
