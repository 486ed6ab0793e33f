/**
 * Reports `check` verdicts as one self-contained HTML page without scripts. To bound the page size,
 * only the traces with the most severe verdicts get a detailed section, and the summary table has a
 * row limit.
 */

import { plural } from '../../base/base.js';
import { increment } from '../../base/counts.js';
import type { CheckResult } from '../../check/pipeline.js';
import { positionInTrace } from '../../trace/trace.js';
import { describeVerdict, formatTraceTitle } from '../check/check-report.js';
import { evidenceRows } from '../check/evidence-rows.js';
import { formatTraceName, inputFilesOf } from '../check/places.js';
import { errorStatusOf, listStrictErrors } from '../check/problems.js';
import { findObservedFailure } from '../check/safety-failure.js';
import type { NextCommand } from '../check/summary-text.js';
import { causeKeyOf } from '../check/summary.js';
import { evidenceList } from '../html/html-evidence.js';
import { renderHtmlPage } from '../html/html-page.js';
import { errorSection, strictErrorSection, traceSection } from '../html/html-trace.js';
import { type Html, html, EMPTY_HTML, preformatted } from '../html/html.js';
import type { CheckReporter } from './check-reporter.js';
import { omissionRows, readRows } from './input-rows.js';

const MAX_DETAILED_TRACES = 40;
/**
 * The maximum number of traces listed in the HTML summary table. The limit applies separately to
 * conforming and to non-conforming traces.
 */
const MAX_ROWS = 1000;

const STATUSES_BY_SEVERITY = [
  'unsafe',
  'internal error',
  'not understood',
  'deviates',
  'inconclusive',
  'conforms',
] as const;
type TraceStatus = (typeof STATUSES_BY_SEVERITY)[number];

interface Row {
  readonly id: string;
  readonly status: TraceStatus;
  /** Equal for traces with the same cause. */
  readonly causeKey: string;
  /** Lower for a trace that shows its cause better. */
  readonly rank: number;
  readonly title: string;
  readonly verdictText: string;
  /**
   * The HTML that explains what the trace's verdict is based on. The summary table shows it if the
   * trace has no detailed section.
   */
  readonly evidence: Html;
}

const errorRow = (
  title: string,
  { code, message }: { readonly code: string; readonly message: string },
): Omit<Row, 'id' | 'evidence'> => ({
  status: errorStatusOf({ code }),
  causeKey: code,
  rank: 0,
  title,
  verdictText: message,
});

/** Creates the HTML reporter. `version` is the paxcheck version that the page names. */
export function htmlReporter(
  version: string,
  nextCommands?: (result: CheckResult) => readonly NextCommand[],
): CheckReporter {
  const rows: Row[] = [];
  const counts = new Map<TraceStatus, number>();
  const details = new Map<string, { readonly status: TraceStatus; readonly section: Html }>();
  let traceCount = 0;
  let inputsSection = EMPTY_HTML;
  const add = (
    row: Omit<Row, 'id' | 'evidence'>,
    renderSection: (id: string) => Html,
    renderEvidence = (): Html => EMPTY_HTML,
  ): void => {
    const { status } = row;
    const id = `t${++traceCount}`;
    const earlierRowCount =
      status === 'conforms'
        ? (counts.get(status) ?? 0)
        : traceCount - 1 - (counts.get('conforms') ?? 0);
    increment(counts, status);
    const isDetailed = status !== 'conforms' && reserveSection(details, status);
    if (isDetailed) details.set(id, { status, section: renderSection(id) });
    if (isDetailed || earlierRowCount < MAX_ROWS)
      rows.push({ ...row, id, evidence: renderEvidence() });
  };
  return {
    fragments: null,
    result: (result) =>
      add(
        {
          status: result.verdict,
          causeKey: causeKeyOf(result),
          rank: findObservedFailure(result) === undefined ? 1 : 0,
          title:
            inputFilesOf(result).length > 1 ? formatTraceName(result) : formatTraceTitle(result),
          verdictText: describeVerdict(result),
        },
        (id) => traceSection(result, id, nextCommands?.(result)),
        () => collapsedEvidence(result),
      ),
    modelRun: ({ name, verdict, statement, problem, lines }) =>
      add(
        {
          status: verdict,
          causeKey: problem?.id ?? verdict,
          rank: 0,
          title: name,
          verdictText: statement,
        },
        (
          id,
        ) => html`<section aria-labelledby="${id}"><h2 id="${id}"><span class="${verdict}">${verdict.toUpperCase()}</span> \
${name}: ${statement}</h2>${preformatted(lines)}</section>`,
        () => html`<details><summary>Evidence</summary>${preformatted(lines)}</details>`,
      ),
    error: (error) =>
      add(
        errorRow(
          [error.location.file, error.location.line].filter((part) => part !== undefined).join(':'),
          error,
        ),
        (id) => errorSection(error, id),
      ),
    strictError: (trace) =>
      add(
        errorRow(
          `${trace.file}:${positionInTrace(trace, trace.headerLine).line}`,
          listStrictErrors(trace)[0]!,
        ),
        (id) => strictErrorSection(trace, id),
      ),
    inputs: (summary) => {
      const [read, omitted] = [readRows(summary), omissionRows(summary)];
      if (read.length + omitted.length > 0)
        inputsSection = html`<section aria-labelledby="inputs"><h2 id="inputs">Input files</h2>\
${evidenceList(omitted)}<details><summary>${plural(summary.read.length, 'file')} read</summary>${evidenceList(read)}</details></section>`;
    },
    end: () => renderPage(version, rows, counts, details, inputsSection).text.trimEnd(),
  };
}

