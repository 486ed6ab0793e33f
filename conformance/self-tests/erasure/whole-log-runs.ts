/** Runs of simulated Raft and Sequence Paxos clusters. */
import type { SimulationOptions } from '../../../src/check/profiles/whole-log/testing/simulator.js';
import {
  SIMULATED_BUGS,
  simulateRun,
} from '../../../src/check/profiles/whole-log/testing/simulator.js';
import { RECONSTRUCTED_KINDS } from '../../../src/check/profiles/whole-log/testing/scripts.js';
import type { Run, RunEvent, RunSource } from './run.js';

type Protocol = Omit<SimulationOptions, 'ids' | 'bug'>;

const IDS = ['n1', 'n2', 'n3', 'n4', 'n5'];
const STEPS = 400;

function runOf(protocol: Protocol, seed: number, bug?: SimulationOptions['bug']): Run {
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
  return { header, events: simulateRun(seed, STEPS, { ...protocol, ids, bug }) as RunEvent[] };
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
    faultyRun: (seed) =>
      runOf(protocolOf(seed), seed, SIMULATED_BUGS[Math.floor(seed / 20) % SIMULATED_BUGS.length]),
    features: ['five nodes', 'decision', 'several leaders', 'resend', 'restart', ...features],
    minConformingPercent,
  };
}

const FIXED_FEATURES = ['three nodes', 'repeated vote', 'replay', 'snapshot', 'trimming'];
const ACTIVATIONS = ['append', 'commit', 'stop-sign'] as const;

export const WHOLE_LOG_SOURCES: readonly RunSource[] = [
  sourceOf(
    'raft',
    () => ({ activation: 'append', hasFixedMembers: true }),
    [...FIXED_FEATURES, 'catch-up'],
    { total: 60, 'per-node': 25 },
  ),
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
