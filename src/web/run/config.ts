/** The cluster that the page shows, as plain data: what is in the link, and what the switches set. */
import { log, logAcceptor } from '../../../model/log.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { synodWith } from '../../../model/mutants/mutant.js';
import { LOG_MUTANTS } from '../../../model/mutants/log-mutants.js';
import { MUTANTS, mutantNamed } from '../../../model/mutants/mutants.js';
import { REGISTER_MUTANTS } from '../../../model/mutants/register-mutants.js';
import { flexible, majorities } from '../../../model/quorum.js';
import type { Quorums } from '../../../model/quorum.js';
import { REGISTER_NAMES, register } from '../../../model/register.js';
import type { Synod } from '../../../model/synod.js';
import { synod } from '../../../model/synod.js';
import type { Names } from '../../../model/words.js';
import { PLAIN_NAMES } from '../../../model/words.js';
import type { Origin } from './origin.js';
import { namesFrom, protocolFrom } from './origin.js';

/** `majority`, or the sizes of the quorums of phase 1 and of phase 2. */
export type QuorumChoice = 'majority' | readonly [phase1: number, phase2: number];

export interface Config {
  readonly acceptors: number;
  readonly leaders: number;
  readonly ballots: number;
  /** Of a register as many as ballots: a new value is told by the one that it is made from. */
  readonly values: number;
  readonly quorums: QuorumChoice;
  /** Ids of mutants, at most one for each part of the protocol. */
  readonly mutants: readonly string[];
  /** One value that changes, in place of one decision. */
  readonly isRegister?: true | undefined;
  /** A replicated log of so many slots: in each a command, or a no-op. */
  readonly slots?: number | undefined;
  /** Where it goes on from somebody's trace: the cluster is that one then, and correct. */
  readonly origin?: Origin;
}

export const LIMITS = {
  acceptors: [1, 5],
  leaders: [1, 4],
  ballots: [1, 8],
  values: [1, 4],
} as const satisfies Partial<Record<keyof Config, readonly [number, number]>>;

/** A link has six letters for values. */
const MOST_OF_REGISTER = [1, 5] as const;
const SLOTS = [2, 3] as const;
/** A command, and a no-op. */
const IN_SLOT = 2;

export const DEFAULT_CONFIG: Config = {
  acceptors: 3,
  leaders: 2,
  ballots: 3,
  values: 2,
  quorums: 'majority',
  mutants: [],
};

/** What of the protocol a mutant replaces. Two mutants of the same part cannot be had at once. */
export type Part = 'acceptors' | 'leaders' | 'quorums' | 'learners';

export const partOf = (mutant: Mutant): Part =>
  mutant.leader || mutant.role === 'leader'
    ? 'leaders'
    : mutant.quorums
      ? 'quorums'
      : mutant.learner
        ? 'learners'
        : 'acceptors';

export const catalogueOf = ({
  isRegister,
  slots,
}: Pick<Config, 'isRegister' | 'slots'>): readonly Mutant[] =>
  isRegister ? REGISTER_MUTANTS : slots !== undefined ? LOG_MUTANTS : MUTANTS;

/** The mutants that are switched on. */
export const mutantsOf = (config: Config): Mutant[] =>
  config.mutants.flatMap(
    (id) =>
      (config.isRegister || config.slots !== undefined
        ? catalogueOf(config).find((mutant) => mutant.id === id)
        : mutantNamed(id)) ?? [],
  );

/** The mutant switched on in place of any other of its part; null: that part is correct again. */
export function withMutant(config: Config, part: Part, id: string | null): Config {
  const others = mutantsOf(config)
    .filter((mutant) => partOf(mutant) !== part)
    .map((mutant) => mutant.id);
  return { ...config, mutants: id === null ? others : [...others, id] };
}

export function quorumsFor({ acceptors, quorums }: Pick<Config, 'acceptors' | 'quorums'>): Quorums {
  return quorums === 'majority'
    ? majorities(acceptors)
    : flexible(acceptors, quorums[0], quorums[1]);
}

