/**
 * Finds the mutants (deliberately buggy protocol variants) in spec/tla by operator name.
 * "A1_AfterVote" overrides AfterVote in mutant A1, and "Register_A9_Reported" overrides Reported in
 * register mutant A9.
 */

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { REGISTER_MUTANTS } from '../../../model/mutants/register-mutants.js';

const MODULES = ['Consensus', 'Voting', 'Synod', 'Register', 'Log'] as const;
const MUTANT_MODULES = [
  'AcceptorMutants',
  'DurabilityMutants',
  'LeaderMutants',
  'LearnerMutants',
] as const;
const REGISTER_MODULE = 'RegisterMutants';
const LOG_MODULE = 'LogMutants';

/** A mutant's module, and the map from each overridden operator to its replacement. */
export interface OperatorOverrides {
  readonly module: string;
  readonly operators: Readonly<Record<string, string>>;
}

export const moduleFile = (module: string): string =>
  fileURLToPath(new URL(`../../../spec/tla/${module}.tla`, import.meta.url));

/** Every module file that TLC may need for any query. */
export const MODULE_FILES: readonly string[] = [
  ...MODULES,
  ...MUTANT_MODULES,
  REGISTER_MODULE,
  LOG_MODULE,
].map(moduleFile);

/**
 * Scans the TLA+ modules for operator overrides and returns them by mutant id. The scan finds only
 * definitions at the beginning of a line, and does not skip TLA+ comments.
 */
function scanOverrides(modules: readonly string[]): Map<string, OperatorOverrides> {
  const mutants = new Map<string, OperatorOverrides>();
  for (const module of modules) {
    for (const [, name, id, operator] of readFileSync(moduleFile(module), 'utf8').matchAll(
      /^((?:Register_)?([A-Z]\d+)_(\w+))(?:\([^)]*\))? ==/gm,
    )) {
      mutants.set(id!, {
        module,
        operators: { ...mutants.get(id!)?.operators, [operator!]: name! },
      });
    }
  }
  return mutants;
}

/** The quorum mutants that TLC receives as constants, without overriding an operator. */
const QUORUM_MUTANT_IDS = ['Q1', 'Q3'];

/** Selects the mutants that have a TLA+ version. These are written by hand, and are optional. */
export const mutantsInTla = (
  mutants: readonly Mutant[],
  overrides: ReadonlyMap<string, OperatorOverrides>,
): Mutant[] => mutants.filter(({ id }) => overrides.has(id) || QUORUM_MUTANT_IDS.includes(id));

export const synodOverrides = (): Map<string, OperatorOverrides> => scanOverrides(MUTANT_MODULES);

export const logOverrides = (): Map<string, OperatorOverrides> => scanOverrides([LOG_MODULE]);

/**
 * Returns the operator overrides of each register mutant. A mutant without register-specific
 * overrides uses those of the single-decree mutant with the same id.
 */
export function registerOverrides(): Map<string, OperatorOverrides> {
  const [registerSpecificOverrides, singleDecreeOverrides] = [
    scanOverrides([REGISTER_MODULE]),
    synodOverrides(),
  ];
  return new Map(
    REGISTER_MUTANTS.flatMap(({ id }) => {
      const overrides = registerSpecificOverrides.get(id) ?? singleDecreeOverrides.get(id);
      return overrides === undefined ? [] : [[id, { ...overrides, module: REGISTER_MODULE }]];
    }),
  );
}
