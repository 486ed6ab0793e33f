/**
 * The client history of a register, with linearizability queries on prefixes and subsets of its
 * responses.
 */
import type { Effect } from './effect.js';
import { ANY, OTHER, isReader } from './effect.js';
import type { Operation } from './operations.js';
import { effectOf } from './operations.js';
import type { Budget } from './search.js';
import { endPassed } from './search.js';

/**
 * The fixed part of the search budget, which lasts a few seconds. BUDGET_PER_OPERATION adds the
 * typical cost of an operation with little overlap.
 */
const BASE_BUDGET = 20_000_000;
const BUDGET_PER_OPERATION = 100;

export class History {
  /** The operations that received a response, ordered by its line. */
  readonly told: readonly Operation[];
  /**
   * For each value, the earliest line by which a write of it may have completed. The entries are in
   * line order.
   */
  private readonly writtenBy = new Map<number, number>();

  /**
   * `operations` must be ordered by start. `initial` is the register's initial value, or undefined
   * if it is unknown.
   */
  constructor(
    private readonly operations: readonly Operation[],
    private readonly initial: number | undefined,
  ) {
    this.told = operations
      .filter(({ ended }) => ended !== Infinity)
      .sort((a, b) => a.ended - b.ended);
    for (const { does, value, answer, ended } of this.told)
      if (does !== 'read' && answer !== 'failed' && !this.writtenBy.has(value))
        this.writtenBy.set(value, ended);
  }

  newBudget(): Budget {
    return { left: BASE_BUDGET + BUDGET_PER_OPERATION * this.operations.length };
  }

  /**
   * Checks the history up to `untilLine`. Returns Infinity if it is linearizable, the line of the
   * first response that may be wrong if it is not, and null if the budget ran out.
   *
   * An operation outside `trusted` either took effect before its response or not at all. A failed
   * operation has no effect, except for `suspect`. With `skipsPrefix`, operations that ended before
   * all trusted ones began may have left any value that they write, which is faster.
   */
  passes(
    budget: Budget,
    untilLine = Infinity,
    trusted?: ReadonlySet<Operation>,
    skipsPrefix = false,
    suspect?: Operation,
  ): number | null {
    const fromLine =
      trusted === undefined || !skipsPrefix
        ? -Infinity
        : [...trusted].reduce(
            (earliest, { begun }) => Math.min(earliest, begun),
            suspect?.begun ?? Infinity,
          );
    const effects: Effect[] = [];
    for (const operation of this.operations) {
      if (operation.begun > untilLine) break;
      if (operation.ended < fromLine) continue;
      const isPending = operation.ended > untilLine;
      const effect = effectOf(
        isPending ? { ...operation, ended: Infinity, answer: 'none' } : operation,
        operation !== suspect &&
          (operation.answer === 'failed' || trusted?.has(operation) !== false),
      );
      if (effect !== null) effects.push(effect);
    }
    return endPassed(effects, this.possibleAt(fromLine, effects), budget);
  }

  /**
   * Returns the values that the register may hold at `line`, without trusting any earlier response.
   */
  private possibleAt(line: number, effects: readonly Effect[]): Iterable<number> {
    const { initial, writtenBy } = this;
    const isPossible = (value: number): boolean =>
      initial === undefined || initial === value || (writtenBy.get(value) ?? Infinity) < line;
    // An operation can read the initial value only if it starts before the first certain read or
    // write ends.
    const firstCertainEnd = effects.reduce(
      (earliest, effect) =>
        effect.isSure && (effect.needs !== ANY || !isReader(effect))
          ? Math.min(earliest, effect.ended)
          : earliest,
      Infinity,
    );
    const possibleValues = new Set([initial ?? OTHER]);
    const observedValues = new Set(effects.flatMap(({ needs, not }) => [needs, not]));
    for (const [value, writeLine] of writtenBy) {
      if (writeLine >= line || possibleValues.has(OTHER)) break;
      if (!observedValues.has(value)) possibleValues.add(OTHER);
    }
    for (const { needs, begun } of effects)
      if (begun < firstCertainEnd && needs !== ANY && isPossible(needs)) possibleValues.add(needs);
    return possibleValues;
  }
}
