import { expect, test } from 'vitest';
import { nodeModule } from '../../../../../conformance/subjects/node.js';
import {
  createThreeNodeHarness,
  reportingOnlyDecisions,
} from '../../../../../conformance/subjects/nodes/test-cluster.js';
import type { NodeModule } from '../../../adapter/module/node.js';
import { numberRun } from '../run-id.js';
import { simulateRun } from '../simulator.js';

/** Returns the first consensus rule that a run violates. Runs go on past other violations. */
async function findConsensusViolation(module: NodeModule, runs: number) {
  const harness = await createThreeNodeHarness(module, { seed: 1, quietSteps: 0 });
  for (let index = 0; index < runs; index++) {
    const runNumber = numberRun({ kind: 'leaderships', index });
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

test('a correct node never decides two values', async () => {
  expect(await findConsensusViolation(nodeModule('right'), 300)).toBeUndefined();
});
