import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { MUTANTS } from '../../../model/mutants/mutants.js';
import { REGISTER_MUTANTS } from '../../../model/mutants/register-mutants.js';
import { obligationsOf } from '../../prove/obligations.js';
import type { Recorded } from '../tla/comparison.js';
import type { RecordedSearch } from './explored.js';
import type { RecordedLife } from './lives.js';
import { ASKED, askLive } from './lives.js';
import { resultsPage } from './page.js';
import { failing, obligationRows } from './proof-tables.js';
import type { RecordedProof } from './proofs.js';
import { fingerprint, SUBJECTS, systemFor } from './proofs.js';

const text = (name: string): string =>
  readFileSync(new URL(`../../../spec/${name}`, import.meta.url), 'utf8');
const { searches, proofs, lives } = JSON.parse(text('results.json')) as {
  searches: RecordedSearch[];
  proofs: RecordedProof[];
  lives: RecordedLife[];
};

describe('what was recorded (spec/results.json)', () => {
  it('is what spec/results.md shows (npm run results writes it)', () => {
    expect(text('results.md')).toBe(
      resultsPage({
        tlc: JSON.parse(text('tla/results.json')) as Recorded,
        searches,
        proofs,
        lives,
      }),
    );
  });

  it('are the answers to the formulas of today, of the reference and every mutant (if not: npm run results -- --record)', () => {
    expect(
      proofs.map(({ protocol, id, quorums, sha256 }) => ({ protocol, id, quorums, sha256 })),
    ).toEqual(
      SUBJECTS.map((subject) => ({
        protocol: undefined,
        id: undefined,
        ...subject,
        sha256: fingerprint(subject),
      })),
    );
  });

  it('has a failing obligation for each mutant that breaks something, and none that is not decided', () => {
    const wrong = (mutants: readonly Mutant[]) =>
      mutants
        .filter(({ breaks }) => breaks !== 'nothing' && breaks !== 'progress')
        .map(({ id }) => id);
    expect(
      proofs.filter(({ id, fails }) => id !== undefined && fails.length > 0).map(({ id }) => id),
    ).toEqual([...wrong(MUTANTS), ...wrong(REGISTER_MUTANTS)]);
    expect(proofs.flatMap(({ unknown }) => unknown)).toEqual([]);
  });

  it('has every obligation of the reference, for both kinds of quorum', () => {
    for (const proof of proofs.filter(({ id }) => id === undefined)) {
      expect(Object.keys(proof.obligations!)).toEqual(
        obligationsOf(systemFor(proof)).map(({ id }) => id),
      );
      expect(proof.verdict).toBe(proof.quorums === 'any' ? 'fails' : 'proved');
    }
  });

  it('has what "live" says of every mutant that breaks progress only', () => {
    expect(lives.map(({ acceptors, mutant, retry }) => ({ acceptors, mutant, retry }))).toEqual(
      ASKED.map((asked) => ({ mutant: undefined, retry: undefined, ...asked })),
    );
    expect(lives.flatMap(({ mutant }) => mutant ?? []).sort()).toEqual(
      MUTANTS.filter(({ breaks }) => breaks === 'progress')
        .map(({ id }) => id)
        .sort(),
    );
    expect(
      lives
        .filter(({ stuckAfter }) => stuckAfter === null)
        .map(({ mutant, retry }) => mutant ?? retry),
    ).toEqual([undefined]);
  });

  it.each(
    lives.filter(({ acceptors }) => acceptors < 3 || process.env.PAXCHECK_SLOW !== undefined),
  )('is what "live" says now: $mutant $retry (A=$acceptors, two leaders)', (life) => {
    const { acceptors, mutant, retry } = life;
    expect(askLive({ acceptors, ...(mutant && { mutant }), ...(retry && { retry }) })).toEqual(
      life,
    );
  });
});

describe('tables of proofs', () => {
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

  it('sum up what holds, and name what does not', () => {
    expect(obligationRows([proof])).toEqual([
      ['initiation', '1 hold, SafeAt unknown, 1.5 s'],
      ['consecution: promise, reports no vote', '0 hold, SafeAt FAILS, PromiseStored FAILS, 0.1 s'],
      ['Voting: refinement', '1 hold, 0.2 s'],
      ['together', '2 hold, 3 do not, 1.8 s'],
    ]);
  });

  it('name each move once', () => {
    expect(failing(proof)).toBe('promise, reports no vote: SafeAt, PromiseStored');
    expect(failing({ ...proof, fails: [], verdict: 'proved' })).toBe('proved');
  });
});
