/** The sources of runs, for every profile. */

import type { NodeModule } from '../../../src/drive/adapter/module/node.js';
import { fastNode } from '../../subjects/fast/node.js';
import type { Bug, Settings } from '../../subjects/kv-store/messages.js';
import { DEFAULT_SETTINGS, runStore, storeTrace } from '../../subjects/kv-store/simulation.js';
import { logModule } from '../../subjects/log-node.js';
import { NODE_BUGS, nodeModule } from '../../subjects/node.js';
import { withResends } from '../../subjects/nodes/resending.js';
import { REGISTER_BUGS, registerModule } from '../../subjects/registers/node.js';
import { clusterRun } from './cluster-runs.js';
import { type Run, type RunGenerator, type RunSource, parseRun } from './run.js';
import { LONG_RAFT_SOURCE, WHOLE_LOG_SOURCES } from './whole-log-runs.js';

const pick = <Item>(items: readonly Item[], seed: number): Item => items[seed % items.length]!;

/** The nodes of two runs in three resend their requests. */
const simulate = (module: NodeModule, seed: number, actions: number): Promise<Run> =>
  clusterRun(seed % 3 === 0 ? module : withResends(module), seed, actions);

/** Returns nodes that restart with an empty disk. */
function withoutDisk(module: NodeModule): NodeModule {
  let diskCount = 0;
  return { ...module, createNode: (init) => module.createNode({ ...init, dir: `${diskCount++}` }) };
}

/** Most planted bugs seldom show in a short run, so every other faulty run loses disks instead. */
const simulateBug = (
  buggy: NodeModule,
  correct: NodeModule,
  seed: number,
  actions: number,
): Promise<Run> => simulate(seed % 2 === 0 ? buggy : withoutDisk(correct), seed, actions);

function storeRun(seed: number, bug?: Bug, stretch = 1, changes?: Partial<Settings>): Run {
  const settings = {
    ...DEFAULT_SETTINGS,
    serverCount: pick([3, 3, 5], seed),
    durationMs: 230,
    logsResends: pick([true, true, true, false], seed),
    slotsPerSnapshot: pick([2, 4, 4, Infinity, Infinity], seed),
    storesDecisions: pick([true, true, true, true, false, false, false], seed),
    ...changes,
  };
  const run = runStore(seed, bug, { ...settings, durationMs: stretch * settings.durationMs });
  return parseRun(storeTrace(run, 'total', settings));
}

const STORE_BUGS = ['ignores-floor', 'ignores-reports', 'loses-disk'] as const;

const BUSY_BUGS = [
  'minority-decides',
  'ignores-promise',
  'ignores-reports',
  'loses-disk',
  'stale-read',
] as const;

/** Returns a run with queued requests, pipelining, reads and late messages. */
export const busyStoreRun = (seed: number, stretch: number, bug?: Bug): Run =>
  storeRun(seed, bug, stretch, {
    clientCount: 5,
    maxBatchSize: pick([1, 2, 3], seed >> 2),
    batchesPerTick: 2,
    maxOpenSlots: pick([2, 4, 8], seed >> 4),
    logsAtServers: pick([true, true, false], seed >> 6),
    hasLocalReads: true,
    latePercent: 5,
    cutsOffLeader: true,
    bugStartMs: pick([0, 80, 120, 120], seed >> 8) * stretch,
  });

/** Runs that still decide many slots after a cut in their first half. */
export const LATE_START_SOURCES: readonly RunGenerator[] = [
  {
    name: 'multi-busy',
    healthyRun: (seed) => busyStoreRun(seed, 2),
    faultyRun: (seed) => busyStoreRun(seed, 2, pick(BUSY_BUGS, seed >> 3)),
  },
  LONG_RAFT_SOURCE,
];

const CLUSTER_FEATURES = ['three nodes', 'five nodes', 'decision', 'several leaders', 'resend'];

/** Multi-Paxos runs of up to several thousand events, which are too slow for the properties. */
export const LONG_SOURCES: readonly RunGenerator[] = [
  { name: 'long multi-log', healthyRun: (seed) => simulate(logModule({}), seed, 1500) },
  {
    name: 'long multi-store',
    healthyRun: (seed) => storeRun(seed, undefined, 6),
    faultyRun: (seed) => storeRun(seed, pick(STORE_BUGS, seed >> 2), 6),
  },
];

export const SOURCES: readonly RunSource[] = [
  {
    name: 'synod',
    healthyRun: (seed) => simulate(nodeModule('right'), seed, 100),
    faultyRun: (seed) =>
      simulateBug(nodeModule(pick(NODE_BUGS.slice(1), seed)), nodeModule('right'), seed, 100),
    features: [...CLUSTER_FEATURES, 'restart'],
    minConformingPercent: { total: 25, 'per-node': 20 },
  },
  {
    name: 'fast',
    healthyRun: (seed) => simulate(fastNode('right'), seed, 120),
    faultyRun: (seed) =>
      simulateBug(fastNode(pick(['F1', 'F2', 'F3'], seed >> 2)), fastNode('right'), seed, 120),
    features: [...CLUSTER_FEATURES, 'restart'],
    minConformingPercent: { total: 25, 'per-node': 10 },
  },
  {
    name: 'register',
    healthyRun: (seed) =>
      simulate(registerModule(pick(['right', 'reads-agreed'], seed)), seed, 170),
    faultyRun: (seed) =>
      simulateBug(
        registerModule(pick(REGISTER_BUGS.slice(1), seed >> 2)),
        registerModule(),
        seed,
        170,
      ),
    features: [...CLUSTER_FEATURES, 'restart'],
    minConformingPercent: { total: 25, 'per-node': 15 },
  },
  {
    name: 'multi-log',
    healthyRun: (seed) => simulate(logModule({ beginsWithNoop: seed % 2 === 0 }), seed, 170),
    faultyRun: (seed) => simulate(withoutDisk(logModule()), seed, 170),
    relativeCost: 3,
    features: [...CLUSTER_FEATURES, 'restart', 'catch-up'],
    minConformingPercent: { total: 25, 'per-node': 20 },
  },
  {
    name: 'multi-store',
    healthyRun: (seed) => storeRun(seed),
    faultyRun: (seed) => storeRun(seed, pick(STORE_BUGS, seed >> 2)),
    relativeCost: 4,
    features: [...CLUSTER_FEATURES, 'restart', 'catch-up', 'replay', 'snapshot', 'trimming'],
    minConformingPercent: { total: 25, 'per-node': 15 },
  },
  {
    name: 'multi-busy',
    healthyRun: (seed) => busyStoreRun(seed, 1),
    faultyRun: (seed) => busyStoreRun(seed, 1, pick(BUSY_BUGS, seed >> 3)),
    relativeCost: 4,
    features: [...CLUSTER_FEATURES, 'restart', 'batch', 'read', 'deposed leader', 'late vote'],
    minConformingPercent: { total: 25, 'per-node': 15 },
  },
  ...WHOLE_LOG_SOURCES,
];
