import { describe, expect, it } from 'vitest';
import { type FastNodeBug, fastNode } from '../../../../conformance/subjects/fast/node.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { type DriveClusterOptions, driveClusterModule } from '../drive.js';
import { describeClusterReport } from '../report/report-text.js';
import { expectPinnedBug } from '../testing/pinned-bugs.js';

const RUN_SLOW_TESTS = process.env.PAXCHECK_SLOW !== undefined;
const smallBounds: DriveClusterOptions = { schedules: 40, runs: 20 };

describe('Fast Paxos clusters', () => {
  it(
    'a correct node conforms, and the full suite also runs with one more node',
    { tags: 'long', timeout: 120_000 },
    async () => {
      const report = await driveClusterModule(fastNode('right'), 'right', smallBounds);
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
      expect(describeClusterReport(report, { verbose: true }).join('\n')).toContain(
        'repeated with 4 nodes',
      );
    },
  );

  it(
    'report a stall among four nodes rather than a deviation among three',
    { tags: 'long' },
    async () => {
      const correct = fastNode('right');
      const faulty: NodeModule = {
        ...correct,
        createNode: async (init) => {
          const node = await correct.createNode(init);
          const size = init.nodes.length;
          if (size === 3)
            node.start = () => ({ events: [{ kind: 'promise', ballot: 0, votes: [] }] });
          if (size === 4 && init.node !== 'n1') node.propose = () => undefined;
          return node;
        },
      };
      const options = { schedules: 5, runs: 5, crashes: 0, shrinkRuns: 0, threads: 1 };
      const rulesWith = async (size: object) =>
        (await driveClusterModule(faulty, 'faulty', { ...options, ...size })).findings.map(
          ({ rule }) => rule,
        );
      expect(await rulesWith({ nodes: 3 })).toEqual(['promise-has-prepare']);
      expect(await rulesWith({})).toEqual(['stuck']);
    },
  );

  it(
    'do not pass if time runs out before the runs with a fourth node',
    { tags: 'long' },
    async () => {
      let hasFinishedFirstSuite = false;
      const report = await driveClusterModule(fastNode('right'), 'late', {
        schedules: 3,
        runs: 3,
        shard: { number: 1, shardCount: 1 },
        progress: (text) => (hasFinishedFirstSuite ||= text.startsWith('3 of')),
        isLate: (timeShare = 1) => hasFinishedFirstSuite && timeShare < 1,
      });
      expect(report).toMatchObject({
        verdict: 'inconclusive',
        requiredRuns: 3,
        bounds: { nodes: 4 },
      });
      expect(report).not.toHaveProperty('tooLittleEvidence');
    },
  );

  it.each<[string, DriveClusterOptions]>([
    ['a whole search', {}],
    [
      'a shard with too little evidence',
      { shard: { number: 1, shardCount: 2 }, runs: 40, actions: 1 },
    ],
  ])(
    '%s is inconclusive if only the larger cluster loses events',
    { tags: 'long' },
    async (_, options) => {
      const module = fastNode('right');
      const createNode: NodeModule['createNode'] = async (init) => {
        // The first suite then has only runs of three nodes.
        if (init.nodes.length === 5) throw new Error('too many nodes');
        const node = await module.createNode(init);
        if (init.nodes.length === 4) node.start = () => ({ events: [{ kind: 'lost', count: 1 }] });
        return node;
      };
      const bounds = { schedules: 3, runs: 3, ...options };
      const report = await driveClusterModule({ ...module, createNode }, 'lossy', bounds);
      expect(report).toMatchObject({ verdict: 'inconclusive', findings: [], bounds: { nodes: 4 } });
      expect(report.summary).toContain('events were lost');
    },
  );

  it.each<[FastNodeBug, string]>([
    ['F1', 'decision-has-quorum'],
    ['F3', 'one-vote-per-ballot'],
  ])('%s is unsafe and violates %s', { tags: 'long', timeout: 120_000 }, async (bug, rule) => {
    expect(await driveClusterModule(fastNode(bug), bug, { shrinkRuns: 50 })).toMatchObject({
      verdict: 'unsafe',
      findings: [{ rule, verdict: 'unsafe' }],
    });
  });

  it('F2 is unsafe and violates accept-takes-highest-vote', { tags: ['long', 'replays'] }, () =>
    expectPinnedBug(
      'fast/F2',
      {
        faulty: () => fastNode('F2'),
        correct: () => fastNode('right'),
        kind: 'rolling',
        options: { nodes: 4 },
      },
      (report) =>
        expect(report).toMatchObject({
          verdict: 'unsafe',
          findings: [{ rule: 'accept-takes-highest-vote', verdict: 'unsafe' }],
        }),
    ),
  );

  it.runIf(RUN_SLOW_TESTS)(
    'uses the fast quorums that the nodes declare',
    async () => {
      const driveWithFastQuorum = (phase2: number) =>
        driveClusterModule(
          { ...fastNode('right'), fastQuorums: { kind: 'flexible', phase1: 3, phase2 } },
          'named',
          { ...smallBounds, nodes: 4 },
        );
      expect(await driveWithFastQuorum(4)).toMatchObject({
        verdict: 'conforms',
        bounds: { nodes: 4 },
      });
      expect(await driveWithFastQuorum(2)).toMatchObject({
        verdict: 'unsafe',
        findings: [{ rule: 'quorums-intersect' }],
      });
      await expect(driveWithFastQuorum(5)).rejects.toMatchObject({
        code: 'ADAPTER_INVALID_ANSWER',
        hint: expect.stringContaining('--nodes'),
      });
    },
    120_000,
  );
});
