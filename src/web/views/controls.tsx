/** The step controls at the bottom of the page, whose main button leads through a whole lesson. */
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
  /** The number of steps in the whole run, including those that a lesson still hides. */
  readonly last: number;
  readonly cursor: number;
  /** The action of the main button, or null if there is nothing left to do. */
  readonly next: Next | null;
  readonly step: Playing;
  readonly go: (step: number) => void;
}

/** Clicks closer together than this are one double click. Deliberate repeated clicks are slower. */
const DOUBLE_CLICK_MS = 200;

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
  // The sentence of a trace's decision event already states its outcome, so do not repeat it.
  const outcomes =
    next?.hint === undefined ? row?.news.filter((outcome) => !sentence.includes(outcome)) : [];
  const lastClickTime = useRef(-Infinity);
  const onClick = ({ timeStamp, detail }: MouseEvent): void => {
    const isDoubleClick = detail > 1 && timeStamp - lastClickTime.current < DOUBLE_CLICK_MS;
    lastClickTime.current = timeStamp;
    if (!isDoubleClick) forward();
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
        {outcomes?.map((outcome) => (
          <strong key={outcome}> {outcome}.</strong>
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
