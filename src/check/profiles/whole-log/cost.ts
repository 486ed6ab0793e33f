/**
 * Determines the safety impact of a whole-log violation, assuming that all nodes behave correctly
 * from then on.
 */
import { isSecure } from '../../../../model/whole-log/secure.js';
import type { BallotToken, TraceEvent } from '../../../trace/wire/wire.js';
import type { Explorations, WholeCost } from '../../types/result.js';
import { MAX_CONSEQUENCES } from '../../types/result.js';
import type { WholeBench } from './bench.js';
import { momentOf, MOST_BALLOTS } from './moment.js';
import { disagrees, findDisagreement } from './search.js';

const MAX_ACCEPTORS = 9;
/** The number of elections and quorum votes that the search may try. */
const MAX_MACRO_STEPS = 3000;

export function costAt(
  checkerState: WholeBench,
  event: TraceEvent,
  impactBudget: Explorations,
): WholeCost {
  const { acceptors, rankOf } = checkerState.terms;

  if (acceptors.length > MAX_ACCEPTORS)
    return {
      kind: 'unknown',
      reason: `${acceptors.length} acceptors are more than is explored (${MAX_ACCEPTORS})`,
    };
  const { ballot } = event as { readonly ballot?: BallotToken };
  const snapshot = momentOf(checkerState, ballot === undefined ? undefined : rankOf(ballot));
  if (snapshot === null)
    return { kind: 'unknown', reason: `more than ${MOST_BALLOTS} ballots are under way at once` };
  const { rules, state, open, names } = snapshot;
  if (disagrees(rules, state))
    return { kind: 'disagreement', run: { start: state, transitions: [] }, rules, names };
  if (isSecure(rules, state)) return { kind: 'none' };
  if (impactBudget.left-- <= 0)
    return {
      kind: 'unknown',
      reason: `only the first ${MAX_CONSEQUENCES} wrong lines that may cost something are explored`,
    };
  const counterexample = findDisagreement(rules, state, open, MAX_MACRO_STEPS, impactBudget.isLate);
  return counterexample === undefined
    ? {
        kind: 'unknown',
        reason: `no run was found that loses agreement, and perhaps there is one (${MAX_MACRO_STEPS} elections and votes at most)`,
      }
    : { kind: 'disagreement', run: counterexample, rules, names };
}
