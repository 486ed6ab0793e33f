/**
 * Renders a finding in the HTML report: the violated rule and its failed conditions, a sequence
 * chart, the node states and the consequences for safety.
 */
import { severityRankOf, ruleNamed } from '../../../model/rules/rules.js';
import type { CheckResult } from '../../check/pipeline.js';
import type { Consequence } from '../../check/diagnosis/impact-search.js';
import type { WholeLogImpact } from '../../check/types/result.js';
import type { Finding } from '../../check/rules/finding.js';
import { plural } from '../../base/base.js';
import type { Trace } from '../../trace/trace.js';
import { showText } from '../../trace/parse/show.js';
import {
  findingLabel,
  formatFindingSubject,
  UNRESOLVED_FINDING_NOTE,
} from '../check/check-report.js';
import { formatLineReference, describeWaitChain } from '../check/places.js';
import { formatImpactBounds } from '../check/impact.js';
import { describeWholeLogDisagreement, NO_WHOLE_LOG_IMPACT } from '../check/whole-log-impact.js';
import { describeWholeLogSteps } from '../text/whole-log-run.js';
import { describeEventWithSource } from '../text/event.js';
import { renderChart } from './html-chart.js';
import type { HtmlContent, Html } from './html.js';
import { html, EMPTY_HTML } from './html.js';
import type { StateChange } from '../check/state-changes.js';
import { eventAt, traceOfFinding } from '../check/event-lookup.js';
import type { StepDescription } from '../text/run.js';
import { describeRunSteps } from '../text/run.js';
import { buildFindingChart } from '../check/finding-chart.js';

const MAX_RELATED_LINES = 24;
const MAX_STEPS = 100;
const MAX_NODES = 30;

const definitionItem = (term: string, content: HtmlContent): Html =>
  html`<dt>${term}</dt><dd>${content}</dd>`;

/**
 * Renders the HTML section of one finding. `id` is the prefix of all element IDs in the section.
 */
export function findingSection(
  result: CheckResult,
  finding: Finding,
  change: StateChange | undefined,
  id: string,
): Html {
  const trace = traceOfFinding(result, finding);
  const { consequence, whole } = result;
  const { line, severity } = finding;
  const chart = buildFindingChart(trace, finding);
  return html`<section aria-labelledby="${id}"><h3 id="${id}">${formatLineReference(trace, line)}: \
<span class="${severityRankOf(severity) === 0 ? 'wrong-word' : 'deviates'}">\
${findingLabel(finding)}</span>: ${formatFindingSubject(finding)}</h3>
${renderDetails(result, finding, id, new Set(chart?.rows.map((row) => row.line)))}
${chart === null ? missingChartNote(result, finding) : renderChart(trace, chart, id)}
${change === undefined ? EMPTY_HTML : stateTable(change, formatLineReference(trace, line))}
${
  finding === consequence?.finding
    ? renderImpact(consequence.consequence)
    : finding === whole?.finding
      ? renderWholeLogImpact(whole.cost)
      : EMPTY_HTML
}
</section>
`;
}

function renderDetails(
  result: CheckResult,
  finding: Finding,
  id: string,
  chartedLines: ReadonlySet<number>,
): Html {
  const trace = traceOfFinding(result, finding);
  const { line, rule, blocked, expected, got, because } = finding;
  const waitChain = result.unexplained.get(line);
  const loc = eventAt(trace, line)?.loc;
  const lineLink = (targetLine: number): Html =>
    chartedLines.has(targetLine)
      ? html`<a href="#${id}-l${targetLine}">${formatLineReference(trace, targetLine)}</a>`
      : html`${formatLineReference(trace, targetLine)}`;
  const omittedCount = because.length - MAX_RELATED_LINES;
  return html`<dl>
<dt id="${id}-rule">rule</dt><dd>${ruleNamed(rule).sentence} (<code>${rule}</code>, broken in ${lineLink(line)})</dd>
${blocked.map(({ formula, numbers }) => definitionItem('false', html`${formula} <code>[${numbers}]</code>`))}
${definitionItem('expected', expected)}
${definitionItem('got', got)}
${loc === undefined ? EMPTY_HTML : definitionItem('logged', html`<code>${showText(loc)}</code>`)}
${
  because.length === 0
    ? EMPTY_HTML
    : definitionItem(
        'see',
        html`<ul class="plain">${because
          .slice(0, MAX_RELATED_LINES)
          .map(
            (earlierLine) =>
              html`<li>${lineLink(earlierLine)}${renderEventText(trace, earlierLine)}</li>`,
          )}${omittedCount > 0 ? html`<li class="left-out">and ${plural(omittedCount, 'more line')}</li>` : EMPTY_HTML}</ul>`,
      )
}
${waitChain === undefined ? EMPTY_HTML : definitionItem('order', describeWaitChain(waitChain))}${
    finding.unresolved === true ? definitionItem('unproven', UNRESOLVED_FINDING_NOTE) : EMPTY_HTML
  }
</dl>`;
}

