/**
 * `npm run results`: updates the manual's tables from the recorded results.
 * With --record, it first runs the missing searches (searches.ts), proofs (proofs.ts) and liveness
 * checks (liveness-cases.ts).
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { MEASURED_LENGTHS } from '../../../model/mutants/measured.js';
import { z3Solver } from '../../prove/formula/z3.nodejs.js';
import { cachingSolver } from '../../prove/prove.js';
import { print } from '../bench/script.js';
import type { RecordedComparisons } from '../tla/comparison.js';
import {
  type RecordedLiveness,
  LIVENESS_CASES,
  runLivenessCase,
  isSameLivenessCase,
  describeLiveness,
} from './liveness-cases.js';
import { replaceTables } from './page.js';
import {
  type RecordedProof,
  fingerprint,
  isSameProofTarget,
  PROOF_TARGETS,
  runProof,
} from './proofs.js';
import { type RecordedSearch, runSearch, isSameSearch, SEARCHES } from './searches.js';
import { tablesByPage } from './tables.js';

const specFile = (name: string): URL => new URL(`../../../spec/${name}`, import.meta.url);
const readSpecJson = (name: string): unknown => JSON.parse(readFileSync(specFile(name), 'utf8'));

const { searches, proofs, lives } = readSpecJson('results.json') as {
  readonly searches: RecordedSearch[];
  readonly proofs: RecordedProof[];
  readonly lives: RecordedLiveness[];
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
    `{"searches": [${lines(searches)}],\n"proofs": [${lines(proofs)}],\n"lives": [${lines(lives)}]}\n`,
  );
}

/** Runs every case that has no current record. Updates `records` in place, in the order of `cases`. */
async function recordMissing<Case, Result extends Case>(
  records: Result[],
  cases: readonly Case[],
  job: {
    readonly isSame: (a: Case, b: Case) => boolean;
    readonly isOutdated?: (record: Result) => boolean;
    readonly run: (pendingCase: Case) => Result | Promise<Result>;
    readonly describe: (record: Result) => string;
  },
): Promise<void> {
  const recordOf = (wanted: Case): Result | undefined =>
    records.find((other) => job.isSame(wanted, other));
  // Drop the records of cases that no longer exist.
  records.splice(
    0,
    records.length,
    ...cases.map(recordOf).filter((result) => result !== undefined),
  );
  save();
  for (const pendingCase of cases) {
    const oldRecord = recordOf(pendingCase);
    if (oldRecord !== undefined && job.isOutdated?.(oldRecord) !== true) continue;
    const newRecord = await job.run(pendingCase);
    const updated = cases.map((other) => (other === pendingCase ? newRecord : recordOf(other)));
    records.splice(0, records.length, ...updated.filter((result) => result !== undefined));
    save();
    print(job.describe(newRecord));
  }
}

async function record(): Promise<void> {
  await recordMissing(searches, SEARCHES, {
    isSame: isSameSearch,
    // These mutants were just measured again, and their definitions may have changed.
    isOutdated: (search) => MEASURED_LENGTHS.some(({ id }) => id === search.id),
    run: runSearch,
    describe: (search) => `explore: ${JSON.stringify(search)}`,
  });
  const plain = await z3Solver();
  const solvers = { plain, caching: cachingSolver(plain) };
  await recordMissing(proofs, PROOF_TARGETS, {
    isSame: isSameProofTarget,
    isOutdated: (proof) => proof.sha256 !== fingerprint(proof),
    run: (target) => runProof(target, solvers),
    describe: ({ protocol = 'synod', id, quorums, verdict }) =>
      `prove ${protocol}, ${id ?? `the reference, quorums: ${quorums}`}: ${verdict}`,
  }).finally(() => plain.close());
  await recordMissing(lives, LIVENESS_CASES, {
    isSame: isSameLivenessCase,
    run: runLivenessCase,
    describe: (result) =>
      `live ${result.mutant ?? result.retry ?? 'the reference'}: ${describeLiveness(result)}`,
  });
}

if (process.argv.includes('--record')) await record();
const tlc = readSpecJson('tla/results.json') as RecordedComparisons;
for (const [path, tables] of tablesByPage({ tlc, searches, proofs, lives })) {
  const pageFile = new URL(`../../../${path}`, import.meta.url);
  writeFileSync(pageFile, replaceTables(readFileSync(pageFile, 'utf8'), tables));
}
