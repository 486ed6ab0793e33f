/** What a wrong line can cost in logs that are adopted as a whole, if everybody is correct from there on. */
import { isSecure } from '../../../../model/whole-log/secure.js';
import type { BallotToken, TraceEvent } from '../../../trace/wire/wire.js';
import type { Explorations, WholeCost } from '../../types/result.js';
import { MAX_CONSEQUENCES } from '../../types/result.js';
import type { WholeBench } from './bench.js';
import { momentOf, MOST_BALLOTS } from './moment.js';
import { disagrees, findDisagreement } from './search.js';

const MAX_ACCEPTORS = 9;
/** Elections and votes that are looked at. */
const MAX_STRIDES = 3000;

export function costAt(
  bench: WholeBench,
  event: TraceEvent,
  explorations: Explorations,
): WholeCost {
  const { acceptors, rankOf } = bench.terms;

  if (acceptors.length > MAX_ACCEPTORS)
    return {
      kind: 'unknown',
      reason: `${acceptors.length} acceptors are more than is explored (${MAX_ACCEPTORS})`,
    };
  const { ballot } = event as { readonly ballot?: BallotToken };
  const moment = momentOf(bench, ballot === undefined ? undefined : rankOf(ballot));
  if (moment === null)
    return { kind: 'unknown', reason: `more than ${MOST_BALLOTS} ballots are under way at once` };
  const { rules, state, open, names } = moment;
  if (disagrees(rules, state))
    return { kind: 'disagreement', run: { start: state, transitions: [] }, rules, names };
  if (isSecure(rules, state)) return { kind: 'none' };
  if (explorations.left-- <= 0)
    return {
      kind: 'unknown',
      reason: `only the first ${MAX_CONSEQUENCES} wrong lines that may cost something are explored`,
    };
  const run = findDisagreement(rules, state, open, MAX_STRIDES, explorations.isLate);
  return run === undefined
    ? {
        kind: 'unknown',
        reason: `no run was found that loses agreement, and perhaps there is one (${MAX_STRIDES} elections and votes at most)`,
      }
    : { kind: 'disagreement', run, rules, names };
}
