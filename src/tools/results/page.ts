/** Renders docs/reference/measurements.md from the recorded results. */
import { readFileSync } from 'node:fs';
import { count } from '../../base/base.js';
import type { TimingOrigin } from '../bench/machine.js';
import type { Comparison, RecordedComparisons } from '../tla/comparison.js';
import { formatOutcome, formatTlcCell, markdownTable } from './cells.js';
import type { RecordedLiveness } from './liveness-cases.js';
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

/** Describes the machines and dates of the recorded timings of one tool. */
function describeTimingOrigins(
  tool: string,
  records: readonly { readonly taken?: TimingOrigin }[],
): string {
  const origins = records.flatMap(({ taken }) => taken ?? []);
  const dates = origins.map(({ date }) => date).sort();
  const [firstDate, lastDate] = [dates[0], dates.at(-1)];
  return (
    `Each ${tool} timing is the CPU time of one run ` +
    `(${[...new Set(origins.map(({ machine }) => machine))].join('; ')}; ` +
    `${firstDate === lastDate ? firstDate : `${firstDate} to ${lastDate}`}).`
  );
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

/** Returns a paragraph on the state graphs that are identical, and one on any that differ. */
const describeGraphs = (graphs: RecordedComparisons['graphs']): string[] =>
  [true, false].flatMap((isSame) => {
    const names = graphs.filter(({ same }) => same === isSame).map(({ name }) => name);
    const outcome = isSame ? 'have identical states and edges' : `DIFFER: ${names.join(', ')}`;
    return names.length === 0
      ? []
      : [`On ${names.length} small models, the state graphs of paxcheck and TLC ${outcome}.`, ''];
  });

function tlcSection({ tlc, rows, graphs }: RecordedComparisons): string[] {
  const countWhere = (agrees: boolean | null): number =>
    rows.filter((row) => row.agrees === agrees).length;
  const uncomparedMutants = rows.filter((row) => isMutantRow(row) && row.agrees !== true);
  return [
    '## Comparison with TLC',
    '',
    `We ran ${tlc} with one worker on [our own TLA+ specification](../../spec/tla/README.md), and compared ` +
      'state counts, depths and counterexample lengths. ' +
      `Of ${rows.length} comparisons with TLC, ${countWhere(true)} agree, ${countWhere(false)} differ, ` +
      `and ${countWhere(null)} have no TLC result. ` +
      'For bug-free Paxos, we compared paxcheck with TLC using majority quorums only. ' +
      describeTimingOrigins('TLC', rows),
    '',
    'The table shows the largest search that TLC finished for each model; [spec/tla/results.json](../../spec/tla/results.json) has every comparison. ' +
      'The TLA+ model `Synod` is single-decree Paxos, and `Voting` is its abstraction. ' +
      '`Synod (3,3,3)` means 3 acceptors, 3 ballots and 3 values. ' +
      '`Log (3,2,2,2)` is Multi-Paxos with 3 acceptors, 2 ballots, 2 slots and 2 values; `Register (3,3)` has 3 acceptors and 3 ballots.',
    '',
    ...markdownTable(
      ['model', 'states / depth', "TLC's result and time"],
      rowsToShow(rows).map((row) => [
        row.name.replace(' up to renaming', ', symmetry reduction'),
        formatOutcome(row.ours),
        formatTlcCell(row),
      ]),
    ),
    '',
    ...describeGraphs(graphs),
    'TLC also confirms the single-decree, Multi-Paxos and register mutants, with these exceptions:',
    '',
    ...uncomparedMutants.map((row) => `- Mutant ${row.name}: ${formatTlcCell(row)}.`),
    '',
  ];
}

const reductionSection = (searches: readonly RecordedSearch[]): string[] => [
  '## State-space reduction',
  '',
  'With symmetry reduction and `--reduce`, single-decree Paxos has these state counts at the bounds (acceptors, ballots, values):',
  '',
  ...searches.flatMap(({ id, bounds, renamed }) =>
    id === undefined ? [`- ${formatBounds(bounds)}: ${count(renamed!)}`] : [],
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
  const provedIds = idsWith('proved');
  return [
    '## Proofs',
    '',
    `\`paxcheck prove\` checked these [proof obligations](../internals/proofs.md) with ` +
      `${[...new Set(proofs.map(({ solver }) => solver))].join(', ')}. ${describeTimingOrigins('`paxcheck prove`', proofs)}`,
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
    `We ran \`prove\` on ${mutantProofs.length} buggy or harmless modifications of single-decree Paxos, and the safety proof failed for ${idsWith('fails').length}. ` +
      'For each known bug in the Paxos and register models, [results.json](../../spec/results.json) lists the proof obligations that fail. ' +
      `Z3 proves that ${provedIds.length} [modified versions of Paxos](bugs.md) are still safe: \`${provedIds.join('`, `')}\`.`,
    '',
  ];
}

function livenessSection(lives: readonly RecordedLiveness[]): string[] {
  const { acceptors, stuckAfter, endless } = lives.find(
    ({ mutant, retry }) => mutant === undefined && retry === undefined,
  )!;
  return [
    '## Liveness',
    '',
    `With 2 leaders and ${acceptors} acceptors, [\`paxcheck live\`](../guides/liveness.md) finds that ` +
      `the bug-free Paxos model ${stuckAfter === null ? 'is live' : 'GETS STUCK'}.` +
      (endless === null
        ? ''
        : ` Even in bug-free Paxos, two leaders can preempt each other forever: \`live\` finds a ${endless[1]}-step cycle, reached after ${endless[0]} steps.`),
  ];
}

/** Renders the whole page as Markdown. */
export const renderResultsPage = ({ searches, tlc, proofs, lives }: RecordedResults): string =>
  `${[
    '# Measurements',
    '',
    readFileSync(BENCHMARKS_FILE, 'utf8'),
    ...tlcSection(tlc),
    ...reductionSection(searches),
    ...shortestRunsSection(),
    ...safeVariantsSection(searches),
    ...proofSection(proofs),
    ...livenessSection(lives),
    '',
    '`npm run results` [generates this page](../internals/scripts.md#generated-files).',
  ].join('\n')}\n`;
