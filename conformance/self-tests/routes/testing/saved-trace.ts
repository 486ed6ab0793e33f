/** The two routes that judge a trace: `check` on the saved file, and `createChecker`. */

import { expect } from 'vitest';
import type { CheckResult } from '../../../../src/check/pipeline.js';
import { type Finding, isSafetyFinding } from '../../../../src/check/rules/finding.js';
import { check, createChecker, readTraces } from '../../../../src/index.js';

/** The first violation of a safety rule. `event` is an index into the trace's events. */
export interface Violation {
  readonly rule: string;
  readonly event: number;
}

/**
 * Returns the trace's first violation, on which the two routes must agree. `counts` selects the
 * findings to compare, if the trace shows only part of the cluster.
 */
export async function judgeSavedTrace(
  text: string,
  counts: (finding: Finding) => boolean = isSafetyFinding,
): Promise<Violation | undefined> {
  const firstViolationIn = (
    { findings }: CheckResult,
    firstLine: number,
  ): Violation | undefined => {
    const finding = findings.find(counts);
    return finding && { rule: finding.rule, event: finding.line - firstLine };
  };
  // Every route leaves the impact to the same search, which would take most of the time.
  const options = () => ({ explorations: { left: 0 }, maxErrors: 1000 });
  for await (const trace of readTraces(text, 'saved.ndjson')) {
    const { order: _order, events: _count, ...header } = trace.header;
    const checker = createChecker(header, options());
    for (const { event } of trace.events) checker.add(event);
    const violation = firstViolationIn(checker.result(), 1);
    const result = check(trace, options());
    const definiteViolation = firstViolationIn(result, trace.headerLine + 1);
    // Only `check` doubts a header that declares a kind complete although no event has that kind.
    const isUnresolved = result.evidence?.gaps.some(({ kind }) => kind === 'unresolved') === true;
    if (definiteViolation !== undefined || !isUnresolved)
      expect(definiteViolation, `check and createChecker:\n${text}`).toEqual(violation);
    return violation;
  }
  throw new Error('The saved text holds no trace.');
}
