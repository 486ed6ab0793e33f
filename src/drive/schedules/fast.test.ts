import { describe, expect, it } from 'vitest';
import type { FastNodeBug } from '../../../conformance/subjects/fast/node.js';
import { fastNode } from '../../../conformance/subjects/fast/node.js';
import type { DriveClusterOptions } from './drive.js';
import { driveClusterModule } from './drive.js';
import { describeClusterReport } from './report-text.js';

const SLOW = process.env.PAXCHECK_SLOW !== undefined;
const few: DriveClusterOptions = { schedules: 40, runs: 20 };

describe('whole nodes where clients may propose in some ballots', () => {
  it('a correct one conforms; one node more is asked as much', async () => {
    const report = await driveClusterModule(fastNode('right'), 'right', few);
    expect(report).toMatchObject({
      verdict: 'conforms',
      tested: true,
      findings: [],
      bounds: { nodes: 3, oneMore: expect.any(Number) },
    });
    expect(report.bounds.oneMore).toBeGreaterThan(60);
    expect(report.rules.filter(({ result }) => result === 'kept').map(({ id }) => id)).toEqual(
      expect.arrayContaining([
        'vote-has-proposal',
        'accept-takes-highest-vote',
        'decision-has-quorum',
        'agreement',
        'quorums-intersect',
      ]),
    );
    expect(describeClusterReport(report).join('\n')).toContain('the same with 4 nodes');
  }, 120_000);

  it.each<[FastNodeBug, string, DriveClusterOptions]>([
    ['F1', 'decision-has-quorum', {}],
    ['F2', 'accept-takes-highest-vote', { nodes: 4 }],
    ['F3', 'one-vote-per-ballot', {}],
  ])(
    '%s is unsafe, and breaks %s',
    async (bug, rule, options) => {
      expect(
        await driveClusterModule(fastNode(bug), bug, { shrinkRuns: 50, ...options }),
      ).toMatchObject({ verdict: 'unsafe', findings: [{ rule, verdict: 'unsafe' }] });
    },
    120_000,
  );

  it.runIf(SLOW)(
    'goes by the quorums that the nodes name',
    async () => {
      const named = (phase2: number) =>
        driveClusterModule(
          { ...fastNode('right'), fastQuorums: { kind: 'flexible', phase1: 3, phase2 } },
          'named',
          { ...few, nodes: 4 },
        );
      expect(await named(4)).toMatchObject({ verdict: 'conforms', bounds: { nodes: 4 } });
      expect(await named(2)).toMatchObject({
        verdict: 'unsafe',
        findings: [{ rule: 'quorums-intersect' }],
      });
      await expect(named(5)).rejects.toMatchObject({
        code: 'ADAPTER_INVALID_ANSWER',
        hint: expect.stringContaining('--nodes'),
      });
    },
    120_000,
  );
});
