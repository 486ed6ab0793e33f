/** Turns the result of a Maelstrom test into the report that `--json` prints. */

import type { Verdict } from '../../../../model/rules/rules.js';
import { count, plural } from '../../../base/base.js';
import { type CommonReport, composeCommonReport } from '../../common-report.js';
import { type SuiteEvidence, impactsBehind } from '../../verdict.js';
import type { MaelstromResult } from '../types.js';
import { explainViolation } from './explain.js';

export interface MaelstromReport
  extends CommonReport<'maelstrom'>, Omit<MaelstromResult, 'subject'> {
  readonly files: MaelstromResult['files'] & { readonly report: string };
}

const maelstromEvidence = ({
  violation,
  traces,
  gaps,
  tested,
}: MaelstromResult): SuiteEvidence => ({
  impacts: [
    ...(violation === null ? [] : (['counterexample'] as const)),
    ...(traces?.violation === undefined ? [] : impactsBehind(traces.violation.verdict)),
  ],
  gaps,
  tested,
});

function summarize(result: MaelstromResult, verdict: Verdict): string {
  const { violation, traces, tested, counts, keysChecked } = result;
  if (violation !== null)
    return `key ${violation.key} is not linearizable: ${explainViolation(violation).symptom}`;
  if (traces?.violation !== undefined)
    return `the trace events on stderr violate ${traces.violation.rule}`;
  if (!tested)
    return counts.succeeded === 0
      ? 'nothing was tested, because no operation succeeded'
      : 'nothing was tested, because the operations that succeeded prove nothing';
  if (verdict === 'inconclusive') return 'no violation was found, but evidence is missing';
  return (
    `the history is linearizable (${count(counts.succeeded)} successful ` +
    `${counts.succeeded === 1 ? 'operation' : 'operations'} on ${plural(keysChecked, 'key')})`
  );
}

const KNOWN_FAILURE_CAVEAT =
  'The test ends at its first unsafe violation, even a known one, and then looks for no missing ' +
  'evidence. Other bugs can hide behind it: fix it, or leave the fault that it needs out of --faults.';

/** `reportFile` is the path at which the caller saves the HTML report. */
export function composeMaelstromReport(
  result: MaelstromResult,
  name: string,
  reportFile: string,
  hasKnownFailures = false,
): MaelstromReport {
  const { subject: role, files, ...details } = result;
  const common = composeCommonReport(role, { name }, maelstromEvidence(result), (verdict) =>
    summarize(result, verdict),
  );
  return {
    ...common,
    ...details,
    ...(hasKnownFailures &&
      common.verdict === 'unsafe' && { caveats: [KNOWN_FAILURE_CAVEAT, ...details.caveats] }),
    files: { ...files, report: reportFile },
  };
}
