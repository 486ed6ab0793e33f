/** What the reports say about making a search smaller. */

import { count } from '../../base/base.js';
import type { MessageReduction, WidestPart } from '../../engine/general/types.js';
import { showText } from '../../trace/parse/show.js';
import type { SearchReport } from './explore-report.js';
import { fieldLines } from './layout.js';

export const LONG_SEARCH_SECONDS = 10;

export const REDUCTION_HINT =
  'Add --reduce, which checks the same properties, often on far fewer states.';

export const PAXOS_REDUCTION_HINT =
  'Add --reduce, which checks every property but FreshBallotDecides on far fewer states.';

export const SAMPLING_HINT = 'Use smaller bounds, or sample runs with --random 10000.';

const describePart = ({ kind, name, values }: WidestPart): string =>
  `the ${kind} ${name} (at least ${count(values)})`;

/** Says what would shorten a search that was long or cut short, easiest first. */
export function sizeAdviceOf<R>(report: SearchReport<R>): string[] {
  const { couldReduce = false, couldBeSymmetric = [] } = report;
  const { limit, widest, properties } = report.result;
  const goal = properties.find(({ unresolved }) => unresolved !== undefined);
  // No reduction applies to the search for a recovery.
  if (goal !== undefined && widest === undefined)
    return [`Give ${goal.name} a lower "spare", and check that "within" bounds every counter.`];
  const advice: string[] = [];
  if (couldReduce && (limit !== null || report.seconds >= LONG_SEARCH_SECONDS))
    advice.push(report.model.isUserModel === true ? REDUCTION_HINT : PAXOS_REDUCTION_HINT);
  for (const group of couldBeSymmetric)
    advice.push(
      `Set "symmetric: true" on the group ${group}, whose nodes were interchangeable in the first states.`,
    );
  if (widest !== undefined && widest.length > 0)
    advice.push(
      `Bound or simplify what has the most values: ${widest.map(describePart).join(' and ')}.`,
    );
  return advice;
}

export function messageReductionLines(reduction: MessageReduction): string[] {
  if (!reduction.applied)
    return fieldLines('Note', `--reduce is off, because ${reduction.reason}.`);
  const { wholeInboxes, sets, thrownBeyondLimit } = reduction;
  const exception =
    wholeInboxes.length === 0 ? '' : ` All messages to ${wholeInboxes.join(', ')} were kept.`;
  const lines = fieldLines(
    'Reduced',
    `States count as one if they differ only in messages that can have no further effect.${exception}`,
  );
  if (thrownBeyondLimit !== undefined) {
    const text =
      `The search on sets of states ended with an exception: ${showText(thrownBeyondLimit)}. ` +
      'To see the run that leads to it, let the search go on for longer, or lower the bounds.';
    lines.push(...fieldLines('Sets', text));
  }
  if (sets === undefined) return lines;
  const setsText =
    'The search was completed on sets of states. Step counts, depth and witnesses ' +
    `cover only the first ${count(sets.ordinaryStates)} states.`;
  return [...lines, ...fieldLines('Sets', setsText)];
}
