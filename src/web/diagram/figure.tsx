/** A run as a figure for a paper or a slide: one SVG with everything in it, drawn with the signs of the page. */
import { render } from 'preact';
import { PALETTE } from '../../report/html/palette.js';
import { shortened } from '../../report/text/lines.js';
import { ROW, arrowsIn, diagramOf, fencesIn } from './geometry.js';
import { Glyph } from './glyph.js';
import { outcomeOf } from '../playback/paper.js';
import type { Story } from '../playback/story.js';
import { COLOURS } from './style-figure.js';

const LANE = 44;
/** What the text of a step gets. */
const TEXT = 330;
const MARGIN = 16;

/** What of the style goes into attributes: many readers of SVG know no variables, and some no style sheets. */
const OF_SHAPES = ['fill', 'stroke', 'stroke-width', 'stroke-dasharray'];
const OF_TEXT = ['fill', 'font-size', 'font-weight', 'text-anchor'];

/** The steps up to here, as the text of an SVG file: light on any page, with every colour in its place. */
export function figureText(story: Story, cursor: number): string {
  const holder = document.createElement('div');
  holder.className = 'aside';
  for (const [name, value] of lightColours()) holder.style.setProperty(name, value);
  document.body.append(holder);
  render(<Figure story={story} cursor={cursor} />, holder);
  const svg = holder.firstElementChild!;
  // All at first: what is inside goes by the classes around it.
  for (const element of svg.querySelectorAll('text, path, line, circle, rect')) resolve(element);
  for (const element of [svg, ...svg.querySelectorAll('[class]')]) element.removeAttribute('class');
  const text = new XMLSerializer().serializeToString(svg);
  render(null, holder);
  holder.remove();
  return `${text}\n`;
}

function resolve(element: Element): void {
  const style = getComputedStyle(element);
  for (const name of element.tagName === 'text' ? OF_TEXT : OF_SHAPES) {
    const value = style.getPropertyValue(name).replaceAll('px', '');
    // Without it a shape is black, and has no line.
    if (value !== 'none' || name === 'fill') element.setAttribute(name, value);
  }
}

/** The variables of the page in its light look, which is the first that its styles tell. */
const lightColours = (): (readonly [name: string, value: string])[] =>
  [PALETTE, COLOURS].flatMap((text) =>
    [...text.slice(0, text.indexOf('}')).matchAll(/(--[\w-]+): ?([^;}]+)/g)].map(
      ([, name, value]) => [name!, value!.trim()] as const,
    ),
  );

function Figure({ story, cursor }: { readonly story: Story; readonly cursor: number }) {
  const { lanes, rows, names } = story;
  const diagram = diagramOf(LANE);
  const shown = rows.slice(0, cursor);
  const [width, height] = [
    TEXT + lanes.length * LANE + 2 * MARGIN,
    (cursor + 2) * ROW + 2 * MARGIN,
  ];
  const arrows = arrowsIn(shown, 0, cursor, diagram);
  const outcome = outcomeOf(story, cursor);
  const bottom = (cursor + 1) * ROW;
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
      <g transform={`translate(${TEXT} 0)`}>
        {lanes.map(({ id, role }, index) => [
          <text x={diagram.x(index)} y={ROW / 2}>
            {shortened(id, 6)}
          </text>,
          <line
            class={`lane ${role}`}
            x1={diagram.x(index)}
            x2={diagram.x(index)}
            y1={ROW * 0.75}
            y2={bottom}
          />,
        ])}
        {fencesIn(shown, 0, cursor, diagram).map(({ wrong, path }) => (
          <path class={wrong === null ? 'fence' : 'fence wrong'} d={path} />
        ))}
        {arrows.map(({ path }) => (
          <path class="arrow" d={path} />
        ))}
        {shown.map((row, at) => (
          <Glyph row={row} x={diagram.x(row.lane)} y={diagram.y(at + 1)} names={names} />
        ))}
      </g>
      {shown.map(({ head, detail, news, breaks }, at) => [
        <text class="label" x={0} y={diagram.y(at + 1) - 2}>
          {at + 1}. {shortened(head, 40)}
        </text>,
        <text
          class={breaks.length > 0 ? 'label small wrong' : 'label small'}
          x={22}
          y={diagram.y(at + 1) + 13}
        >
          {breaks.length > 0 ? '✗ ' : ''}
          {shortened(news.length > 0 ? `${detail}: ${news.join(', ')}` : detail, 50)}
        </text>,
      ])}
      <text
        class={outcome.isBad ? 'label outcome wrong' : 'label outcome'}
        x={0}
        y={bottom + ROW * 0.75}
      >
        {outcome.text}
      </text>
    </svg>
  );
}
