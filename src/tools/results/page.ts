/**
 * Renders docs/reference/measurements.md, which shows the model checking results for each set of bounds and which
 * other tools confirm those results.
 */
import { MUTANTS } from '../../../model/mutants/mutants.js';
import type { TimingOrigin } from '../bench/machine.js';
import type { RecordedComparisons } from '../tla/comparison.js';
import { formatOutcome, leadingIdOf, markdownTable, formatTlcCell } from './cells.js';
import type { RecordedSearch } from './searches.js';
import type { RecordedLiveness } from './liveness-cases.js';
import { describeLiveness } from './liveness-cases.js';
import { formatFailedObligations, obligationRows } from './proof-tables.js';
import type { RecordedProof } from './proofs.js';
import { isRegisterRow, registerLines } from './registers.js';
import { reducedCountsTable, safeVariantsSection, shortestRunsSection } from './shortest-runs.js';

/** The recorded results of each tool. The page is rendered from these, without running any tool. */
export interface RecordedResults {
  readonly searches: readonly RecordedSearch[];
  readonly tlc: RecordedComparisons;
  readonly proofs: readonly RecordedProof[];
  readonly lives: readonly RecordedLiveness[];
}

/** Describes the machines and dates of the recorded timings. */
function describeTimingOrigins(allOrigins: readonly (TimingOrigin | undefined)[]): string {
  const origins = allOrigins.filter((candidate) => candidate !== undefined);
  const dates = origins.map(({ date }) => date).sort();
  const [firstDate, lastDate] = [dates[0], dates.at(-1)];
  return (
    `${[...new Set(origins.map(({ machine }) => machine))].join('; ')}; ` +
    `${firstDate === lastDate ? firstDate : `${firstDate} to ${lastDate}`}`
  );
}

function modelLines({ searches, tlc: { tlc, rows, graphs } }: RecordedResults): string[] {
  const ids = new Set(MUTANTS.map(({ id }) => id));
  const isOfModel = (name: string): boolean => !name.startsWith('Log M');
  return [
    '## The model',
    '',
    `States and depth, as \`paxcheck explore --symmetry none\` and TLC count ` +
      `them. TLC is ${tlc}, with one worker. It was not asked about flexible ` +
      'quorums, grids and weights in the reference.',
    '',
    ...markdownTable(
      ['what', 'paxcheck', 'TLC'],
      rows
        .filter((row) => !ids.has(leadingIdOf(row)) && !isRegisterRow(row) && isOfModel(row.name))
        .map((row) => [row.name, formatOutcome(row.ours), formatTlcCell(row)]),
    ),
    '',
    ...graphs.map(
      ({ name, same }) =>
        `- The whole state graph of ${name} is ${same ? 'the same, state by state and edge by edge' : 'NOT the same'}.`,
    ),
    '',
    'With [`--reduce`](exploration.md#reduction) fewer are left:',
    '',
    ...reducedCountsTable(searches),
  ];
}

function proofLines(proofs: readonly RecordedProof[]): string[] {
  const referenceProofs = (rule: RecordedProof['quorums']): RecordedProof[] =>
    proofs.filter(
      ({ protocol, id, quorums }) => protocol === undefined && id === undefined && quorums === rule,
    );
  return [
    '## The proof',
    '',
    `\`paxcheck prove\`, for any number of acceptors, ballots and values, by ` +
      `${[...new Set(proofs.map(({ solver }) => solver))].join(', ')}. What the obligations ` +
      'are: [proof.md](proof.md); each with its time: [results.json](results.json).',
    '',
    ...markdownTable(
      ['obligations', 'majorities', 'flexible quorums'],
      obligationRows([...referenceProofs('majority'), ...referenceProofs('flexible')]),
    ),
    '',
    ...referenceProofs('any').map(
      ({ fails }) => `With quorums that need not meet, these fail: ${fails.join('; ')}.`,
    ),
  ];
}

function mutantRows({ tlc: { rows }, proofs }: RecordedResults): string[][] {
  const rowById = new Map(rows.map((row) => [leadingIdOf(row), row]));
  return MUTANTS.map(({ id, breaks }) => {
    const row = rowById.get(id);
    const proof = proofs.find(
      (candidate) => candidate.protocol === undefined && candidate.id === id,
    );
    const bounds = row?.name.slice(id.length + 1);
    const tlcCell =
      row === undefined
        ? 'the reference itself'
        : row.tlc === undefined
          ? formatTlcCell(row)
          : `${bounds}: ${breaks === 'nothing' ? `${formatOutcome(row.ours)}, ` : ''}${formatTlcCell(row)}`;
    return [id, proof === undefined ? '' : formatFailedObligations(proof), tlcCell];
  });
}

const RETRY_DESCRIPTIONS = {
  higher: 'the reference',
  never: 'leaders that give up when they are refused',
  own: 'leaders whose next ballot is only above their own',
} as const;

/** Renders the whole page as Markdown. */
export const renderResultsPage = (results: RecordedResults): string =>
  `${[
    '# Results',
    '',
    '`npm run results` writes this page from recorded answers. `npm run results -- ' +
      '--record` asks `paxcheck explore`, Z3 and `paxcheck live` what they have not ' +
      'been asked yet, `npm run tla -- --record` asks TLC.',
    '',
    '| written | is |',
    '|---|---|',
    '| (3,2,2) | acceptors, ballots, values; of a log also the slots, before the values |',
    '| 3,921 / 17 | distinct states / depth, as TLC counts them |',
    '| Agreement 17 | the invariant Agreement, broken by a shortest run of 17 actions |',
    '| the same, 14 s | TLC gives the same answer, and takes 14 s |',
    '',
    'Times are CPU time, each of one run: ' +
      describeTimingOrigins([...results.tlc.rows, ...results.proofs].map(({ taken }) => taken)) +
      '.',
    '',
    ...modelLines(results),
    '',
    ...shortestRunsSection(results.searches, results.tlc.rows),
    ...safeVariantsSection(results.searches),
    '',
    '## Who else catches them',
    '',
    '- *prove*: the obligations that fail, as "move: clauses". A failing obligation is a ' +
      'hole in the proof; a run that comes of it is for the explorer to find.',
    '- *TLC*: the same run, or of safe variants the same states up to renaming.',
    '',
    ...markdownTable(['mutant', 'prove', 'TLC'], mutantRows(results)),
    '',
    '`paxcheck live` says of the reference, and of what no invariant of safety catches ([liveness.md](liveness.md)):',
    '',
    ...results.lives.map(
      (livenessResult) =>
        '- ' +
        (livenessResult.mutant ?? RETRY_DESCRIPTIONS[livenessResult.retry ?? 'higher']) +
        `: ${describeLiveness(livenessResult)}.`,
    ),
    '',
    ...proofLines(results.proofs),
    '',
    ...registerLines(results),
  ].join('\n')}\n`;
