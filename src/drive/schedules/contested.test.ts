import { expect, test } from 'vitest';
import { labOf } from '../../../conformance/subjects/nodes/lab.js';
import { nodeModule } from '../../../conformance/subjects/node.js';
import type { NodeBug } from '../../../conformance/subjects/node.js';
import { contested } from './contested.js';
import { costNow } from './failures.js';

async function worst(bug: NodeBug): Promise<string> {
  const module = nodeModule(bug);
  // They do not tell what they come back with, which would give them away at once.
  const lab = await labOf({
    ...module,
    createNode: async (init) => Object.assign(await module.createNode(init), { start: undefined }),
  });
  let verdict = 'conforms';
  for await (const {
    cluster: { journal },
  } of contested(lab))
    if (journal.broken !== undefined && verdict !== 'unsafe')
      verdict = costNow(journal, lab.options);
  return verdict;
}

test.each([
  ['right', 'conforms'],
  ['keeps-ballot', 'unsafe'],
  ['promise-of-vote', 'unsafe'],
] as const)('where two values have a vote each, %s: %s', async (bug, verdict) => {
  expect(await worst(bug)).toBe(verdict);
});
