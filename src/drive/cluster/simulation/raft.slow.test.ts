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
