/**
 * The cluster configuration that the page shows, as plain data. Links store it, and the settings
 * panel edits it.
 */

import { log, logAcceptor } from '../../../model/log.js';
import { LOG_MUTANTS } from '../../../model/mutants/log-mutants.js';
import { type Mutant, synodWith } from '../../../model/mutants/mutant.js';
import { MUTANTS, mutantNamed } from '../../../model/mutants/mutants.js';
import { REGISTER_MUTANTS } from '../../../model/mutants/register-mutants.js';
import { flexible, majorities, type Quorums } from '../../../model/quorum.js';
import { register } from '../../../model/register.js';
import { type Synod, synod } from '../../../model/synod.js';
import { type Names, type Value, type Vote, PLAIN_NAMES } from '../../../model/types.js';
import { plural } from '../../base/base.js';
import { type TraceOrigin, namesFromOrigin, protocolFromOrigin } from './origin.js';

/** Majority quorums, or the quorum sizes for phase 1 and phase 2. */
export type QuorumChoice = 'majority' | readonly [phase1: number, phase2: number];

export interface ClusterConfig {
  readonly acceptors: number;
  readonly leaders: number;
  readonly ballots: number;
  /**
   * The number of distinct values. For a replicated register it equals the number of ballots,
   * because the model names each value after the ballot whose value it updates.
   */
  readonly values: number;
  readonly quorums: QuorumChoice;
  /** The IDs of the enabled mutants, at most one per protocol component. */
  readonly mutants: readonly string[];
  /** Selects a register, whose value can change, instead of single-decree Paxos. */
  readonly isRegister?: true | undefined;
  /** Selects a replicated log with this many slots, each holding a command or a no-op. */
  readonly slots?: number | undefined;
  /**
   * The cluster state, taken from a user's trace, at which the run starts. If it is set, the run
   * uses that trace's nodes, and all of them behave correctly.
   */
  readonly origin?: TraceOrigin;
}

export const CONFIG_LIMITS = {
  acceptors: [1, 5],
  leaders: [1, 4],
  ballots: [1, 8],
  values: [1, 4],
} as const satisfies Partial<Record<keyof ClusterConfig, readonly [number, number]>>;

/**
 * The allowed range for the number of ballots in a register. The range is small because the step
 * notation in URLs has only six letters for values.
 */
const REGISTER_BALLOT_RANGE = [1, 5] as const;
const SLOT_RANGE = [2, 3] as const;
/** Each slot has two possible values: a command and a no-op. */
const VALUES_PER_SLOT = 2;

export const DEFAULT_CONFIG: ClusterConfig = {
  acceptors: 3,
  leaders: 2,
  ballots: 3,
  values: 2,
  quorums: 'majority',
  mutants: [],
};

/** The protocol component that a mutant replaces. Only one mutant per component can be enabled. */
export type ProtocolComponent = 'acceptors' | 'leaders' | 'quorums' | 'learners';

export const componentOf = (mutant: Mutant): ProtocolComponent =>
  mutant.leader || mutant.role === 'leader'
    ? 'leaders'
    : mutant.quorums
      ? 'quorums'
      : mutant.learner
        ? 'learners'
        : 'acceptors';

export const availableMutants = ({
  isRegister,
  slots,
}: Pick<ClusterConfig, 'isRegister' | 'slots'>): readonly Mutant[] =>
  isRegister ? REGISTER_MUTANTS : slots !== undefined ? LOG_MUTANTS : MUTANTS;

/** Returns the mutants that a configuration enables, ignoring unknown IDs. */
export const enabledMutants = (config: ClusterConfig): Mutant[] =>
  config.mutants.flatMap(
    (id) =>
      (config.isRegister || config.slots !== undefined
        ? availableMutants(config).find((mutant) => mutant.id === id)
        : mutantNamed(id)) ?? [],
  );

export const hasFaultyLearner = (config: ClusterConfig): boolean =>
  !config.isRegister && enabledMutants(config).some((mutant) => componentOf(mutant) === 'learners');

