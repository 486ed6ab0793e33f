/**
 * Decides whether register operations are linearizable, by alternating between three searches.
 *
 * The exact search finds a linearization in about linear time. To prove that there is none, however,
 * it would have to try every alternative since the start of the history. So whenever it stalls, a
 * second search tries to refute a more permissive history: one that starts shortly before the stall
 * with any value, and in which unanswered writes may take effect repeatedly. If that fails, the
 * cause may be the many chains of unanswered compare-and-sets, of which a greedy search tries few.
 * decide.slow.test.ts compares the searches with trying every order.
 */

import { type RegisterEffect, ANY_VALUE, UNOBSERVED_VALUE, isReadOnly } from './effect.js';
import { type LinearizationBudget, LinearizationSearch } from './search.js';
import { simplifyHistory } from './simplify.js';
import type { WriteGroup } from './unanswered-writes.js';

export interface Refutation {
  /** The furthest response that the search reached. All earlier responses are explained. */
  readonly line: number;
  /** The operations from this line on are not linearizable, whatever happened before. */
  readonly fromLine: number;
}

export type Decision = 'linearizable' | 'undecided' | Refutation;

export const isRefutation = (decision: Decision): decision is Refutation =>
  typeof decision === 'object';

/** The steps without progress that count as the first stall. The number doubles with each stall. */
const FIRST_STALL_STEPS = 10_000;
/** A stall usually means a violation, so the refutation gets more steps than the exact search. */
const REFUTATION_STEP_FACTOR = 4;
const GREEDY_STEP_FACTOR = 4;
const WINDOW_GROWTH_FACTOR = 4;

/** `effects` must be ordered by start. */
export function decideLinearizability(
  effects: readonly RegisterEffect[],
  initialValues: readonly number[],
  budget: LinearizationBudget,
): Decision {
  const history = simplifyHistory(effects, initialValues);
  const search = new LinearizationSearch(history, budget);
  let greedySearch: LinearizationSearch | undefined;
  for (let stallSteps = FIRST_STALL_STEPS; budget.remaining > 0; stallSteps *= 2) {
    const outcome = search.run(stallSteps);
    if (outcome === 'found') return 'linearizable';
    if (outcome === 'stalled' && budget.remaining <= 0) break;
    const line = Math.max(search.furthestLine, greedySearch?.furthestLine ?? -Infinity);
    if (outcome === 'exhausted') return { line, fromLine: -Infinity };
    const fromLine = withStepLimit(
      budget,
      REFUTATION_STEP_FACTOR * (stallSteps + effects.length),
      (share) => findRefutedWindow(effects, initialValues, line, share),
    );
    if (fromLine !== undefined) return { line, fromLine };
    if (history.groups.length === 0) continue;
    greedySearch ??= new LinearizationSearch(history, budget, { isGreedy: true });
    if (greedySearch.run(stallSteps * GREEDY_STEP_FACTOR) === 'found') return 'linearizable';
  }
  return 'undecided';
}

/** Runs `task` with at most `maxSteps` of the budget. */
export function withStepLimit<Result>(
  budget: LinearizationBudget,
  maxSteps: number,
  task: (share: LinearizationBudget) => Result,
): Result {
  const steps = Math.min(maxSteps, budget.remaining);
  const share = { remaining: steps };
  const result = task(share);
  budget.remaining -= steps - share.remaining;
  return result;
}

/** Tries ever longer windows before the stall, and returns the start of the first refuted one. */
export function findRefutedWindow(
  effects: readonly RegisterEffect[],
  initialValues: readonly number[],
  stallLine: number,
  budget: LinearizationBudget,
): number | undefined {
  const earlierEffects = effects.filter(({ endLine }) => endLine <= stallLine);
  for (let size = WINDOW_GROWTH_FACTOR; budget.remaining > 0; size *= WINDOW_GROWTH_FACTOR) {
    if (size >= earlierEffects.length)
      return isRefuted(effects, initialValues, stallLine, budget) ? -Infinity : undefined;
    const fromLine = earlierEffects.at(-size)!.startLine;
    const window = effectsFrom(effects, fromLine);
    if (isRefuted(window, [UNOBSERVED_VALUE, ...valuesFoundFirst(window)], stallLine, budget))
      return fromLine;
  }
  return undefined;
}

/**
 * Returns true if no linearization gets past `stallLine`. Counting the uses of unanswered writes
 * multiplies the search states, so a group is limited only after a linearization has overused it.
 */
function isRefuted(
  effects: readonly RegisterEffect[],
  initialValues: readonly number[],
  stallLine: number,
  budget: LinearizationBudget,
): boolean {
  const history = simplifyHistory(effects, initialValues);
  const limitedGroups = new Set<WriteGroup>();
  for (;;) {
    const search = new LinearizationSearch(history, budget, { limitedGroups, goalLine: stallLine });
    const outcome = search.run(Infinity);
    if (outcome !== 'found' || search.overusedGroups.length === 0) return outcome === 'exhausted';
    for (const group of search.overusedGroups) limitedGroups.add(group);
  }
}

/**
 * Returns what the operations can do from `line` on. An operation that started earlier may already
 * have taken effect, so it becomes uncertain.
 */
export function effectsFrom(effects: readonly RegisterEffect[], line: number): RegisterEffect[] {
  return effects
    .filter((effect) => effect.startLine >= line || (effect.endLine >= line && !isReadOnly(effect)))
    .map((effect) =>
      effect.startLine < line && effect.isCertain ? { ...effect, isCertain: false } : effect,
    );
}

/**
 * Returns the values that an operation may have found as the initial value. Such an operation
 * starts before any read or write has definitely completed.
 */
export function valuesFoundFirst(effects: readonly RegisterEffect[]): number[] {
  const values = new Set<number>();
  let firstCertainEnd = Infinity;
  for (const effect of effects) {
    if (effect.startLine > firstCertainEnd) break;
    if (effect.requiredValue !== ANY_VALUE) values.add(effect.requiredValue);
    if (effect.isCertain && (effect.requiredValue !== ANY_VALUE || !isReadOnly(effect)))
      firstCertainEnd = Math.min(firstCertainEnd, effect.endLine);
  }
  return [...values];
}
