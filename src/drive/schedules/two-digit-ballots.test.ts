import { expect, test } from 'vitest';
import { createThreeNodeHarness } from '../../../conformance/subjects/nodes/test-cluster.js';
import { nodeModule } from '../../../conformance/subjects/node.js';
import type { NodeModule } from '../module/node.js';
import { twoDigitBallotRuns } from './two-digit-ballots.js';

async function violatedRules(module: NodeModule): Promise<(string | undefined)[]> {
  const rules = [];
  for await (const {
    cluster: { recorder },
  } of twoDigitBallotRuns(await createThreeNodeHarness(module)))
    rules.push(recorder.firstViolation?.rule);
  return rules;
}

test('catches nodes that compare ballots as text and adopt the lower vote', async () => {
  expect(await violatedRules(nodeModule('ballots-as-text'))).toEqual(['accept-takes-highest-vote']);
});

test('correct nodes violate no rule with two-digit ballots', async () => {
  expect(await violatedRules(nodeModule('right'))).toEqual([undefined]);
});
