/** Reads the answers to a timer that fires several times in one action. */

import type { NodeAnswer, NodeOutAnswer } from '../../../trace/wire/wire.js';
import { DriverError } from '../../adapter/error.js';
import type { PendingTimer } from '../timers/timers.js';

/** The time limit of a command holds for all of its ticks together. */
export const MAX_TICKS_PER_COMMAND = 100;

/** These describe the node, and not what it has done in this step. */
const NO_EFFECTS: ReadonlySet<string> = new Set(['id', 'timers', 'unsynced', 'unready']);

const isEmpty = (value: unknown): boolean =>
  value === undefined || (typeof value === 'object' && Object.keys(value ?? {}).length === 0);

/** True if the node has done nothing but set the timer again, with the same delay. */
export function isSilentTick(answer: NodeAnswer, { timer, afterMs }: PendingTimer): boolean {
  const { timers: [next, ...others] = [] } = answer as NodeOutAnswer;
  return (
    next?.id === timer &&
    (next.after ?? 0) === afterMs &&
    others.length === 0 &&
    Object.entries(answer).every(([name, value]) => NO_EFFECTS.has(name) || isEmpty(value))
  );
}

/** Returns the number of firings, and the answer to the last. Throws DriverError. */
export function splitTicks(
  node: string,
  answer: NodeAnswer,
  maxTicks: number,
): [ticks: number, last: NodeAnswer] {
  const { ticks = 1, ...last } = answer as NodeOutAnswer;
  if (ticks <= maxTicks) return [ticks, last];
  throw new DriverError(
    'ADAPTER_INVALID_ANSWER',
    `Node ${node} fired a timer ${ticks} times, but was asked for at most ${maxTicks}`,
    {},
    'Fire a timer no more often than the "ticks" of the command, which are 1 by default.',
  );
}
