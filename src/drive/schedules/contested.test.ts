import { expect, test } from 'vitest';
import { createThreeNodeHarness } from '../../../conformance/subjects/nodes/test-cluster.js';
import { nodeModule } from '../../../conformance/subjects/node.js';
import type { NodeBug } from '../../../conformance/subjects/node.js';
import { contestedValueRuns } from './contested.js';
import { searchImpact } from './failures.js';

async function worstVerdict(bug: NodeBug): Promise<string> {
  const module = nodeModule(bug);
  // Suppress the report of recovered state, which would reveal the bug immediately.
  const harness = await createThreeNodeHarness({
    ...module,
    createNode: async (init) => Object.assign(await module.createNode(init), { start: undefined }),
  });
  let verdict = 'conforms';
  for await (const {
    cluster: { recorder },
  } of contestedValueRuns(harness))
    if (recorder.firstViolation !== undefined && verdict !== 'unsafe')
      verdict = searchImpact(recorder, harness.options).verdict;
  return verdict;
}

test.each([
  ['right', 'conforms'],
  ['keeps-ballot', 'unsafe'],
  ['promise-of-vote', 'unsafe'],
] as const)(
  'with one vote for each of two values, the %s node gets the verdict %s',
  async (bug, verdict) => {
    expect(await worstVerdict(bug)).toBe(verdict);
  },
);
