/**
 * Determines the safety impact of a whole-log violation, assuming that all nodes behave correctly
 * from then on.
 */
import type { Limits } from '../../evidence/limits.js';
import { limitOf } from '../../evidence/limits.js';
import type { BallotToken, TraceEvent } from '../../../trace/wire/wire.js';
import type { ImpactSearchBudget, WholeLogImpact } from '../../types/result.js';
import type { WholeLogCheckerState } from './state.js';
import { takeSnapshot } from './snapshot.js';
import { hasDisagreement, findDisagreement, isProvenSafe } from './search.js';

export function findImpactAt(
  checkerState: WholeLogCheckerState,
  event: TraceEvent,
  impactBudget: ImpactSearchBudget,
  limits: Limits | undefined,
): WholeLogImpact {
  const { rankOf } = checkerState.symbols;
  const maxBallots = limitOf(limits, 'whole-log-ballots');
  const maxMacroSteps = limitOf(limits, 'whole-log-steps');
  const { ballot } = event as { readonly ballot?: BallotToken };
  const snapshot = takeSnapshot(
    checkerState,
    ballot === undefined ? undefined : rankOf(ballot),
    maxBallots,
  );
  if (snapshot === null)
    return {
      kind: 'unknown',
      reason: `the counterexample search is limited to ${maxBallots} concurrent ballots`,
      limit: 'whole-log-ballots',
    };
  const { rules, state, openBallots, names } = snapshot;
  if (hasDisagreement(rules, state))
    return { kind: 'disagreement', run: { start: state, transitions: [] }, rules, names };
  if (isProvenSafe(rules, state)) return { kind: 'none' };
  if (impactBudget.left-- <= 0)
    return {
      kind: 'unknown',
      reason:
        'the counterexample search covers only the first ' +
        `${limitOf(limits, 'impact-searches')} safety violations`,
      limit: 'impact-searches',
    };
  const counterexample = findDisagreement(
    rules,
    state,
    openBallots,
    maxMacroSteps,
    impactBudget.isLate,
  );
  return counterexample === undefined
    ? {
        kind: 'unknown',
        reason:
          `the search found no counterexample within ${maxMacroSteps} ` +
          'elections and votes, but a longer one may exist',
        limit: 'whole-log-steps',
      }
    : { kind: 'disagreement', run: counterexample, rules, names };
}
