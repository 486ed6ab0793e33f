/**
 * `npm run results`: writes spec/results.md from the recorded results. With --record, it first runs
 * the missing searches (searches.ts), proofs (proofs.ts) and liveness checks (liveness-cases.ts).
 * page.ts renders the page.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { z3Solver } from '../../prove/formula/z3-node.js';
import type { Recorded } from '../tla/comparison.js';
import type { RecordedSearch } from './explored.js';
import { askExplore, isSameSearch, SEARCHES } from './explored.js';
import type { RecordedLife } from './lives.js';
import { ASKED, askLive, isSameLife, lifeText } from './lives.js';
import { resultsPage } from './page.js';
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
  readonly lives: readonly RecordedLife[];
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
  for (const pending of SEARCHES.filter(
    (candidate) => !searches.some((recordedEntry) => isSameSearch(candidate, recordedEntry)),
  )) {
    const searchResult = askExplore(pending);
    searches = SEARCHES.flatMap((candidate) =>
      candidate === pending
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
  for (const pending of ASKED.filter(
    (candidate) => !livenessResults.some((livenessResult) => isSameLife(candidate, livenessResult)),
  )) {
    const livenessResult = askLive(pending);
    livenessResults = ASKED.flatMap((candidate) =>
      candidate === pending
        ? [livenessResult]
        : livenessResults.filter((recordedEntry) => isSameLife(candidate, recordedEntry)),
    );
    save();
    print(
      `live ${pending.mutant ?? pending.retry ?? 'the reference'}: ${lifeText(livenessResult)}`,
    );
  }
}

if (process.argv.includes('--record')) await record();
writeFileSync(
  specFile('results.md'),
  resultsPage({
    tlc: readSpecJson('tla/results.json') as Recorded,
    searches,
    proofs,
    lives: livenessResults,
  }),
);
