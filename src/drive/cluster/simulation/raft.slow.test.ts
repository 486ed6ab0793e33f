import { describe, expect, test } from 'vitest';
import { type RaftBug, raftModule } from '../../../../conformance/subjects/nodes/raft.js';
import { driveClusterModule } from '../drive.js';
import { type BugSearch, expectPinnedBug } from '../testing/pinned-bugs.js';

const SEARCHES: Record<Exclude<RaftBug, 'right'>, Omit<BugSearch, 'faulty'>> = {
  'elects-stale-log': { kind: 'leaderships', isEven: true },
  'truncates-on-append': { kind: 'timed' },
  'commits-unmatched': { kind: 'leaderships' },
  'counts-acks': { kind: 'timed' },
};

describe('simulated Raft clusters that report only their decisions', () => {
  // `--strict` fails on every other verdict.
  test('a correct node conforms, including the liveness check (30 runs)', async () => {
    expect(
      await driveClusterModule(raftModule('right'), 'right', { schedules: 0, runs: 30 }),
    ).toMatchObject({
      verdict: 'conforms',
      tested: true,
      findings: [],
      reached: { simulatedRuns: 30 },
    });
  });

  test.each(Object.entries(SEARCHES))(
    '%s commits two entries in one slot',
    { tags: 'replays' },
    (bug, search) =>
      expectPinnedBug(
        `raft/${bug}`,
        { ...search, faulty: () => raftModule(bug as RaftBug), correct: () => raftModule('right') },
        (report) =>
          expect(report).toMatchObject({
            verdict: 'unsafe',
            findings: [{ severity: 'consensus' }],
          }),
      ),
  );
});

describe('a Raft leader that confirms each read with a poll', () => {
  const options = { schedules: 0, runs: 500, shrinkRuns: 10 };

  test.each([{}, { once: true }])(
    'is unsafe if it counts replies from an earlier term (links %j)',
    async (links) => {
      const module = { ...raftModule('right', { reads: 'polled-in-any-term' }), links };
      expect(await driveClusterModule(module, 'polled', options)).toMatchObject({
        verdict: 'unsafe',
        findings: [{ rule: 'read-is-fresh' }],
      });
    },
  );

  test('conforms if it ignores them', async () => {
    const module = raftModule('right', { reads: 'polled' });
    expect(await driveClusterModule(module, 'polled', { ...options, runs: 150 })).toMatchObject({
      verdict: 'conforms',
    });
  });
});
