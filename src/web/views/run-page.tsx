/**
 * The main screen for a run of the model: the picture with its controls, and a side column with the
 * lesson or challenge and the invariants. trace.tsx is the equivalent for a loaded trace.
 */

import { useMemo } from 'preact/hooks';
import { invariantsAt } from '../lessons/invariants.js';
import { LESSONS } from '../lessons/lessons.js';
import { momentOf, usePhase } from '../picture/moment.js';
import { availableChoices, stateChangingChoices } from '../run/choices.js';
import type { RunAction } from '../run/run-action.js';
import { type StepControls, Controls } from './controls.js';
import { CustomRunPanel } from './custom-run.js';
import { type LessonFlow, openAnswer } from './flow.js';
import { InvariantList } from './invariant-list.js';
import { LessonView } from './lesson.js';
import { type PageCommand, type PageState, currentRun } from './page-state.js';
import { RunFigure } from './run-figure.js';
import { shownRunOf } from './shown-run.js';

interface RunPageProps {
  readonly state: PageState;
  readonly dispatch: (command: PageCommand) => void;
  readonly flow: LessonFlow;
  readonly stepControls: StepControls;
  /**
   * A ref in which `RunPage` stores its handler for the digit key shortcuts, so that the app's
   * keyboard listener can call the handler.
   */
  readonly digitKeyHandler: { current: (key: number) => void };
}

export function RunPage({ state, dispatch, flow, stepControls, digitKeyHandler }: RunPageProps) {
  const { cursor, lesson } = state;
  const run = currentRun(state);
  const shown = useMemo(() => shownRunOf(state, flow), [state]);
  const { playback, scope, isConcealed } = shown;
  const [phase, isMoving] = usePhase(cursor, run.actions[cursor - 1]);
  const delaysReply =
    flow.hidesSpoilers &&
    LESSONS[lesson! - 1]!.delaysLearning === true &&
    (playback.rows[cursor - 1]?.outcomes.length ?? 0) > 0;
  const moment = momentOf(cursor, delaysReply && phase === 'done' ? 'reply' : phase);
  const goToStep = (to: number): void => dispatch({ kind: 'go', to });
  const takeStep = (action: RunAction): void => dispatch({ kind: 'take', action });
  const showsKeys = flow.lessonRun === null;
  digitKeyHandler.current = (key) => {
    const choices = showsKeys ? stateChangingChoices(availableChoices(run, cursor)) : [];
    const choice = choices.find((candidate) => candidate.key === key);
    const isAsking = flow.isAtQuestion || (flow.triedAnswer !== null && !isConcealed);
    const answer = isAsking ? flow.lessonRun!.answerOptions[key - 1] : undefined;
    if (choice !== undefined) takeStep(choice.action);
    if (answer !== undefined) dispatch(openAnswer(lesson!, flow.lessonRun!, answer));
  };
  return (
    <div class="play">
      <div class="side">
        {lesson === null ? (
          <CustomRunPanel state={state} dispatch={dispatch} />
        ) : (
          <LessonView state={state} lessonNumber={lesson} flow={flow} dispatch={dispatch} />
        )}
        <InvariantList
          invariants={invariantsAt(run, moment.acceptorStep, scope, shown.proof)}
          subject={shown.subject}
          playback={playback}
          cursor={moment.acceptorStep}
          goToStep={goToStep}
        />
      </div>
      <RunFigure
        shown={shown}
        moment={moment}
        isMoving={isMoving}
        goToStep={goToStep}
        control={{
          run,
          cursor,
          explains: !isConcealed,
          showsKeys,
          takeStep,
          hold: stepControls.hold,
        }}
      />
      <Controls
        playback={playback}
        stepCount={run.actions.length}
        cursor={cursor}
        isUnderway={moment.phase === 'request'}
        nextAction={flow.next}
        stepControls={stepControls}
        goToStep={goToStep}
      />
    </div>
  );
}
