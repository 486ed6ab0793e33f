/** Renders docs/reference/measurements.md from the recorded results. */
import { readFileSync } from 'node:fs';
import { count } from '../../base/base.js';
import type { TimingOrigin } from '../bench/machine.js';
import type { Comparison, RecordedComparisons } from '../tla/comparison.js';
import { formatOutcome, formatTlcCell, markdownTable } from './cells.js';
import type { RecordedLiveness } from './liveness-cases.js';
import { describeLiveness } from './liveness-cases.js';
import { formatFailedClauses, summarizeProof } from './proof-tables.js';
import type { RecordedProof } from './proofs.js';
import type { RecordedSearch } from './searches.js';
import { formatBounds, safeVariantsSection, shortestRunsSection } from './shortest-runs.js';

/** The recorded results of each tool. The page is rendered from these, without running any tool. */
export interface RecordedResults {
  readonly searches: readonly RecordedSearch[];
  readonly tlc: RecordedComparisons;
  readonly proofs: readonly RecordedProof[];
  readonly lives: readonly RecordedLiveness[];
}

/** The hand-written sections: figures that no tool records, each with its method. */
const BENCHMARKS_FILE = new URL('benchmarks.txt', import.meta.url);

/** Describes the machines and dates of the recorded timings. */
function describeTimingOrigins(records: readonly { readonly taken?: TimingOrigin }[]): string {
  const origins = records.flatMap(({ taken }) => taken ?? []);
  const dates = origins.map(({ date }) => date).sort();
  const [firstDate, lastDate] = [dates[0], dates.at(-1)];
  return (
    'Each time is the CPU time of one run ' +
    `(${[...new Set(origins.map(({ machine }) => machine))].join('; ')}; ` +
    `${firstDate === lastDate ? firstDate : `${firstDate} to ${lastDate}`}).`
  );
}

const isMutantRow = ({ name }: Comparison): boolean => /^(?:Log |Register )?[A-Z]\d+ /.test(name);

function tlcSection({ tlc, rows, graphs }: RecordedComparisons): string[] {
  const countWhere = (agrees: boolean | null): number =>
    rows.filter((row) => row.agrees === agrees).length;
  const uncomparedMutants = rows.filter((row) => isMutantRow(row) && row.agrees !== true);
  return [
    '## Comparison with TLC',
    '',
    `We ran ${tlc} with one worker on [our own TLA+ specification](../../spec/tla/README.md), and compared ` +
      'state counts, depths and counterexample lengths. ' +
      `Of ${rows.length} comparisons, ${countWhere(true)} agree and ${countWhere(false)} differ. ` +
      `TLC has no result for the other ${countWhere(null)}. ` +
      'The reference model was compared with majority quorums only. ' +
      describeTimingOrigins(rows),
    '',
    'Synod is single-decree Paxos, and Voting is its abstraction; their bounds are (acceptors, ballots, values). ' +
      'Log is Multi-Paxos, with (acceptors, ballots, slots, values). Register has (acceptors, ballots). ' +
      'A dash means that TLC was skipped or timed out.',
    '',
    ...markdownTable(
      ['model', 'states / depth', 'TLC'],
      rows
        .filter((row) => !isMutantRow(row))
        .map((row) => [
          row.name.replace(' up to renaming', ', symmetry'),
          formatOutcome(row.ours),
          row.agrees === null ? '-' : formatTlcCell(row),
        ]),
    ),
    '',
    ...graphs.map(
      ({ name, same }) =>
        `- The state graphs of ${name} ${same ? 'have identical states and edges' : 'DIFFER'}.`,
    ),
    '',
    'TLC also confirms the single-decree, Multi-Paxos and register mutants, with these exceptions:',
    '',
    ...uncomparedMutants.map((row) => `- Mutant ${row.name}: ${formatTlcCell(row)}.`),
    '',
  ];
}

const reductionSection = (searches: readonly RecordedSearch[]): string[] => [
  '## State-space reduction',
  '',
  'These are the state counts of single-decree Paxos with symmetry reduction and `--reduce`. ' +
    'The "symmetry" rows above give the counts without `--reduce`.',
  '',
  ...markdownTable(
    ['bounds (acceptors, ballots, values)', 'states'],
    searches.flatMap(({ id, bounds, renamed }) =>
      id === undefined ? [[formatBounds(bounds), count(renamed!)]] : [],
    ),
  ),
  '',
];

function proofSection(proofs: readonly RecordedProof[]): string[] {
  const referenceProofs = proofs.filter(({ id }) => id === undefined);
  const mutantProofs = proofs.filter(
    ({ id, protocol }) => id !== undefined && protocol === undefined,
  );
  const idsWith = (verdict: RecordedProof['verdict']): string[] =>
    mutantProofs.flatMap((proof) => (proof.verdict === verdict ? [proof.id!] : []));
  return [
    '## Proofs',
    '',
    `\`paxcheck prove\` checked these [proof obligations](../internals/proofs.md) with ` +
      `${[...new Set(proofs.map(({ solver }) => solver))].join(', ')}. ${describeTimingOrigins(proofs)}`,
    '',
    ...markdownTable(
      ['protocol', '`--quorums`', 'obligations', 'result or failed clauses'],
      referenceProofs.map((proof) => [
        proof.protocol ?? 'synod',
        proof.quorums,
        summarizeProof(proof),
        formatFailedClauses(proof),
      ]),
    ),
    '',
    `Of the ${mutantProofs.length} single-decree mutants, ${idsWith('fails').length} fail at least one obligation. ` +
      `These mutants are proved safe: ${idsWith('proved').join(', ')}. ` +
      '[results.json](../../spec/results.json) lists the failed obligations of every single-decree and register mutant.',
    '',
  ];
}

const RETRY_DESCRIPTIONS = {
  higher: 'reference model',
  never: '`--retry never`',
  own: '`--retry own`',
} as const;

const livenessSection = (lives: readonly RecordedLiveness[]): string[] => [
  '## Liveness',
  '',
  '[`paxcheck live`](../guides/liveness.md) gives these results with two leaders.',
  '',
  ...markdownTable(
    ['model', 'result'],
    lives.map((result) => [
      result.mutant ?? RETRY_DESCRIPTIONS[result.retry ?? 'higher'],
      describeLiveness(result),
    ]),
  ),
];

/** Renders the whole page as Markdown. */
export const renderResultsPage = ({ searches, tlc, proofs, lives }: RecordedResults): string =>
  `${[
    '# Measurements',
    '',
    '`npm run results` generates this page from [spec/results.json](../../spec/results.json), ' +
      '[spec/tla/results.json](../../spec/tla/results.json) and `src/tools/results/benchmarks.txt`. ' +
      'To record missing results, run `npm run results -- --record` and `npm run tla -- --record`.',
    '',
    readFileSync(BENCHMARKS_FILE, 'utf8'),
    ...tlcSection(tlc),
    ...reductionSection(searches),
    ...shortestRunsSection(searches),
    ...safeVariantsSection(searches),
    ...proofSection(proofs),
    ...livenessSection(lives),
  ].join('\n')}\n`;
