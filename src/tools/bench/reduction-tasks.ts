/**
 * Benchmark tasks for `explore --module --reduce`. Each runs the whole command, which compiles the
 * model, with and without the option.
 */

import type { PeerModel } from './peers/models/workloads.js';
import {
  type ModuleRequest,
  type PaxcheckBuild,
  MODULE_MODES,
  PAXCHECK_NAME,
  paxcheckFaultyModuleContender,
  paxcheckModuleContenders,
} from './peers/paxcheck.js';
import type { Peer } from './peers/peers.js';
import { FASTEST_PEER } from './peers/stateright.js';
import type { BenchTask, CpuGoal } from './task.js';

interface ReductionWorkload extends ModuleRequest {
  readonly id: string;
  /** The number of states without the reduction, or with it if no such search ends. */
  readonly states: number;
  /** The same model in Stateright, whose time is then the reference. */
  readonly peerModel?: PeerModel;
  /** Set if `peerModel` has other states, as a smaller model that serves as a yardstick does. */
  readonly peerStates?: number;
  /** A parameter that makes the model faulty. The goal then applies to finding the bug. */
  readonly bug?: string;
  readonly skipsUnreduced?: boolean;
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

const raft = (entries: number) => ({
  id: `reduce-raft-${entries}`,
  file: 'src/tools/bench/peers/models/raft.ts',
  params: ['terms=2', `entries=${entries}`],
  skipsUnreduced: true,
});

const RAFT_WITH_ONE_ENTRY = { ...raft(1), states: 17_973_501 };

const PAXOS_FILE = 'src/tools/bench/peers/models/paxos-module.ts';

const paxos = (ballots: number) => ({
  id: `reduce-paxos-${ballots}`,
  file: PAXOS_FILE,
  params: [`ballots=${ballots}`],
  peerModel: { model: 'paxos', bounds: [3, ballots, 1] } as const,
});

const FOUR_BALLOTS = { ...paxos(4), states: 2_825_761 };

/** Models on which sets of states gain most. */
export const SET_WORKLOADS: readonly ReductionWorkload[] = [
  FOUR_BALLOTS,
  {
    id: 'reduce-commit-9',
    file: 'src/tools/bench/peers/models/commit-module.ts',
    params: ['members=9'],
    peerModel: { model: 'commit', bounds: [9] } as const,
    states: 10_340_352,
    goal: { maxRatio: 0.1 },
  },
  {
    id: 'reduce-paxos-commit',
    file: 'docs/examples/paxos-commit.ts',
    params: [],
    peerModel: { model: 'paxos-commit', bounds: [2, 2] } as const,
    states: 1_321_761,
  },
  // The next two are too large for Stateright. Compare their times with its time in the first task.
  {
    id: 'reduce-guide-paxos',
    file: 'docs/examples/paxos.ts',
    params: ['acceptors=5'],
    states: 41_902_519,
  },
  {
    id: 'reduce-paxos-5-acceptors',
    file: PAXOS_FILE,
    params: ['acceptors=5', 'ballots=3', 'values=2'],
    states: 407_216_225,
    bug: 'isCareless=true',
    goal: { maxRatio: 1.5 },
  },
  {
    id: 'reduce-multi-paxos-5-peers',
    file: 'docs/examples/multi-paxos.ts',
    params: ['servers=5', 'ballots=2'],
    states: 52_214_131,
    peerModel: FOUR_BALLOTS.peerModel,
    peerStates: FOUR_BALLOTS.states,
    goal: { maxRatio: 2, maxMegabytes: 600 },
  },
].map((workload) => ({ ...workload, skipsUnreduced: true }));

/** Models in which every server can lead, so that sets of states gain little or nothing. */
export const REDUCTION_WORKLOADS: readonly ReductionWorkload[] = [
  { ...multiPaxos(3), states: 30_475_994, goal: { maxRatio: 0.05, maxMegabytes: 250 } },
  { ...epaxos(4), states: 9_265_069, goal: { maxRatio: 0.1 } },
  {
    id: 'reduce-abd-register',
    file: 'docs/examples/abd-register.ts',
    params: ['scripts=xr,yr'],
    states: 167_563,
    skipsUnreduced: true,
    peerModel: { model: 'abd', bounds: [3] },
    peerStates: 14_790_498,
    goal: { maxRatio: 0.5 },
  },
  { ...multiPaxos(5), states: 3_317_735, skipsUnreduced: true },
  {
    id: 'reduce-viewstamped-replication',
    file: 'docs/examples/viewstamped-replication.ts',
    params: ['lastView=4', 'truncate=false'],
    states: 129_719,
    skipsUnreduced: true,
  },
  { ...RAFT_WITH_ONE_ENTRY, peerModel: { model: 'raft', bounds: [2, 1] }, goal: { maxRatio: 0.1 } },
  {
    ...RAFT_WITH_ONE_ENTRY,
    id: 'reduce-raft-1-folded',
    peerModel: { model: 'raft-folded', bounds: [2, 1] },
    peerStates: 1_066_308,
    bug: 'bug=stale',
  },
  // Too large for Stateright, even folded. The count is that of the reduced search.
  { ...raft(2), states: 124_803 },
];

export const QUICK_REDUCTION_WORKLOADS: readonly ReductionWorkload[] = [
  { ...multiPaxos(2), states: 194_332 },
  { ...epaxos(1), states: 621 },
  { ...paxos(2), states: 1_681 },
];

export function reductionTask(
  workload: ReductionWorkload,
  peers: readonly Peer[],
  builds: readonly PaxcheckBuild[],
): BenchTask {
  const { id, file, params, states, peerModel, peerStates, bug, goal } = workload;
  const { skipsUnreduced = false } = workload;
  const ownReference = skipsUnreduced ? MODULE_MODES.reduced : MODULE_MODES.unreduced;
  const goalMode = bug === undefined ? MODULE_MODES.reduced : MODULE_MODES.faulty;
  const note = (peerStates ?? states) < states ? ' (Stateright checks a smaller model)' : '';
  return {
    id,
    title: [file, ...params].join(', ') + note,
    unit: 'states',
    right: { count: states },
    cpuComparison: {
      reference: peerModel ? FASTEST_PEER : { who: PAXCHECK_NAME, mode: ownReference },
      goals: goal ? [{ mode: goalMode, ...goal }] : [],
    },
    contenders: [
      ...builds
        .flatMap((build) => paxcheckModuleContenders(workload, build))
        .filter(({ mode }) => !skipsUnreduced || mode === MODULE_MODES.reduced),
      ...builds.flatMap((build) =>
        bug === undefined
          ? []
          : paxcheckFaultyModuleContender({ file, params: [...params, bug] }, build),
      ),
      ...peers
        .flatMap((peer) => (peerModel && peer.modelContenders?.(peerModel)) ?? [])
        .filter(({ mode }) => mode === FASTEST_PEER.mode)
        .map((contender) => ({ ...contender, right: { count: peerStates ?? states } })),
    ],
  };
}
