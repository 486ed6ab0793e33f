/** Builds the manual's tables that show recorded results. */

import { count, plural } from '../../base/base.js';
import type { TimingOrigin } from '../bench/machine.js';
import type { Comparison, RecordedComparisons } from '../tla/comparison.js';
import { formatOutcome, formatTlcCell, markdownTable } from './cells.js';
import type { RecordedLiveness } from './liveness-cases.js';
import { formatFailedClauses, summarizeProof } from './proof-tables.js';
import type { RecordedProof } from './proofs.js';
import { type RecordedSearch, FAMILIES } from './searches.js';

export interface RecordedResults {
  readonly searches: readonly RecordedSearch[];
  readonly tlc: RecordedComparisons;
  readonly proofs: readonly RecordedProof[];
  readonly lives: readonly RecordedLiveness[];
}

type Tables = Record<string, string[]>;

const joinDistinct = (texts: readonly string[]): string => [...new Set(texts)].join('; ');

/** Returns a row for each distinct key, with all of that key's values in the second cell. */
function groupedRows(pairs: readonly (readonly [key: string, value: string])[]): string[][] {
  const valuesByKey = new Map<string, string[]>();
  for (const [key, value] of pairs) valuesByKey.set(key, [...(valuesByKey.get(key) ?? []), value]);
  return [...valuesByKey].map(([key, values]) => [key, values.join(', ')]);
}

function originRow(tool: string, records: readonly { readonly taken?: TimingOrigin }[]): string[] {
  const origins = records.flatMap(({ taken }) => taken ?? []);
  return [
    tool,
    joinDistinct(origins.map(({ machine }) => machine)),
    joinDistinct(origins.map(({ date }) => date).sort()),
  ];
}

const isMutantRow = ({ name }: Comparison): boolean => /^(?:Log |Register )?[A-Z]\d+ /.test(name);

const stateCount = ({ ours }: Comparison): number => (ours?.kind === 'holds' ? ours.distinct : 0);

/** Returns each model's largest comparison that agrees, and every comparison that differs. */
function rowsToShow(rows: readonly Comparison[]): Comparison[] {
  const largestByModel = new Map<string, Comparison>();
  for (const row of rows) {
    if (isMutantRow(row) || row.agrees !== true) continue;
    const model = row.name.split(' ')[0]!;
    const largest = largestByModel.get(model);
    if (largest === undefined || stateCount(row) > stateCount(largest))
      largestByModel.set(model, row);
  }
  return [...largestByModel.values(), ...rows.filter(({ agrees }) => agrees === false)];
}

const tallyAgreement = (outcomes: readonly (boolean | null)[]): string[] =>
  [true, false, null].map((wanted) =>
    count(outcomes.filter((outcome) => outcome === wanted).length),
  );

const tlcTables = ({ rows, graphs }: RecordedComparisons): Tables => ({
  'tlc-agreement': markdownTable(
    ['compared', 'agree', 'differ', 'no TLC result'],
    [
      [
        'state counts, depths and counterexample lengths',
        ...tallyAgreement(rows.map(({ agrees }) => agrees)),
      ],
      ['every state and edge of a small model', ...tallyAgreement(graphs.map(({ same }) => same))],
    ],
  ),
  'tlc-largest': markdownTable(
    ['model', 'states / depth', "TLC's result and time"],
    rowsToShow(rows).map((row) => [
      row.name.replace(' up to renaming', ', symmetry reduction'),
      formatOutcome(row.ours),
      formatTlcCell(row),
    ]),
  ),
  'tlc-unconfirmed': markdownTable(
    ['mutant', 'reason'],
    rows
      .filter((row) => isMutantRow(row) && row.agrees !== true)
      .map((row) => [row.name, formatTlcCell(row)]),
  ),
});

function searchTables(searches: readonly RecordedSearch[]): Tables {
  const safeSearches = FAMILIES.synod.mutants
    .filter(({ breaks }) => breaks === 'nothing')
    .flatMap(({ id }) =>
      searches.filter((search) => search.protocol === 'synod' && search.id === id),
    );
  return {
    reduction: markdownTable(
      [FAMILIES.synod.boundsLegend, 'states'],
      searches
        .filter(({ id }) => id === undefined)
        .map(({ bounds, renamed }) => [bounds.join(', '), count(renamed!)]),
    ),
    bounds: markdownTable(
      ['meaning of `bounds`', 'models'],
      groupedRows(Object.values(FAMILIES).map(({ boundsLegend, title }) => [boundsLegend, title])),
    ),
    'safe-variants': markdownTable(
      [FAMILIES.synod.boundsLegend, 'variants'],
      groupedRows(safeSearches.map(({ bounds, id }) => [bounds.join(', '), id!])),
    ),
  };
}

const proofTables = (proofs: readonly RecordedProof[]): Tables => ({
  proofs: markdownTable(
    ['protocol', '`--quorums`', 'obligations', 'result or failed clauses'],
    proofs
      .filter(({ id }) => id === undefined)
      .map((proof) => [
        proof.protocol ?? 'synod',
        proof.quorums,
        summarizeProof(proof),
        formatFailedClauses(proof),
      ]),
  ),
  'mutant-proofs': markdownTable(
    ['safety proof', 'mutants and variants'],
    groupedRows(
      proofs
        .filter(({ id, protocol }) => id !== undefined && protocol === undefined)
        .map(({ verdict, id }) => [verdict, id!]),
    ),
  ),
});

const livenessTable = (lives: readonly RecordedLiveness[]): string[] =>
  markdownTable(
    ['acceptors', 'result', 'livelock'],
    lives
      .filter(({ mutant, retry }) => mutant === undefined && retry === undefined)
      .map(({ acceptors, stuckAfter, endless }) => [
        count(acceptors),
        stuckAfter === null ? 'live' : 'GETS STUCK',
        endless === null
          ? 'none'
          : `a ${endless[1]}-step cycle, reached after ${plural(endless[0], 'step')}`,
      ]),
  );

/** Returns the lines of each table, by the name that marks its place on the page. */
const resultTables = ({ searches, tlc, proofs, lives }: RecordedResults): Tables => ({
  ...tlcTables(tlc),
  ...searchTables(searches),
  ...proofTables(proofs),
  liveness: livenessTable(lives),
  origins: markdownTable(
    ['tool', 'machine', 'date'],
    [
      originRow(tlc.tlc, tlc.rows),
      originRow(joinDistinct(proofs.map(({ solver }) => solver)), proofs),
    ],
  ),
});

const MUTANT_TABLES = new Set(['bounds', 'safe-variants', 'mutant-proofs', 'tlc-unconfirmed']);

/** Returns the tables of each page, by its path in the repository. */
export function tablesByPage(results: RecordedResults): Map<string, Tables> {
  const measurements: Tables = {};
  const mutants: Tables = {};
  for (const [name, lines] of Object.entries(resultTables(results)))
    (MUTANT_TABLES.has(name) ? mutants : measurements)[name] = lines;
  return new Map([
    ['docs/reference/measurements.md', measurements],
    ['spec/results.md', mutants],
  ]);
}
