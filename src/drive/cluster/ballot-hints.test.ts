// A module has no trace header, so advice on its ballots must name its exports.

import { expect, test } from 'vitest';
import type { NodeModule } from '../adapter/module/node.js';
import { driveClusterModule } from './drive.js';

function drivePreparing(ballot: unknown, declarations: Partial<NodeModule> = {}) {
  const createNode: NodeModule['createNode'] = () => ({
    propose: () => ({ events: [{ kind: 'prepare', ballot }] }),
    deliver: () => undefined,
  });
  const options = { nodes: 3, runs: 0, schedules: 1, shrinkRuns: 0 };
  return driveClusterModule({ ...declarations, createNode }, 'node', options);
}

const PAIRS = { ballots: { kind: 'pair' } } as const;

test.each([
  ['a pair among integers', [1, 'n1'], {}, /"ballots":\{"kind":"pair"\} .*module's exports/],
  ['a word among integers', 'one', {}, /unsigned number.*module's exports/],
  ['an integer among pairs', 1, PAIRS, /write a pair.*module's exports/],
])('%s gets advice without a header', async (_, ballot, declarations, advice) => {
  await expect(drivePreparing(ballot, declarations)).rejects.toHaveProperty(
    'hint',
    expect.stringMatching(advice),
  );
});

test('a pair is read once the module has followed that advice', async () => {
  // Every node uses the ballot of n1, which only a checker that reads its owner can tell.
  const { findings } = await drivePreparing([1, 'n1'], PAIRS);
  expect(findings.map(({ rule }) => rule)).toContain('ballot-owned');
});
