/** How to make a protocol, as plain data: what crosses to another thread, or to the next run of a search that was saved. */
import { propertyNamed } from '../../model/properties/invariants.js';
import { synodWith } from '../../model/mutants/mutant.js';
import { fastPaxos } from '../../model/fast.js';
import { log } from '../../model/log.js';
import { FAST_MUTANTS, fastWith } from '../../model/mutants/fast-mutants.js';
import { LOG_MUTANTS, logMutantNamed, logWith } from '../../model/mutants/log-mutants.js';
import type { Mutant } from '../../model/mutants/mutant.js';
import { MUTANTS, mutantNamed } from '../../model/mutants/mutants.js';
import { REGISTER_MUTANTS, registerWith } from '../../model/mutants/register-mutants.js';
import {
  RECONFIGURATION_MUTANTS,
  reconfigurationWith,
} from '../../model/mutants/reconfiguration-mutants.js';
import type { Quorums } from '../../model/quorum.js';
import { reconfiguration } from '../../model/reconfiguration.js';
import { register } from '../../model/register.js';
import type { Synod } from '../../model/synod.js';
import { synod } from '../../model/synod.js';
import type { ExploreOptions } from './engine.js';
import type { Symmetry } from './space/symmetry.js';

/** Of protocols besides that of one decision: as the profiles of traces, and a log that decides about its members. */
export type Relative = 'register' | 'multi' | 'fast' | 'reconfiguration';

export interface Recipe {
  /** Default: the protocol of one decision. */
  readonly protocol?: Relative;
  /** Of a log. */
  readonly slots?: number;
  /** Of a reconfiguration. Default: 1. */
  readonly window?: number;
  /** The id of a mutant; without it the reference. */
  readonly mutant?: string;
  readonly acceptors: number;
  readonly ballots: number;
  /** Those of clients; in a log in each slot. Of no meaning for a register. */
  readonly values: number;
  readonly quorums?: Quorums;
  /** Names of what is looked at; default: everything. */
  readonly properties?: readonly string[];
  readonly symmetry?: Symmetry;
  readonly exhaust?: boolean;
  readonly reduce?: boolean;
}

/** The known bugs of a protocol. */
export const mutantsOf = (protocol?: Relative): readonly Mutant[] =>
  protocol === undefined
    ? MUTANTS
    : {
        register: REGISTER_MUTANTS,
        multi: LOG_MUTANTS,
        fast: FAST_MUTANTS,
        reconfiguration: RECONFIGURATION_MUTANTS,
      }[protocol];

/** Throws if nobody knows the mutant. */
function known<M extends Mutant>(id: string, mutant: M | undefined): M {
  if (mutant === undefined) throw new Error(`there is no mutant ${id}`);
  return mutant;
}

export function protocolOf({
  protocol,
  mutant,
  acceptors,
  ballots,
  slots = 1,
  window = 1,
  values,
  quorums,
}: Recipe): Synod {
  const parts = quorums === undefined ? {} : { quorums };
  switch (protocol) {
    case 'register':
      return mutant === undefined
        ? register(acceptors, ballots, parts)
        : registerWith(
            known(
              mutant,
              REGISTER_MUTANTS.find(({ id }) => id === mutant),
            ),
            acceptors,
            ballots,
            parts,
          );
    case 'multi':
      return mutant === undefined
        ? log(acceptors, ballots, slots, values, parts)
        : logWith(known(mutant, logMutantNamed(mutant)), acceptors, ballots, slots, values, parts);
    case 'fast':
      return mutant === undefined
        ? fastPaxos(acceptors, ballots, values, parts)
        : fastWith(
            known(
              mutant,
              FAST_MUTANTS.find(({ id }) => id === mutant),
            ),
            acceptors,
            ballots,
            values,
            parts,
          );
    case 'reconfiguration':
      return mutant === undefined
        ? reconfiguration(acceptors, ballots, slots, values, { window })
        : reconfigurationWith(
            known(
              mutant,
              RECONFIGURATION_MUTANTS.find(({ id }) => id === mutant),
            ),
            acceptors,
            ballots,
            slots,
            values,
            window,
          );
    default:
      return mutant === undefined
        ? synod(acceptors, ballots, values, parts)
        : synodWith(known(mutant, mutantNamed(mutant)), acceptors, ballots, values, parts);
  }
}

export function optionsOf({ properties, symmetry, exhaust, reduce }: Recipe): ExploreOptions {
  return {
    ...(properties !== undefined && {
      properties: properties.flatMap((name) => propertyNamed(name) ?? []),
    }),
    ...(symmetry !== undefined && { symmetry }),
    ...(exhaust !== undefined && { exhaust }),
    ...(reduce !== undefined && { reduce }),
  };
}
