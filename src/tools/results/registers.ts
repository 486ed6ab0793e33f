/** Renders the section of docs/reference/measurements.md on registers. */
import { REGISTER_MUTANTS } from '../../../model/mutants/register-mutants.js';
import type { Comparison, RecordedComparisons } from '../tla/comparison.js';
import { formatOutcome, markdownTable, formatTlcCell } from './cells.js';
import { formatFailedObligations, obligationRows } from './proof-tables.js';
import type { RecordedProof } from './proofs.js';
import type { RecordedSearch } from './searches.js';
import { formatViolations } from './shortest-runs.js';

const ROW_NAME_PREFIX = 'Register ';

export const isRegisterRow = ({ name }: Comparison): boolean => name.startsWith(ROW_NAME_PREFIX);

/**
 * Extracts the mutant id from the name of a TLC comparison, such as "Register A1 (3,3)". Returns
 * undefined for the reference protocol.
 */
const mutantIdOf = ({ name }: Comparison): string | undefined =>
  /^Register ([A-Z]\d+) /.exec(name)?.[1];

export function registerLines({
  searches,
  tlc,
  proofs,
}: {
  readonly searches: readonly RecordedSearch[];
  readonly tlc: RecordedComparisons;
  readonly proofs: readonly RecordedProof[];
}): string[] {
  const rows = tlc.rows.filter(isRegisterRow);
  const registerProofs = proofs.filter(({ protocol }) => protocol === 'register');
  const referenceProofs = registerProofs.filter(({ id }) => id === undefined);
  const mutantTableRows = REGISTER_MUTANTS.map(({ id, title }) => {
    const row = rows.find((candidate) => mutantIdOf(candidate) === id);
    const proof = registerProofs.find((candidate) => candidate.id === id);
    const recordedSearch = searches.find(
      (search) => search.protocol === 'register' && search.id === id,
    );
    return [
      row?.name.slice(ROW_NAME_PREFIX.length) ?? id,
      title,
      recordedSearch !== undefined
        ? formatViolations(recordedSearch)
        : row === undefined
          ? 'all invariants hold'
          : formatOutcome(row.ours),
      proof === undefined ? '' : formatFailedObligations(proof),
      row === undefined ? 'the reference itself' : formatTlcCell(row),
    ];
  });
  return [
    '## Registers',
    '',
    'Bounds are (acceptors, ballots), with the fewest ballots that show the ' +
      'bug. What must hold: [registers.md](registers.md).',
    '',
    ...markdownTable(
      ['what', 'paxcheck', 'TLC'],
      rows
        .filter((row) => mutantIdOf(row) === undefined)
        .map((row) => [row.name, formatOutcome(row.ours), formatTlcCell(row)]),
    ),
    '',
    ...markdownTable(
      ['obligations', 'majorities', 'flexible quorums'],
      obligationRows(referenceProofs.filter(({ quorums }) => quorums !== 'any')),
    ),
    '',
    ...referenceProofs
      .filter(({ quorums }) => quorums === 'any')
      .map(({ fails }) => `With quorums that need not meet, these fail: ${fails.join('; ')}.`),
    '',
    ...markdownTable(['mutant', 'what it does', 'explore', 'prove', 'TLC'], mutantTableRows),
  ];
}
