/**
 * Renders a finding in the HTML report: the rule, the false conjuncts, a sequence chart, the node
 * states and the safety impact.
 */
import { gravityOf, ruleNamed } from '../../../model/rules/rules.js';
import type { CheckResult } from '../../check/pipeline.js';
import type { Consequence } from '../../check/diagnosis/cost.js';
import type { WholeCost } from '../../check/types/result.js';
import type { Finding } from '../../check/rules/finding.js';
import { plural } from '../../base/base.js';
import type { Trace } from '../../trace/trace.js';
import { showText } from '../../trace/parse/show.js';
import { labelOf, subjectOf, UNRESOLVED } from '../check/check.js';
import { lineText, waitText } from '../check/places.js';
import { boundsOf } from '../check/cost.js';
import { lossText, NO_COST } from '../check/whole.js';
import { stepsOfCost } from '../text/whole-run.js';
import { describeLogged } from '../text/event.js';
import { chartOf } from './html-chart.js';
import type { Content, Html } from './html.js';
import { html, NOTHING } from './html.js';
import type { Change } from '../check/moments.js';
import { eventAt, linesOf } from '../check/neighbours.js';
import type { StepText } from '../text/run.js';
import { stepsOf } from '../text/run.js';
import { sceneOf } from '../check/scene.js';

const MAX_RELATED_LINES = 24;
const MAX_STEPS = 100;
const MAX_NODES = 30;

const definitionItem = (term: string, content: Content): Html =>
  html`<dt>${term}</dt><dd>${content}</dd>`;

/** Renders the section of one finding. `id` is the prefix of all element IDs in it. */
export function findingSection(
  result: CheckResult,
  finding: Finding,
  change: Change | undefined,
  id: string,
): Html {
  const trace = linesOf(result, finding);
  const { consequence, whole } = result;
  const { line, severity } = finding;
  const chart = sceneOf(trace, finding);
  return html`<section aria-labelledby="${id}"><h3 id="${id}">${lineText(trace, line)}: <span class="${gravityOf(severity) === 0 ? 'wrong-word' : 'deviates'}">${labelOf(finding)}</span>: ${subjectOf(finding)}</h3>
${renderDetails(result, finding, id, new Set(chart?.rows.map((row) => row.line)))}
${chart === null ? missingChartNote(result, finding) : chartOf(trace, chart, id)}
${change === undefined ? NOTHING : stateTable(change, lineText(trace, line))}
${finding === consequence?.finding ? renderImpact(consequence.consequence) : finding === whole?.finding ? renderWholeLogImpact(whole.cost) : NOTHING}
</section>
`;
}

function renderDetails(
  result: CheckResult,
  finding: Finding,
  id: string,
  chartedLines: ReadonlySet<number>,
): Html {
  const trace = linesOf(result, finding);
  const { line, rule, blocked, expected, got, because } = finding;
  const waitChain = result.unexplained.get(line);
  const loc = eventAt(trace, line)?.loc;
  const lineLink = (targetLine: number): Html =>
    chartedLines.has(targetLine)
      ? html`<a href="#${id}-l${targetLine}">${lineText(trace, targetLine)}</a>`
      : html`${lineText(trace, targetLine)}`;
  const omittedCount = because.length - MAX_RELATED_LINES;
  return html`<dl>
<dt id="${id}-rule">rule</dt><dd>${ruleNamed(rule).sentence} (<code>${rule}</code>, broken in ${lineLink(line)})</dd>
${blocked.map(({ formula, numbers }) => definitionItem('false', html`${formula} <code>[${numbers}]</code>`))}
${definitionItem('expected', expected)}
${definitionItem('got', got)}
${loc === undefined ? NOTHING : definitionItem('logged', html`<code>${showText(loc)}</code>`)}
${because.length === 0 ? NOTHING : definitionItem('see', html`<ul class="plain">${because.slice(0, MAX_RELATED_LINES).map((earlierLine) => html`<li>${lineLink(earlierLine)}${renderEventText(trace, earlierLine)}</li>`)}${omittedCount > 0 ? html`<li class="left-out">and ${plural(omittedCount, 'more line')}</li>` : NOTHING}</ul>`)}
${waitChain === undefined ? NOTHING : definitionItem('order', waitText(waitChain))}${finding.unresolved === true ? definitionItem('unproven', UNRESOLVED) : NOTHING}
</dl>`;
}

