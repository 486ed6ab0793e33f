import { describe, expect, it } from 'vitest';
import { NO_COVERAGE } from '../../drive/drive.js';
import { parseDriveLine } from './drive-lines.js';
import { mergeDriveJobs } from './drive-merger.js';
import { describeMergedDrive, exitCodeForMergedDrive } from './drive-output.js';

const job = (name: string, fields: object = {}, options: object = { seed: 1 }) =>
  parseDriveLine(
    {
      shard: { name, options },
      implementation: { name: 'node' },
      verdict: 'conforms',
      tested: true,
      summary: `summary of ${name}`,
      findings: [],
      rules: [{ id: 'agreement', exercised: 2, result: 'kept' }],
      reached: {
        ...NO_COVERAGE,
        runs: 10,
        evidenceRuns: 6,
        simulatedRuns: 10,
        simulatedEvidenceRuns: 6,
      },
      assumptions: [],
      notChecked: [],
      ...fields,
    },
    { file: `${name}.json`, line: 1 },
  );
const merge = (...jobs: ReturnType<typeof job>[]) => mergeDriveJobs(jobs, []);
const UNSAFE = { verdict: 'unsafe' };

describe('merging the shards of a cluster search', () => {
  it('adds up the coverage, and counts a repeated shard once', () => {
    expect(merge(job('2/2'), job('1/2'), job('2/2'))).toMatchObject({
      verdict: 'conforms',
      duplicates: 1,
      reached: { runs: 20, evidenceRuns: 12 },
      rules: [{ exercised: 4 }],
    });
  });

  it.each([
    ['stuck', /^STUCK/],
    ['ballot-owned', /^DEVIATES/],
  ])('heads a finding of %s as its shard does', (rule, heading) => {
    const failing = job('2/2', { verdict: 'deviates', findings: [{ rule, verdict: 'deviates' }] });
    expect(describeMergedDrive(merge(job('1/2'), failing))[0]).toMatch(heading);
  });

  it('says if no shard compared more than decisions', () => {
    const rules = [{ id: 'promise-kept', exercised: 1, result: 'kept' }];
    expect(merge(job('1/2'), job('2/2')).summary).toContain('only decisions');
    expect(merge(job('1/2'), job('2/2', { rules })).summary).not.toContain('only decisions');
  });

  it('says if the shards of a short search stay short together', () => {
    const short = { shortSearch: true };
    expect(merge(job('1/2', short), job('2/2', short)).summary).toContain('so short a search');
    expect(describeMergedDrive(merge(job('1/2', short), job('2/2', short)))).toContain(
      'Longer:    repeat the shards with --random-runs 600',
    );
    expect(merge(job('1/2'), job('2/2')).summary).not.toContain('so short');
    const reached = { ...NO_COVERAGE, simulatedRuns: 290, simulatedEvidenceRuns: 200 };
    expect(merge(job('1/2', short), job('2/2', { reached })).summary).not.toContain('so short');
  });

  it('judges the evidence of all shards together', () => {
    const thin = { verdict: 'inconclusive', tooLittleEvidence: true };
    const verdictWith = (simulatedEvidenceRuns: number, findings: object[] = []) => {
      const reached = {
        ...NO_COVERAGE,
        evidenceRuns: 6,
        simulatedEvidenceRuns,
        simulatedRuns: 300,
      };
      return merge(job('1/2', { ...thin, reached }), job('2/2', { ...thin, reached, findings }))
        .verdict;
    };
    expect(verdictWith(5)).toBe('conforms');
    expect(verdictWith(4)).toBe('inconclusive');
    expect(verdictWith(5, [{ rule: 'stuck' }])).toBe('deviates');
  });

  it('does not let other shards make up for one that ran out of time', () => {
    const reached = {
      ...NO_COVERAGE,
      evidenceRuns: 900,
      simulatedEvidenceRuns: 900,
      simulatedRuns: 900,
    };
    const merged = merge(job('1/2', { reached }), job('2/2', { reached, cutShort: true }));
    expect(merged.verdict).toBe('inconclusive');
    expect(merged.incomplete).toEqual([expect.stringContaining('omit --max-seconds')]);
  });

  it('needs each required kind of event in some shard', () => {
    const shard = (name: string, requiredKinds: unknown) =>
      job(name, {
        verdict: 'inconclusive',
        tooLittleEvidence: true,
        reached: { ...NO_COVERAGE, evidenceRuns: 6, requiredKinds },
      });
    const first = shard('1/2', { executed: true, returned: false });
    expect(merge(first, shard('2/2', { executed: false, returned: true })).verdict).toBe(
      'conforms',
    );
    const { verdict, summary } = merge(first, shard('2/2', { executed: false, returned: false }));
    expect(verdict).toBe('inconclusive');
    expect(summary).toContain('no returned event');
    expect(() => shard('2/2', 'returned')).toThrow('reached');
  });

  it.each([
    ['a missing shard', [job('1/2')], 2],
    ['a repeated shard in place of another', [job('1/2'), job('1/2')], 2],
    ['another number of shards', [job('1/2'), job('2/2'), job('3/3')], 2],
    ['an extra option', [job('1/2'), job('2/2', {}, { seed: 1, nodes: 3 })], 2],
    ['a repeated shard with another seed', [job('1/1'), job('1/1', {}, { seed: 2 })], 2],
    ['another implementation', [job('1/2'), job('2/2', { implementation: { name: 'b' } })], 2],
    ['an inconclusive shard', [job('1/2'), job('2/2', { verdict: 'inconclusive' })], 2],
    ['an unsafe repetition', [job('1/1'), job('1/1', UNSAFE)], 1],
    ['an unsafe shard beside a missing one', [job('2/2', UNSAFE)], 1],
    ['a failed adapter', [job('1/2'), job('2/2', { error: { message: 'exited' } })], 4],
    ['no decision at all', [job('1/1', { verdict: 'inconclusive', tested: false })], 5],
  ])('does not pass with %s', (_, jobs, exitCode) => {
    expect(exitCodeForMergedDrive(merge(...jobs), false)).toBe(exitCode);
  });

  it('fails on a deviation only with --strict', () => {
    const merged = merge(job('1/1', { verdict: 'deviates' }));
    expect([false, true].map((strict) => exitCodeForMergedDrive(merged, strict))).toEqual([0, 1]);
  });

  it.each([
    ['stuck', 'liveness', [], 1],
    ['ballot-owned', 'safety', [], 1],
    ['promise-monotone', 'deviation', [], 0],
    ['stuck', 'liveness', ['stuck'], 0],
    ['ballot-owned', 'safety', ['stuck'], 1],
  ])(
    '%s (%s) with the known failures %j exits with %i',
    (rule, severity, knownFailures, exitCode) => {
      const shard = { name: '1/1', options: {}, knownFailures };
      const findings = [{ rule, severity, verdict: 'deviates' }];
      const merged = merge(job('1/1', { shard, verdict: 'deviates', findings }));
      expect(exitCodeForMergedDrive(merged, false)).toBe(exitCode);
    },
  );

  it('fails on a violation of unknown impact only with --strict', () => {
    const merged = merge(
      job('1/1', { verdict: 'inconclusive', findings: [{ rule: 'promise-kept' }] }),
    );
    expect([false, true].map((strict) => exitCodeForMergedDrive(merged, strict))).toEqual([2, 1]);
  });

  it('does not pass a deviation if time ran out', () => {
    expect(merge(job('1/1', { verdict: 'deviates', cutShort: true })).verdict).toBe('inconclusive');
  });

  it('names and counts the rules as one job does', () => {
    const shard = (name: string, exercised: number, withoutSlots?: true) =>
      job(name, {
        withoutSlots,
        rules: [
          { id: 'promise-kept', exercised },
          { id: 'restart-remembers', exercised: 0 },
          { id: 'applied-in-order', exercised: 0 },
        ],
      });
    const textWith = (withoutSlots?: true) =>
      describeMergedDrive(merge(shard('1/2', 0, withoutSlots), shard('2/2', 1, withoutSlots))).join(
        '\n',
      );
    expect(textWith(true)).toMatch(/1 of 2 rules.*never exercised: restart-remembers$/s);
    expect(textWith()).toMatch(/1 of 3 rules.*exercised: restart-remembers, applied-in-order$/s);
  });

  it.each([
    [0, 'inconclusive'],
    [1, 'conforms'],
  ])('with %i of the reads in each shard answered, gives %s', (answered, verdict) => {
    const reached = { ...NO_COVERAGE, evidenceRuns: 6, reads: { sent: 150, answered } };
    const merged = merge(job('1/2', { reached }), job('2/2', { reached }));
    expect(merged.verdict).toBe(verdict);
    expect(/none of 300 reads.*Report/.test(merged.gaps?.[0] ?? '')).toBe(answered === 0);
  });

  it('shows the gaps and untested areas behind a known unsafe failure', () => {
    const textWith = (knownFailures?: string[]) => {
      const shard = { name: '1/1', options: {}, knownFailures };
      const fields = { ...UNSAFE, shard, gaps: ['events were lost'], notChecked: ['reads'] };
      return describeMergedDrive(merge(job('1/1', fields))).join('\n');
    };
    expect(textWith(['agreement'])).toMatch(/1\/1.json: events were lost.*Untested: +reads/s);
    expect(textWith()).not.toContain('Untested');
  });

  it.each([
    ['assertion', 0, 2],
    ['assertion', 1, 0],
    ['stuck', 0, 2],
    ['promise-monotone', 0, 0],
  ])(
    'with %s in one shard and %i runs of evidence in the other, exits with %i',
    (rule, evidenceRuns, exitCode) => {
      const merged = merge(
        job('1/2', {
          shard: { name: '1/2', options: { seed: 1 }, knownFailures: ['assertion', 'stuck'] },
          verdict: 'deviates',
          findings: [{ rule, verdict: 'deviates' }],
          reached: NO_COVERAGE,
          shortfall: 'too little happened. Raise --actions.',
        }),
        job('2/2', { reached: { ...NO_COVERAGE, evidenceRuns } }),
      );
      expect(exitCodeForMergedDrive(merged, false)).toBe(exitCode);
      expect(describeMergedDrive(merged).join().includes('--actions')).toBe(exitCode === 2);
    },
  );

  it.each(['gaps', 'shortfall'])('rejects a report whose %s is a number', (field) => {
    expect(() => job('1/1', { [field]: 1 })).toThrow(field);
  });

  it.each(['shard', 'verdict', 'reached'])('rejects a report without %s', (field) => {
    expect(() => job('1/1', { [field]: undefined })).toThrow(field);
  });
});
