/** Draws a violation for the HTML report: its operations, faults and messages on one time axis. */

import { truncateText } from '../../../base/truncate-text.js';
import { arrowPath } from '../../../report/html/arrow.js';
import { type Html, html } from '../../../report/html/html.js';
import type { MaelstromMessage, MaelstromOperation, MaelstromViolation } from '../types.js';
import { explainViolation } from './explain.js';
import { formatOutcome, formatPeriod, formatRequest, formatTime } from './phrases.js';
import { belongsToOperations } from './violation-text.js';

export const TIMELINE_STYLE = `.timeline .fault rect { fill: var(--soft); stroke: var(--dim); stroke-dasharray: 4 2; }
.timeline .core rect { stroke: var(--odd); }
.timeline .wrong rect { stroke: var(--bad); }
.timeline .context rect { fill: var(--soft); stroke: var(--dim); }
.timeline .arrow { stroke-width: 1; opacity: .6; }
.timeline .lost { stroke: var(--bad); stroke-dasharray: 3 3; }
.timeline .own { stroke: var(--link); stroke-width: 2; opacity: 1; }
.messages td:nth-child(-n+3), th code { white-space: nowrap; }
`;

const LABEL_WIDTH_PX = 150;
const MARGIN_PX = 50;
const MIN_PLOT_WIDTH_PX = 820;
const MIN_TICK_DISTANCE_PX = 76;
const ROW_HEIGHT_PX = 32;
const BAR_HEIGHT_PX = 20;
const CHARACTER_WIDTH_PX = 8.5;
const MAX_LABEL_LENGTH = 16;
/** Nodes can address any name, so the number of lanes needs a bound. */
const MAX_LANES = 24;
const CLIENT_LANE = 'clients';

interface TimeAxis {
  readonly ticksMs: readonly number[];
  readonly widthPx: number;
  /** Times outside the axis map to its ends. */
  readonly xOf: (timeMs: number) => number;
}

/**
 * Spaces the given times evenly. On a linear axis, operations that take a millisecond and lie
 * seconds apart would be invisible.
 */
export function createTimeAxis(timesMs: readonly number[]): TimeAxis {
  const ticksMs = [...new Set(timesMs)].sort((a, b) => a - b);
  const stepCount = Math.max(1, ticksMs.length - 1);
  const stepPx = Math.max(MIN_TICK_DISTANCE_PX, MIN_PLOT_WIDTH_PX / stepCount);
  const positionOf = (timeMs: number): number => {
    const next = ticksMs.findIndex((tickMs) => tickMs > timeMs);
    if (next === 0) return 0;
    if (next < 0) return ticksMs.length - 1;
    return next - (ticksMs[next]! - timeMs) / (ticksMs[next]! - ticksMs[next - 1]!);
  };
  return {
    ticksMs,
    widthPx: Math.ceil(LABEL_WIDTH_PX + 2 * MARGIN_PX + stepCount * stepPx),
    xOf: (timeMs) => Math.round(LABEL_WIDTH_PX + MARGIN_PX + positionOf(timeMs) * stepPx),
  };
}

/** The axis covers the operations and messages, and has a tick wherever a bar starts or ends. */
function axisOf({ operations, faults, messages }: MaelstromViolation): TimeAxis {
  const endsOf = ({ startMs, endMs }: Period): number[] => [startMs, endMs ?? startMs];
  const operationTimesMs = operations.flatMap(endsOf);
  const allTimesMs = [...operationTimesMs, ...messages.map(({ timeMs }) => timeMs)];
  return createTimeAxis([
    Math.min(...allTimesMs),
    Math.max(...allTimesMs),
    ...operationTimesMs,
    ...faults.flatMap(endsOf),
  ]);
}

interface Period {
  readonly startMs: number;
  readonly endMs: number | null;
}

interface Bar extends Period {
  readonly style: 'wrong' | 'core' | 'context' | 'fault';
  readonly text: string;
  readonly tooltip: string;
}

interface Row {
  readonly label: string;
  readonly bars: readonly Bar[];
}

function operationBar(operation: MaelstromOperation, style: Bar['style']): Bar {
  const text = `${formatRequest(operation)}: ${formatOutcome(operation)}`;
  return {
    startMs: operation.startMs,
    endMs: operation.endMs,
    style,
    text,
    tooltip: `${operation.client} at ${operation.node}, ${formatPeriod(operation)}, ${text}`,
  };
}

function barRows(violation: MaelstromViolation): Row[] {
  const { operations, impossible } = explainViolation(violation);
  const { otherOperations, faults } = violation;
  const otherNodes = [...new Set(otherOperations.map(({ node }) => node))].sort();
  return [
    ...operations.map((operation, index) => ({
      label: `${index + 1}. ${operation.client} at ${operation.node}`,
      bars: [operationBar(operation, operation === impossible ? 'wrong' : 'core')],
    })),
    ...otherNodes.map((node) => ({
      label: `others at ${node}`,
      bars: otherOperations
        .filter((operation) => operation.node === node)
        .map((operation) => operationBar(operation, 'context')),
    })),
    ...faults.map((fault): Row => {
      const { kind, description, startMs, endMs } = fault;
      const tooltip = `${formatPeriod(fault)}, ${description}`;
      return {
        label: kind,
        bars: [{ startMs, endMs, style: 'fault', text: description, tooltip }],
      };
    }),
  ];
}

