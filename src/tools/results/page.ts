/**
 * Renders spec/results.md: the results within each set of bounds, and which other tools confirm
 * them.
 */
import { MUTANTS } from '../../../model/mutants/mutants.js';
import type { Taken } from '../bench/machine.js';
import type { Recorded } from '../tla/comparison.js';
import { answer, idOf, table, theirs } from './cells.js';
import type { RecordedSearch } from './explored.js';
import type { RecordedLife } from './lives.js';
import { lifeText } from './lives.js';
import { failing, obligationRows } from './proof-tables.js';
import type { RecordedProof } from './proofs.js';
import { isOfRegister, registerLines } from './registers.js';
import { reducedCounts, safeVariants, shortestRuns } from './shortest-runs.js';

/** The recorded results of each tool. The page is rendered from these, without running any tool. */
export interface Findings {
  readonly searches: readonly RecordedSearch[];
  readonly tlc: Recorded;
  readonly proofs: readonly RecordedProof[];
  readonly lives: readonly RecordedLife[];
}

/** Describes the machines and dates of the recorded timings. */
function describeTimingOrigins(allOrigins: readonly (Taken | undefined)[]): string {
  const origins = allOrigins.filter((candidate) => candidate !== undefined);
  const dates = origins.map(({ date }) => date).sort();
  const [first, last] = [dates[0], dates.at(-1)];
  return `${[...new Set(origins.map(({ machine }) => machine))].join('; ')}; ${first === last ? first : `${first} to ${last}`}`;
}

function modelLines({ searches, tlc: { tlc, rows, graphs } }: Findings): string[] {
  const ids = new Set(MUTANTS.map(({ id }) => id));
  const isOfModel = (name: string): boolean => !name.startsWith('Log M');
  return [
    '## The model',
    '',
    `States and depth, as \`paxcheck explore --symmetry none\` and TLC count them. TLC is ${tlc}, with one worker. It was not asked about flexible quorums, grids and weights in the reference.`,
    '',
    ...table(
      ['what', 'paxcheck', 'TLC'],
      rows
        .filter((row) => !ids.has(idOf(row)) && !isOfRegister(row) && isOfModel(row.name))
        .map((row) => [row.name, answer(row.ours), theirs(row)]),
    ),
    '',
    ...graphs.map(
      ({ name, same }) =>
        `- The whole state graph of ${name} is ${same ? 'the same, state by state and edge by edge' : 'NOT the same'}.`,
    ),
    '',
    'With [`--reduce`](exploration.md#reduction) fewer are left:',
    '',
    ...reducedCounts(searches),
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
    `\`paxcheck prove\`, for any number of acceptors, ballots and values, by ${[...new Set(proofs.map(({ solver }) => solver))].join(', ')}. What the obligations are: [proof.md](proof.md); each with its time: [results.json](results.json).`,
    '',
    ...table(
      ['obligations', 'majorities', 'flexible quorums'],
      obligationRows([...referenceProofs('majority'), ...referenceProofs('flexible')]),
    ),
    '',
    ...referenceProofs('any').map(
      ({ fails }) => `With quorums that need not meet, these fail: ${fails.join('; ')}.`,
    ),
  ];
}

function mutantRows({ tlc: { rows }, proofs }: Findings): string[][] {
  const rowById = new Map(rows.map((row) => [idOf(row), row]));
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
          ? theirs(row)
          : `${bounds}: ${breaks === 'nothing' ? `${answer(row.ours)}, ` : ''}${theirs(row)}`;
    return [id, proof === undefined ? '' : failing(proof), tlcCell];
  });
}

const RETRY_DESCRIPTIONS = {
  higher: 'the reference',
  never: 'leaders that give up when they are refused',
  own: 'leaders whose next ballot is only above their own',
} as const;

/** Renders the whole page as Markdown. */
export const resultsPage = (results: Findings): string =>
  `${[
    '# Results',
    '',
    '`npm run results` writes this page from recorded answers. `npm run results -- --record` asks `paxcheck explore`, Z3 and `paxcheck live` what they have not been asked yet, `npm run tla -- --record` asks TLC.',
    '',
    '| written | is |',
    '|---|---|',
    '| (3,2,2) | acceptors, ballots, values; of a log also the slots, before the values |',
    '| 3,921 / 17 | distinct states / depth, as TLC counts them |',
    '| Agreement 17 | the invariant Agreement, broken by a shortest run of 17 actions |',
    '| the same, 14 s | TLC gives the same answer, and takes 14 s |',
    '',
    `Times are CPU time, each of one run: ${describeTimingOrigins([...results.tlc.rows, ...results.proofs].map(({ taken }) => taken))}.`,
    '',
    ...modelLines(results),
    '',
    ...shortestRuns(results.searches, results.tlc.rows),
    ...safeVariants(results.searches),
    '',
    '## Who else catches them',
    '',
    '- *prove*: the obligations that fail, as "move: clauses". A failing obligation is a hole in the proof; a run that comes of it is for the explorer to find.',
    '- *TLC*: the same run, or of safe variants the same states up to renaming.',
    '',
    ...table(['mutant', 'prove', 'TLC'], mutantRows(results)),
    '',
    '`paxcheck live` says of the reference, and of what no invariant of safety catches ([liveness.md](liveness.md)):',
    '',
    ...results.lives.map(
      (livenessResult) =>
        `- ${livenessResult.mutant ?? RETRY_DESCRIPTIONS[livenessResult.retry ?? 'higher']}: ${lifeText(livenessResult)}.`,
    ),
    '',
    ...proofLines(results.proofs),
    '',
    ...registerLines(results),
  ].join('\n')}\n`;
