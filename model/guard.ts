/**
 * A guard is a conjunction of named conditions, so a false guard can report which condition failed.
 * Every protocol rule is defined once, as a guard in `model/`.
 */

import { type Names, PLAIN_NAMES } from './types.js';

/**
 * One condition of a guard. `formula` is its text as in the paper, `holds` evaluates it, and
 * `numbers` describes the actual values, usually in a sentence.
 */
export interface Conjunct<C> {
  readonly formula: string;
  readonly holds: (context: C) => boolean;
  readonly numbers: (context: C, names: Names) => string;
  /** Set if a trace's report must not show `numbers` without the formula, as with `1 >= 2`. */
  readonly isTerse?: true | ((context: C) => boolean);
}

/** Named conjuncts; the guard is their conjunction. The empty guard is true. */
export type Guard<C> = Readonly<Record<string, Conjunct<C>>>;

/** A false conjunct, with a description of the actual values. */
export interface FailedConjunct {
  readonly conjunct: string;
  readonly formula: string;
  readonly numbers: string;
  /** Not enumerable, because the other fields are a JSON format. */
  readonly isTerse?: boolean;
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
    .map(([name, conjunct]) => {
      const { formula, isTerse } = conjunct;
      const failed = { conjunct: name, formula, numbers: conjunct.numbers(context, names) };
      return Object.defineProperty(failed, 'isTerse', {
        value: isTerse === true || isTerse?.(context),
      });
    });
}

/** Returns a copy of the guard without the named conjunct. Mutants use it to drop a rule. */
export function without<C>(guard: Guard<C>, name: string): Guard<C> {
  if (!(name in guard)) throw new Error(`The guard has no condition named "${name}".`);
  return Object.fromEntries(Object.entries(guard).filter(([key]) => key !== name));
}
