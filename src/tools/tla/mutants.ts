/** The mutants of spec/tla: an operator "A1_AfterVote" stands for AfterVote in mutant A1, and "Register_A9_Reported" for Reported in A9 of registers. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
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

/** A module, and the operators in it that stand for others. */
export interface Replaced {
  readonly module: string;
  readonly operators: Readonly<Record<string, string>>;
}

export const moduleFile = (module: string): string =>
  fileURLToPath(new URL(`../../../spec/tla/${module}.tla`, import.meta.url));

/** Every file that TLC may need, whichever module it is asked for. */
export const MODULE_FILES: readonly string[] = [
  ...MODULES,
  ...MUTANT_MODULES,
  REGISTER_MODULE,
  LOG_MODULE,
].map(moduleFile);

/** By the id of the mutant. What is replaced is in no comment, and at the beginning of a line. */
function replacedIn(modules: readonly string[]): Map<string, Replaced> {
  const mutants = new Map<string, Replaced>();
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

export const replacedOperators = (): Map<string, Replaced> => replacedIn(MUTANT_MODULES);

export const replacedInLogs = (): Map<string, Replaced> => replacedIn([LOG_MODULE]);

/** Those of registers: their own, and those of one decision that have a meaning there. */
export function replacedInRegisters(): Map<string, Replaced> {
  const [own, all] = [replacedIn([REGISTER_MODULE]), replacedOperators()];
  return new Map(
    REGISTER_MUTANTS.flatMap(({ id }) => {
      const replaced = own.get(id) ?? all.get(id);
      return replaced === undefined ? [] : [[id, { ...replaced, module: REGISTER_MODULE }]];
    }),
  );
}
