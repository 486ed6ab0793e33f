import { expect, test } from 'vitest';
import type { HelloAnswer } from '../../../trace/wire/wire.js';
import type { RunStatistics } from '../progress/statistics.js';
import type { FailureKind } from './facts.js';
import { adviseUndeclaredRoles } from './undeclared-roles.js';

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const FOUR = NODES.slice(1);
const FOUR_VOTED = 'only n2, n3, n4 and n5 ever voted';
const USUAL = {
  voters: ['n3', 'n4', 'n5'],
  learners: ['n1'],
  runCount: 50,
  failureKind: 'safety',
  hello: {},
};

test.each([
  ['some nodes voted', {}, 'only n3, n4 and n5 ever voted'],
  ['the voters have the same majority', { voters: FOUR }, undefined],
  ['those voters stall', { voters: FOUR, failureKind: 'stuck' }, FOUR_VOTED],
  ['those voters have fast quorums', { voters: FOUR, hello: { profiles: ['fast'] } }, FOUR_VOTED],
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
  const { voters, learners, runCount, failureKind, hello } = { ...USUAL, ...fields };
  const statistics = { voters: new Set(voters), learners: new Set(learners), runCount };
  const advice = adviseUndeclaredRoles(
    hello as HelloAnswer,
    statistics as RunStatistics,
    failureKind as FailureKind,
    NODES,
  );
  expect(advice && /but (.*?)\. .*"nodeRoles"/.exec(advice)?.[1]).toBe(sign);
});
