/** Plays a run until its end or a lesson's question. In the Playground, the cluster then runs by itself. */

import { useEffect, useState } from 'preact/hooks';
import { TRAVEL_MS } from './diagram/dimensions.js';
import { isMotionReduced } from './picture/moment.js';
import { nextAutomaticAction } from './run/automatic.js';
import { acceptorsDownAfter } from './run/traffic.js';
import type { StepControls } from './views/controls.js';
import type { LessonFlow } from './views/flow.js';
import { type PageCommand, type PageState, currentRun, stepCountOf } from './views/page-state.js';
import { hasUrlFlag } from './views/url-flag.js';

const STEP_MS = 2 * TRAVEL_MS + 250;
/** The time to read a lesson's introduction before anything moves. */
const FIRST_LESSON_STEP_MS = 2500;

type Dispatch = (command: PageCommand) => void;

/** A link to a later step stays at that step. */
const playsOnOpening = (lesson: number | null, cursor: number, isLink = false): boolean =>
  lesson !== null && (!isLink || cursor === 0) && !isMotionReduced();

/** Returns the controls, and a `dispatch` that starts playing for a lesson and stops when the user steps. */
export function useAutoplay(
  state: PageState,
  { next, isAtQuestion }: LessonFlow,
  apply: Dispatch,
): Omit<StepControls, 'advance'> & { readonly dispatch: Dispatch } {
  const { cursor, lesson, trace, model } = state;
  const run = currentRun(state);
  const [isPlaying, setPlaying] = useState(
    () => hasUrlFlag('play') || playsOnOpening(lesson, cursor, true),
  );
  const [isHeld, hold] = useState(false);
  const runsOn = lesson === null && trace === null && model === null;
  const nextCommand = (): PageCommand | undefined => {
    if (cursor < stepCountOf(state)) return isAtQuestion ? undefined : { kind: 'move', by: 1 };
    const action = runsOn && state.notice === null ? nextAutomaticAction(run) : undefined;
    return action && { kind: 'take', action };
  };
  const awaitsRestart = runsOn && acceptorsDownAfter(run.actions).size > 0;
  const isIdle = runsOn && state.notice === null && nextCommand() === undefined;
  const idleReason = awaitsRestart
    ? 'Waiting for a restart.'
    : 'No ballot is left. Start over, or add ballots in the Lab.';
  useEffect(() => {
    if (!isPlaying || isHeld) return undefined;
    const command = nextCommand();
    if (command === undefined) {
      setPlaying(awaitsRestart);
      return undefined;
    }
    const delay = lesson !== null && cursor === 0 ? FIRST_LESSON_STEP_MS : STEP_MS;
    const timer = setTimeout(() => apply(command), delay);
    return () => clearTimeout(timer);
  }, [isPlaying, isHeld, state]);
  const toggleAutoplay = (): void => {
    const command = isAtQuestion ? next?.command : nextCommand();
    if (!isPlaying && command !== undefined) apply(command);
    setPlaying(!isPlaying);
  };
  const dispatch = (command: PageCommand): void => {
    apply(command);
    if (command.kind === 'open')
      setPlaying(playsOnOpening(command.lesson, command.cursor, command.isLink));
    else if (command.kind !== 'take') setPlaying(false);
  };
  return {
    isPlaying,
    runsOn,
    idleReason: isIdle ? idleReason : undefined,
    toggleAutoplay,
    hold,
    dispatch,
  };
}
