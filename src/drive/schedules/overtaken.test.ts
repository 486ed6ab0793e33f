import { expect, test } from 'vitest';
import { labOf, mishearing } from '../../../conformance/subjects/nodes/lab.js';
import { nodeModule } from '../../../conformance/subjects/node.js';
import type { NodeModule } from '../module/node.js';
import { overtaken } from './overtaken.js';

/** Takes a refusal for a promise without a vote. */
const countsRefusals = mishearing((message) => {
  const { kind, ballot } = message as { readonly kind: string; readonly ballot: number };
  return kind === 'nack' ? { kind: 'promise', ballot, vote: null } : message;
});

/** The rules that break consensus, or only agreement if others go on with it, in each run. */
async function broken(module: NodeModule): Promise<(string | undefined)[][]> {
  const found = [];
  for await (const {
    cluster: { journal },
  } of overtaken(await labOf(module)))
    found.push([journal.split?.rule, journal.broken?.rule]);
  return found;
}

test('nodes that take a refusal for a promise choose two values where a rival comes below a ballot that one node has promised', async () => {
  expect(await broken(countsRefusals)).toEqual([['agreement', 'accept-has-quorum']]);
});

test('correct nodes break no rule there', async () => {
  expect(await broken(nodeModule('right'))).toEqual([[undefined, undefined]]);
});
