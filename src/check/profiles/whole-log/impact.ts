/**
 * Determines the safety impact of a whole-log violation, assuming that all nodes behave correctly
 * from then on.
 */

import type { WholeState } from '../../../../model/whole-log/cluster.js';
import { logPrefix } from '../../../../model/whole-log/whole-log.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import { type Limits, limitOf } from '../../evidence/limits.js';
import type { ImpactSearchBudget, WholeLogImpact } from '../../types/result.js';
import { hasDisagreement, findDisagreement, isProvenSafe } from './search.js';
import { type StartState, type Restart, buildStartState } from './start-state.js';
import type { WholeLogCheckerState } from './state.js';

/**
 * Returns the states from which a run may continue: the start state, and that state after the
 * leaders have crashed and lost the entries that they had not voted for.
 */
function startsOf({
  state,
  possibleRestarts,
}: StartState): { readonly restarts: readonly Restart[]; readonly start: WholeState }[] {
  const restartChoices = [
    [],
    ...possibleRestarts.map((restart) => [restart]),
    ...(possibleRestarts.length > 1 ? [possibleRestarts] : []),
  ];
  return restartChoices.map((restarts) => {
    const acceptors = [...state.acceptors];
    for (const { acceptor, length } of restarts)
      acceptors[acceptor] = {
        ...acceptors[acceptor]!,
        log: logPrefix(acceptors[acceptor]!.log, length),
      };
    return { restarts, start: { ...state, acceptors } };
  });
}

/** `event` is the violating event, or undefined for a violation by the header. */
export function findImpactAt(
  checkerState: WholeLogCheckerState,
  event: TraceEvent | undefined,
  impactBudget: ImpactSearchBudget,
  limits: Limits | undefined,
): WholeLogImpact {
  const maxBallots = limitOf(limits, 'whole-log-ballots');
  const maxMacroSteps = limitOf(limits, 'whole-log-steps');
  const startState = buildStartState(checkerState, event, maxBallots);
  if (startState === null)
    return {
      kind: 'unknown',
      reason: `the counterexample search is limited to ${maxBallots} concurrent ballots`,
      limit: 'whole-log-ballots',
    };
  const { rules, state, openBallots, names } = startState;
  if (hasDisagreement(rules, state))
    return { kind: 'disagreement', run: { start: state, transitions: [] }, rules, names };
  const unprovenStarts = startsOf(startState).filter(({ start }) => !isProvenSafe(rules, start));
  if (unprovenStarts.length === 0) return { kind: 'none' };
  if (impactBudget.left-- <= 0)
    return {
      kind: 'unknown',
      reason:
        'the counterexample search covers only the first ' +
        `${limitOf(limits, 'impact-searches')} safety violations`,
      limit: 'impact-searches',
    };
  for (const { restarts, start } of unprovenStarts) {
    const run = findDisagreement(rules, start, openBallots, maxMacroSteps, impactBudget.isLate);
    if (run !== undefined) return { kind: 'disagreement', restarts, run, rules, names };
  }
  if (rules.reconfiguration !== undefined)
    return {
      kind: 'unknown',
      reason:
        'a membership change is under way, and the search, which proposes no further ' +
        `changes, found no counterexample within ${maxMacroSteps} elections and votes`,
    };
  return {
    kind: 'unknown',
    reason:
      `the search found no counterexample within ${maxMacroSteps} ` +
      'elections and votes, but a longer one may exist',
    limit: 'whole-log-steps',
  };
}
