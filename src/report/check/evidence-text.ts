/**
 * Formats the terminal report section that explains what a verdict is based on: the files read, the
 * rule coverage and any missing data.
 */
import type { CheckResult } from '../../check/pipeline.js';
import { toPrintable } from '../../trace/parse/show.js';
import { describeUntestedRule } from './evidence.js';
import type { EvidenceRow } from './evidence-rows.js';
import { limitationRows, scopeRows } from './evidence-rows.js';

const formatLabelledLine = (label: string, text: string): string =>
  toPrintable(`    ${label.padEnd(10)}${text}`);

export const evidenceRowLines = ({ label, text, remedy }: EvidenceRow): string[] => [
  formatLabelledLine(label, text),
  ...(remedy === undefined ? [] : [formatLabelledLine('fix', remedy)]),
];

/**
 * Returns the report rows about the files read and the rule coverage. It omits information that the
 * report's first line already gives: the name of a single input file, and the coverage of a
 * conforming trace.
 */
function visibleScopeRows(result: CheckResult, verbose: boolean): EvidenceRow[] {
  const { evidence, verdict } = result;
  if (evidence === undefined || evidence.trust === 'harness') return [];
  const isFileInTitle = evidence.files.length < 2 && evidence.map === undefined;
  return scopeRows(result).filter(({ label }) =>
    label === 'read' ? verbose || !isFileInTitle : verdict !== 'conforms',
  );
}

/**
 * Returns the report lines about missing data and assumptions. A test harness observes the whole
 * run, so for a trace that a harness recorded, only the lines that affect the verdict are returned.
 */
function visibleLimitationRows(result: CheckResult): EvidenceRow[] {
  const rows = limitationRows(result);
  if (result.evidence?.trust !== 'harness') return rows;
  if (result.verdict === 'conforms') return rows.filter(({ label }) => label === 'assumed');
  return result.verdict === 'inconclusive' ? rows.filter(({ label }) => label === 'gap') : [];
}

/**
 * Lists the rules that the trace did not exercise. With `verbose`, it lists all of them. Otherwise
 * it lists only the rules that additional logging would have exercised, and only if the trace
 * conforms.
 */
function untestedLines(result: CheckResult, verbose: boolean): string[] {
  const { verdict, notTested, lacking } = result;
  const rules = verbose ? notTested : verdict === 'conforms' ? lacking.map(({ rule }) => rule) : [];
  if (rules.length === 0) return [];
  return [`    not tested: ${rules.map((rule) => describeUntestedRule(rule, result)).join(', ')}`];
}

/**
 * Returns the evidence section at the end of a trace's text report. `statement` is the verdict
 * sentence from the report's first line, which the section does not repeat.
 */
export function describeEvidence(
  result: CheckResult,
  statement: string,
  verbose: boolean,
): string[] {
  const lines = [
    ...visibleLimitationRows(result).flatMap((row) =>
      evidenceRowLines(row).slice(row.text === statement ? 1 : 0),
    ),
    ...visibleScopeRows(result, verbose).flatMap(evidenceRowLines),
  ];
  // Without a heading, the evidence lines would appear to belong to the finding printed above them.
  const needsHeading =
    lines.length > 0 && result.findings.length + result.trace.warnings.length > 0;
  return [...(needsHeading ? ['evidence:'] : []), ...lines, ...untestedLines(result, verbose)];
}
