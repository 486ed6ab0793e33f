/**
 * Decides whether unlogged proposals explain the values that no reported vote justifies.
 *
 * A leader may adopt an earlier proposal that it remembers. If that proposal got no votes, a trace
 * that omits proposals shows nothing of it. Whether it can have existed also depends on later
 * events, so the event-by-event rules report the value, and the search for unlogged events decides.
 */

import type { Trace } from '../../trace/trace.js';
import { isFastPaxos } from '../../trace/wire/profiles.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import type { Visibility } from '../diagnosis/classify.js';
import { findViolations } from '../diagnosis/contradiction.js';
import { findExplanation } from '../diagnosis/explain/find-explanation.js';
import { limitOf } from '../evidence/limits.js';
import { compileTrace } from '../rules/compile.js';
import { isSafetyFinding } from '../rules/finding.js';
import type { Analysis } from '../types/analysis.js';
import type { CheckOptions } from '../types/result.js';
import { readDecision } from './reading.js';

/** Returns true if an unlogged proposal could explain a violation of this rule. */
export const mayNeedUnloggedProposal = (header: TraceHeader, rule: string): boolean =>
  rule === 'accept-takes-highest-vote' &&
  !header.complete.includes('accept') &&
  !isFastPaxos(header);

/** Checks the events in their order, and drops the findings that unlogged proposals explain. */
export function readWithRememberedProposals(
  trace: Trace,
  options: CheckOptions,
  visibility?: Visibility,
): Analysis {
  const compiledTrace = compileTrace(trace);
  const readWithoutAssumptions = (): Analysis =>
    readDecision(trace, options, visibility, compiledTrace);
  if (!mayNeedUnloggedProposal(trace.header, 'accept-takes-highest-vote'))
    return readWithoutAssumptions();
  const doubtfulLines = findViolations(compiledTrace, trace.events)
    .filter(({ rule }) => mayNeedUnloggedProposal(trace.header, rule))
    .map(({ line }) => line);
  if (doubtfulLines.length === 0) return readWithoutAssumptions();

  // No correct run continues beyond a violation of another kind.
  const endLine =
    findViolations({ ...compiledTrace, assumesProposalsBefore: Infinity }, trace.events).find(
      isSafetyFinding,
    )?.line ?? Infinity;
  const adoptionLines = doubtfulLines.filter((line) => line < endLine);
  if (adoptionLines.length === 0) return readWithoutAssumptions();

  const events = trace.events.filter(({ line }) => line < endLine);
  const { limits, maxSteps = limitOf(limits, 'unlogged-steps') } = options;
  const isTooLong = events.length > limitOf(limits, 'unlogged-events');
  const stepLimit = Math.min(maxSteps, Number.MAX_SAFE_INTEGER);
  const budget = { left: stepLimit };
  const outcome = isTooLong
    ? ({ kind: 'spent' } as const)
    : findExplanation(compiledTrace, events, budget);
  if (outcome.kind === 'contradiction') return readWithoutAssumptions();

  const lenientTrace = { ...compiledTrace, assumesProposalsBefore: endLine };
  const reading = { ...readDecision(trace, options, visibility, lenientTrace), adoptionLines };
  const effort = { steps: stepLimit - budget.left, hidden: ['accept'] };
  if (outcome.kind === 'spent')
    return {
      ...reading,
      explanation: { outcome: 'spent', ...effort },
      gaps: [{ kind: 'search-limit' }],
    };
  return endLine === Infinity
    ? { ...reading, gaps: outcome.gaps, explanation: { outcome: 'found', ...effort } }
    : reading;
}
