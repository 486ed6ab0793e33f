import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { MUTANTS } from '../../../model/mutants/mutants.js';
import { REGISTER_MUTANTS } from '../../../model/mutants/register-mutants.js';
import { obligationsOf } from '../../prove/obligations.js';
import { hasFormulas } from '../../prove/system/variants.js';
import type { RecordedComparisons } from '../tla/comparison.js';
import { type RecordedLiveness, LIVENESS_CASES, runLivenessCase } from './liveness-cases.js';
import { replaceTables } from './page.js';
import { formatFailedClauses, summarizeProof } from './proof-tables.js';
import { type RecordedProof, fingerprint, PROOF_TARGETS, systemFor } from './proofs.js';
import type { RecordedSearch } from './searches.js';
import { tablesByPage } from './tables.js';

const readSpecFile = (name: string): string =>
  readFileSync(new URL(`../../../spec/${name}`, import.meta.url), 'utf8');
const {
  searches,
  proofs,
  lives: livenessResults,
} = JSON.parse(readSpecFile('results.json')) as {
  searches: RecordedSearch[];
  proofs: RecordedProof[];
  lives: RecordedLiveness[];
};

describe('the recorded results (spec/results.json)', () => {
  it('match the manual (npm run results updates its tables)', () => {
    const tlc = JSON.parse(readSpecFile('tla/results.json')) as RecordedComparisons;
    for (const [path, tables] of tablesByPage({ tlc, searches, proofs, lives: livenessResults })) {
      const page = readSpecFile(`../${path}`);
      expect(page).toBe(replaceTables(page, tables));
    }
  });

  it('match the current formulas of the reference and every mutant (if not: npm run results -- --record)', () => {
    expect(
      proofs.map(({ protocol, id, quorums, sha256 }) => ({ protocol, id, quorums, sha256 })),
    ).toEqual(
      PROOF_TARGETS.map((target) => ({
        protocol: undefined,
        id: undefined,
        ...target,
        sha256: fingerprint(target),
      })),
    );
  });

  it('have a failing obligation for each unsafe or deviating mutant, and no undecided obligation', () => {
    const faultyMutantIds = (mutants: readonly Mutant[]) =>
      mutants
        .filter(hasFormulas)
        .filter(({ breaks }) => breaks !== 'nothing' && breaks !== 'progress')
        .map(({ id }) => id);
    expect(
      proofs.filter(({ id, fails }) => id !== undefined && fails.length > 0).map(({ id }) => id),
    ).toEqual([...faultyMutantIds(MUTANTS), ...faultyMutantIds(REGISTER_MUTANTS)]);
    expect(proofs.flatMap(({ unknown }) => unknown)).toEqual([]);
  });

  it('have every obligation of the reference protocol, for each quorum rule', () => {
    for (const proof of proofs.filter(({ id }) => id === undefined)) {
      expect(Object.keys(proof.obligations!)).toEqual(
        obligationsOf(systemFor(proof)).map(({ id }) => id),
      );
      expect(proof.verdict).toBe(proof.quorums === 'any' ? 'fails' : 'proved');
    }
  });

  it('have a liveness result for every mutant that violates only progress', () => {
    expect(
      livenessResults.map(({ acceptors, mutant, retry }) => ({ acceptors, mutant, retry })),
    ).toEqual(
      LIVENESS_CASES.map((livenessCase) => ({
        mutant: undefined,
        retry: undefined,
        ...livenessCase,
      })),
    );
    expect(livenessResults.flatMap(({ mutant }) => mutant ?? []).sort()).toEqual(
      MUTANTS.filter(({ breaks }) => breaks === 'progress')
        .map(({ id }) => id)
        .sort(),
    );
    expect(
      livenessResults
        .filter(({ stuckAfter }) => stuckAfter === null)
        .map(({ mutant, retry }) => mutant ?? retry),
    ).toEqual([undefined]);
  });

  it.each(livenessResults)(
    'match the current liveness checker: $mutant $retry (A=$acceptors, two leaders)',
    (livenessResult) => {
      const { acceptors, mutant, retry } = livenessResult;
      expect(
        runLivenessCase({ acceptors, ...(mutant && { mutant }), ...(retry && { retry }) }),
      ).toEqual(livenessResult);
    },
  );
});

describe('proof tables', () => {
  const proof: RecordedProof = {
    quorums: 'majority',
    sha256: '',
    solver: '',
    verdict: 'fails',
    fails: [
      'consecution: promise, reports no vote: SafeAt',
      'consecution: promise, reports no vote: PromiseStored',
    ],
    unknown: ['initiation: SafeAt'],
    obligations: {
      'initiation: SafeAt': 1000,
      'initiation: TypeOK': 500,
      'consecution: promise, reports no vote: SafeAt': 100,
      'consecution: promise, reports no vote: PromiseStored': 0,
      'Voting: refinement: voteFor is choose: effect': 200,
    },
  };

  it('count the obligations that hold', () => {
    expect(summarizeProof(proof)).toBe('2 of 5 hold, 1.8 s');
  });

  it('name each failed clause once', () => {
    expect(formatFailedClauses(proof)).toBe('SafeAt, PromiseStored');
    expect(formatFailedClauses({ ...proof, fails: [], verdict: 'proved' })).toBe('proved');
  });
});
