import { describe, expect, test } from 'vitest';
import type { RaftBug } from '../../../../conformance/subjects/nodes/raft.js';
import { RAFT_NODES, raftModule } from '../../../../conformance/subjects/nodes/raft.js';
import { driveClusterModule } from '../search/drive.js';

const BUGS = Object.keys(RAFT_NODES).filter((bug) => bug !== 'right') as RaftBug[];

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

  test.each(BUGS)('%s commits two entries in one slot (at most 500 runs)', async (bug) => {
    expect(
      await driveClusterModule(raftModule(bug), bug, { schedules: 0, runs: 500, shrinkRuns: 10 }),
    ).toMatchObject({ verdict: 'unsafe', findings: [{ severity: 'consensus' }] });
  });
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
