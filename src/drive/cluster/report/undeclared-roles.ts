/** Advises failing nodes that seem to have separate roles. A bug may look the same, so the verdict stays. */

import { joinWithAnd } from '../../../base/join-with-and.js';
import type { HelloAnswer } from '../../../trace/wire/wire.js';
import { driveProfileOf } from '../../adapter/profiles.js';
import { adviseNodeRoles } from '../declarations/node-roles.js';
import type { RunStatistics } from '../progress/statistics.js';
import type { FailureKind } from './facts.js';

/** A few runs may leave out a node by chance. */
const MIN_RUNS = 10;

/** Says what only some nodes did in all runs, if the others should have done it too. */
function describeSign(
  hello: HelloAnswer,
  { voters, learners }: RunStatistics,
  failureKind: FailureKind,
  nodes: readonly string[],
): string | undefined {
  // Without votes, the roles matter only to the outages of the liveness check.
  const [doers, deed] =
    voters.size > 0 || failureKind !== 'stuck'
      ? [voters, 'voted']
      : [learners, 'reported a result'];
  const named = nodes.filter((node) => doers.has(node));
  if (named.length === 0 || named.length === nodes.length) return undefined;
  // Roles explain a violation only if they shrink the quorums. Two of three may just omit a leader.
  const hasSameMajority = Math.floor(named.length / 2) === Math.floor(nodes.length / 2);
  if (failureKind !== 'stuck' && hasSameMajority && !driveProfileOf(hello).hasFastBallots)
    return undefined;
  return `only ${joinWithAnd(named)} ever ${deed}`;
}

export function adviseUndeclaredRoles(
  hello: HelloAnswer,
  statistics: RunStatistics,
  failureKind: FailureKind,
  nodes: readonly string[],
): string | undefined {
  const isExplicable = failureKind !== 'error' && statistics.runCount >= MIN_RUNS;
  const sign =
    hello.nodeRoles === undefined &&
    isExplicable &&
    describeSign(hello, statistics, failureKind, nodes);
  if (!sign) return undefined;
  return (
    `This test took every node for a leader, an acceptor and a learner, but ${sign}. ` +
    adviseNodeRoles(hello)
  );
}