function renderEventText(trace: Trace, line: number): Content {
  const event = eventAt(trace, line);
  return event === undefined ? NOTHING : html`: <span class="said">${describeLogged(event)}</span>`;
}

/** Explains why a finding has no chart. A finding about the header needs no explanation. */
const missingChartNote = ({ trace }: CheckResult, { line }: Finding): Html =>
  line === trace.headerLine
    ? NOTHING
    : html`<p class="left-out">The lines of this log were not kept, so that there is no chart of them.</p>`;

function stateTable({ before, after }: Change, lineReference: string): Html {
  const row = (
    heading: string,
    textBefore: string,
    textAfter: string,
  ): Html => html`<tr${textBefore === textAfter ? NOTHING : html` class="changed"`}><th scope="row">${heading}</th><td>${textBefore}</td><td>${textAfter}${textBefore === textAfter ? '' : ' (changed)'}</td></tr>
`;
  const allNodes = [...after.nodes.keys()];
  const nodes = allNodes.slice(0, MAX_NODES);
  return html`<table><caption>What the nodes had before and after ${lineReference}: acceptors as they must have been to say what they said</caption>
<thead><tr><th scope="col">node</th><th scope="col">before</th><th scope="col">after</th></tr></thead>
<tbody>${nodes.map((node) => row(node, before.nodes.get(node) ?? 'nothing', after.nodes.get(node)!))}${row('chosen', before.chosen, after.chosen)}</tbody></table>${allNodes.length > MAX_NODES ? html`<p class="left-out">${plural(allNodes.length - MAX_NODES, 'more node')} left out</p>` : NOTHING}`;
}

function renderImpact(consequence: Consequence): Html {
  switch (consequence.kind) {
    case 'none':
      return html`<h4>Cost: none</h4><p>From here, with everybody correct, no run chooses two values (${boundsOf(consequence.bounds)}).</p>`;
    case 'unknown':
      return html`<h4>Cost: not known</h4><p>${consequence.reason}</p>`;
    case 'disagreement': {
      const { run, protocol, names, bounds } = consequence;
      const steps = stepsOf(protocol, run, names);
      if (steps.length === 0)
        return html`<h4>Cost: agreement</h4><p>Two values are chosen or decided already.</p>`;
      return html`<h4>Cost: agreement</h4><p>With everybody correct from here on, ${plural(steps.length, 'more action')} ${steps.length === 1 ? 'chooses' : 'choose'} two values (${boundsOf(bounds)}):</p>
${stepList(steps)}`;
    }
  }
}

function stepList(steps: readonly StepText[]): Html {
  const omittedCount = steps.length - MAX_STEPS;
  return html`<ol>${steps.slice(0, MAX_STEPS).map(
    ({
      text,
      news,
    }) => html`<li>${text}${news.map((line) => html`<br/><span class="news">⇒ ${line}</span>`)}</li>
`,
  )}</ol>${omittedCount > 0 ? html`<p class="left-out">${plural(omittedCount, 'more action')} are left out.</p>` : NOTHING}`;
}

/** Renders the safety impact of a violation in a whole-log trace. */
function renderWholeLogImpact(impact: WholeCost): Html {
  if (impact.kind === 'none') return html`<h4>Cost: none</h4><p>${NO_COST}</p>`;
  if (impact.kind === 'unknown') return html`<h4>Cost: not known</h4><p>${impact.reason}</p>`;
  return html`<h4>Cost: agreement</h4><p>${lossText(impact)}</p>
${stepList(stepsOfCost(impact))}`;
}
