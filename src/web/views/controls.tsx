/** The steps, always in the same place: one large button leads through a whole lesson. */
import { useRef } from 'preact/hooks';
import type { Story } from '../playback/story.js';
import type { Next } from './flow.js';

export interface Playing {
  readonly forward: () => void;
  readonly isPlaying: boolean;
  readonly play: () => void;
}

interface ControlsProps {
  readonly story: Story;
  /** Of the whole run: more than the story may tell. */
  readonly last: number;
  readonly cursor: number;
  /** What the large button does; null if there is nothing more. */
  readonly next: Next | null;
  readonly step: Playing;
  readonly go: (to: number) => void;
}

/** The second click of a double click comes sooner, in milliseconds; whoever clicks on and on is slower. */
const DOUBLE = 200;

export function Controls({
  story,
  last,
  cursor,
  next,
  step: { forward, isPlaying, play },
  go,
}: ControlsProps) {
  const row = story.rows[cursor - 1];
  const sentence =
    row === undefined
      ? last === 0
        ? 'Pick what happens first.'
        : 'Press Step, or the → key.'
      : `${row.sentence}.`;
  // The line of a log that decides is its own news.
  const news = next?.hint === undefined ? row?.news.filter((one) => !sentence.includes(one)) : [];
  const clicked = useRef(-Infinity);
  const onClick = ({ timeStamp, detail }: MouseEvent): void => {
    const isSecond = detail > 1 && timeStamp - clicked.current < DOUBLE;
    clicked.current = timeStamp;
    if (!isSecond) forward();
  };
  return (
    <div class="controls" role="group" aria-label="Steps">
      <button type="button" disabled={cursor === 0} onClick={() => go(cursor - 1)}>
        ◀<span class="wide"> Back</span>
      </button>
      <p class="now-line" aria-live="polite">
        <span class="count">
          {cursor}/{last}
        </span>{' '}
        {next?.hint ?? sentence}
        {news?.map((one) => (
          <strong key={one}> {one}.</strong>
        ))}
      </p>
      <input
        class="track"
        type="range"
        min={0}
        max={last}
        value={cursor}
        aria-label="step"
        onInput={({ currentTarget }) => go(Number(currentTarget.value))}
      />
      <button
        type="button"
        class="wide"
        disabled={cursor === last}
        aria-pressed={isPlaying}
        onClick={play}
      >
        {isPlaying ? '❚❚ Pause' : '▶▶ Play'}
      </button>
      <button type="button" class="main" disabled={next === null} onClick={onClick}>
        {next?.label ?? 'Step'}
        {next?.label.startsWith('Back') ? '' : ' ▶'}
      </button>
    </div>
  );
}
