import { expect, test } from 'vitest';
import { ballotOfLeader, candidateLeaderId, rivalLeaderId } from './cluster.js';

test('the leaders and candidates of a ballot get distinct ids within that ballot', () => {
  const ids = [
    ...[0, 1, 2].map((index) => rivalLeaderId(4, index)),
    ...Array.from({ length: 100 }, (_, index) => candidateLeaderId(4, index)),
  ];
  expect(new Set(ids).size).toBe(ids.length);
  expect(new Set(ids.map(ballotOfLeader))).toEqual(new Set([4]));
});
