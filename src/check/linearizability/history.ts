/**
 * The client history of a register, with linearizability queries on prefixes and subsets of its
 * responses.
 */

import { type Limits, limitOf } from '../evidence/limits.js';
import { type Decision, decideLinearizability, effectsFrom, valuesFoundFirst } from './decide.js';
import { type RegisterEffect, UNOBSERVED_VALUE } from './effect.js';
import { type RegisterOperation, effectOf } from './operations.js';
import type { LinearizationBudget } from './search.js';

/** The part of a history to check. By default, it is the whole history. */
interface HistoryPart {
  /** Earlier responses are ignored, and the value of any earlier write may remain. */
  readonly fromLine?: number;
  readonly untilLine?: number;
  /**
   * Only these responses are believed. Any other operation may or may not have taken effect, unless
   * it failed.
   */
  readonly trustedOperations?: ReadonlySet<RegisterOperation>;
  /** A failed operation that may have taken effect anyway. */
  readonly suspect?: RegisterOperation | undefined;
}

/**
 * Added to the limit `linearizability-steps` for each operation. It covers the typical cost of an operation
 * with little concurrency.
 */
const BUDGET_PER_OPERATION = 100;

export class ClientHistory {
  /** The operations that received a response, ordered by its line. */
  readonly completedOperations: readonly RegisterOperation[];
  /**
   * For each value, the earliest line by which a write of it may have completed. The entries are in
   * line order.
   */
  private readonly firstWriteLines = new Map<number, number>();

  /**
   * `operations` must be ordered by start. `initial` is the register's initial value, or undefined
   * if it is unknown.
   */
  constructor(
    readonly operations: readonly RegisterOperation[],
    private readonly initialValue: number | undefined,
  ) {
    this.completedOperations = operations
      .filter(({ endLine }) => endLine !== Infinity)
      .sort((a, b) => a.endLine - b.endLine);
    for (const { type, value, outcome, endLine } of this.completedOperations)
      if (type !== 'read' && outcome !== 'failed' && !this.firstWriteLines.has(value))
        this.firstWriteLines.set(value, endLine);
  }

  newBudget(limits?: Limits): LinearizationBudget {
    return {
      remaining:
        limitOf(limits, 'linearizability-steps') + BUDGET_PER_OPERATION * this.operations.length,
    };
  }

  check(
    budget: LinearizationBudget,
    { fromLine = -Infinity, untilLine = Infinity, trustedOperations, suspect }: HistoryPart = {},
  ): Decision {
    if (budget.remaining <= 0) return 'undecided';
    const effects: RegisterEffect[] = [];
    for (const operation of this.operations) {
      if (operation.startLine > untilLine) break;
      if (operation.endLine < fromLine) continue;
      const isPending = operation.endLine > untilLine && operation.outcome !== 'none';
      const effect = effectOf(
        isPending ? { ...operation, endLine: Infinity, outcome: 'none' } : operation,
        operation !== suspect &&
          (operation.outcome === 'failed' || trustedOperations?.has(operation) !== false),
      );
      if (effect !== null) effects.push(effect);
    }
    budget.remaining -= effects.length;
    const window = fromLine === -Infinity ? effects : effectsFrom(effects, fromLine);
    return decideLinearizability(window, this.possibleValuesAt(fromLine, window), budget);
  }

  /**
   * Returns the values that the register may hold at `line`, ignoring the results that earlier
   * operations returned.
   */
  private possibleValuesAt(line: number, effects: readonly RegisterEffect[]): number[] {
    const { initialValue, firstWriteLines } = this;
    if (initialValue === undefined) return [UNOBSERVED_VALUE, ...valuesFoundFirst(effects)];
    if (line === -Infinity) return [initialValue];
    const observedValues = new Set<number>();
    for (const { requiredValue, forbiddenValue } of effects)
      observedValues.add(requiredValue).add(forbiddenValue);
    const possibleValues = [initialValue];
    for (const [value, writeLine] of firstWriteLines) {
      if (writeLine >= line) break;
      possibleValues.push(value);
      // This value allows all that any other does, except to be found.
      if (!observedValues.has(value)) break;
    }
    const isWritten = (value: number): boolean => (firstWriteLines.get(value) ?? Infinity) < line;
    return [...possibleValues, ...valuesFoundFirst(effects).filter(isWritten)];
  }
}