/**
 * Renders the basis of a trace's verdict as a collapsed HTML element. Its visible heading counts
 * the missing evidence, the assumptions and the unobserved parts of the run, so readers need not
 * expand it.
 */
function collapsedEvidence(result: CheckResult): Html {
  const rows = evidenceRows(result);
  const counts = Object.entries({
    gap: 'gap',
    assumed: 'assumption',
    unseen: 'blind spot',
  }).flatMap(([label, noun]) => {
    const { length } = rows.filter((row) => row.label === label);
    return length === 0 ? [] : plural(length, noun);
  });
  return html`<details><summary>Evidence${counts.length === 0 ? '' : `: ${counts.join(', ')}`}</summary>${evidenceList(rows)}</details>`;
}

/**
 * Returns true if the page has room for another detailed section, for a trace with the given
 * verdict. If the page is full, it makes room by removing the section of a trace with a less severe
 * verdict.
 */
function reserveSection(
  details: Map<string, { readonly status: TraceStatus }>,
  status: TraceStatus,
): boolean {
  if (details.size < MAX_DETAILED_TRACES) return true;
  const [id, leastSevereSection] = [...details].reduce((a, b) =>
    STATUSES_BY_SEVERITY.indexOf(b[1].status) >= STATUSES_BY_SEVERITY.indexOf(a[1].status) ? b : a,
  );
  if (
    STATUSES_BY_SEVERITY.indexOf(leastSevereSection.status) <= STATUSES_BY_SEVERITY.indexOf(status)
  )
    return false;
  return details.delete(id);
}

const cssClassOf = (status: TraceStatus): string => status.replace(' ', '-');

function renderPage(
  version: string,
  rows: readonly Row[],
  counts: ReadonlyMap<TraceStatus, number>,
  details: ReadonlyMap<string, { readonly section: Html }>,
  inputsSection: Html,
): Html {
  const traceCount = [...counts.values()].reduce((sum, statusCount) => sum + statusCount, 0);
  const statusCounts = STATUSES_BY_SEVERITY.flatMap((status) =>
    counts.has(status) ? [`${counts.get(status)!} ${status}`] : [],
  );
  const problemCount = traceCount - (counts.get('conforms') ?? 0);
  const passes = rows.filter(({ status }) => status === 'conforms');
  const groups = groupByCause(rows.filter(({ status }) => status !== 'conforms'));
  return renderHtmlPage({
    version,
    title: `paxcheck: ${statusCounts.join(', ') || 'no trace'}`,
    heading: 'paxcheck report',
    summary:
      `${plural(traceCount, 'trace')}: ${statusCounts.join(', ') || 'nothing was checked'}. ` +
      'Each verdict applies only to the run that the trace records.',
    main: html`${groups.length > 1 ? summaryTable('Traces that do not conform, grouped by cause', groups.flat(), details) : EMPTY_HTML}
${groups.map((group) => groupSection(group, details, groups.length === 1))}
${
  problemCount > details.size
    ? html`<p class="left-out">This page has details for the ${details.size} most severe of \
${plural(problemCount, 'trace')} that do not conform. Check the others separately, or use --format json.</p>`
    : EMPTY_HTML
}
${
  passes.length === 0
    ? EMPTY_HTML
    : html`<details class="group"${problemCount === 0 ? html` open="open"` : EMPTY_HTML}>\
<summary>${plural(counts.get('conforms')!, 'conforming trace')}</summary>${summaryTable('Conforming traces', passes, details)}</details>`
}
${
  traceCount > rows.length
    ? html`<p class="left-out">The tables omit ${plural(traceCount - rows.length, 'trace')}; --format json lists all.</p>`
    : EMPTY_HTML
}
${inputsSection}`,
  });
}

/** Groups the traces by cause. The most severe group, and its clearest trace, come first. */
function groupByCause(rows: readonly Row[]): Row[][] {
  const severityOf = ({ status }: Row): number => STATUSES_BY_SEVERITY.indexOf(status);
  const sortedRows = [...rows].sort((a, b) => severityOf(a) - severityOf(b) || a.rank - b.rank);
  return [...Map.groupBy(sortedRows, ({ causeKey }) => causeKey).values()];
}

/** Shows the first trace of a group, and collapses the others. */
function groupSection(
  group: readonly Row[],
  details: ReadonlyMap<string, { readonly section: Html }>,
  needsTable: boolean,
): Html {
  const [firstSection = EMPTY_HTML, ...otherSections] = group.flatMap(
    ({ id }) => details.get(id)?.section ?? [],
  );
  const table =
    needsTable && group.length > 1
      ? summaryTable('All traces with this cause', group, details)
      : EMPTY_HTML;
  return html`${firstSection}${table}${
    otherSections.length === 0
      ? EMPTY_HTML
      : html`<details class="group"><summary>Details of ${plural(otherSections.length, 'more trace')} with the same cause</summary>${otherSections}</details>`
  }`;
}

function summaryTable(
  caption: string,
  rows: readonly Row[],
  details: ReadonlyMap<string, unknown>,
): Html {
  const row = ({ id, status, title, verdictText, evidence }: Row): Html =>
    html`<tr><th scope="row">${details.has(id) ? html`<a href="#${id}">${title}</a>` : title}</th>\
<td class="${cssClassOf(status)}">${status}</td><td>${verdictText}${details.has(id) ? EMPTY_HTML : evidence}</td></tr>
`;
  return html`<table class="traces"><caption>${caption}</caption>
<thead><tr><th scope="col">Trace</th><th scope="col">Verdict</th><th scope="col">Reason</th></tr></thead>
<tbody>
${rows.map(row)}</tbody></table>`;
}
