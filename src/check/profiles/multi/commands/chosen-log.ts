/** The facts about the replicated log that the rules on commands need. */
import type { BallotToken } from '../../../../trace/wire/wire.js';
import type { CheckerContext } from '../../../rules/context.js';
import { isComplete } from '../../../rules/context.js';
import type { StreamingSymbols } from '../slots/streaming-symbols.js';
import { isSameValueKey } from '../slots/value-digests.js';

export interface ChosenLog {
  /** Lower slots began before the trace, and are not checked. */
  readonly firstSlot: number;
  /** `open` means that no value is chosen yet, and that the trace would show one. */
  readonly statusOf: (slot: number) => 'chosen' | 'no-op' | 'open' | 'unknown';
  readonly isChosen: (slot: number, valueKey: string) => boolean;
  /** Returns a number by which ballots can be compared. */
  readonly rankOf: (ballot: BallotToken) => number;
  /** Returns the keys of the slot's chosen values, or null if they are unknown. */
  readonly valuesIn: (slot: number) => readonly string[] | null;
}

export function chosenLogOf(
  context: CheckerContext<StreamingSymbols>,
  valuesIn: ChosenLog['valuesIn'],
  noopKey: string | undefined,
  firstSlot: number,
): ChosenLog {
  const includes = (keys: readonly string[] | null, valueKey: string): boolean =>
    keys?.some((key) => isSameValueKey(key, valueKey)) === true;
  return {
    firstSlot,
    valuesIn,
    rankOf: (ballot) => context.symbols.ranks.rankOf(ballot),
    isChosen: (slot, valueKey) => includes(valuesIn(slot), valueKey),
    statusOf(slot) {
      const keys = slot < firstSlot ? null : valuesIn(slot);
      if (keys === null) return 'unknown';
      if (keys.length > 0)
        return noopKey !== undefined && includes(keys, noopKey) ? 'no-op' : 'chosen';
      return isComplete(context, 'accepted') || isComplete(context, 'decided') ? 'open' : 'unknown';
    },
  };
}
