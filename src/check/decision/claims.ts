/** What may be claimed of a log that tells some things only in part: what was supposed for the rest proves nothing. */
import type { Trace } from '../../trace/trace.js';
import type { CheckResult } from '../analysis/result.js';
import { isTested, notTestedOf } from '../analysis/result.js';
import { Untold } from './untold.js';

/** `trace`: as it was logged. */
export function claimed(result: CheckResult, trace: Trace): CheckResult {
  const untold = new Untold();
  for (const { event } of trace.events) untold.see(event);
  return untold.lines === 0 ? result : withClaims(doubted(result), untold, [result.trace]);
}

/** Other values than those that were supposed may explain all of it. */
export function doubted(result: CheckResult): CheckResult {
  return result.trace.supposed?.isOpen === true && result.verdict === 'unsafe'
    ? { ...result, verdict: 'inconclusive' }
    : result;
}

/** `traces`: those that were told in full. */
export function withClaims(
  result: CheckResult,
  untold: Untold,
  traces: readonly Pick<Trace, 'supposed'>[],
): CheckResult {
  if (untold.lines === 0) return result;
  const supposes = traces.some(({ supposed }) => supposed?.values === true);
  const exercised = untold.tested(
    result.exercised,
    { values: supposes, promises: traces.some(({ supposed }) => supposed?.promises === true) },
    new Set(result.findings.map(({ rule }) => rule)),
  );
  const tested = isTested(exercised);
  return {
    ...result,
    exercised,
    tested,
    notTested: notTestedOf(exercised),
    untold: { lines: untold.lines, supposes },
    verdict: result.verdict === 'conforms' && !tested ? 'inconclusive' : result.verdict,
  };
}
