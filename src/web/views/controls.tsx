/**
 * The step controls at the bottom of the page. Pressing the main button repeatedly takes the user
 * through a whole lesson.
 */
import { useRef } from 'preact/hooks';
import type { Playback } from '../playback/playback.js';
import type { NextAction } from './flow.js';

export interface StepControls {
  readonly advance: () => void;
  readonly isPlaying: boolean;
  readonly toggleAutoplay: () => void;
}

interface ControlsProps {
  readonly playback: Pick<Playback, 'rows'>;
  /** The number of steps in the whole run, including those that a lesson still hides. */
  readonly stepCount: number;
  readonly cursor: number;
  /** The action of the main button, or null if there is nothing left to do. */
  readonly nextAction: NextAction | null;
  readonly stepControls: StepControls;
  readonly goToStep: (step: number) => void;
}

/**
 * Two clicks within this interval count as one double click. Deliberately repeated clicks are
 * further apart.
 */
const DOUBLE_CLICK_MS = 200;

export function Controls({
  playback,
  stepCount,
  cursor,
  nextAction,
  stepControls: { advance, isPlaying, toggleAutoplay },
  goToStep,
}: ControlsProps) {
  const row = playback.rows[cursor - 1];
  const sentence =
    row === undefined
      ? stepCount === 0
        ? 'Pick the first step.'
        : 'Press Step or the → key.'
      : `${row.sentence}.`;
  const outcomes = nextAction?.hint === undefined ? (row?.announcements ?? row?.outcomes) : [];
  const lastClickTime = useRef(-Infinity);
  const onClick = ({ timeStamp, detail }: MouseEvent): void => {
    const isDoubleClick = detail > 1 && timeStamp - lastClickTime.current < DOUBLE_CLICK_MS;
    lastClickTime.current = timeStamp;
    if (!isDoubleClick) advance();
  };
  return (
    <div class="controls" role="group" aria-label="Steps">
      <button type="button" disabled={cursor === 0} onClick={() => goToStep(cursor - 1)}>
        ◀<span class="wide"> Back</span>
      </button>
      <p class="now-line" aria-live="polite">
        <span class="count">
          {cursor}/{stepCount}
        </span>{' '}
        {nextAction?.hint ?? sentence}
        {outcomes?.map((outcome) => (
          <strong key={outcome}> {outcome}.</strong>
        ))}
      </p>
      <input
        class="track"
        type="range"
        min={0}
        max={stepCount}
        value={cursor}
        aria-label="Current step"
        onInput={({ currentTarget }) => goToStep(Number(currentTarget.value))}
      />
      <button
        type="button"
        class="wide"
        disabled={cursor === stepCount}
        aria-pressed={isPlaying}
        onClick={toggleAutoplay}
      >
        {isPlaying ? '❚❚ Pause' : '▶▶ Play'}
      </button>
      <button type="button" class="main" disabled={nextAction === null} onClick={onClick}>
        {nextAction?.label ?? 'Step'}
        {nextAction?.goesBack === true ? '' : ' ▶'}
      </button>
    </div>
  );
}
