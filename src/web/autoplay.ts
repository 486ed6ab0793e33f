/** Plays a run until its end or a lesson's question. In the Playground, the cluster then runs by itself. */

import { useEffect, useState } from 'preact/hooks';
import { TRAVEL_MS } from './diagram/dimensions.js';
import { isMotionReduced } from './picture/moment.js';
import type { StepControls } from './views/controls.js';
import { type LessonFlow, standstillOf } from './views/flow.js';
import { type PageCommand, type PageState, isPlayground, stepCountOf } from './views/page-state.js';
import { hasUrlFlag } from './views/url-flag.js';

const STEP_MS = 2 * TRAVEL_MS + 250;
/** The time to read a lesson's introduction before anything moves. */
const FIRST_LESSON_STEP_MS = 2500;

type Dispatch = (command: PageCommand) => void;

/** Who started the playing. */
type Starter = 'user' | 'page' | null;

function starterOnOpening(lesson: number | null, cursor: number, link?: string): Starter {
  if (link !== undefined && hasUrlFlag('play', link)) return 'user';
  // A link to a later step stays at that step.
  return lesson !== null && (link === undefined || cursor === 0) && !isMotionReduced()
    ? 'page'
    : null;
}

/**
 * Returns the controls, and a `dispatch` that starts playing for a lesson and stops when the user
 * steps. In presentation mode, only the user starts it.
 */
export function useAutoplay(
  state: PageState,
  { next, isAtQuestion }: LessonFlow,
  isPresenting: boolean,
  apply: Dispatch,
): Omit<StepControls, 'advance'> & { readonly dispatch: Dispatch; readonly pause: () => void } {
  const { cursor, lesson } = state;
  const [starter, setStarter] = useState(() => starterOnOpening(lesson, cursor, location.hash));
  const isPlaying = starter === 'user' || (starter === 'page' && !isPresenting);
  const [isHeld, hold] = useState(false);
  const runsOn = isPlayground(state);
  const isAtEnd = cursor === stepCountOf(state);
  const command = isAtQuestion || (isAtEnd && !runsOn) ? undefined : next?.command;
  useEffect(() => {
    if (isHeld) return undefined;
    if (!isPlaying || command === undefined) {
      if (starter !== null && !standstillOf(state)?.awaitsRepair) setStarter(null);
      return undefined;
    }
    const delay = lesson !== null && cursor === 0 ? FIRST_LESSON_STEP_MS : STEP_MS;
    const timer = setTimeout(() => apply(command), delay);
    return () => clearTimeout(timer);
  }, [starter, isPlaying, isHeld, state]);
  const toggleAutoplay = (): void => {
    const first = isAtQuestion ? next?.command : command;
    if (!isPlaying && first !== undefined) apply(first);
    setStarter(isPlaying ? null : 'user');
  };
  const dispatch = (sent: PageCommand): void => {
    apply(sent);
    if (sent.kind === 'open') setStarter(starterOnOpening(sent.lesson, sent.cursor, sent.link));
    else if (sent.kind !== 'take' && sent.kind !== 'warn') setStarter(null);
  };
  return {
    isPlaying,
    runsOn,
    toggleAutoplay,
    hold,
    dispatch,
    pause: () => setStarter(null),
  };
}
