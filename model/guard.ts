/**
 * A guard is a conjunction of named conditions, so a false guard can report which condition failed.
 * Every protocol rule is defined once, as a guard in `model/`.
 */
import type { Names } from './types.js';
import { PLAIN_NAMES } from './types.js';

/**
 * One condition of a guard. `formula` is its text as in the paper, `holds` evaluates it, and
 * `numbers` prints the formula with the actual values substituted.
 */
export interface Conjunct<C> {
  readonly formula: string;
  readonly holds: (context: C) => boolean;
  readonly numbers: (context: C, names: Names) => string;
}

/** Named conjuncts; the guard is their conjunction. The empty guard is true. */
export type Guard<C> = Readonly<Record<string, Conjunct<C>>>;

/** A false conjunct, with the actual values substituted into its formula. */
export interface FailedConjunct {
  readonly conjunct: string;
  readonly formula: string;
  readonly numbers: string;
}

/** True if every conjunct holds. */
export function allows<C>(guard: Guard<C>, context: C): boolean {
  for (const name in guard) if (!guard[name]!.holds(context)) return false;
  return true;
}

/**
 * Returns the false conjuncts in declaration order, or an empty list if the guard allows the step.
 */
export function blockedBy<C>(
  guard: Guard<C>,
  context: C,
  names: Names = PLAIN_NAMES,
): FailedConjunct[] {
  return Object.entries(guard)
    .filter(([, conjunct]) => !conjunct.holds(context))
    .map(([name, conjunct]) => ({
      conjunct: name,
      formula: conjunct.formula,
      numbers: conjunct.numbers(context, names),
    }));
}

/** Returns a copy of the guard without the named conjunct. Mutants use it to drop a rule. */
export function without<C>(guard: Guard<C>, name: string): Guard<C> {
  if (!(name in guard)) throw new Error(`The guard has no condition named "${name}".`);
  return Object.fromEntries(Object.entries(guard).filter(([key]) => key !== name));
}
