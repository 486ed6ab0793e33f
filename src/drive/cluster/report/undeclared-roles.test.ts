import { expect, test } from 'vitest';
import type { ClusterHarness } from '../harness/harness.js';
import type { ReportedFailure } from '../triage/failures.js';
import { adviseUndeclaredRoles } from './undeclared-roles.js';

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const FOUR = NODES.slice(1);
const FOUR_VOTED = 'only n2, n3, n4 and n5 ever voted';
const USUAL = {
  voters: ['n3', 'n4', 'n5'],
  learners: ['n1'],
  runCount: 50,
  failureKind: 'rule',
  hello: {},
  profile: {},
};

test.each([
  ['some nodes voted', {}, 'only n3, n4 and n5 ever voted'],
  ['the voters have the same majority', { voters: FOUR }, undefined],
  ['those voters stall', { voters: FOUR, failureKind: 'stuck' }, FOUR_VOTED],
  [
    'those voters have fast quorums',
    { voters: FOUR, profile: { hasFastBallots: true } },
    FOUR_VOTED,
  ],
  ['all nodes voted', { voters: NODES }, undefined],
  ['the search made few runs', { runCount: 3 }, undefined],
  ['the roles are declared', { hello: { nodeRoles: {} } }, undefined],
  ['a node threw an error', { failureKind: 'error' }, undefined],
  [
    'a stall, and no votes are reported',
    { voters: [], failureKind: 'stuck' },
    'only n1 ever reported a result',
  ],
  ['a violation, and no votes are reported', { voters: [] }, undefined],
])('the advice on roles if %s', (_, fields, sign) => {
  const { voters, learners, runCount, failureKind, hello, profile } = { ...USUAL, ...fields };
  const statistics = { voters: new Set(voters), learners: new Set(learners), runCount };
  const advice = adviseUndeclaredRoles(
    { hosts: { hello }, statistics } as unknown as ClusterHarness,
    { failureKind, run: { cluster: { nodes: NODES, profile } } } as unknown as ReportedFailure,
  );
  expect(advice && /but (.*?)\. .*"nodeRoles"/.exec(advice)?.[1]).toBe(sign);
});
