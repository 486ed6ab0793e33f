/**
 * A model configuration as plain data, so that it can be sent to a worker thread or saved in a
 * checkpoint. Checkpoints contain the property names, so they must not change.
 */

import { fastPaxos } from '../../../model/fast.js';
import { log } from '../../../model/log.js';
import { fastWith } from '../../../model/mutants/fast-mutants.js';
import { logWith } from '../../../model/mutants/log-mutants.js';
import { type MutantCatalogue, MUTANT_CATALOGUES } from '../../../model/mutants/lookup.js';
import { synodWith, type Mutant } from '../../../model/mutants/mutant.js';
import { reconfigurationWith } from '../../../model/mutants/reconfiguration-mutants.js';
import { registerWith } from '../../../model/mutants/register-mutants.js';
import { propertyNamed } from '../../../model/properties/invariants.js';
import type { Quorums } from '../../../model/quorum.js';
import { reconfiguration } from '../../../model/reconfiguration.js';
import { register } from '../../../model/register.js';
import { type Synod, synod } from '../../../model/synod.js';
import type { ExploreOptions } from './engine.js';
import type { FlaggedProtocol } from './invariants/invariants.js';
import type { Symmetry } from './space/symmetry.js';

/**
 * The protocols other than single-decree Paxos: a replicated register, Multi-Paxos, Fast Paxos, and
 * a replicated log that decides its own membership.
 */
export type ProtocolFamily = 'register' | 'multi' | 'fast' | 'reconfiguration';

export interface ModelConfig {
  /** The protocol family to check. Default: single-decree Paxos. */
  readonly protocol?: ProtocolFamily;
  /** The number of slots in a replicated log. Default: 1. */
  readonly slots?: number;
  /** The number of slots after which a membership change takes effect. Default: 1. */
  readonly window?: number;
  /** The id of the mutant to check. Default: the reference protocol. */
  readonly mutant?: string;
  readonly acceptors: number;
  readonly ballots: number;
  /** The number of client values (per slot, in a replicated log). Ignored for a register. */
  readonly values: number;
  readonly quorums?: Quorums;
  /** The names of the properties to check. Default: all. */
  readonly properties?: readonly string[];
  readonly symmetry?: Symmetry;
  readonly exhaust?: boolean;
  readonly reduce?: boolean;
  /** See `FlaggedProtocol`. */
  readonly usesDefinitions?: boolean;
}

/** Returns the mutants of a protocol family. */
export const mutantsOf = (protocol?: ProtocolFamily): readonly Mutant[] =>
  MUTANT_CATALOGUES[protocol ?? 'synod'].mutants;

/** Returns the mutant with this id, or throws if the catalogue has none. */
function requireMutant<M extends Mutant>(catalogue: MutantCatalogue<M>, id: string): M {
  const mutant = catalogue.find(id);
  if (mutant === undefined) throw new Error(`There is no mutant ${id}.`);
  return mutant;
}

export function buildProtocol({
  protocol,
  mutant,
  acceptors,
  ballots,
  slots = 1,
  window: windowSlots = 1,
  values,
  quorums,
  usesDefinitions,
}: ModelConfig): Synod {
  const overrides: Partial<FlaggedProtocol> = {
    ...(quorums !== undefined && { quorums }),
    ...(usesDefinitions !== undefined && { usesDefinitions }),
  };
  switch (protocol) {
    case 'register':
      return mutant === undefined
        ? register(acceptors, ballots, overrides)
        : registerWith(
            requireMutant(MUTANT_CATALOGUES.register, mutant),
            acceptors,
            ballots,
            overrides,
          );
    case 'multi':
      return mutant === undefined
        ? log(acceptors, ballots, slots, values, overrides)
        : logWith(
            requireMutant(MUTANT_CATALOGUES.multi, mutant),
            acceptors,
            ballots,
            slots,
            values,
            overrides,
          );
    case 'fast':
      return mutant === undefined
        ? fastPaxos(acceptors, ballots, values, overrides)
        : fastWith(
            requireMutant(MUTANT_CATALOGUES.fast, mutant),
            acceptors,
            ballots,
            values,
            overrides,
          );
    case 'reconfiguration':
      return mutant === undefined
        ? reconfiguration(acceptors, ballots, slots, values, { windowSlots })
        : reconfigurationWith(
            requireMutant(MUTANT_CATALOGUES.reconfiguration, mutant),
            acceptors,
            ballots,
            slots,
            values,
            windowSlots,
          );
    default:
      return mutant === undefined
        ? synod(acceptors, ballots, values, overrides)
        : synodWith(
            requireMutant(MUTANT_CATALOGUES.synod, mutant),
            acceptors,
            ballots,
            values,
            overrides,
          );
  }
}

export function exploreOptionsOf({
  properties,
  symmetry,
  exhaust,
  reduce,
}: ModelConfig): ExploreOptions {
  return {
    ...(properties !== undefined && {
      properties: properties.flatMap((name) => propertyNamed(name) ?? []),
    }),
    ...(symmetry !== undefined && { symmetry }),
    ...(exhaust !== undefined && { exhaust }),
    ...(reduce !== undefined && { reduce }),
  };
}
