/**
 * The bounds that expose each mutant's bug. The defaults of `paxcheck explore --mutant`, `paxcheck
 * mutants --run` and the recorded results all come from this table.
 */

import { DELETION_MUTANTS } from '../deletion/mutants.js';
import { REPLICA_MUTANTS } from '../replica/mutants.js';
import { SERVICE_MUTANTS } from '../replica/service-mutants.js';
import { MEMBERSHIP_MUTANTS } from '../whole-log/membership-mutants.js';
import { WHOLE_LOG_MUTANTS } from '../whole-log/mutants.js';
import { type WholeServiceMutant, WHOLE_SERVICE_MUTANTS } from '../whole-log/service/mutants.js';
import { BALLOTS_OF_FAST_MUTANTS } from './fast-mutants.js';
import { smallestBounds } from './known-lengths.js';
import { BALLOTS_OF_LOG_MUTANTS } from './log-mutants.js';
import { MUTANT_CATALOGUES } from './lookup.js';
import { BOUNDS_OF_RECONFIGURATION } from './reconfiguration-mutants.js';
import { ballotsForRegisterMutant } from './register-mutants.js';

/**
 * The size of a model. Each protocol has only some of these bounds. `paxcheck mutants --run` prints
 * them in declaration order, such as 3x3x2.
 */
export interface ModelBounds {
  /** The number of acceptors or, in the execution and commands models, of replicas. */
  readonly acceptors: number;
  readonly ballots?: number;
  readonly slots?: number;
  readonly values?: number;
  /** The maximum length of a log in the whole-log model. */
  readonly entries?: number;
}

function wholeServiceBounds(
  mutants: readonly WholeServiceMutant[],
  id: string,
): ModelBounds | undefined {
  const mutant = mutants.find((candidate) => candidate.id === id);
  return mutant && { acceptors: 3, ballots: mutant.ballots, entries: mutant.length };
}

const BOUNDS_BY_PROTOCOL = {
  synod(id) {
    // A draft mutant has no known counterexample yet.
    const { acceptors = 3, ballots = 3, values = 2 } = smallestBounds(id) ?? {};
    return MUTANT_CATALOGUES.synod.find(id) && { acceptors, ballots, values };
  },
  register(id) {
    const mutant = MUTANT_CATALOGUES.register.find(id);
    return mutant && { acceptors: 3, ballots: ballotsForRegisterMutant(mutant) };
  },
  multi: (id) =>
    MUTANT_CATALOGUES.multi.find(id) && {
      acceptors: 3,
      ballots: BALLOTS_OF_LOG_MUTANTS,
      slots: 2,
      values: 2,
    },
  reconfiguration: (id) =>
    MUTANT_CATALOGUES.reconfiguration.find(id) && {
      ...BOUNDS_OF_RECONFIGURATION,
      slots: 2,
      values: 2,
    },
  fast(id) {
    const mutant = MUTANT_CATALOGUES.fast.find(id);
    return mutant && { acceptors: mutant.acceptors, ballots: BALLOTS_OF_FAST_MUTANTS, values: 2 };
  },
  'whole-log'(id) {
    const mutant = WHOLE_LOG_MUTANTS.find((candidate) => candidate.id === id);
    return mutant && { acceptors: 3, ballots: mutant.ballots, entries: mutant.length };
  },
  membership(id) {
    const bounds = MEMBERSHIP_MUTANTS.find((mutant) => mutant.id === id)?.bounds;
    return (
      bounds && { acceptors: bounds.acceptors, ballots: bounds.ballots, entries: bounds.length }
    );
  },
  snapshots: (id) => wholeServiceBounds(WHOLE_SERVICE_MUTANTS.snapshots, id),
  reads: (id) => wholeServiceBounds(WHOLE_SERVICE_MUTANTS.reads, id),
  execution: (id) =>
    REPLICA_MUTANTS.find((mutant) => mutant.id === id) && { acceptors: 2, slots: 2 },
  commands: (id) =>
    SERVICE_MUTANTS.find((mutant) => mutant.id === id) && { acceptors: 2, slots: 2, values: 2 },
  deletion(id) {
    const mutant = DELETION_MUTANTS.find((candidate) => candidate.id === id);
    return mutant && { acceptors: 3, ballots: mutant.ballots };
  },
} satisfies Record<string, (id: string) => ModelBounds | undefined>;

/** Returns the bounds that expose the mutant, or undefined if the protocol has no such mutant. */
export const boundsOfMutant = (
  protocol: keyof typeof BOUNDS_BY_PROTOCOL,
  id: string,
): ModelBounds | undefined => BOUNDS_BY_PROTOCOL[protocol](id);
