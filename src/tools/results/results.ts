/**
 * `npm run results`: writes spec/results.md from what was recorded. With --record, `paxcheck explore`
 * (explored.ts), Z3 (proofs.ts) and `paxcheck live` (lives.ts) are asked first. page.ts is the text, proof-tables.ts its tables.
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
const file = (name: string): URL => new URL(`../../../spec/${name}`, import.meta.url);
const read = (name: string): unknown => JSON.parse(readFileSync(file(name), 'utf8'));

let { searches, proofs, lives } = read('results.json') as {
  readonly searches: readonly RecordedSearch[];
  readonly proofs: readonly RecordedProof[];
  readonly lives: readonly RecordedLife[];
};

/** A line for each answer. After each, so that what takes minutes can be interrupted. */
function save(): void {
  const lines = (answers: readonly object[]): string =>
    answers.map((answer) => `\n${JSON.stringify(answer)}`).join(',');
  writeFileSync(
    file('results.json'),
    `{"searches": [${lines(searches)}],\n"proofs": [${lines(proofs)}],\n"lives": [${lines(lives)}]}\n`,
  );
}

function recordSearches(): void {
  for (const asked of SEARCHES.filter(
    (one) => !searches.some((known) => isSameSearch(one, known)),
  )) {
    const found = askExplore(asked);
    searches = SEARCHES.flatMap((one) =>
      one === asked ? [found] : searches.filter((known) => isSameSearch(one, known)),
    );
    save();
    print(`explore: ${JSON.stringify(found)}`);
  }
}

async function record(): Promise<void> {
  recordSearches();
  const solver = await z3Solver();
  try {
    await proveMissing(proofs, solver, (all, { protocol = 'synod', id, quorums, verdict }) => {
      proofs = all;
      save();
      print(`prove ${protocol}, ${id ?? `the reference, quorums: ${quorums}`}: ${verdict}`);
    });
  } finally {
    solver.close();
  }
  for (const asked of ASKED.filter((one) => !lives.some((life) => isSameLife(one, life)))) {
    const life = askLive(asked);
    lives = ASKED.flatMap((one) =>
      one === asked ? [life] : lives.filter((known) => isSameLife(one, known)),
    );
    save();
    print(`live ${asked.mutant ?? asked.retry ?? 'the reference'}: ${lifeText(life)}`);
  }
}

if (process.argv.includes('--record')) await record();
writeFileSync(
  file('results.md'),
  resultsPage({ tlc: read('tla/results.json') as Recorded, searches, proofs, lives }),
);
