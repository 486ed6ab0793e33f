import { expect, test } from 'vitest';
import type { NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';
import { NodeFailure } from '../node-failure.js';
import type { ClusterReport } from '../report/report.js';

/** Decides each request in slot 1, and then sends itself a message, at the third of which it throws. */
const overwriter: NodeModule = {
  profiles: ['multi'],
  complete: ['decided'],
  createNode: ({ node }) => {
    let received = 0;
    return {
      propose: (value) => ({
        out: [{ to: node, message: 'apply' }],
        events: [{ kind: 'decided', slot: 1, value }],
      }),
      deliver: () => {
        if (++received === 3) throw new Error('the log is corrupt');
        return { out: [] };
      },
    };
  },
};

const search = (keepGoing: boolean): Promise<ClusterReport> =>
  driveClusterModule(overwriter, 'overwriter', {
    nodes: 3,
    runs: 0,
    schedules: 1,
    keepGoing,
  }).catch((error: unknown) => {
    if (error instanceof NodeFailure) return error.report!;
    throw error;
  });

test('an assertion in a probe does not hide the disagreement before it', async () => {
  expect((await search(false)).verdict).toBe('unsafe');
});

test(
  'an assertion after a disagreement is not taken for nondeterminism',
  { tags: 'long' },
  async () => {
    const { findings } = await search(true);
    expect(findings.map(({ rule }) => rule)).toContain('assertion');
    expect(findings.flatMap(({ differs }) => differs ?? [])).toEqual([]);
  },
);
