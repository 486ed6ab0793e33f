/** spec/results.md: what was found within which bounds, and who else says so. */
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

/** What was found by each of those who were asked; every part is recorded, so that the page needs none of them. */
export interface Findings {
  readonly searches: readonly RecordedSearch[];
  readonly tlc: Recorded;
  readonly proofs: readonly RecordedProof[];
  readonly lives: readonly RecordedLife[];
}

/** On which machines, and on which days. */
function takenText(all: readonly (Taken | undefined)[]): string {
  const taken = all.filter((one) => one !== undefined);
  const dates = taken.map(({ date }) => date).sort();
  const [first, last] = [dates[0], dates.at(-1)];
  return `${[...new Set(taken.map(({ machine }) => machine))].join('; ')}; ${first === last ? first : `${first} to ${last}`}`;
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
  const ofReference = (rule: RecordedProof['quorums']): RecordedProof[] =>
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
      obligationRows([...ofReference('majority'), ...ofReference('flexible')]),
    ),
    '',
    ...ofReference('any').map(
      ({ fails }) => `With quorums that need not meet, these fail: ${fails.join('; ')}.`,
    ),
  ];
}

function mutantRows({ tlc: { rows }, proofs }: Findings): string[][] {
  const asked = new Map(rows.map((row) => [idOf(row), row]));
  return MUTANTS.map(({ id, breaks }) => {
    const row = asked.get(id);
    const proof = proofs.find((one) => one.protocol === undefined && one.id === id);
    const bounds = row?.name.slice(id.length + 1);
    const theirAnswer =
      row === undefined
        ? 'the reference itself'
        : row.tlc === undefined
          ? theirs(row)
          : `${bounds}: ${breaks === 'nothing' ? `${answer(row.ours)}, ` : ''}${theirs(row)}`;
    return [id, proof === undefined ? '' : failing(proof), theirAnswer];
  });
}

const LEADERS = {
  higher: 'the reference',
  never: 'leaders that give up when they are refused',
  own: 'leaders whose next ballot is only above their own',
} as const;

/** The whole page. */
export const resultsPage = (findings: Findings): string =>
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
    `Times are CPU time, each of one run: ${takenText([...findings.tlc.rows, ...findings.proofs].map(({ taken }) => taken))}.`,
    '',
    ...modelLines(findings),
    '',
    ...shortestRuns(findings.searches, findings.tlc.rows),
    ...safeVariants(findings.searches),
    '',
    '## Who else catches them',
    '',
    '- *prove*: the obligations that fail, as "move: clauses". A failing obligation is a hole in the proof; a run that comes of it is for the explorer to find.',
    '- *TLC*: the same run, or of safe variants the same states up to renaming.',
    '',
    ...table(['mutant', 'prove', 'TLC'], mutantRows(findings)),
    '',
    '`paxcheck live` says of the reference, and of what no invariant of safety catches ([liveness.md](liveness.md)):',
    '',
    ...findings.lives.map(
      (life) => `- ${life.mutant ?? LEADERS[life.retry ?? 'higher']}: ${lifeText(life)}.`,
    ),
    '',
    ...proofLines(findings.proofs),
    '',
    ...registerLines(findings),
  ].join('\n')}\n`;
