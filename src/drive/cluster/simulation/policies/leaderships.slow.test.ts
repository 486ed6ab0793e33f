import { expect, test } from 'vitest';
import { modelNode } from '../../../../../conformance/subjects/model-node.js';
import { nodeModule } from '../../../../../conformance/subjects/node.js';
import {
  createThreeNodeHarness,
  reportingOnlyDecisions,
} from '../../../../../conformance/subjects/nodes/test-cluster.js';
import type { NodeModule } from '../../../adapter/module/node.js';
import { numberRun } from '../run-id.js';
import { simulateRun } from '../simulator.js';

/** Returns the first consensus rule that a run violates. Runs go on past other violations. */
async function findConsensusViolation(
  module: NodeModule,
  runs: number,
  firstRun = numberRun({ version: 0, kind: 'leaderships' }),
) {
  const harness = await createThreeNodeHarness(module, { seed: 1, quietSteps: 0 });
  for (let index = 0; index < runs; index++) {
    const runNumber = firstRun + index;
    const { cluster } = await simulateRun(harness, { runs, sizes: [3] }, runNumber, {
      stopsAt: () => false,
    });
    if (cluster.recorder.consensusViolation) return cluster.recorder.consensusViolation.rule;
  }
  return undefined;
}

test('a search finds two decisions of a node that keeps its promises', async () => {
  const module = reportingOnlyDecisions(nodeModule('keeps-promises'));
  expect(await findConsensusViolation(module, 4000)).toBe('agreement');
});

test.each([
  ['keeps-votes', 2_000_001_173],
  ['keeps-ballot', 2_000_000_049],
  ['promise-of-vote', 2_000_000_315],
  ['overwrites', 2_000_001_058],
  ['nack-as-promise', 2_000_001_639],
] as const)('the %s node decides two values in run %i', async (bug, run) => {
  const module = reportingOnlyDecisions(nodeModule(bug));
  expect(await findConsensusViolation(module, 1, run)).toBe('agreement');
});

test('a learner that adds up the votes for a value across ballots decides two values', async () => {
  expect(await findConsensusViolation(modelNode('L2'), 1, 2_000_001_052)).toBe('agreement');
});

test('a correct node never decides two values', async () => {
  expect(await findConsensusViolation(nodeModule('right'), 300)).toBeUndefined();
});
