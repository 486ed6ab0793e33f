/**
 * The client history of a register, with linearizability queries on prefixes and subsets of its
 * responses.
 */
import type { Limits } from '../evidence/limits.js';
import { limitOf } from '../evidence/limits.js';
import type { RegisterEffect } from './effect.js';
import { ANY_VALUE, UNOBSERVED_VALUE, isReadOnly } from './effect.js';
import type { RegisterOperation } from './operations.js';
import { effectOf } from './operations.js';
import type { LinearizationBudget } from './search.js';
import { searchLinearization } from './search.js';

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
    private readonly operations: readonly RegisterOperation[],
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

  /**
   * Checks the history up to `untilLine`. Returns Infinity if the history is linearizable, and null
   * if the budget ran out. Otherwise returns the line of the first response that may be wrong.
   *
   * Only the responses of `trustedOperations` are believed; any other operation may or may not have
   * taken effect. A failed operation has no effect, unless it is `suspect`. `skipsPrefix` speeds up
   * the check: it skips the operations that ended before every trusted one began, and assumes that
   * any of their values may remain.
   */
  findFailureLine(
    budget: LinearizationBudget,
    untilLine = Infinity,
    trustedOperations?: ReadonlySet<RegisterOperation>,
    skipsPrefix = false,
    suspect?: RegisterOperation,
  ): number | null {
    const fromLine =
      trustedOperations === undefined || !skipsPrefix
        ? -Infinity
        : [...trustedOperations].reduce(
            (earliest, { startLine }) => Math.min(earliest, startLine),
            suspect?.startLine ?? Infinity,
          );
    const effects: RegisterEffect[] = [];
    for (const operation of this.operations) {
      if (operation.startLine > untilLine) break;
      if (operation.endLine < fromLine) continue;
      const isPending = operation.endLine > untilLine;
      const effect = effectOf(
        isPending ? { ...operation, endLine: Infinity, outcome: 'none' } : operation,
        operation !== suspect &&
          (operation.outcome === 'failed' || trustedOperations?.has(operation) !== false),
      );
      if (effect !== null) effects.push(effect);
    }
    return searchLinearization(effects, this.possibleValuesAt(fromLine, effects), budget);
  }

  /**
   * Returns the values that the register may hold at `line`, ignoring the results that earlier
   * operations returned.
   */
  private possibleValuesAt(line: number, effects: readonly RegisterEffect[]): Iterable<number> {
    const { initialValue, firstWriteLines } = this;
    const isPossible = (value: number): boolean =>
      initialValue === undefined ||
      initialValue === value ||
      (firstWriteLines.get(value) ?? Infinity) < line;
    // An operation can read the initial value only if it starts before any read or write has
    // definitely completed.
    const firstCertainEnd = effects.reduce(
      (earliest, effect) =>
        effect.isCertain && (effect.requiredValue !== ANY_VALUE || !isReadOnly(effect))
          ? Math.min(earliest, effect.endLine)
          : earliest,
      Infinity,
    );
    const possibleValues = new Set([initialValue ?? UNOBSERVED_VALUE]);
    const observedValues = new Set(
      effects.flatMap(({ requiredValue, forbiddenValue }) => [requiredValue, forbiddenValue]),
    );
    for (const [value, writeLine] of firstWriteLines) {
      if (writeLine >= line || possibleValues.has(UNOBSERVED_VALUE)) break;
      if (!observedValues.has(value)) possibleValues.add(UNOBSERVED_VALUE);
    }
    for (const { requiredValue, startLine } of effects)
      if (startLine < firstCertainEnd && requiredValue !== ANY_VALUE && isPossible(requiredValue))
        possibleValues.add(requiredValue);
    return possibleValues;
  }
}
