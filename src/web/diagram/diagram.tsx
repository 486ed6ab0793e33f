/**
 * The steps as a list, and beside it, row by row, the space-time diagram. Only the rows in sight are drawn.
 *
 * In this folder geometry.ts says where everything stands, glyph.tsx draws a step; figure.tsx is the diagram alone, as a file. The
 * style of the page is here, too: style.ts.
 */
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { Glyph } from './glyph.js';
import { ROW, arrowsIn, diagramOf, fencesIn } from './geometry.js';
import type { Story } from '../playback/story.js';
import { scrollTo, shownOf } from './visible-rows.js';

/** `row`: the height of a row in the page's own unit of type; `lane`: the width of a lane, a row being forty. */
interface Scale {
  readonly row: number;
  readonly lane: number;
}
const WIDE: Scale = { row: 2.75, lane: 39 };
const NARROW: Scale = { row: 3, lane: 21 };
/** What the lanes may take together, if they can; the more there are, the closer they stand. */
const ROOM = 260;
const CLOSER = 19;
/** The height of the names of the lanes. */
const LANES_REM = 2;
/** The least that the text of a step gets; with many lanes the diagram is scrolled. */
const TEXT_REM = 9;

export interface TimelineProps {
  readonly story: Story;
  readonly cursor: number;
  readonly go: (to: number) => void;
}

const pixelsOfRem = (): number =>
  Number.parseFloat(getComputedStyle(document.documentElement).fontSize);
const rem = (units: number, { row }: Scale): string => `${(units / ROW) * row}rem`;
const isNarrowNow = (): boolean => matchMedia('(max-width: 47.99rem)').matches;
/** Many lanes are closer to each other, so that the text has room. */
function scaleFor(lanes: number, isNarrow: boolean): Scale {
  const { row, lane } = isNarrow ? NARROW : WIDE;
  return { row, lane: Math.min(lane, Math.max(NARROW.lane, Math.round(ROOM / lanes) - CLOSER)) };
}

export function Timeline({ story, cursor, go }: TimelineProps) {
  const box = useRef<HTMLDivElement>(null);
  const [view, setView] = useState({ top: 0, height: 600, isNarrow: isNarrowNow() });
  const scale = scaleFor(story.lanes.length, view.isNarrow);
  const count = story.rows.length + 1;
  const measure = (): void => {
    const { scrollTop, clientHeight } = box.current!;
    const next = { top: scrollTop, height: clientHeight, isNarrow: isNarrowNow() };
    setView((old) => (JSON.stringify(old) === JSON.stringify(next) ? old : next));
  };
  useLayoutEffect(() => {
    measure();
    // On paper all rows are in sight.
    const print = matchMedia('print');
    const watcher = new ResizeObserver(measure);
    watcher.observe(box.current!);
    addEventListener('resize', measure);
    print.addEventListener('change', measure);
    return () => {
      watcher.disconnect();
      removeEventListener('resize', measure);
      print.removeEventListener('change', measure);
    };
  }, []);
  useLayoutEffect(() => {
    const { scrollTop, clientHeight } = box.current!;
    box.current!.scrollTop = scrollTo(
      cursor,
      scale.row * pixelsOfRem(),
      scrollTop,
      clientHeight - LANES_REM * pixelsOfRem(),
    );
    measure();
  }, [cursor, story, scale.row, view.height]);
  const { lane } = scale;
  const minWidth = `calc(${rem(lane * story.lanes.length, scale)} + ${TEXT_REM}rem)`;
  const shown = shownOf(count, scale.row * pixelsOfRem(), view.top, view.height);
  return (
    <div
      class="timeline scroll"
      ref={box}
      onScroll={measure}
      role="region"
      aria-label="Steps and diagram"
      tabIndex={0}
    >
      <div class="lanes" aria-hidden="true" style={{ minWidth }}>
        <span class="lanes-label">step</span>
        {story.lanes.map(({ id, role }) => (
          <span
            class={`lane-name ${role}${id.length > 4 ? ' long' : ''}`}
            style={{ width: rem(lane, scale) }}
            title={id}
          >
            {id}
          </span>
        ))}
      </div>
      <div class="rows" style={{ height: `${count * scale.row}rem`, minWidth }}>
        <ol class="steps" style={{ right: rem(lane * story.lanes.length, scale) }}>
          {Array.from({ length: shown.end - shown.first }, (_, index) => (
            <StepRow
              key={shown.first + index}
              story={story}
              at={shown.first + index}
              cursor={cursor}
              count={count}
              go={go}
              scale={scale}
            />
          ))}
        </ol>
        <Drawing story={story} cursor={cursor} first={shown.first} end={shown.end} scale={scale} />
      </div>
    </div>
  );
}

