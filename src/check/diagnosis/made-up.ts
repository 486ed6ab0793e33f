/**
 * Finds proposed values that no client requested. Such a value violates validity as soon as it is
 * chosen.
 */
import { blockedBy } from '../../../model/guard.js';
import { validity } from '../../../model/rules/cluster-rules.js';
import type { Bench } from '../rules/context.js';
import { exercise, isComplete } from '../rules/context.js';
import type { Compiled } from '../rules/compile.js';
import { isSerious } from '../rules/finding.js';
import { madeUpValues, putForward } from '../rules/learner.js';
import { clientRequest } from '../rules/prerequisites.js';
import type { Finding } from '../rules/finding.js';

/**
 * Reports the first proposal of a value that no client requested. Call it after the last event,
 * because the request may be logged later. It skips traces with a safety finding, which may be the
 * cause, and values that are already chosen, which were checked at that point.
 */
export function judgeMadeUp(checker: Bench<Compiled>): void {
  const { state, compiled, findings } = checker;
  if (!isComplete(checker, 'propose') || findings.some(isSerious)) return;
  const pendingValues = madeUpValues(checker).filter((value) => !state.settled.includes(value));
  const proposals = state.accepts.flatMap(({ ballot, value }) =>
    pendingValues.includes(value)
      ? [{ value, line: state.lineOf('accept', ballot, value) ?? Infinity }]
      : [],
  );
  const [firstProposal] = proposals.sort((a, b) => a.line - b.line);
  const event = compiled.trace.events.find(({ line }) => line === firstProposal?.line)?.event;
  if (firstProposal === undefined || event === undefined) return;
  exercise(checker, 'validity');
  const finding: Finding = {
    line: firstProposal.line,
    rule: 'validity',
    severity: 'safety',
    at: event.at,
    because: [],
    blocked: blockedBy(
      validity,
      { value: firstProposal.value, proposed: putForward(checker, firstProposal.value) },
      compiled.names,
    ),
    expected: 'a value that somebody put forward',
    got: `${event.kind}: ${compiled.names.value(firstProposal.value)}, which may yet be chosen`,
  };
  findings.push(finding);
  checker.onFinding?.(finding, [clientRequest(checker)]);
}
