/**
 * Exports a run as a self-contained SVG figure for a paper or slide, with the same event symbols as
 * the teaching page.
 */

import { render } from 'preact';
import { truncateText } from '../../base/truncate-text.js';
import { PALETTE } from '../../report/html/palette.js';
import type { Playback } from '../playback/playback.js';
import { runOutcomeAt } from '../playback/text-export.js';
import { CauseBand } from './cause-band.js';
import { ROW_HEIGHT, visibleArrows, createDiagramLayout, visiblePromiseBars } from './geometry.js';
import { Glyph } from './glyph.js';
import { markOf } from './marks.js';
import { DIAGRAM_COLOURS } from './style-figure.js';

const LANE_WIDTH = 64;
/** The width of the column that holds the step text. */
const TEXT_WIDTH = 380;
const MARGIN = 16;
const MARK_PREFIXES = { cause: '✗ cause: ', effect: 'effect: ', wrong: '✗ ' };

/**
 * The style properties that are copied into attributes, because many SVG viewers support neither
 * CSS variables nor style sheets.
 */
const SHAPE_STYLE_PROPERTIES = ['fill', 'stroke', 'stroke-width', 'stroke-dasharray'];
const TEXT_STYLE_PROPERTIES = ['fill', 'font-size', 'font-weight', 'text-anchor'];

/**
 * Renders the first `cursor` steps of a run as SVG text. The figure always uses the light theme,
 * with all colours inlined.
 */
export function renderFigureSvg(playback: Playback, cursor: number): string {
  const offscreenContainer = document.createElement('div');
  offscreenContainer.className = 'aside';
  for (const [name, value] of lightThemeVariables())
    offscreenContainer.style.setProperty(name, value);
  document.body.append(offscreenContainer);
  render(<Figure playback={playback} cursor={cursor} />, offscreenContainer);
  const svg = offscreenContainer.firstElementChild!;
  // Inline all styles before removing any class, because an element's style depends on its
  // ancestors' classes.
  for (const element of svg.querySelectorAll('text, path, line, circle, rect'))
    inlineComputedStyle(element);
  for (const element of [svg, ...svg.querySelectorAll('[class]')]) element.removeAttribute('class');
  const text = new XMLSerializer().serializeToString(svg);
  render(null, offscreenContainer);
  offscreenContainer.remove();
  return `${text}\n`;
}

function inlineComputedStyle(element: Element): void {
  const style = getComputedStyle(element);
  for (const name of element.tagName === 'text' ? TEXT_STYLE_PROPERTIES : SHAPE_STYLE_PROPERTIES) {
    const value = style.getPropertyValue(name).replaceAll('px', '');
    // Skip `none` because it is the default value, except for `fill`, whose default is black.
    if (value !== 'none' || name === 'fill') element.setAttribute(name, value);
  }
}

/** Returns the CSS variables of the light theme, which is the first block of each style sheet. */
const lightThemeVariables = (): (readonly [name: string, value: string])[] =>
  [PALETTE, DIAGRAM_COLOURS].flatMap((text) =>
    [...text.slice(0, text.indexOf('}')).matchAll(/(--[\w-]+): ?([^;}]+)/g)].map(
      ([, name, value]) => [name!, value!.trim()] as const,
    ),
  );

function Figure({ playback, cursor }: { readonly playback: Playback; readonly cursor: number }) {
  const { lanes, rows, names } = playback;
  const layout = createDiagramLayout(LANE_WIDTH);
  const shownRows = rows.slice(0, cursor);
  const [width, height] = [
    TEXT_WIDTH + lanes.length * LANE_WIDTH + 2 * MARGIN,
    (cursor + 2) * ROW_HEIGHT + 2 * MARGIN,
  ];
  const arrows = visibleArrows(shownRows, 0, cursor, layout);
  const outcome = runOutcomeAt(playback, cursor);
  const bottom = (cursor + 1) * ROW_HEIGHT;
  return (
    <svg
      xmlns="http://www.w3.org/2000/svg"
      class="diagram"
      width={width}
      height={height}
      viewBox={`${-MARGIN} ${-MARGIN} ${width} ${height}`}
      role="img"
      font-family="Helvetica, Arial, sans-serif"
    >
      <title>A run of Paxos. {outcome.text}</title>
      <rect class="paper" x={-MARGIN} y={-MARGIN} width={width} height={height} />
      <g transform={`translate(${TEXT_WIDTH} 0)`}>
        {shownRows.map(
          (row, index) =>
            row.isCause && (
              <CauseBand
                row={row}
                y={layout.y(index + 1)}
                left={-TEXT_WIDTH - MARGIN / 2}
                right={lanes.length * LANE_WIDTH}
                layout={layout}
              />
            ),
        )}
        {lanes.map(({ id, role }, index) => [
          <text x={layout.x(index)} y={ROW_HEIGHT / 2}>
            {truncateText(id, 6)}
          </text>,
          <line
            class={`lane ${role}`}
            x1={layout.x(index)}
            x2={layout.x(index)}
            y1={ROW_HEIGHT * 0.75}
            y2={bottom}
          />,
        ])}
        {visiblePromiseBars(shownRows, 0, cursor, layout).map(({ violatingStepIndex, path }) => (
          <path class={violatingStepIndex === null ? 'fence' : 'fence wrong'} d={path} />
        ))}
        {arrows.map(({ path }) => (
          <path class="arrow" d={path} />
        ))}
        {shownRows.map((row, rowIndex) => (
          <Glyph row={row} x={layout.x(row.laneIndex)} y={layout.y(rowIndex + 1)} names={names} />
        ))}
      </g>
      {shownRows.map(({ actionText, resultText, outcomes, fault }, rowIndex) => {
        const mark = markOf(rows, rowIndex);
        const detail =
          fault?.text ??
          (outcomes.length > 0 ? `${resultText}: ${outcomes.join(', ')}` : resultText);
        return [
          <text class="label" x={0} y={layout.y(rowIndex + 1) - 2}>
            {rowIndex + 1}. {truncateText(actionText, 40)}
          </text>,
          <text
            class={`label small ${mark === null ? '' : `is-${mark}`}`}
            x={22}
            y={layout.y(rowIndex + 1) + 13}
          >
            {mark && MARK_PREFIXES[mark]}
            {truncateText(detail, 54)}
          </text>,
        ];
      })}
      <text
        class={outcome.isUnsafe ? 'label outcome wrong' : 'label outcome'}
        x={0}
        y={bottom + ROW_HEIGHT * 0.75}
      >
        {outcome.text}
      </text>
    </svg>
  );
}
