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

/** If the node has done nothing but set the timer again, with at most this delay, returns the new one. */
export function findSilentDelay(
  answer: NodeAnswer,
  { timer, afterMs }: PendingTimer,
): number | undefined {
  const { timers: [next, ...others] = [] } = answer as NodeOutAnswer;
  const { id, after = 0 } = next ?? {};
  const isSilent =
    others.length === 0 &&
    Object.entries(answer).every(([name, value]) => NO_EFFECTS.has(name) || isEmpty(value));
  return isSilent && id === timer && after <= afterMs ? after : undefined;
}

/** Returns the delays of the firings after the first, and the answer to the last. Throws DriverError. */
export function splitTicks(
  { node, afterMs }: Pick<PendingTimer, 'node' | 'afterMs'>,
  answer: NodeAnswer,
  maxTicks: number,
): [delaysMs: readonly number[], last: NodeAnswer] {
  const { delays = [], ...last } = answer as NodeOutAnswer;
  if (delays.length < maxTicks && delays.every((ms) => ms <= afterMs)) return [delays, last];
  throw new DriverError(
    'ADAPTER_INVALID_ANSWER',
    `Node ${node} was asked for at most ${maxTicks} ticks of ${afterMs} ms, but lists the further delays ${delays.join(', ')}`,
    {},
    'Keep to the "ticks" and the "period" of the command.',
  );
}
