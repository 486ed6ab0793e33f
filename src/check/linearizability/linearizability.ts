/**
 * Checks that the client history of a register is linearizable (Herlihy and Wing 1990): each
 * operation appears to take effect atomically between its invocation and its response.
 *
 * operations.ts parses the history, effect.ts models each operation's effect on the value, and
 * decide.ts looks for a linearization. If there is none, minimal-violation.ts finds a few responses
 * that already contradict each other.
 */

import type { TracedEvent } from '../../trace/trace.js';
import type { Limits } from '../evidence/limits.js';
import { isRefutation } from './decide.js';
import { ClientHistory } from './history.js';
import { findMinimalViolation } from './minimal-violation.js';
import { ValueIds, parseOperations } from './operations.js';

export interface ClientsSaw {
  /** The number of operations that received a response. */
  readonly operations: number;
  /** Whether the client history is linearizable, or null if the search ran out of budget. */
  readonly isLinearizable: boolean | null;
  /**
   * The line of the first response that no linearization explains. `because` holds the lines that
   * it contradicts, and those of the writes whose values these operations found.
   */
  readonly line?: number;
  readonly because?: readonly number[];
}

/**
 * Checks the client events, which must be in real-time order. `initial` is the register's initial
 * value, or undefined if it is unknown.
 */
export function checkLinearizability(
  events: readonly TracedEvent[],
  initial?: unknown,
  limits?: Limits,
): ClientsSaw {
  const valueIds = new ValueIds();
  const history = new ClientHistory(
    parseOperations(events, valueIds),
    initial === undefined ? undefined : valueIds.idOf(initial),
  );
  const operations = history.completedOperations.length;
  const decision = history.check(history.newBudget(limits));
  if (!isRefutation(decision))
    return { operations, isLinearizable: decision === 'linearizable' ? true : null };
  const violation = findMinimalViolation(history, decision);
  const line = violation.at(-1)!.endLine;
  return {
    operations,
    isLinearizable: false,
    line,
    because: violation
      .flatMap(({ startLine, endLine, timeoutLine }) => [startLine, timeoutLine ?? endLine])
      .filter((otherLine) => otherLine < line)
      .sort((a, b) => a - b),
  };
}
