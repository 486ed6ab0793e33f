/**
 * Benchmark tasks for custom models, which paxcheck explores with its general engine. Each task
 * runs one model as a plain `Protocol`, as nodes and messages, and in Stateright.
 */

import { plural } from '../../base/base.js';
import type { ModelWorkload } from './peers/models/workloads.js';
import { type PaxcheckBuild, paxcheckModelContenders } from './peers/paxcheck.js';
import type { Peer } from './peers/peers.js';
import { BREADTH_FIRST_PEER } from './peers/stateright.js';
import type { BenchTask, CpuGoal } from './task.js';

/** Small searches have no goal, because Node's start-up and memory dominate them. */
function goalsOf({ model, states }: ModelWorkload): CpuGoal[] {
  const goals: CpuGoal[] = states < 100_000 ? [] : [{ mode: 'plain Protocol', maxRatio: 2 }];
  if (states < 1_000_000) return goals;
  // The leader of Paxos Commit reads its inbox, so few of its steps can be memoised.
  if (model === 'paxos-commit') return [{ mode: 'node model', maxRatio: 1 }];
  const maxBytesPerState = states < 10_000_000 ? 100 : 32;
  return [...goals, { mode: 'node model', maxRatio: 0.5, maxBytesPerState }];
}

function titleOf({ model, bounds }: ModelWorkload): string {
  if (model === 'epaxos')
    return `EPaxos as a custom model, ${plural(bounds[0], 'recovery ballot')}`;
  if (model === 'paxos-commit')
    return `Paxos Commit as a custom model, ${plural(bounds[0], 'resource manager')}, ${plural(bounds[1], 'ballot')}`;
  if (model === 'raft')
    return `Raft as a custom model, ${plural(bounds[0], 'term')}, logs of length ${bounds[1]}`;
  if (model === 'commit')
    return `two-phase commit as a custom model, ${plural(bounds[0], 'member')}`;
  const [acceptors, ballots, values] = bounds;
  return (
    `Paxos as a custom model, ${plural(acceptors, 'acceptor')}, ` +
    `${plural(ballots, 'ballot')}, ${plural(values, 'value')}`
  );
}

export const modelTask = (
  workload: ModelWorkload,
  peers: readonly Peer[],
  builds: readonly PaxcheckBuild[],
): BenchTask => ({
  id: [workload.model, ...workload.bounds].join('-'),
  title: titleOf(workload),
  unit: 'states',
  right: { count: workload.states, depth: workload.depth },
  cpuComparison: {
    reference: BREADTH_FIRST_PEER,
    goals: goalsOf(workload),
  },
  contenders: [
    ...builds.flatMap((build) => paxcheckModelContenders(workload, build)),
    ...peers.flatMap((peer) => peer.modelContenders?.(workload) ?? []),
  ],
});
