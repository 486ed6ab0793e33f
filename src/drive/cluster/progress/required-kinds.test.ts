import { expect, test } from 'vitest';
import { raftModule } from '../../../../conformance/subjects/nodes/raft.js';
import { type DriveClusterOptions, driveClusterModule } from '../drive.js';

/** Tests a correct node that also declares these kinds complete, but never reports them. */
function searchDeclaring(kinds: readonly string[], options: DriveClusterOptions = {}) {
  const module = raftModule('right', { profile: 'whole-log' });
  return driveClusterModule({ ...module, complete: [...module.complete!, ...kinds] }, 'raft', {
    schedules: 0,
    runs: 6,
    nodes: 3,
    shrinkRuns: 0,
    quietSteps: 0,
    ...options,
  });
}

test.each(['applied', 'executed', 'returned'])(
  'a search without liveness checks is inconclusive if it never sees %s',
  { tags: 'long' },
  async (kind) => {
    const { verdict, summary } = await searchDeclaring([kind]);
    expect(verdict).toBe('inconclusive');
    expect(summary).toContain(`no ${kind} event was reported`);
  },
);

test.each(['applied', 'returned'])(
  'a liveness check waits for %s',
  { tags: 'long' },
  async (kind) => {
    const report = await searchDeclaring([kind], { schedules: 1, runs: 3, quietSteps: 100 });
    expect(report).toMatchObject({ verdict: 'deviates', findings: [{ rule: 'stuck' }] });
    expect(report.next.join()).toContain(`no ${kind} event was reported`);
  },
);

test('answers do not stand in for executions', { tags: 'long' }, async () => {
  // Declaring `executed` gets the node request ids, and so it reports `returned`.
  const { summary } = await searchDeclaring(['executed', 'returned']);
  expect(summary).toContain('no executed event was reported');
});

test('other kinds need not occur', { tags: 'long' }, async () => {
  const { verdict } = await searchDeclaring(['nack', 'chosen', 'snapshot', 'trim', 'skipped']);
  expect(verdict).toBe('conforms');
});