/** The protocol, always the same object for the same configuration. */
export function protocolOf(config: Config): Synod {
  const known = protocols.get(config);
  if (known !== undefined) return known;
  const { acceptors, ballots, values, origin, slots } = config;
  const mutants = mutantsOf(config);
  const parts = { quorums: quorumsFor(config) };
  // A mutant may make a value from any ballot.
  const correct =
    origin !== undefined
      ? protocolFrom(origin)
      : config.isRegister
        ? register(acceptors, ballots, { ...parts, values: ballots + Math.sign(mutants.length) })
        : synod(acceptors, ballots, values, parts);
  const protocol =
    slots !== undefined
      ? logOf(config, slots)
      : mutants.reduce((so, mutant) => synodWith(mutant, acceptors, ballots, values, so), correct);
  protocols.set(config, protocol);
  return protocol;
}

/** An acceptor may be told what was chosen; the correct one keeps its votes all the same. */
function logOf({ acceptors, ballots, mutants, quorums }: Config, slots: number): Synod {
  const all = { slots, values: slots * IN_SLOT };
  const machine = { ...logAcceptor(all), learn: <State>(state: State): State => state };
  const parts = LOG_MUTANTS.filter(({ id }) => mutants.includes(id)).map((mutant) =>
    mutant.parts(all, acceptors),
  );
  return log(
    acceptors,
    ballots,
    slots,
    IN_SLOT,
    Object.assign(
      {
        quorums: quorumsFor({ acceptors, quorums }),
        machines: Array.from({ length: acceptors }, () => machine),
      },
      ...parts,
    ) as Partial<Synod>,
  );
}

const protocols = new WeakMap<Config, Synod>();

const within = (number: number, [least, most]: readonly [number, number]): number =>
  Math.min(most, Math.max(least, Number.isInteger(number) ? number : least));

/** The same with what is out of range put right: quorums no larger than the cluster, no mutant that there is not. */
export function withinLimits(config: Config): Config {
  const acceptors = within(config.acceptors, LIMITS.acceptors);
  const ballots = within(config.ballots, config.isRegister ? MOST_OF_REGISTER : LIMITS.ballots);
  const size = (quorum: number): number => within(quorum, [1, acceptors]);
  return {
    acceptors,
    leaders: within(config.leaders, LIMITS.leaders),
    ballots,
    values: config.isRegister ? ballots : within(config.values, LIMITS.values),
    quorums:
      config.quorums === 'majority'
        ? 'majority'
        : [size(config.quorums[0]), size(config.quorums[1])],
    mutants: mutantsOf(config).reduce<Config>(
      (so, mutant) => withMutant(so, partOf(mutant), mutant.id),
      { ...config, mutants: [] },
    ).mutants,
    ...(config.isRegister
      ? { isRegister: true }
      : config.slots !== undefined && { slots: within(config.slots, SLOTS) }),
  };
}

/** The size of the cluster, in words. */
export const sizeText = ({
  acceptors,
  leaders,
  ballots,
  values,
  quorums,
  isRegister,
  slots,
}: Config): string =>
  `${acceptors} acceptors, ${leaders} leaders, ${ballots} ballots, ${isRegister ? 'a register' : slots !== undefined ? `a log of ${slots} slots` : `${values} values`}, ${quorums === 'majority' ? 'majorities' : `any ${quorums[0]} for phase 1, any ${quorums[1]} for phase 2`}`;

/** Leaders take turns. */
export const leaderOf = ({ leaders, origin }: Config, ballot: number): number =>
  origin?.leads[ballot - 1] ?? (ballot - 1) % leaders;

export const leaderName = ({ origin }: Config, leader: number): string =>
  origin?.leaders[leader] ?? `p${leader + 1}`;

/** `x2` is the command for slot 2, and `n2` a no-op there. */
export const LOG_NAMES: Names = {
  ...PLAIN_NAMES,
  value: (value) => `${'xn'[value % IN_SLOT]}${Math.floor(value / IN_SLOT) + 1}`,
};

export const namesIn = ({ origin, isRegister, slots }: Config): Names =>
  origin !== undefined
    ? namesFrom(origin)
    : isRegister
      ? REGISTER_NAMES
      : slots !== undefined
        ? LOG_NAMES
        : PLAIN_NAMES;

/** The cluster of a trace, as it goes on. */
export const configFrom = (origin: Origin): Config => ({
  ...DEFAULT_CONFIG,
  ...origin.bounds,
  leaders: origin.leaders.length,
  origin,
});
