/**
 * The catalogue of single-decree mutants from docs/reference/bugs.md, and of the safe variants that must
 * never be reported as unsafe.
 */

import { type AcceptorState, mayPromise, referenceAcceptor } from '../acceptor.js';
import { isFinished } from '../draft.js';
import { NO_BALLOT } from '../types.js';
import { ACCEPTOR_MUTANTS, DURABILITY_MUTANTS } from './acceptor-mutants.js';
import {
  LEADER_MUTANTS,
  LEARNER_MUTANTS,
  LOWEST_BALLOT_WITHOUT_PHASE1,
  QUORUM_MUTANTS,
} from './leader-mutants.js';
import { type Mutant, acceptorWith } from './mutant.js';

const highestBallotOf = ({ promised, vote }: AcceptorState): number =>
  Math.max(promised, vote?.ballot ?? NO_BALLOT);

const H1 = acceptorWith({
  mayVote: {
    'ballot-not-below-both': {
      formula: 'b >= max(promised, voted)',
      holds: ({ state, ballot }) => ballot >= highestBallotOf(state),
      numbers: ({ state, ballot }) => `${ballot} >= ${highestBallotOf(state)}`,
    },
  },
  vote: (state, vote) => ({ ...state, vote }),
});

export const mayPromiseAgain: typeof mayPromise = {
  'ballot-not-below-promise': {
    ...mayPromise['ballot-above-promise']!,
    formula: 'b >= promised[a]',
    holds: ({ state, ballot }) => ballot >= state.promised,
  },
};

const H3 = acceptorWith({ mayPromise: mayPromiseAgain });

const H4 = acceptorWith({
  mayPromise: {},
  promise: (state, ballot) => ({ ...state, promised: Math.max(state.promised, ballot) }),
});

const H8 = acceptorWith({
  mayVote: {
    'ballot-is-promised': {
      formula: 'b = promised[a]',
      holds: ({ state, ballot }) => ballot === state.promised,
      numbers: ({ state, ballot }) => `${ballot} = ${state.promised}`,
    },
  },
});

const H11 = acceptorWith({
  vote: (state, vote) => ({
    ...state,
    vote: vote.ballot > (state.vote?.ballot ?? NO_BALLOT) ? vote : state.vote,
  }),
});

const safeVariant = (id: string, title: string, parts: Partial<Mutant>): Mutant => ({
  id,
  role: 'legitimate',
  title,
  breaks: 'nothing',
  ...parts,
});

export const LEGITIMATE_VARIANTS: readonly Mutant[] = [
  safeVariant(
    'H1',
    'the acceptor compares with max(promised, voted) and never ' +
      'raises its promise when it votes',
    {
      machine: () => H1,
    },
  ),
  safeVariant('H3', 'the acceptor promises the same ballot again; each ballot has one owner', {
    machine: () => H3,
  }),
  safeVariant('H4', 'the acceptor promises a lower ballot but reports its highest vote', {
    machine: () => H4,
  }),
  safeVariant('H6', 'the leader skips phase 1 in the lowest ballot', {
    leader: LOWEST_BALLOT_WITHOUT_PHASE1,
  }),
  safeVariant('H8', 'the acceptor votes only in the exact ballot that it promised', {
    machine: () => H8,
  }),
  safeVariant('H9', 'the same value is chosen in several ballots', {
    machine: () => referenceAcceptor,
  }),
  safeVariant(
    'H11',
    'the acceptor may vote below its highest vote, but keeps that ' +
      'vote and never raises its promise when it votes',
    {
      machine: () => H11,
    },
  ),
];

const ALL_WITH_DRAFTS: readonly Mutant[] = [
  ...ACCEPTOR_MUTANTS,
  ...LEADER_MUTANTS,
  ...QUORUM_MUTANTS,
  ...LEARNER_MUTANTS,
  ...DURABILITY_MUTANTS,
  ...LEGITIMATE_VARIANTS,
];

export const MUTANTS: readonly Mutant[] = ALL_WITH_DRAFTS.filter(isFinished);

/** Finds a single-decree mutant by id, including drafts. */
export const mutantNamed = (id: string): Mutant | undefined =>
  ALL_WITH_DRAFTS.find((mutant) => mutant.id === id);