/** Row 0 holds the tick labels. */
const yOfRow = (index: number): number => (index + 1.5) * ROW_HEIGHT_PX;

function renderBar({ startMs, endMs, style, text, tooltip }: Bar, y: number, axis: TimeAxis): Html {
  const x = axis.xOf(startMs);
  const width = Math.max(3, axis.xOf(endMs ?? Infinity) - x);
  // Text that would leave the picture moves to the left.
  const textX = Math.max(
    LABEL_WIDTH_PX,
    Math.min(x + 4, Math.floor(axis.widthPx - text.length * CHARACTER_WIDTH_PX)),
  );
  const isTextShown = style !== 'context' || text.length * CHARACTER_WIDTH_PX <= width;
  return html`<g class="${style}"><title>${tooltip}</title>\
<rect x="${x}" y="${y - BAR_HEIGHT_PX / 2}" width="${width}" height="${BAR_HEIGHT_PX}"/>\
<text x="${textX}" y="${y + 5}">${isTextShown ? text : ''}</text></g>
`;
}

const renderRow = ({ label, bars }: Row, y: number, axis: TimeAxis): Html =>
  html`<g class="lane"><text x="6" y="${y + 5}">${truncateText(label, MAX_LABEL_LENGTH)}</text>\
<line x1="${LABEL_WIDTH_PX}" x2="${axis.widthPx}" y1="${y}" y2="${y}"/></g>
${bars.map((bar) => renderBar(bar, y, axis))}`;

const renderTick = (timeMs: number, heightPx: number, { xOf }: TimeAxis): Html =>
  html`<g class="context"><text x="${xOf(timeMs)}" y="20" text-anchor="middle">\
${(timeMs / 1000).toFixed(3)}</text>\
<line class="gap" x1="${xOf(timeMs)}" x2="${xOf(timeMs)}" y1="26" y2="${heightPx}"/></g>
`;

const laneOf = (name: string): string => (/^c\d+$/.test(name) ? CLIENT_LANE : name);

function renderChart(violation: MaelstromViolation, nodes: readonly string[]): Html {
  const { messages } = violation;
  const axis = axisOf(violation);
  const endpoints = messages.flatMap(({ from, to }) => [laneOf(from), laneOf(to)]);
  const lanes = [...new Set([CLIENT_LANE, ...nodes, ...endpoints])].slice(0, MAX_LANES);
  const upperRows = barRows(violation);
  const rows = [...upperRows, ...lanes.map((label) => ({ label, bars: [] }))];
  const heightPx = yOfRow(rows.length) - ROW_HEIGHT_PX / 2;
  const renderArrow = (message: MaelstromMessage): Html[] => {
    const { timeMs, from, to, fate, text } = message;
    const [fromLane, toLane] = [lanes.indexOf(laneOf(from)), lanes.indexOf(laneOf(to))];
    if (fromLane < 0 || toLane < 0 || fromLane === toLane) return [];
    const pointOn = (lane: number) => ({ x: axis.xOf(timeMs), y: yOfRow(upperRows.length + lane) });
    const style =
      fate !== 'delivered' ? 'lost' : belongsToOperations(violation, message) ? 'own' : '';
    return [
      html`<path class="arrow ${style}" d="${arrowPath(pointOn(fromLane), pointOn(toLane), 1)}">\
<title>${formatTime(timeMs)}, ${from} to ${to}, ${fate}: ${text}</title></path>
`,
    ];
  };
  return html`<svg class="timeline" role="img" width="${axis.widthPx}" height="${heightPx}" \
viewBox="0 0 ${axis.widthPx} ${heightPx}" aria-label="Timeline of the operations, faults and messages">
<g class="context"><text x="6" y="20">seconds</text></g>
${axis.ticksMs.map((timeMs) => renderTick(timeMs, heightPx, axis))}
${rows.map((row, index) => renderRow(row, yOfRow(index), axis))}
${messages.flatMap(renderArrow)}</svg>`;
}

const renderMessageTable = (violation: MaelstromViolation): Html =>
  html`<details class="group"><summary>The ${violation.messages.length} messages around these operations</summary>
<table class="messages"><thead><tr><th scope="col">Time</th><th scope="col">Link</th>\
<th scope="col">Fate</th><th scope="col">Message</th></tr></thead>
<tbody>
${violation.messages.map(
  (message) => html`<tr class="${belongsToOperations(violation, message) ? 'changed' : ''}">\
<td>${formatTime(message.timeMs)}</td><td>${message.from} → ${message.to}</td>\
<td>${message.fate}</td><td><code>${message.text}</code></td></tr>
`,
)}</tbody></table></details>`;

export const renderTimeline = (violation: MaelstromViolation, nodes: readonly string[]): Html =>
  html`<section aria-labelledby="timeline"><h2 id="timeline">Timeline of key ${violation.key}</h2>
<figure><div class="scroll" tabindex="0">${renderChart(violation, nodes)}</div>
<figcaption>Each bar runs from a request to its reply, or lasts as long as a fault. The red bar has \
the first impossible reply; grey bars are other operations on this key. Blue arrows are the requests \
and replies of the numbered operations, and dashed red arrows are messages that were not delivered \
then. The axis keeps the order of events but is not to scale. Point at a bar or an arrow for \
details.</figcaption></figure>
${renderMessageTable(violation)}</section>
`;
