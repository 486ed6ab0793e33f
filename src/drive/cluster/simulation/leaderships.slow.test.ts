import { expect, test } from 'vitest';
import { modelNode } from '../../../../conformance/subjects/model-node.js';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import {
  createThreeNodeHarness,
  reportingOnlyDecisions,
} from '../../../../conformance/subjects/nodes/test-cluster.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { FIRST_LEADERSHIP_RUN } from './run-numbers.js';
import { simulateRun } from './simulator.js';

/** Returns the first consensus rule that a run violates. Runs go on past other violations. */
async function findConsensusViolation(module: NodeModule, runs: number) {
  const harness = await createThreeNodeHarness(module, { quietSteps: 0 });
  for (let index = 0; index < runs; index++) {
    const runNumber = FIRST_LEADERSHIP_RUN + index;
    const { cluster } = await simulateRun(harness, { runs, sizes: [3] }, runNumber, {
      stopsAt: () => false,
    });
    if (cluster.recorder.consensusViolation) return cluster.recorder.consensusViolation.rule;
  }
  return undefined;
}

test.each([
  'keeps-votes',
  'keeps-promises',
  'keeps-ballot',
  'promise-of-vote',
  'overwrites',
  'nack-as-promise',
] as const)('the %s node decides two values within the default runs', async (bug) => {
  const module = reportingOnlyDecisions(nodeModule(bug));
  expect(await findConsensusViolation(module, 4000)).toBe('agreement');
});

test('a learner that adds up the votes for a value across ballots decides two values', async () => {
  expect(await findConsensusViolation(modelNode('L2'), 4000)).toBe('agreement');
});

test('a correct node never decides two values', async () => {
  expect(await findConsensusViolation(nodeModule('right'), 300)).toBeUndefined();
});
