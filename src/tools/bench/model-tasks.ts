/**
 * Benchmark tasks for custom models, which paxcheck explores with its general engine. Each task
 * runs one model as a plain `Protocol`, as nodes and messages, and in Stateright.
 */
import { plural } from '../../base/base.js';
import type { ModelWorkload } from './peers/models/workloads.js';
import type { PaxcheckBuild } from './peers/paxcheck.js';
import { paxcheckModelContenders } from './peers/paxcheck.js';
import type { Peer } from './peers/peers.js';
import { BREADTH_FIRST_PEER } from './peers/stateright.js';
import type { BenchTask, CpuGoal } from './task.js';

/** Goals apply from `minStates` on. In smaller searches, Node's start-up and memory dominate. */
const GOALS: readonly { readonly minStates: number; readonly goal: CpuGoal }[] = [
  { minStates: 100_000, goal: { mode: 'plain Protocol', maxRatio: 2 } },
  { minStates: 1_000_000, goal: { mode: 'node model', maxRatio: 0.5, maxBytesPerState: 100 } },
];

function titleOf({ model, bounds }: ModelWorkload): string {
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
    goals: GOALS.filter(({ minStates }) => workload.states >= minStates).map(({ goal }) => goal),
  },
  contenders: [
    ...builds.flatMap((build) => paxcheckModelContenders(workload, build)),
    ...peers.flatMap((peer) => peer.modelContenders?.(workload) ?? []),
  ],
});
