import { expect, test } from 'vitest';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import type { PendingTimer } from '../timers/timers.js';
import { addStatistics, createStatistics } from './statistics.js';

test('a worker hands over all its statistics once, including a doubtful skip', async () => {
  const harness = await createThreeNodeHarness(nodeModule('right'));
  const cluster = await harness.createCluster();
  cluster.doubtfulSkip = { node: 'n1', afterMs: 60_000 } as PendingTimer;
  await harness.finishRun(cluster, 'n1');
  const expected = structuredClone(harness.statistics);
  const total = createStatistics();
  addStatistics(total, structuredClone(harness.takeStatistics()));
  expect(total).toEqual({ ...expected, runCount: 1, doubtfulSkip: cluster.doubtfulSkip });
  expect(harness.statistics).toEqual(createStatistics());
});
