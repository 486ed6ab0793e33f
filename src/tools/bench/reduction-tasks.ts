/**
 * Benchmark tasks for `explore --module --reduce`. Each runs the whole command, which compiles the
 * model, with and without the option.
 */
import type { ModelSize } from './peers/models/workloads.js';
import type { ModuleRequest, PaxcheckBuild } from './peers/paxcheck.js';
import { MODULE_MODES, PAXCHECK_NAME, paxcheckModuleContenders } from './peers/paxcheck.js';
import type { Peer } from './peers/peers.js';
import { FASTEST_PEER } from './peers/stateright.js';
import type { BenchTask, CpuGoal } from './task.js';

interface ReductionWorkload extends ModuleRequest {
  readonly id: string;
  /** The number of states without the reduction. */
  readonly states: number;
  /** The same model in Stateright, whose time is then the reference. */
  readonly peerModel?: ModelSize;
  readonly goal?: Omit<CpuGoal, 'mode'>;
}

const multiPaxos = (ballots: number) => ({
  id: `reduce-multi-paxos-${ballots}`,
  file: 'docs/examples/multi-paxos.ts',
  params: [`ballots=${ballots}`],
});

const epaxos = (recoveries: number) => ({
  id: `reduce-epaxos-${recoveries}`,
  file: 'docs/examples/epaxos.ts',
  params: [`recoveries=${recoveries}`, 'separateBallots=true'],
  peerModel: { model: 'epaxos', bounds: [recoveries] } as const,
});

const irreduciblePaxos = (ballots: number) => ({
  id: `reduce-paxos-${ballots}`,
  file: 'src/tools/bench/peers/models/paxos-module.ts',
  params: [`ballots=${ballots}`],
});

export const REDUCTION_WORKLOADS: readonly ReductionWorkload[] = [
  { ...multiPaxos(3), states: 30_475_994, goal: { maxRatio: 0.05, maxMegabytes: 250 } },
  { ...epaxos(4), states: 9_265_069, goal: { maxRatio: 0.1 } },
  { ...irreduciblePaxos(4), states: 2_825_761, goal: { maxRatio: 1.3 } },
];

export const QUICK_REDUCTION_WORKLOADS: readonly ReductionWorkload[] = [
  { ...multiPaxos(2), states: 194_332 },
  { ...epaxos(1), states: 621 },
  { ...irreduciblePaxos(2), states: 1_681 },
];

export function reductionTask(
  workload: ReductionWorkload,
  peers: readonly Peer[],
  builds: readonly PaxcheckBuild[],
): BenchTask {
  const { id, file, params, states, peerModel, goal } = workload;
  return {
    id,
    title: [file, ...params].join(', '),
    unit: 'states',
    right: { count: states },
    cpuComparison: {
      reference: peerModel ? FASTEST_PEER : { who: PAXCHECK_NAME, mode: MODULE_MODES.unreduced },
      goals: goal ? [{ mode: MODULE_MODES.reduced, ...goal }] : [],
    },
    contenders: [
      ...builds.flatMap((build) => paxcheckModuleContenders(workload, build)),
      ...peers
        .flatMap((peer) => (peerModel && peer.modelContenders?.(peerModel)) ?? [])
        .filter(({ mode }) => mode === FASTEST_PEER.mode),
    ],
  };
}
