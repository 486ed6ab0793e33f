/** Renders the HTML report's section for a trace that does not conform or could not be parsed. */
import type { CheckResult } from '../../check/pipeline.js';
import type { Finding } from '../../check/rules/finding.js';
import { plural } from '../../base/base.js';
import type { TraceError } from '../../trace/parse/errors.js';
import type { Trace } from '../../trace/trace.js';
import { listStrictErrors } from '../check/problems.js';
import { describeVerdict, formatTraceTitle } from '../check/check-report.js';
import { evidenceRows } from '../check/evidence-rows.js';
import { formatLineReference, describeWaitChain } from '../check/places.js';
import { evidenceList } from './html-evidence.js';
import { findingSection } from './html-finding.js';
import type { HtmlContent, Html } from './html.js';
import { html, EMPTY_HTML } from './html.js';
import type { StateChange } from '../check/state-changes.js';
import { findingWithImpact } from '../check/impact.js';
import { stateChangesAt } from '../check/state-changes.js';
import { traceOfFinding } from '../check/event-lookup.js';

const MAX_FINDINGS = 6;
const MAX_LISTED_ITEMS = 10;

const section = (
  id: string,
  title: HtmlContent,
  content: HtmlContent,
): Html => html`<section aria-labelledby="${id}"><h2 id="${id}">${title}</h2>
${content}
</section>
`;

const omissionNote = (omittedCount: number, noun: string): Html =>
  omittedCount > 0
    ? html`<p class="left-out">${plural(omittedCount, noun)} left out here; --format json has all.</p>`
    : EMPTY_HTML;

/**
 * Renders the HTML section of one checked trace. `id` is the prefix of all element IDs in the
 * section.
 */
export function traceSection(result: CheckResult, id: string): Html {
  const { trace, verdict, findings } = result;
  const impactFinding = findingWithImpact(result);
  // The findings that determine the verdict are selected first, so that the limit on displayed
  // findings never hides them.
  const isDecisive = (finding: Finding): boolean =>
    finding === result.first || finding === impactFinding;
  const selectedFindings = [
    ...findings.filter(isDecisive),
    ...findings.filter((finding) => !isDecisive(finding)),
  ].slice(0, MAX_FINDINGS);
  const shownFindings = findings.filter((finding) => selectedFindings.includes(finding));
  const changes = stateChangesByFinding(result, shownFindings);
  return section(
    id,
    html`<span class="${verdict}">${verdict}</span>: ${formatTraceTitle(result)}`,
    html`<p>${describeVerdict(result)}.</p>
${trace.header.title === undefined ? EMPTY_HTML : html`<p>${trace.header.title}</p>`}
${renderWarnings(trace)}
${renderUnexplainedEvents(result)}
${shownFindings.map((finding, index) => findingSection(result, finding, changes.get(finding), `${id}-f${index + 1}`))}
${omissionNote(findings.length - shownFindings.length, 'more finding')}
<h3>Evidence</h3>${evidenceList(evidenceRows(result))}`,
  );
}

/**
 * Returns the node states before and after each finding's event. To compute them, each trace (or
 * each slot of a replicated log) is replayed only once.
 */
function stateChangesByFinding(
  result: CheckResult,
  findings: readonly Finding[],
): ReadonlyMap<Finding, StateChange> {
  const traces = new Set(findings.map((finding) => traceOfFinding(result, finding)));
  const changes = [...traces].flatMap((trace) => {
    const traceFindings = findings.filter((finding) => traceOfFinding(result, finding) === trace);
    const changesByLine = stateChangesAt(
      trace,
      traceFindings.map(({ line }) => line),
    );
    return traceFindings.flatMap((finding) =>
      changesByLine.has(finding.line) ? [[finding, changesByLine.get(finding.line)!] as const] : [],
    );
  });
  return new Map(changes);
}

function renderWarnings({ file, warnings }: Trace): Html {
  if (warnings.length === 0) return EMPTY_HTML;
  return html`<h3>Warnings</h3><ul>${warnings
    .slice(0, MAX_LISTED_ITEMS)
    .map(
      (warning) => html`<li>${warning.file ?? file}:${warning.line}: ${warning.message}</li>`,
    )}</ul>${omissionNote(warnings.length - MAX_LISTED_ITEMS, 'more warning')}`;
}

/**
 * Lists the events that are invalid in every interleaving of the nodes' traces, except events that
 * are already reported as findings.
 */
function renderUnexplainedEvents({ trace, unexplained, findings }: CheckResult): Html {
  const lines = [...unexplained].filter(
    ([line]) => !findings.some((finding) => finding.line === line),
  );
  if (lines.length === 0) return EMPTY_HTML;
  return html`<h3>Lines without a place</h3><ul>${lines
    .slice(0, MAX_LISTED_ITEMS)
    .map(
      ([line, waitChain]) =>
        html`<li>${formatLineReference(trace, line)}: ${describeWaitChain(waitChain)}</li>`,
    )}</ul>${omissionNote(lines.length - MAX_LISTED_ITEMS, 'more line')}`;
}

/** Renders the section for a file that could not be parsed as a trace. */
export const errorSection = (
  { location: { file, line, column }, name, code, expected, got, hint, message }: TraceError,
  id: string,
): Html =>
  section(
    id,
    html`<span class="not-understood">not understood</span>: ${[file, line, column].filter((part) => part !== undefined).join(':')}`,
    html`<p>${message}.</p>
<dl><dt>error</dt><dd><code>${name} ${code}</code></dd><dt>expected</dt><dd>${expected}</dd><dt>\
got</dt><dd>${got}</dd><dt>hint</dt><dd>${hint}</dd></dl>`,
  );

/** Renders the section for a trace that `--strict` rejects. */
export const strictErrorSection = (trace: Trace, id: string): Html =>
  section(
    id,
    html`<span class="not-understood">not understood</span>: ${trace.file}:${trace.headerLine}`,
    html`<ul>${listStrictErrors(trace)
      .slice(0, MAX_LISTED_ITEMS)
      .map(
        ({ place, code, message }) =>
          html`<li>${place.file}:${place.line}: <code>${code}</code>: ${message}</li>`,
      )}</ul>
${omissionNote(trace.warnings.length - MAX_LISTED_ITEMS, 'more error')}`,
  );
