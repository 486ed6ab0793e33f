/** What is asked of both: the bounds of spec/bugs.md, and every mutant in the smallest cluster that shows it. */
import { smallestBounds } from '../../../model/mutants/known-lengths.js';
import { MUTANTS } from '../../../model/mutants/mutants.js';
import type { Row } from './model.js';
import { replacedOperators } from './mutants.js';
import { logRows } from './log-rows.js';
import { registerRows } from './register-rows.js';

type Size = readonly [acceptors: number, ballots: number, values: number];

const SYNOD: readonly Size[] = [
  [1, 2, 1],
  [2, 2, 2],
  [2, 3, 2],
  [2, 4, 2],
  [3, 1, 2],
  [3, 2, 1],
  [3, 2, 2],
  [3, 2, 3],
  [3, 3, 1],
  [3, 3, 2],
  [3, 3, 3],
  [4, 2, 1],
  [4, 2, 2],
  [5, 2, 1],
];
const SYMMETRIC: readonly Size[] = [
  [3, 2, 2],
  [3, 3, 2],
  [3, 3, 3],
  [4, 3, 2],
  [5, 2, 2],
];
/** TLC finds some thousands of states a second. */
const LARGE: readonly Size[] = [
  [3, 4, 1],
  [3, 4, 2],
  [4, 3, 1],
  [4, 3, 2],
  [5, 2, 2],
  [5, 3, 1],
];
const LARGE_SYMMETRIC: readonly Size[] = [
  [3, 4, 2],
  [3, 5, 2],
  [4, 4, 2],
  [5, 3, 2],
  [7, 3, 2],
];
const TOO_LARGE = 'not asked: TLC would need far more than two minutes';
const VOTING: readonly Size[] = [
  [3, 2, 2],
  [3, 3, 1],
  [3, 3, 2],
  [4, 2, 2],
  [5, 2, 2],
  [4, 3, 2],
  [3, 4, 2],
];
const REFINED: readonly Size[] = [
  [2, 2, 2],
  [3, 2, 1],
];

const bounds = ([acceptors, ballots, values]: Size) => ({ acceptors, ballots, values });
const sizeName = ([acceptors, ballots, values]: Size): string =>
  `(${acceptors},${ballots},${values})`;

/** Invariants of Synod.tla besides the one that a mutant is known to break. */
const ALL = [
  'OneValuePerBallot',
  'VoteHasProposal',
  'VotesSafe',
  'SafeAt',
  'DecidedIsChosen',
  'Validity',
  'Agreement',
] as const;

const synod = (size: Size, symmetric: boolean): Row => ({
  name: `Synod ${sizeName(size)}${symmetric ? ' up to renaming' : ''}`,
  question: { module: 'Synod', ...bounds(size), symmetric, invariants: ['Agreement'] },
});
const notAsked = (row: Row): Row => ({ ...row, notAsked: TOO_LARGE });

const correct: readonly Row[] = [
  ...SYNOD.map((size) => synod(size, false)),
  ...LARGE.map((size) => notAsked(synod(size, false))),
  ...SYMMETRIC.map((size) => synod(size, true)),
  ...LARGE_SYMMETRIC.map((size) => notAsked(synod(size, true))),
  {
    name: 'Synod (3,2,2), every invariant',
    question: { module: 'Synod', ...bounds([3, 2, 2]), invariants: [...ALL, 'QuorumsIntersect'] },
  },
  ...REFINED.map((size): Row => ({
    name: `Synod ${sizeName(size)} refines Voting`,
    question: { module: 'Synod', ...bounds(size), invariants: [], refines: 'RefinesVoting' },
  })),
  ...VOTING.map((size): Row => ({
    name: `Voting ${sizeName(size)}`,
    question: {
      module: 'Voting',
      ...bounds(size),
      invariants: ['OneValuePerBallot', 'VotesSafe', 'AtMostOneChosen'],
    },
  })),
  {
    name: 'Voting (3,2,2) refines Consensus',
    question: {
      module: 'Voting',
      ...bounds([3, 2, 2]),
      invariants: [],
      refines: 'RefinesConsensus',
    },
  },
];

function mutantRows(): Row[] {
  const replaced = replacedOperators();
  return MUTANTS.filter(({ id }) => id !== 'H9').map(({ id, role }): Row => {
    const known = smallestBounds(id);
    if (known === undefined)
      throw new Error(
        `${id} has no bounds: write its smallest cluster into model/mutants/known-lengths.ts`,
      );
    const operators = replaced.get(id);
    const [acceptors, ballots, property] =
      role === 'legitimate'
        ? [3, 2, 'Agreement']
        : [known.acceptors, known.ballots, known.property ?? 'Agreement'];
    // Up to renaming, where no acceptor is asked who it is: otherwise TLC takes minutes.
    const symmetric = acceptors > 2 && id !== 'A19' && id !== 'A20';
    const question = {
      module: operators?.module ?? 'Synod',
      acceptors,
      ballots,
      values: 2,
      symmetric,
      invariants: role === 'legitimate' ? ALL : [property],
      mutant: { id, ...(operators && { replaced: operators }) },
    };
    return {
      name: `${id} ${sizeName([acceptors, ballots, 2])}`,
      question,
      ...(property === 'FreshBallotDecides' && {
        notAsked: 'what may still happen is no invariant: see paxcheck explore',
      }),
    };
  });
}

export const rows = (): Row[] => [...correct, ...mutantRows(), ...registerRows(), ...logRows()];
