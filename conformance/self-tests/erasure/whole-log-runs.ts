/** Runs of simulated Raft and Sequence Paxos clusters. */

import {
  type SimulationOptions,
  SIMULATED_BUGS,
  simulateRun,
} from '../../../src/check/profiles/whole-log/testing/simulator.js';
import { RECONSTRUCTED_KINDS } from '../../../src/testing/traces.js';
import type { Run, RunEvent, RunGenerator, RunSource } from './run.js';

type Protocol = Omit<SimulationOptions, 'ids' | 'bug'>;

const IDS = ['n1', 'n2', 'n3', 'n4', 'n5'];
const STEPS = 400;
const LONG_STEPS = 1500;
const RAFT: Protocol = { activation: 'append', hasFixedMembers: true };

const bugOf = (seed: number): SimulationOptions['bug'] =>
  SIMULATED_BUGS[Math.floor(seed / 20) % SIMULATED_BUGS.length];

function runOf(
  protocol: Protocol,
  seed: number,
  bug?: SimulationOptions['bug'],
  steps = STEPS,
): Run {
  const { activation, hasFixedMembers = false } = protocol;
  const ids = hasFixedMembers && seed % 3 > 0 ? IDS.slice(0, 3) : IDS;
  const header = {
    format: 'paxos-trace',
    version: '1.5',
    profile: 'whole-log',
    stamp: activation === 'stop-sign' ? 'history' : 'entry',
    ...(!hasFixedMembers && { activation }),
    nodes: ids.map((id) => ({ id, roles: ['acceptor', 'leader', 'learner'] })),
    quorums: { kind: 'majority' },
    ballots: { kind: 'integer' },
    complete: [...RECONSTRUCTED_KINDS, 'prepare', 'decided', 'propose', 'applied', 'trim'],
  };
  return { header, events: simulateRun(seed, steps, { ...protocol, ids, bug }) as RunEvent[] };
}

function sourceOf(
  name: string,
  protocolOf: (seed: number) => Protocol,
  features: readonly string[],
  minConformingPercent: RunSource['minConformingPercent'],
): RunSource {
  return {
    name: `whole-log-${name}`,
    healthyRun: (seed) => runOf(protocolOf(seed), seed),
    faultyRun: (seed) => runOf(protocolOf(seed), seed, bugOf(seed)),
    features: ['five nodes', 'decision', 'several leaders', 'resend', 'restart', ...features],
    minConformingPercent,
  };
}

export const LONG_RAFT_SOURCE: RunGenerator = {
  name: 'raft',
  healthyRun: (seed) => runOf(RAFT, seed, undefined, LONG_STEPS),
  faultyRun: (seed) => runOf(RAFT, seed, bugOf(seed), LONG_STEPS),
};

const FIXED_FEATURES = ['three nodes', 'repeated vote', 'replay', 'snapshot', 'trimming'];
const ACTIVATIONS = ['append', 'commit', 'stop-sign'] as const;

export const WHOLE_LOG_SOURCES: readonly RunSource[] = [
  sourceOf('raft', () => RAFT, [...FIXED_FEATURES, 'catch-up'], { total: 60, 'per-node': 25 }),
  sourceOf('sequence', () => ({ activation: 'stop-sign', hasFixedMembers: true }), FIXED_FEATURES, {
    total: 60,
    'per-node': 40,
  }),
  sourceOf(
    'members',
    (seed) => ({ activation: ACTIVATIONS[seed % ACTIVATIONS.length]! }),
    ['reconfiguration'],
    { total: 45, 'per-node': 35 },
  ),
];
