/**
 * Finds proposed values that no client requested. Such a value violates validity as soon as it is
 * chosen.
 */

import { blockedBy } from '../../../model/guard.js';
import { validity } from '../../../model/rules/cluster-rules.js';
import type { CompiledTrace } from '../rules/compile.js';
import { type CheckerContext, markExercised, isComplete } from '../rules/context.js';
import { isSafetyFinding, type Finding } from '../rules/finding.js';
import { unrequestedValues, requestedValues } from '../rules/learner.js';
import { clientRequest } from '../rules/prerequisites.js';

/**
 * Reports the first proposal of a value that no client requested. Call this function after the last
 * event, because a request may be logged after its proposal. Traces that already violate a safety
 * rule are skipped, since that violation may have caused the proposal. Chosen values are skipped
 * too, since they were checked when they were chosen.
 */
export function checkUnrequestedValues(checker: CheckerContext<CompiledTrace>): void {
  const { state, symbols, findings } = checker;
  if (!isComplete(checker, 'propose') || findings.some(isSafetyFinding)) return;
  const pendingValues = unrequestedValues(checker).filter(
    (value) => !state.chosenOrDecided.includes(value),
  );
  const proposals = state.accepts.flatMap(({ ballot, value }) =>
    pendingValues.includes(value)
      ? [{ value, line: state.lineOf('accept', ballot, value) ?? Infinity }]
      : [],
  );
  const [firstProposal] = proposals.sort((a, b) => a.line - b.line);
  const event = symbols.trace.events.find(({ line }) => line === firstProposal?.line)?.event;
  if (firstProposal === undefined || event === undefined) return;
  markExercised(checker, 'validity');
  const finding: Finding = {
    line: firstProposal.line,
    rule: 'validity',
    severity: 'safety',
    at: event.at,
    because: [],
    blocked: blockedBy(
      validity,
      { value: firstProposal.value, proposed: requestedValues(checker, firstProposal.value) },
      symbols.names,
    ),
    expected: 'a value that a client requested',
    got: `${event.kind}: ${symbols.names.value(firstProposal.value)}, which no client requested`,
  };
  findings.push(finding);
  checker.onFinding?.(finding, [clientRequest(checker)]);
}
