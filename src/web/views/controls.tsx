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
  /** True if the cluster runs by itself after the last step. */
  readonly runsOn: boolean;
  readonly toggleAutoplay: () => void;
  /** Holds back autoplay for a while, without ending it. */
  readonly hold: (isHeld: boolean) => void;
}

interface ControlsProps {
  readonly playback: Pick<Playback, 'rows'>;
  /** The number of steps in the whole run, including those that a lesson still hides. */
  readonly stepCount: number;
  readonly cursor: number;
  /** True until the step's request has arrived. */
  readonly isUnderway?: boolean;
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
  isUnderway = false,
  nextAction,
  stepControls: { advance, isPlaying, runsOn, toggleAutoplay },
  goToStep,
}: ControlsProps) {
  // The previous sentence stays while a request travels, which leaves time to read it.
  const row = playback.rows[cursor - (isUnderway ? 2 : 1)];
  const prompt =
    stepCount === 0 ? 'Click a leader, or press Step or Play.' : 'Press Step or the → key.';
  const sentence = row ? `${row.sentence}.` : isUnderway || isPlaying ? '' : prompt;
  const outcomes = nextAction?.hint === undefined ? (row?.announcements ?? row?.outcomes) : [];
  const lastClickTime = useRef(-Infinity);
  const onClick = ({ timeStamp, detail }: MouseEvent): void => {
    const isDoubleClick = detail > 1 && timeStamp - lastClickTime.current < DOUBLE_CLICK_MS;
    lastClickTime.current = timeStamp;
    if (!isDoubleClick) advance();
  };
  return (
    <div class="controls" role="group" aria-label="Steps">
      <p class="now-line" aria-live="polite">
        {nextAction?.hint ?? sentence}
        {outcomes?.map((outcome) => (
          <strong key={outcome}> {outcome}.</strong>
        ))}
      </p>
      <span class="count">
        {cursor}/{stepCount}
      </span>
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
        aria-label="Back"
        disabled={cursor === 0}
        onClick={() => goToStep(cursor - 1)}
      >
        ◀
      </button>
      <button
        type="button"
        class="autoplay"
        disabled={cursor === stepCount && !runsOn}
        onClick={toggleAutoplay}
      >
        {isPlaying ? 'Pause' : 'Play'}
      </button>
      <button type="button" class="main" disabled={nextAction === null} onClick={onClick}>
        {nextAction?.label ?? 'Step'}
        {nextAction?.goesBack === true ? '' : ' ▶'}
      </button>
    </div>
  );
}
