/**
 * `npm run results`: writes docs/reference/measurements.md from the recorded results. With --record, it first runs
 * the missing searches (searches.ts), proofs (proofs.ts) and liveness checks (liveness-cases.ts).
 * page.ts renders the page.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { z3Solver } from '../../prove/formula/z3-node.js';
import type { RecordedComparisons } from '../tla/comparison.js';
import type { RecordedSearch } from './searches.js';
import { runSearch, isSameSearch, SEARCHES } from './searches.js';
import type { RecordedLiveness } from './liveness-cases.js';
import {
  LIVENESS_CASES,
  runLivenessCase,
  isSameLivenessCase,
  describeLiveness,
} from './liveness-cases.js';
import { renderResultsPage } from './page.js';
import type { RecordedProof } from './proofs.js';
import { proveMissing } from './proofs.js';

const print = (line: string): void => void process.stdout.write(`${line}\n`);
const specFile = (name: string): URL => new URL(`../../../spec/${name}`, import.meta.url);
const readSpecJson = (name: string): unknown => JSON.parse(readFileSync(specFile(name), 'utf8'));

let {
  searches,
  proofs,
  lives: livenessResults,
} = readSpecJson('results.json') as {
  readonly searches: readonly RecordedSearch[];
  readonly proofs: readonly RecordedProof[];
  readonly lives: readonly RecordedLiveness[];
};

/**
 * Writes results.json with one line per result. It is called after every result, so that a long
 * recording can be interrupted.
 */
function save(): void {
  const lines = (records: readonly object[]): string =>
    records.map((entry) => `\n${JSON.stringify(entry)}`).join(',');
  writeFileSync(
    specFile('results.json'),
    `{"searches": [${lines(searches)}],\n"proofs": [${lines(proofs)}],\n"lives": [${lines(livenessResults)}]}\n`,
  );
}

function recordSearches(): void {
  for (const pendingCase of SEARCHES.filter(
    (candidate) => !searches.some((recordedEntry) => isSameSearch(candidate, recordedEntry)),
  )) {
    const searchResult = runSearch(pendingCase);
    searches = SEARCHES.flatMap((candidate) =>
      candidate === pendingCase
        ? [searchResult]
        : searches.filter((recordedEntry) => isSameSearch(candidate, recordedEntry)),
    );
    save();
    print(`explore: ${JSON.stringify(searchResult)}`);
  }
}

async function record(): Promise<void> {
  recordSearches();
  const solver = await z3Solver();
  try {
    await proveMissing(
      proofs,
      solver,
      (allProofs, { protocol = 'synod', id, quorums, verdict }) => {
        proofs = allProofs;
        save();
        print(`prove ${protocol}, ${id ?? `the reference, quorums: ${quorums}`}: ${verdict}`);
      },
    );
  } finally {
    solver.close();
  }
  for (const pendingCase of LIVENESS_CASES.filter(
    (candidate) =>
      !livenessResults.some((livenessResult) => isSameLivenessCase(candidate, livenessResult)),
  )) {
    const livenessResult = runLivenessCase(pendingCase);
    livenessResults = LIVENESS_CASES.flatMap((candidate) =>
      candidate === pendingCase
        ? [livenessResult]
        : livenessResults.filter((recordedEntry) => isSameLivenessCase(candidate, recordedEntry)),
    );
    save();
    print(
      `live ${pendingCase.mutant ?? pendingCase.retry ?? 'the reference'}: ${describeLiveness(livenessResult)}`,
    );
  }
}

if (process.argv.includes('--record')) await record();
writeFileSync(
  new URL('../../../docs/reference/measurements.md', import.meta.url),
  renderResultsPage({
    tlc: readSpecJson('tla/results.json') as RecordedComparisons,
    searches,
    proofs,
    lives: livenessResults,
  }),
);