/**
 * Returns a configuration in which one protocol component uses the mutant `id`. A null `id`
 * restores the component's correct behaviour.
 */
export function withMutant(
  config: ClusterConfig,
  component: ProtocolComponent,
  id: string | null,
): ClusterConfig {
  const otherMutantIds = enabledMutants(config)
    .filter((mutant) => componentOf(mutant) !== component)
    .map((mutant) => mutant.id);
  return { ...config, mutants: id === null ? otherMutantIds : [...otherMutantIds, id] };
}

export function quorumsFor({
  acceptors,
  quorums,
}: Pick<ClusterConfig, 'acceptors' | 'quorums'>): Quorums {
  return quorums === 'majority'
    ? majorities(acceptors)
    : flexible(acceptors, quorums[0], quorums[1]);
}

/** Returns the model protocol for a configuration, cached by the configuration object. */
export function protocolOf(config: ClusterConfig): Synod {
  const cachedProtocol = protocolCache.get(config);
  if (cachedProtocol !== undefined) return cachedProtocol;
  const { acceptors, ballots, values, origin, slots } = config;
  const mutants = enabledMutants(config);
  const overrides = { quorums: quorumsFor(config) };
  // The register model names each value after the ballot whose value it updates. A correct leader
  // only updates a lower ballot's value, but a mutant may use any ballot, so a mutant needs one
  // extra value.
  const correctProtocol =
    origin !== undefined
      ? protocolFromOrigin(origin)
      : config.isRegister
        ? register(acceptors, ballots, {
            ...overrides,
            values: ballots + Math.sign(mutants.length),
          })
        : synod(acceptors, ballots, values, overrides);
  const protocol =
    slots !== undefined
      ? buildLogProtocol(config, slots)
      : mutants.reduce(
          (mutatedProtocol, mutant) =>
            synodWith(mutant, acceptors, ballots, values, mutatedProtocol),
          correctProtocol,
        );
  protocolCache.set(config, protocol);
  return protocol;
}

/**
 * Builds a replicated log protocol whose acceptors can learn chosen values. A correct acceptor
 * keeps its votes after it has learned a value.
 */
function buildLogProtocol(
  { acceptors, ballots, mutants, quorums }: ClusterConfig,
  slots: number,
): Synod {
  const logBounds = { slots, values: slots * VALUES_PER_SLOT };
  const machine = { ...logAcceptor(logBounds), learn: <State>(state: State): State => state };
  const overrides = LOG_MUTANTS.filter(({ id }) => mutants.includes(id)).map((mutant) =>
    mutant.parts(logBounds, acceptors),
  );
  return log(
    acceptors,
    ballots,
    slots,
    VALUES_PER_SLOT,
    Object.assign(
      {
        quorums: quorumsFor({ acceptors, quorums }),
        machines: Array.from({ length: acceptors }, () => machine),
      },
      ...overrides,
    ) as Partial<Synod>,
  );
}

const protocolCache = new WeakMap<ClusterConfig, Synod>();

const clamp = (number: number, [min, max]: readonly [number, number]): number =>
  Math.min(max, Math.max(min, Number.isInteger(number) ? number : min));

/**
 * Returns the configuration with all numbers clamped to their limits and unknown or conflicting
 * mutants removed.
 */
export function normalizeConfig(config: ClusterConfig): ClusterConfig {
  const acceptors = clamp(config.acceptors, CONFIG_LIMITS.acceptors);
  const ballots = clamp(
    config.ballots,
    config.isRegister ? REGISTER_BALLOT_RANGE : CONFIG_LIMITS.ballots,
  );
  const clampQuorumSize = (quorum: number): number => clamp(quorum, [1, acceptors]);
  return {
    acceptors,
    leaders: clamp(config.leaders, CONFIG_LIMITS.leaders),
    ballots,
    values: config.isRegister ? ballots : clamp(config.values, CONFIG_LIMITS.values),
    quorums:
      config.quorums === 'majority'
        ? 'majority'
        : [clampQuorumSize(config.quorums[0]), clampQuorumSize(config.quorums[1])],
    mutants: enabledMutants(config).reduce<ClusterConfig>(
      (partialConfig, mutant) => withMutant(partialConfig, componentOf(mutant), mutant.id),
      { ...config, mutants: [] },
    ).mutants,
    ...(config.isRegister
      ? { isRegister: true }
      : config.slots !== undefined && { slots: clamp(config.slots, SLOT_RANGE) }),
  };
}

