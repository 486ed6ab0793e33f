/**
 * Determines the safety impact of a whole-log violation, assuming that all nodes behave correctly
 * from then on.
 */
import { holdsInductiveInvariant } from '../../../../model/whole-log/inductive-invariant.js';
import type { BallotToken, TraceEvent } from '../../../trace/wire/wire.js';
import type { ImpactSearchBudget, WholeLogImpact } from '../../types/result.js';
import { DEFAULT_MAX_IMPACT_SEARCHES } from '../../types/result.js';
import type { WholeLogCheckerState } from './state.js';
import { takeSnapshot, MAX_ACTIVE_BALLOTS } from './snapshot.js';
import { hasDisagreement, findDisagreement } from './search.js';

const MAX_ACCEPTORS = 9;
/**
 * The maximum number of macro steps, each an election or a round of votes, that the counterexample
 * search may try.
 */
const MAX_MACRO_STEPS = 3000;

export function findImpactAt(
  checkerState: WholeLogCheckerState,
  event: TraceEvent,
  impactBudget: ImpactSearchBudget,
): WholeLogImpact {
  const { acceptors, rankOf } = checkerState.symbols;

  if (acceptors.length > MAX_ACCEPTORS)
    return {
      kind: 'unknown',
      reason:
        `the counterexample search is limited to ${MAX_ACCEPTORS} ` +
        `acceptors, but this cluster has ${acceptors.length}`,
    };
  const { ballot } = event as { readonly ballot?: BallotToken };
  const snapshot = takeSnapshot(checkerState, ballot === undefined ? undefined : rankOf(ballot));
  if (snapshot === null)
    return {
      kind: 'unknown',
      reason: `the counterexample search is limited to ${MAX_ACTIVE_BALLOTS} concurrent ballots`,
    };
  const { rules, state, openBallots, names } = snapshot;
  if (hasDisagreement(rules, state))
    return { kind: 'disagreement', run: { start: state, transitions: [] }, rules, names };
  if (holdsInductiveInvariant(rules, state)) return { kind: 'none' };
  if (impactBudget.left-- <= 0)
    return {
      kind: 'unknown',
      reason:
        'the counterexample search covers only the first ' +
        `${DEFAULT_MAX_IMPACT_SEARCHES} safety violations`,
    };
  const counterexample = findDisagreement(
    rules,
    state,
    openBallots,
    MAX_MACRO_STEPS,
    impactBudget.isLate,
  );
  return counterexample === undefined
    ? {
        kind: 'unknown',
        reason:
          `the search found no counterexample within ${MAX_MACRO_STEPS} ` +
          'elections and votes, but a longer one may exist',
      }
    : { kind: 'disagreement', run: counterexample, rules, names };
}
