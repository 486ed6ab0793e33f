/** What the reports say about `--reduce` for a user's model. */
import type { MessageReduction } from '../../engine/general/types.js';
import type { SearchReport } from './explore-report.js';
import { fieldLines } from './layout.js';

export const LONG_SEARCH_SECONDS = 10;

export const REDUCTION_HINT =
  'Add --reduce, which checks the same properties, often on far fewer states.';

/** Returns the hint if the model qualifies, and its search was long or cut short. */
export function reductionHintOf<R>(report: SearchReport<R>): string | undefined {
  const isCostly = report.result.limit !== null || report.seconds >= LONG_SEARCH_SECONDS;
  return report.couldReduce === true && isCostly ? REDUCTION_HINT : undefined;
}

export function messageReductionLines(reduction: MessageReduction): string[] {
  if (!reduction.applied)
    return fieldLines('Note', `--reduce is off, because ${reduction.reason}.`);
  const { wholeInboxes } = reduction;
  const exception =
    wholeInboxes.length === 0 ? '' : ` All messages to ${wholeInboxes.join(', ')} were kept.`;
  return fieldLines(
    'Reduced',
    `States count as one if they differ only in messages that can have no further effect.${exception}`,
  );
}