/** Describes the cluster's size and quorums. */
export const describeCluster = ({
  acceptors,
  leaders,
  ballots,
  values,
  quorums,
  isRegister,
  slots,
}: ClusterConfig): string =>
  `${plural(acceptors, 'acceptor')}, ${plural(leaders, 'leader')}, ${plural(ballots, 'ballot')}, ` +
  (isRegister
    ? 'a register'
    : slots !== undefined
      ? `a replicated log of ${slots} slots`
      : plural(values, 'value')) +
  ', ' +
  (quorums === 'majority'
    ? 'majority quorums'
    : `quorums of ${quorums[0]} in phase 1 and ${quorums[1]} in phase 2`);

/**
 * Returns the index of the leader that owns a ballot. Ballots are assigned round-robin, unless the
 * run continues from a trace that names each ballot's owner.
 */
export const leaderOf = ({ leaders, origin }: ClusterConfig, ballot: number): number =>
  origin?.ballotOwners[ballot - 1] ?? (ballot - 1) % leaders;

/** Returns the highest ballot that a run can grow to. A trace fixes the ballots of its continuation. */
export const ballotLimitOf = ({ origin, ballots, isRegister }: ClusterConfig): number =>
  origin !== undefined ? ballots : (isRegister ? REGISTER_BALLOT_RANGE : CONFIG_LIMITS.ballots)[1];

/** Returns the configuration itself if it already has the ballot. */
export const withBallot = (config: ClusterConfig, ballot: number): ClusterConfig =>
  ballot <= config.ballots ? config : normalizeConfig({ ...config, ballots: ballot });

/** Lists the ballots above all that have begun, up to the limit. */
export const unusedBallots = (config: ClusterConfig, begun: readonly number[]): number[] =>
  Array.from({ length: ballotLimitOf(config) }, (_, index) => index + 1).filter((ballot) =>
    begun.every((old) => old < ballot),
  );

export const leaderName = ({ origin }: ClusterConfig, leader: number): string =>
  origin?.leaders[leader] ?? `p${leader + 1}`;

/**
 * Display names for a register. The model identifies a value by the value from which it is computed,
 * so two ballots' values can be equal in the model although they differ for a client.
 */
export const REGISTER_NAMES: Names = {
  ...PLAIN_NAMES,
  value: (origin) => `from v${origin}`,
  proposal: ({ ballot, value }) => `v${ballot} from v${value}`,
};

/** Names a vote's value where there is no room to say what a register's value is computed from. */
export const shortValueName = ({ ballot, value }: Vote, names: Names): string =>
  names === REGISTER_NAMES ? `v${ballot}` : names.value(value);

export const isNoop = (value: Value): boolean => value % VALUES_PER_SLOT !== 0;

/** Display names for a replicated log: `x2` is the command for slot 2, and `∅2` is its no-op. */
export const LOG_NAMES: Names = {
  ...PLAIN_NAMES,
  value: (value) => `${isNoop(value) ? '∅' : 'x'}${Math.floor(value / VALUES_PER_SLOT) + 1}`,
};

export const namesOfConfig = ({ origin, isRegister, slots }: ClusterConfig): Names =>
  origin !== undefined
    ? namesFromOrigin(origin)
    : isRegister
      ? REGISTER_NAMES
      : slots !== undefined
        ? LOG_NAMES
        : PLAIN_NAMES;

/** Returns the configuration of a run that continues from a trace. */
export const configFromOrigin = (origin: TraceOrigin): ClusterConfig => ({
  ...DEFAULT_CONFIG,
  ...origin.bounds,
  leaders: origin.leaders.length,
  origin,
});
