/**
 * The table of protocols that `--protocol` selects. For each protocol it holds the mutants, the
 * default bounds and the phrase used in error messages.
 */
import { BALLOTS_OF_FAST_MUTANTS } from '../../../model/mutants/fast-mutants.js';
import { smallestBounds } from '../../../model/mutants/known-lengths.js';
import { BALLOTS_OF_LOG_MUTANTS } from '../../../model/mutants/log-mutants.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { MUTANT_CATALOGUES } from '../../../model/mutants/lookup.js';
import { BOUNDS_OF_RECONFIGURATION } from '../../../model/mutants/reconfiguration-mutants.js';
import { ballotsForRegisterMutant } from '../../../model/mutants/register-mutants.js';
import type { ModelProfileId } from '../../../model/profiles.js';
import type { ProtocolFamily } from '../../engine/model-config.js';

export type ProtocolName = 'synod' | ProtocolFamily;

/** The protocols that the main model checker supports, in the order of the help text. */
export const PROTOCOL_NAMES = ['synod', 'register', 'multi', 'reconfiguration', 'fast'] as const;
export const PROTOCOLS_HELP =
  'Protocols: synod is single-decree Paxos. multi is Multi-Paxos. reconfiguration is Multi-Paxos ' +
  'with membership changes. fast is Fast Paxos. register is a read-modify-write register, as in CASPaxos.';

/**
 * The size of a model. `paxcheck mutants` prints these fields in declaration order, separated by
 * "x", such as 3x3x2.
 */
export interface ModelBounds {
  readonly acceptors: number;
  readonly ballots: number;
  readonly slots?: number;
  readonly values?: number;
}

interface ProtocolRow {
  /** The model's protocol family, which determines its properties and capabilities. */
  readonly profile: ModelProfileId;
  /** The protocol's name at the start of an error message. */
  readonly errorMessagePhrase: string;
  /**
   * True if the protocol supports `--window`, the number of slots after which a membership change
   * takes effect.
   */
  readonly hasWindow: boolean;
  readonly defaultAcceptors: number;
  /** Returns the default number of ballots, which is enough to expose the mutant's bug. */
  readonly defaultBallots: (mutant: Mutant | undefined) => number;
  /** Looks up a mutant by ID, including draft mutants that `paxcheck mutants` does not list. */
  readonly findMutant: (id: string) => Mutant | undefined;
  /** Returns the bounds at which `paxcheck mutants --run` checks the mutant. */
  readonly mutantBounds: (mutant: Mutant) => ModelBounds;
}

const DEFAULT_ACCEPTORS = 3;
const DEFAULT_BALLOTS = 3;

const PROTOCOL_ROWS: Readonly<Record<ProtocolName, ProtocolRow>> = {
  synod: {
    profile: 'synod',
    errorMessagePhrase: 'Single-decree Paxos',
    hasWindow: false,
    defaultAcceptors: DEFAULT_ACCEPTORS,
    defaultBallots: (mutant) =>
      Math.max(DEFAULT_BALLOTS, (mutant && smallestBounds(mutant.id)?.ballots) ?? 0),
    findMutant: MUTANT_CATALOGUES.synod.find,
    mutantBounds: ({ id }) => {
      const { acceptors, ballots, values } = smallestBounds(id) ?? {
        acceptors: 3,
        ballots: 3,
        values: 2,
      };
      return { acceptors, ballots, values };
    },
  },
  register: {
    profile: 'register',
    errorMessagePhrase: 'The register protocol',
    hasWindow: false,
    defaultAcceptors: DEFAULT_ACCEPTORS,
    defaultBallots: (mutant) =>
      mutant === undefined ? DEFAULT_BALLOTS : ballotsForRegisterMutant(mutant),
    findMutant: MUTANT_CATALOGUES.register.find,
    mutantBounds: (mutant) => ({ acceptors: 3, ballots: ballotsForRegisterMutant(mutant) }),
  },
  multi: {
    profile: 'multi',
    errorMessagePhrase: 'Multi-Paxos',
    hasWindow: false,
    defaultAcceptors: DEFAULT_ACCEPTORS,
    defaultBallots: (mutant) => (mutant === undefined ? DEFAULT_BALLOTS : BALLOTS_OF_LOG_MUTANTS),
    findMutant: MUTANT_CATALOGUES.multi.find,
    mutantBounds: () => ({ acceptors: 3, ballots: BALLOTS_OF_LOG_MUTANTS, slots: 2, values: 2 }),
  },
  reconfiguration: {
    profile: 'multi',
    errorMessagePhrase: 'The reconfiguration protocol',
    hasWindow: true,
    defaultAcceptors: BOUNDS_OF_RECONFIGURATION.acceptors,
    defaultBallots: () => BOUNDS_OF_RECONFIGURATION.ballots,
    findMutant: MUTANT_CATALOGUES.reconfiguration.find,
    mutantBounds: () => ({ ...BOUNDS_OF_RECONFIGURATION, slots: 2, values: 2 }),
  },
  fast: {
    profile: 'fast',
    errorMessagePhrase: 'Fast Paxos',
    hasWindow: false,
    defaultAcceptors: DEFAULT_ACCEPTORS,
    defaultBallots: (mutant) => (mutant === undefined ? DEFAULT_BALLOTS : BALLOTS_OF_FAST_MUTANTS),
    findMutant: MUTANT_CATALOGUES.fast.find,
    mutantBounds: ({ id }) => ({
      acceptors: MUTANT_CATALOGUES.fast.find(id)!.acceptors,
      ballots: BALLOTS_OF_FAST_MUTANTS,
      values: 2,
    }),
  },
};

/**
 * Returns the protocol's entry in the protocol table. The default protocol is single-decree Paxos.
 */
export const protocolRowOf = (protocol: ProtocolName = 'synod'): ProtocolRow =>
  PROTOCOL_ROWS[protocol];

/**
 * Converts a `--protocol` value to the form that the model checker takes, in which `undefined`
 * stands for single-decree Paxos.
 */
export const toEngineProtocol = <Name extends ProtocolName>(
  name: Name,
): Exclude<Name, 'synod'> | undefined =>
  name === 'synod' ? undefined : (name as Exclude<Name, 'synod'>);

/**
 * Returns the protocol to explore. If `--protocol` has its default value, `--slots` implies
 * Multi-Paxos, and a mutant implies the protocol that it belongs to.
 */
export function impliedProtocol({
  protocol,
  slots,
  mutant = '',
}: {
  readonly protocol: ProtocolName;
  readonly slots?: number | undefined;
  readonly mutant?: string | undefined;
}): ProtocolFamily | undefined {
  const explicitProtocol = toEngineProtocol(protocol);
  if (explicitProtocol !== undefined) return explicitProtocol;
  const hasMutant = (name: ProtocolName): boolean =>
    PROTOCOL_ROWS[name].findMutant(mutant) !== undefined;
  if (hasMutant('reconfiguration')) return 'reconfiguration';
  if (slots !== undefined || hasMutant('multi')) return 'multi';
  return hasMutant('fast') ? 'fast' : undefined;
}
