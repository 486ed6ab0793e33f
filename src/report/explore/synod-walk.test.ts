import { describe, expect, it } from 'vitest';
import { synodWith } from '../../../model/mutants/mutant.js';
import { mutantNamed } from '../../../model/mutants/mutants.js';
import {
  RECONFIGURATION_MUTANTS,
  reconfigurationWith,
} from '../../../model/mutants/reconfiguration-mutants.js';
import { synod } from '../../../model/synod.js';
import { walk } from '../../engine/testing/walk.js';
import { sampleOf } from '../../testing/sample.js';
import { exploreJson } from './explore-json.js';
import { describeExploration } from './explore-text.js';
import { type SynodWalks, synodWalkReport } from './synod-walk.js';

function reportOf(id: string | undefined, options: SynodWalks['options'], quorums?: string) {
  const mutant = id === undefined ? undefined : mutantNamed(id)!;
  const protocol = mutant === undefined ? synod(3, 2, 2) : synodWith(mutant, 3, 2, 2);
  const result = walk(protocol, options);
  return synodWalkReport({ protocol, mutant, options, result, quorums, seconds: 0.5 });
}

const OPTIONS = { runs: 500, depth: 30, seed: 9 };

describe('reports of random walks', () => {
  it.each(sampleOf(1, [undefined, 'A7', 'A25']))(
    'text and JSON give the bounds, seed and rerun command, and say "not exhaustive" (%s A=3 B=2 V=2)',
    (id) => {
      const report = reportOf(id, OPTIONS);
      const rerunCommand =
        `paxcheck explore ${id === undefined ? '' : `--mutant ${id} `}--acceptors 3 ` +
        '--ballots 2 --values 2 --random 500 --depth 30 --seed 9';
      for (const text of [
        describeExploration(report).join(' ').replace(/ +/g, ' '),
        JSON.stringify(exploreJson(report)),
      ]) {
        for (const phrase of [
          'not exhaustive',
          rerunCommand,
          '3 acceptors, 2 ballots, 2 values',
          id ?? '',
        ])
          expect(text).toContain(phrase);
      }
      expect(describeExploration(report)[0]).toMatch(/^(UNSAFE|INCONCLUSIVE) {2}/);
      expect(exploreJson(report)).toMatchObject({
        format: 'paxcheck-random',
        version: 1,
        exhaustive: false,
        random: OPTIONS,
      });
    },
  );

  it('walks without a violation are inconclusive and leave every invariant undecided', () => {
    const json = exploreJson(reportOf(undefined, OPTIONS));
    expect(json).toMatchObject({ verdict: 'inconclusive', runs: 500 });
    expect(json).not.toHaveProperty('violation');
    expect(json).toHaveProperty(
      'invariants',
      expect.arrayContaining([{ name: 'Agreement', kind: 'state', holds: null }]),
    );
  });

  it('a violation includes its walk number, its length before and after shrinking, and its trace (A7 A=3 B=2 V=2)', () => {
    const report = reportOf('A7', OPTIONS);
    const agreement = report.result.properties.find(({ name }) => name === 'Agreement')!;
    const length = agreement.run!.transitions.length;
    expect(exploreJson(report)).toMatchObject({
      verdict: 'unsafe',
      violation: {
        invariant: 'Agreement',
        run: agreement.walk,
        length,
        foundLength: agreement.foundLength,
      },
    });
    expect(exploreJson(report)).toHaveProperty('violation.trace.0.id', 'A7-Agreement-3x2x2');
    const text = describeExploration(report, { verbose: true }).join('\n');
    expect(text).toContain(
      `violated in run ${agreement.walk} after ${agreement.foundLength} steps; shortened to ${length}`,
    );
    expect(text).toContain('Violated: Agreement. ');
    expect(text).toContain(`${length}. `);
  });

  it(
    'the trace of a counterexample with reconfiguration names the quorums in force (R1)',
    { tags: 'long' },
    () => {
      const mutant = RECONFIGURATION_MUTANTS.find(({ id }) => id === 'R1')!;
      const protocol = reconfigurationWith(mutant, 2, 2, 2, 2);
      const result = walk(protocol, OPTIONS);
      expect(
        exploreJson(synodWalkReport({ protocol, mutant, options: OPTIONS, result, seconds: 0 })),
      ).toHaveProperty(
        'violation.trace',
        expect.arrayContaining([expect.objectContaining({ kind: 'configure' })]),
      );
    },
  );

  it('shows the selected invariant and lists the actions that were never taken', () => {
    const report = reportOf('A7', { ...OPTIONS, exhaust: true });
    expect(
      describeExploration({ ...report, selectedInvariants: ['VotesSafe'] }).join('\n'),
    ).toContain('Violated: VotesSafe. ');
    expect(
      describeExploration(reportOf(undefined, { runs: 1, depth: 1, seed: 1 })).join('\n'),
    ).toMatch(/23 of 24 actions never occurred, so they were not tested:[^]*\.\.\./);
    expect(reportOf('A7', { ...OPTIONS, exhaust: true }, '3,1').again).toContain(
      '--quorums 3,1 --random 500 --depth 30 --seed 9 --continue',
    );
  });
});
