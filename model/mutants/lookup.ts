/** Looks up mutants by protocol and id. An id such as A1 can name a mutant in several protocols. */

import { DESIGN_VARIANTS } from './design-variants.js';
import { FAST_MUTANTS } from './fast-mutants.js';
import { LOG_MUTANTS, logMutantNamed } from './log-mutants.js';
import type { Mutant } from './mutant.js';
import { MUTANTS, mutantNamed } from './mutants.js';
import { RECONFIGURATION_MUTANTS } from './reconfiguration-mutants.js';
import { REGISTER_MUTANTS } from './register-mutants.js';

export interface MutantCatalogue<M extends Mutant> {
  readonly mutants: readonly M[];
  readonly find: (id: string) => M | undefined;
}

const catalogue = <M extends Mutant>(
  mutants: readonly M[],
  find = (id: string) => mutants.find((mutant) => mutant.id === id),
): MutantCatalogue<M> => ({ mutants, find });

/**
 * The mutants of each protocol. The `mutants` lists omit unfinished mutants, but `find` returns
 * them for single-decree Paxos (`synod`) and Multi-Paxos (`multi`).
 */
export const MUTANT_CATALOGUES = {
  synod: catalogue(
    MUTANTS,
    (id) => mutantNamed(id) ?? DESIGN_VARIANTS.find((variant) => variant.id === id),
  ),
  register: catalogue(REGISTER_MUTANTS),
  multi: catalogue(LOG_MUTANTS, logMutantNamed),
  fast: catalogue(FAST_MUTANTS),
  reconfiguration: catalogue(RECONFIGURATION_MUTANTS),
} as const;
