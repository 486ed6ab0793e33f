/** Renders the section of spec/results.md on registers. */
import { REGISTER_MUTANTS } from '../../../model/mutants/register-mutants.js';
import type { Comparison, Recorded } from '../tla/comparison.js';
import { answer, table, theirs } from './cells.js';
import { failing, obligationRows } from './proof-tables.js';
import type { RecordedProof } from './proofs.js';
import type { RecordedSearch } from './explored.js';
import { breaksText } from './shortest-runs.js';

const ROW_NAME_PREFIX = 'Register ';

export const isOfRegister = ({ name }: Comparison): boolean => name.startsWith(ROW_NAME_PREFIX);

/**
 * Extracts the mutant id from a row name such as "Register A1 (3,3)". Returns undefined for the
 * reference protocol.
 */
const mutantIdOf = ({ name }: Comparison): string | undefined =>
  /^Register ([A-Z]\d+) /.exec(name)?.[1];

export function registerLines({
  searches,
  tlc,
  proofs,
}: {
  readonly searches: readonly RecordedSearch[];
  readonly tlc: Recorded;
  readonly proofs: readonly RecordedProof[];
}): string[] {
  const rows = tlc.rows.filter(isOfRegister);
  const registerProofs = proofs.filter(({ protocol }) => protocol === 'register');
  const references = registerProofs.filter(({ id }) => id === undefined);
  const mutants = REGISTER_MUTANTS.map(({ id, title }) => {
    const row = rows.find((candidate) => mutantIdOf(candidate) === id);
    const proof = registerProofs.find((candidate) => candidate.id === id);
    const recordedSearch = searches.find(
      (search) => search.protocol === 'register' && search.id === id,
    );
    return [
      row?.name.slice(ROW_NAME_PREFIX.length) ?? id,
      title,
      recordedSearch !== undefined
        ? breaksText(recordedSearch)
        : row === undefined
          ? 'all invariants hold'
          : answer(row.ours),
      proof === undefined ? '' : failing(proof),
      row === undefined ? 'the reference itself' : theirs(row),
    ];
  });
  return [
    '## Registers',
    '',
    'Bounds are (acceptors, ballots), with the fewest ballots that show the bug. What must hold: [registers.md](registers.md).',
    '',
    ...table(
      ['what', 'paxcheck', 'TLC'],
      rows
        .filter((row) => mutantIdOf(row) === undefined)
        .map((row) => [row.name, answer(row.ours), theirs(row)]),
    ),
    '',
    ...table(
      ['obligations', 'majorities', 'flexible quorums'],
      obligationRows(references.filter(({ quorums }) => quorums !== 'any')),
    ),
    '',
    ...references
      .filter(({ quorums }) => quorums === 'any')
      .map(({ fails }) => `With quorums that need not meet, these fail: ${fails.join('; ')}.`),
    '',
    ...table(['mutant', 'what it does', 'explore', 'prove', 'TLC'], mutants),
  ];
}
