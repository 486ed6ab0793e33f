/**
 * The queries that both TLC and the engine run: the bounds of docs/reference/bugs.md, and every mutant in the
 * smallest cluster that exposes it.
 */

import { smallestBounds } from '../../../model/mutants/known-lengths.js';
import { MUTANTS } from '../../../model/mutants/mutants.js';
import { logRows } from './log-rows.js';
import { mutantsInTla, synodOverrides } from './mutants.js';
import type { NamedQuery } from './query.js';
import { registerRows } from './register-rows.js';

type SynodBounds = readonly [acceptors: number, ballots: number, values: number];

const SYNOD_BOUNDS: readonly SynodBounds[] = [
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
const SYMMETRIC_BOUNDS: readonly SynodBounds[] = [
  [3, 2, 2],
  [3, 3, 2],
  [3, 3, 3],
  [4, 3, 2],
  [5, 2, 2],
];
/**
 * Bounds whose state spaces are too large for TLC, which explores a few thousand states per second.
 */
const LARGE_BOUNDS: readonly SynodBounds[] = [
  [3, 4, 1],
  [3, 4, 2],
  [4, 3, 1],
  [4, 3, 2],
  [5, 2, 2],
  [5, 3, 1],
];
const LARGE_SYMMETRIC_BOUNDS: readonly SynodBounds[] = [
  [3, 4, 2],
  [3, 5, 2],
  [4, 4, 2],
  [5, 3, 2],
  [7, 3, 2],
];
const TOO_LARGE_REASON = 'skipped: TLC would need far more than two minutes';
const VOTING_BOUNDS: readonly SynodBounds[] = [
  [3, 2, 2],
  [3, 3, 1],
  [3, 3, 2],
  [4, 2, 2],
  [5, 2, 2],
  [4, 3, 2],
  [3, 4, 2],
];
const REFINEMENT_BOUNDS: readonly SynodBounds[] = [
  [2, 2, 2],
  [3, 2, 1],
];

const toBounds = ([acceptors, ballots, values]: SynodBounds) => ({ acceptors, ballots, values });
const formatBounds = ([acceptors, ballots, values]: SynodBounds): string =>
  `(${acceptors},${ballots},${values})`;

/** The invariants of Synod.tla that are checked when no particular violation is expected. */
const SYNOD_INVARIANTS = [
  'OneValuePerBallot',
  'VoteHasProposal',
  'VotesSafe',
  'SafeAt',
  'DecidedIsChosen',
  'Validity',
  'Agreement',
] as const;

const synodRow = (size: SynodBounds, symmetric: boolean): NamedQuery => ({
  name: `Synod ${formatBounds(size)}${symmetric ? ' up to renaming' : ''}`,
  query: { module: 'Synod', ...toBounds(size), symmetric, invariants: ['Agreement'] },
});
const skipAsTooLarge = (row: NamedQuery): NamedQuery => ({ ...row, skipReason: TOO_LARGE_REASON });

const referenceRows: readonly NamedQuery[] = [
  ...SYNOD_BOUNDS.map((size) => synodRow(size, false)),
  ...LARGE_BOUNDS.map((size) => skipAsTooLarge(synodRow(size, false))),
  ...SYMMETRIC_BOUNDS.map((size) => synodRow(size, true)),
  ...LARGE_SYMMETRIC_BOUNDS.map((size) => skipAsTooLarge(synodRow(size, true))),
  {
    name: 'Synod (3,2,2), every invariant',
    query: {
      module: 'Synod',
      ...toBounds([3, 2, 2]),
      invariants: [...SYNOD_INVARIANTS, 'QuorumsIntersect'],
    },
  },
  ...REFINEMENT_BOUNDS.map((size): NamedQuery => ({
    name: `Synod ${formatBounds(size)} refines Voting`,
    query: { module: 'Synod', ...toBounds(size), invariants: [], refines: 'RefinesVoting' },
  })),
  ...VOTING_BOUNDS.map((size): NamedQuery => ({
    name: `Voting ${formatBounds(size)}`,
    query: {
      module: 'Voting',
      ...toBounds(size),
      invariants: ['OneValuePerBallot', 'VotesSafe', 'AtMostOneChosen'],
    },
  })),
  {
    name: 'Voting (3,2,2) refines Consensus',
    query: {
      module: 'Voting',
      ...toBounds([3, 2, 2]),
      invariants: [],
      refines: 'RefinesConsensus',
    },
  },
];

function mutantRows(): NamedQuery[] {
  const overridesByMutant = synodOverrides();
  return mutantsInTla(MUTANTS, overridesByMutant).map(({ id, role }): NamedQuery => {
    const knownBounds = smallestBounds(id);
    if (knownBounds === undefined) throw new Error(`${id} has no bounds: run "npm run generate"`);
    const operators = overridesByMutant.get(id);
    const [acceptors, ballots, property] =
      role === 'legitimate'
        ? [3, 2, 'Agreement']
        : [knownBounds.acceptors, knownBounds.ballots, knownBounds.property ?? 'Agreement'];
    // Use symmetry reduction, without which TLC takes minutes, unless the mutant depends on an
    // acceptor's identity.
    const symmetric = acceptors > 2 && id !== 'A19' && id !== 'A20';
    const query = {
      module: operators?.module ?? 'Synod',
      acceptors,
      ballots,
      values: 2,
      symmetric,
      invariants: role === 'legitimate' ? SYNOD_INVARIANTS : [property],
      mutant: { id, ...(operators && { overrides: operators }) },
    };
    return {
      name: `${id} ${formatBounds([acceptors, ballots, 2])}`,
      query,
      ...(property === 'FreshBallotDecides' && {
        skipReason: 'TLC was not run, because the bug violates only a reachability property',
      }),
    };
  });
}

export const allQueries = (): NamedQuery[] => [
  ...referenceRows,
  ...mutantRows(),
  ...registerRows(),
  ...logRows(),
];
