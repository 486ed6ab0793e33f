/** Simulates the threads of a general search in one thread, in a seeded order. */

import type { Protocol } from '../../../model/protocol.js';
import { randomBelow, randomSequence } from '../../base/random.js';
import { type ProtocolOptions, frontierFor } from '../general/protocol.js';
import { SearchShare } from '../general/shares/search-share.js';
import type { SearchHelpers, ShareReport } from '../general/shares/tasks.js';
import { runToCompletion } from '../search-limits.js';

/** Each task runs before or after that of the main thread, and some pause within a state. */
export function interleavedHelpers<S, A>(
  protocol: Protocol<S, A>,
  options: ProtocolOptions,
  seed: number,
): SearchHelpers {
  const nextRandom = randomSequence(seed);
  const roll = (count: number): number => randomBelow(nextRandom, count);
  const shares = Array.from(
    { length: 1 + roll(3) },
    () => new SearchShare(protocol, frontierFor(protocol, options).frontier, options),
  );
  const pending = new Map<number, () => ShareReport>();
  return {
    minLevelWidth: roll(2) === 0 ? 2 : 4,
    readyCount: () => shares.length,
    assign(thread, task) {
      const copy = structuredClone(task);
      const shortened =
        copy.kind === 'expand' && roll(2) === 0 ? { ...copy, slotQuota: 1 + roll(5) } : copy;
      const perform = () =>
        structuredClone(runToCompletion(shares[thread - 1]!.perform(shortened)));
      const earlyReport = roll(2) === 0 ? perform() : undefined;
      pending.set(thread, () => earlyReport ?? perform());
    },
    reportOf: (thread) => pending.get(thread)!(),
  };
}
