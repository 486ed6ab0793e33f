/**
 * What clients of a register were told, and whether it can be true: each operation takes effect at once, somewhere between its beginning and its end, and
 * finds what the one before it left (linearizable: Herlihy and Wing 1990).
 *
 * operations.ts reads what they wanted and were told, effect.ts says what that means for the value, search.ts looks for an order that explains it, and
 * shortest.ts, where there is none, for the few answers that no order explains.
 */
import type { TracedEvent } from '../../trace/trace.js';
import { History } from './history.js';
import { Numbers, operationsIn } from './operations.js';
import { shortestPart } from './shortest.js';

export interface ClientsSaw {
  /** Operations of which somebody was told how they ended. */
  readonly operations: number;
  /** True, false, or null if there was no time left to find out. */
  readonly isLinearizable: boolean | null;
  /** The first line that cannot be true, and those that it contradicts. */
  readonly line?: number;
  readonly because?: readonly number[];
}

/** `events`: in the order in which they happened; `initial`: the value before them; undefined: nobody knows. */
export function whatClientsSaw(events: readonly TracedEvent[], initial?: unknown): ClientsSaw {
  const numbers = new Numbers();
  const history = new History(
    operationsIn(events, numbers),
    initial === undefined ? undefined : numbers.of(initial),
  );
  const operations = history.told.length;
  const passed = history.passes(history.newBudget());
  if (passed === null || passed === Infinity)
    return { operations, isLinearizable: passed === null ? null : true };
  const part = shortestPart(history, passed);
  const line = part.at(-1)!.ended;
  return {
    operations,
    isLinearizable: false,
    line,
    because: part
      .flatMap(({ begun, ended }) => [begun, ended])
      .filter((each) => each !== line)
      .sort((one, other) => one - other),
  };
}