function renderEventText(trace: Trace, line: number): HtmlContent {
  const event = eventAt(trace, line);
  return event === undefined
    ? EMPTY_HTML
    : html`: <span class="said">${describeEventWithSource(event)}</span>`;
}

/**
 * Returns a note that explains why a finding has no sequence chart. No note is needed if the
 * finding concerns the trace header rather than an event.
 */
const missingChartNote = ({ trace }: CheckResult, { line }: Finding): Html =>
  line === trace.headerLine
    ? EMPTY_HTML
    : html`<p class="left-out">The lines of this log were not kept, so that there is no chart of them.</p>`;

function stateTable({ before, after }: StateChange, lineReference: string): Html {
  const row = (
    heading: string,
    textBefore: string,
    textAfter: string,
  ): Html => html`<tr${textBefore === textAfter ? EMPTY_HTML : html` class="changed"`}>\
<th scope="row">${heading}</th><td>${textBefore}</td><td>${textAfter}${textBefore === textAfter ? '' : ' (changed)'}</td></tr>
`;
  const allNodes = [...after.nodes.keys()];
  const nodes = allNodes.slice(0, MAX_NODES);
  return html`<table><caption>What the nodes had before and after ${lineReference}: acceptors as \
they must have been to say what they said</caption>
<thead><tr><th scope="col">node</th><th scope="col">before</th><th scope="col">after</th></tr></thead>
<tbody>${nodes.map((node) =>
    row(node, before.nodes.get(node) ?? 'nothing', after.nodes.get(node)!),
  )}${row('chosen', before.chosen, after.chosen)}</tbody></table>${
    allNodes.length > MAX_NODES
      ? html`<p class="left-out">${plural(allNodes.length - MAX_NODES, 'more node')} left out</p>`
      : EMPTY_HTML
  }`;
}

function renderImpact(consequence: Consequence): Html {
  switch (consequence.kind) {
    case 'none':
      return html`<h4>Cost: none</h4><p>From here, with everybody correct, no run chooses two \
values (${formatImpactBounds(consequence.bounds)}).</p>`;
    case 'unknown':
      return html`<h4>Cost: not known</h4><p>${consequence.reason}</p>`;
    case 'disagreement': {
      const { run, protocol, names, bounds } = consequence;
      const steps = describeRunSteps(protocol, run, names);
      if (steps.length === 0)
        return html`<h4>Cost: agreement</h4><p>Two values are chosen or decided already.</p>`;
      return html`<h4>Cost: agreement</h4><p>With everybody correct from here on, \
${plural(steps.length, 'more action')} ${steps.length === 1 ? 'chooses' : 'choose'} two values (${formatImpactBounds(bounds)}):</p>
${stepList(steps)}`;
    }
  }
}

function stepList(steps: readonly StepDescription[]): Html {
  const omittedCount = steps.length - MAX_STEPS;
  return html`<ol>${steps.slice(0, MAX_STEPS).map(
    ({
      text,
      outcomes,
    }) => html`<li>${text}${outcomes.map((line) => html`<br/><span class="news">⇒ ${line}</span>`)}</li>
`,
  )}</ol>${omittedCount > 0 ? html`<p class="left-out">${plural(omittedCount, 'more action')} are left out.</p>` : EMPTY_HTML}`;
}

/**
 * Renders the safety consequences of a rule violation in a trace of a Raft-style (whole-log)
 * protocol.
 */
function renderWholeLogImpact(impact: WholeLogImpact): Html {
  if (impact.kind === 'none') return html`<h4>Cost: none</h4><p>${NO_WHOLE_LOG_IMPACT}</p>`;
  if (impact.kind === 'unknown') return html`<h4>Cost: not known</h4><p>${impact.reason}</p>`;
  return html`<h4>Cost: agreement</h4><p>${describeWholeLogDisagreement(impact)}</p>
${stepList(describeWholeLogSteps(impact))}`;
}
