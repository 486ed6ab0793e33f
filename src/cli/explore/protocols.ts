/**
 * The table of protocols that `--protocol` selects, with their mutants and default bounds.
 */

import { type ModelBounds, boundsOfMutant } from '../../../model/mutants/bounds.js';
import { MUTANT_CATALOGUES } from '../../../model/mutants/lookup.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { BOUNDS_OF_RECONFIGURATION } from '../../../model/mutants/reconfiguration-mutants.js';
import type { ModelProfileId } from '../../../model/profiles.js';
import type { Verdict } from '../../../model/rules/rules.js';
import type { ProtocolFamily } from '../../engine/paxos/model-config.js';

export type ProtocolName = 'synod' | ProtocolFamily;

/** The protocols that the main model checker supports, in the order of the help text. */
export const PROTOCOL_NAMES = ['synod', 'register', 'multi', 'reconfiguration', 'fast'] as const;
/** The protocols that run on the general model checker. */
export const GENERAL_PROTOCOL_NAMES = [
  'whole-log',
  'execution',
  'commands',
  'deletion',
  'snapshots',
  'reads',
  'membership',
] as const;
export type GeneralProtocolName = (typeof GENERAL_PROTOCOL_NAMES)[number];
export const ALL_PROTOCOL_NAMES = [...PROTOCOL_NAMES, ...GENERAL_PROTOCOL_NAMES] as const;
export type AnyProtocolName = (typeof ALL_PROTOCOL_NAMES)[number];

export const isGeneralProtocol = (name: AnyProtocolName): name is GeneralProtocolName =>
  GENERAL_PROTOCOL_NAMES.some((generalName) => generalName === name);

export const PROTOCOLS_HELP =
  'Protocols: synod is single-decree Paxos. multi is Multi-Paxos. reconfiguration is Multi-Paxos ' +
  'with membership changes. fast is Fast Paxos. register is a read-modify-write register, as in CASPaxos.';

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
  /** Looks up a mutant by ID, including draft mutants that `paxcheck mutants` does not list. */
  readonly findMutant: (id: string) => Mutant | undefined;
}

const PROTOCOL_ROWS: Readonly<Record<ProtocolName, ProtocolRow>> = {
  synod: {
    profile: 'synod',
    errorMessagePhrase: 'Single-decree Paxos',
    hasWindow: false,
    findMutant: MUTANT_CATALOGUES.synod.find,
  },
  register: {
    profile: 'register',
    errorMessagePhrase: 'The register protocol',
    hasWindow: false,
    findMutant: MUTANT_CATALOGUES.register.find,
  },
  multi: {
    profile: 'multi',
    errorMessagePhrase: 'Multi-Paxos',
    hasWindow: false,
    findMutant: MUTANT_CATALOGUES.multi.find,
  },
  reconfiguration: {
    profile: 'multi',
    errorMessagePhrase: 'The reconfiguration protocol',
    hasWindow: true,
    findMutant: MUTANT_CATALOGUES.reconfiguration.find,
  },
  fast: {
    profile: 'fast',
    errorMessagePhrase: 'Fast Paxos',
    hasWindow: false,
    findMutant: MUTANT_CATALOGUES.fast.find,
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
  if (hasMutant('fast')) return 'fast';
  // Most register mutants share their id with a single-decree mutant, which takes precedence.
  return hasMutant('register') && !hasMutant('synod') ? 'register' : undefined;
}

const USUAL_BOUNDS = { acceptors: 3, ballots: 3, slots: 2, values: 2, entries: 1 };

/** The protocols whose default bounds differ from the usual ones. */
const SMALLER_BOUNDS: Readonly<Partial<Record<AnyProtocolName, Partial<ModelBounds>>>> = {
  reconfiguration: BOUNDS_OF_RECONFIGURATION,
  'whole-log': { ballots: 2 },
  membership: { ballots: 2, entries: 3 },
  snapshots: { ballots: 2, entries: 2 },
  reads: { ballots: 2, entries: 2 },
  execution: { acceptors: 2 },
  commands: { acceptors: 2 },
};

/**
 * Returns the bounds that `explore` uses unless the user sets them. With a mutant, the bounds expose
 * its bug.
 */
export function defaultBounds(
  protocol: AnyProtocolName = 'synod',
  mutantId = '',
): Required<ModelBounds> {
  const bounds = {
    ...USUAL_BOUNDS,
    ...SMALLER_BOUNDS[protocol],
    ...boundsOfMutant(protocol, mutantId),
  };
  // Many single-decree bugs need only one acceptor, but a counterexample is more instructive in a
  // cluster of the usual size.
  return protocol === 'synod'
    ? {
        ...bounds,
        acceptors: Math.max(bounds.acceptors, USUAL_BOUNDS.acceptors),
        ballots: Math.max(bounds.ballots, USUAL_BOUNDS.ballots),
      }
    : bounds;
}

const VERDICT_BY_EFFECT: Readonly<Record<Mutant['breaks'], Verdict>> = {
  agreement: 'unsafe',
  validity: 'unsafe',
  progress: 'deviates',
  invariant: 'deviates',
  nothing: 'conforms',
};

/** Returns the verdict that a mutant must get in the bounds that expose it. */
export const expectedVerdictOf = (protocol: AnyProtocolName, mutantId: string): Verdict =>
  isGeneralProtocol(protocol)
    ? 'unsafe'
    : VERDICT_BY_EFFECT[PROTOCOL_ROWS[protocol].findMutant(mutantId)!.breaks];

const FLAG_BY_BOUND: Readonly<Record<keyof ModelBounds, string>> = {
  acceptors: '--acceptors',
  ballots: '--ballots',
  slots: '--slots',
  values: '--values',
  entries: '--log-length',
};

/**
 * Returns advice if a mutant's bug stayed hidden in bounds below those that expose it, because the
 * verdict alone would suggest that the mutant is safe.
 */
export function largerBoundsHint(
  protocol: AnyProtocolName = 'synod',
  mutantId: string | undefined,
  usedBounds: { readonly [Name in keyof ModelBounds]?: number | undefined },
  verdict: Verdict,
): string | undefined {
  if (mutantId === undefined || verdict === 'unsafe' || verdict === 'inconclusive')
    return undefined;
  const neededBounds = boundsOfMutant(protocol, mutantId);
  if (neededBounds === undefined) return undefined;
  const expectedVerdict = expectedVerdictOf(protocol, mutantId);
  if (expectedVerdict === verdict || expectedVerdict === 'conforms') return undefined;
  const flags = (Object.keys(neededBounds) as (keyof ModelBounds)[])
    .filter((name) => (usedBounds[name] ?? Infinity) < neededBounds[name]!)
    .map((name) => `${FLAG_BY_BOUND[name]} ${neededBounds[name]!}`);
  return flags.length === 0
    ? undefined
    : `The bug needs larger bounds. Use ${flags.join(' ')} to expose it.`;
}