function StepRow({
  story,
  at,
  cursor,
  count,
  go,
  scale,
}: TimelineProps & { readonly at: number; readonly count: number; readonly scale: Scale }) {
  const row = at === 0 ? null : story.rows[at - 1]!;
  const state = at === cursor ? 'now' : at < cursor ? 'past' : 'future';
  const isWrong = row !== null && row.breaks.length > 0;
  return (
    <li
      class={`step ${state}${isWrong ? ' wrong' : ''}`}
      style={{ top: `${at * scale.row}rem`, height: `${scale.row}rem` }}
      aria-setsize={count}
      aria-posinset={at + 1}
    >
      <button
        type="button"
        tabIndex={at === cursor ? 0 : -1}
        onClick={() => go(at)}
        {...(at === cursor && { 'aria-current': 'step' as const })}
      >
        <span class="number">{at}</span>
        <span class="what">
          <span class="head">{row === null ? 'start' : row.head}</span>
          <span class="detail">{row === null ? story.start : row.detail}</span>
        </span>
        {row !== null && (row.news.length > 0 || isWrong) && (
          <span class="flag">
            {isWrong ? '✗' : '✓'}
            <span class="hidden">
              {[...row.news, ...row.breaks.map((name) => `breaks ${name}`)].join(', ')}
            </span>
          </span>
        )}
      </button>
    </li>
  );
}

interface DrawingProps {
  readonly story: Story;
  readonly cursor: number;
  readonly first: number;
  readonly end: number;
  readonly scale: Scale;
}

function Drawing({ story, cursor, first, end, scale }: DrawingProps) {
  const { lane } = scale;
  const { rows, lanes, names } = story;
  const diagram = diagramOf(lane);
  const [width, height] = [lanes.length * lane, (end - first) * ROW];
  const arrows = arrowsIn(rows, first, end - 1, diagram);
  return (
    <svg
      class="diagram"
      aria-hidden="true"
      viewBox={`0 ${first * ROW} ${width} ${height}`}
      style={{
        top: `${first * scale.row}rem`,
        width: rem(width, scale),
        height: rem(height, scale),
      }}
    >
      {cursor >= first && cursor < end && (
        <rect class="now" x={0} y={cursor * ROW} width={width} height={ROW} />
      )}
      {lanes.map(({ role }, index) => (
        <line
          class={`lane ${role}`}
          x1={diagram.x(index)}
          x2={diagram.x(index)}
          y1={first * ROW}
          y2={end * ROW}
        />
      ))}
      {fencesIn(rows, first, end - 1, diagram).map(({ at, wrong, path }) => (
        <path
          key={`fence ${at} ${wrong}`}
          class={`fence${at < cursor ? '' : ' future'}${wrong !== null && wrong < cursor ? ' wrong' : ''}`}
          d={path}
        />
      ))}
      {arrows.map(({ from, to, path }) => (
        <path
          key={`${from} ${to}`}
          class={`arrow${to < cursor ? '' : ' future'}${to === cursor - 1 ? ' here' : ''}`}
          d={path}
        />
      ))}
      {rows.slice(Math.max(0, first - 1), Math.max(0, end - 1)).map((row, index) => {
        const at = Math.max(0, first - 1) + index;
        return (
          <g key={at} class={at < cursor ? 'past' : 'future'}>
            <Glyph row={row} x={diagram.x(row.lane)} y={diagram.y(at + 1)} names={names} />
          </g>
        );
      })}
    </svg>
  );
}
