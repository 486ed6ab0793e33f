/** Lays out the evidence behind a verdict for a terminal. */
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
 * Returns the scope rows, except those that the report's first line covers: a single file's name,
 * and the coverage of a pass.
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
 * Returns the limitation rows. A test harness observes the whole run, so its traces get only the
 * rows that qualify the verdict.
 */
function visibleLimitationRows(result: CheckResult): EvidenceRow[] {
  const rows = limitationRows(result);
  if (result.evidence?.trust !== 'harness') return rows;
  if (result.verdict === 'conforms') return rows.filter(({ label }) => label === 'assumed');
  return result.verdict === 'inconclusive' ? rows.filter(({ label }) => label === 'gap') : [];
}

/**
 * Lists unexercised rules: all of them if `verbose`, and otherwise, for a pass, those that more
 * logging would have exercised.
 */
function untestedLines(result: CheckResult, verbose: boolean): string[] {
  const { verdict, notTested, lacking } = result;
  const rules = verbose ? notTested : verdict === 'conforms' ? lacking.map(({ rule }) => rule) : [];
  if (rules.length === 0) return [];
  return [`    not tested: ${rules.map((rule) => describeUntestedRule(rule, result)).join(', ')}`];
}

/** Returns the lines that end a trace's report. `statement` is its first line, which is not repeated. */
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
  // Without a heading, the lines would appear to belong to the last finding.
  const needsHeading =
    lines.length > 0 && result.findings.length + result.trace.warnings.length > 0;
  return [...(needsHeading ? ['evidence:'] : []), ...lines, ...untestedLines(result, verbose)];
}
