import { expect, test } from 'vitest';
import { createThreeNodeHarness } from '../../../conformance/subjects/nodes/test-cluster.js';
import { nodeModule } from '../../../conformance/subjects/node.js';
import type { NodeModule } from '../module/node.js';
import { nackAsPromiseRuns } from './nack-as-promise.js';

/** Returns, for each run, the first consensus violation and the first safety violation. */
async function violatedRules(module: NodeModule): Promise<(string | undefined)[][]> {
  const rules = [];
  for await (const {
    cluster: { recorder },
  } of nackAsPromiseRuns(await createThreeNodeHarness(module)))
    rules.push([recorder.consensusViolation?.rule, recorder.firstViolation?.rule]);
  return rules;
}

test('catches nodes that count a nack as a promise choosing two values', async () => {
  expect(await violatedRules(nodeModule('nack-as-promise'))).toEqual([
    ['agreement', 'accept-has-quorum'],
  ]);
});

test('correct nodes violate no rule in the nack schedule', async () => {
  expect(await violatedRules(nodeModule('right'))).toEqual([[undefined, undefined]]);
});
