/** Lays out the evidence behind a verdict for a terminal. */
import type { CheckResult } from '../../check/pipeline.js';
import { printable } from '../../trace/parse/show.js';
import { untestedRuleText } from './evidence.js';
import type { EvidenceRow } from './evidence-rows.js';
import { limitRows, scopeRows } from './evidence-rows.js';

const line = (label: string, text: string): string => printable(`    ${label.padEnd(10)}${text}`);

export const rowLines = ({ label, text, remedy }: EvidenceRow): string[] => [
  line(label, text),
  ...(remedy === undefined ? [] : [line('fix', remedy)]),
];

/** Omits what the report's first line already says: a single file's name, and a pass's coverage. */
function shownScope(result: CheckResult, verbose: boolean): EvidenceRow[] {
  const { evidence, verdict } = result;
  if (evidence === undefined || evidence.trust === 'harness') return [];
  const isNamed = evidence.files.length < 2 && evidence.map === undefined;
  return scopeRows(result).filter(({ label }) =>
    label === 'read' ? verbose || !isNamed : verdict !== 'conforms',
  );
}

/** A harness sees the whole run, so only what qualifies its verdict is worth a line. */
function shownLimits(result: CheckResult): EvidenceRow[] {
  const rows = limitRows(result);
  if (result.evidence?.trust !== 'harness') return rows;
  if (result.verdict === 'conforms') return rows.filter(({ label }) => label === 'assumed');
  return result.verdict === 'inconclusive' ? rows.filter(({ label }) => label === 'gap') : [];
}

/** A pass always lists the rules that a fuller log would have exercised; `verbose` lists all. */
function untestedLines(result: CheckResult, verbose: boolean): string[] {
  const { verdict, notTested, lacking } = result;
  const rules = verbose ? notTested : verdict === 'conforms' ? lacking.map(({ rule }) => rule) : [];
  if (rules.length === 0) return [];
  return [`    not tested: ${rules.map((rule) => untestedRuleText(rule, result)).join(', ')}`];
}

/** Returns the lines that end a trace's report. `statement` is its first line, which is not repeated. */
export function describeEvidence(
  result: CheckResult,
  statement: string,
  verbose: boolean,
): string[] {
  const lines = [
    ...shownLimits(result).flatMap((row) => rowLines(row).slice(row.text === statement ? 1 : 0)),
    ...shownScope(result, verbose).flatMap(rowLines),
  ];
  // Without a heading, the lines would appear to belong to the last finding.
  const needsHeading =
    lines.length > 0 && result.findings.length + result.trace.warnings.length > 0;
  return [...(needsHeading ? ['evidence:'] : []), ...lines, ...untestedLines(result, verbose)];
}
