import { expect, test } from 'vitest';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import { ClusterHarness } from './harness.js';

const TICK = { id: 'tick', after: 10 };

test.each([
  ['a program', 0, 50],
  ['a program', 20, 70],
  ['a program', 300, 100],
  ['a module', 300, 50],
])('after %s has taken %i steps, a check of 50 is cut off at %i', async (kind, earlier, steps) => {
  const { hosts, disks, options } = await createThreeNodeHarness(
    {
      capabilities: { timers: true, sockets: kind === 'a program' },
      createNode: () => ({
        start: () => ({ timers: [TICK] }),
        propose: () => undefined,
        deliver: () => undefined,
        fire: () => ({ timers: [TICK] }),
      }),
    },
    { quietSteps: 50 },
  );
  const harness = new ClusterHarness(hosts, disks, options, { postponesConfirmation: true });
  const cluster = await harness.createCluster();
  for (let left = earlier; left > 0; left--)
    await cluster.apply({ do: 'fire', node: 'n1', timer: TICK.id });
  const stall = await harness.findStall(cluster, { node: 'n1' });
  expect(stall?.stuckNode).toMatchObject({ steps, isUnconfirmed: true });
});
