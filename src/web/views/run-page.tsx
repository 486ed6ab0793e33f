/**
 * The main screen for a run of the model. From top to bottom it shows the lesson or challenge text,
 * the views of the run, and the step controls. trace.tsx is the equivalent for a
 * loaded trace.
 */
import { useMemo } from 'preact/hooks';
import type { RefObject } from 'preact';
import { withParticipants } from '../cluster/participants.js';
import { withActions } from '../cluster/paxos-actions.js';
import { paxosSceneAt } from '../cluster/paxos-scene.js';
import type { Scene } from '../cluster/scene.js';
import { withDoublePayment } from '../playback/replicas.js';
import type { RunAction } from '../run/run-action.js';
import { AlgorithmPanel } from './algorithm.js';
import type { StepControls } from './controls.js';
import { Controls } from './controls.js';
import type { LessonFlow } from './flow.js';
import { openAnswer } from './flow.js';
import { NO_FOCUS, tableFocusOf, stepDetailsAt } from '../playback/focus.js';
import type { CellMark, TableFocus } from '../playback/focus.js';
import { AnswerButtons, LessonView } from './lesson.js';
import type { AnswerCell } from '../lessons/lesson.js';
import { LESSONS } from '../lessons/lessons.js';
import { NextStepPanel } from './next-step.js';
import { listChoices, stateChangingChoices } from '../run/choices.js';
import { CustomRunPanel } from './custom-run.js';
import type { PageCommand, PageState } from './page-state.js';
import { currentRun } from './page-state.js';
import { clusterAt, executeRun } from '../run/run.js';
import { RunView } from './run-view.js';
import { playbackOfRun } from '../playback/run-playback.js';
import { withoutSpoilers } from '../playback/playback.js';
import { cellKey, concealCell, buildBallotTable } from '../playback/ballot-table.js';

interface RunPageProps {
  readonly state: PageState;
  readonly dispatch: (command: PageCommand) => void;
  readonly flow: LessonFlow;
  /** True if the user may pick the next step freely during a lesson. */
  readonly isFreePlay: boolean;
  readonly stepControls: StepControls;
  readonly filterInputRef: RefObject<HTMLInputElement | null>;
  /**
   * A ref in which `RunPage` stores its handler for the digit key shortcuts, so that the app's
   * keyboard listener can call the handler.
   */
  readonly digitKeyHandler: { current: (key: number) => void };
}

export function RunPage({
  state,
  dispatch,
  flow,
  isFreePlay,
  stepControls,
  filterInputRef,
  digitKeyHandler,
}: RunPageProps) {
  const { cursor, lesson, answerCell, furthestStep } = state;
  const run = currentRun(state);
  const execution = executeRun(run);
  const { lessonRun } = flow;
  const lessonData = lesson === null ? undefined : LESSONS[lesson - 1];
  // The Lab can turn a lesson's cluster into another kind, which serves no such requests.
  const isLessonKind =
    lessonData?.runs[0].config.isRegister === run.config.isRegister &&
    lessonData?.runs[0].config.slots === run.config.slots;
  const requests = (isLessonKind ? lessonData?.requests : undefined) ?? [];
  const hasPayments = requests.some(({ kind }) => kind === 'pay');
  const fullPlayback = useMemo(
    () => (hasPayments ? withDoublePayment(playbackOfRun(run)) : playbackOfRun(run)),
    [run, hasPayments],
  );
  const playback = useMemo(
    () => (flow.hidesSpoilers ? withoutSpoilers(fullPlayback, furthestStep) : fullPlayback),
    [fullPlayback, flow.hidesSpoilers, furthestStep],
  );
  const table = useMemo(
    () =>
      buildBallotTable(
        execution.protocol,
        Array.from({ length: cursor + 1 }, (_, index) => clusterAt(execution, index)),
      ),
    [execution, cursor],
  );
  const isQuestionOpen = flow.hidesSpoilers && furthestStep <= lessonRun!.questionStep;
  const visibleTable =
    isQuestionOpen && lessonRun!.concealsAnswerCell
      ? concealCell(table, lessonRun!.answerCell)
      : table;
  const stepDetails = stepDetailsAt(playback, cursor);
  const focus = withAnswerHighlight(
    stepDetails === null ? NO_FOCUS : tableFocusOf(execution.protocol, stepDetails, playback.names),
    answerCell,
    cursor,
  );
  const choiceGroups = useMemo(
    () => listChoices(execution.protocol, clusterAt(execution, cursor), run.config, playback.names),
    [execution, cursor],
  );
  const canPickStep = lesson === null || isFreePlay || flow.lessonRun === null;
  const goToStep = (targetStep: number): void => dispatch({ kind: 'go', to: targetStep });
  const takeStep = (action: RunAction): void => dispatch({ kind: 'take', action });
  const buildScene = (): Scene => {
    const concealedAcceptor = visibleTable === table ? undefined : lessonRun!.answerCell.acceptor;
    const lastConcealedStep = flow.hidesSpoilers ? lessonRun!.questionStep : -1;
    const scene = withParticipants(
      paxosSceneAt(playback, cursor, { concealedAcceptor }),
      { playback: fullPlayback, config: run.config, requests, lastConcealedStep },
      cursor,
    );
    return canPickStep ? withActions(scene, choiceGroups, playback.names, takeStep) : scene;
  };
  digitKeyHandler.current = (key) => {
    const choice = canPickStep
      ? stateChangingChoices(choiceGroups).find((candidate) => candidate.key === key)
      : undefined;
    const answer =
      !canPickStep && flow.isAtQuestion ? flow.lessonRun.answerOptions[key - 1] : undefined;
    if (choice !== undefined) takeStep(choice.action);
    if (answer !== undefined) dispatch(openAnswer(lesson!, flow.lessonRun!, answer));
  };
  return (
    <>
      {lesson === null ? (
        <CustomRunPanel state={state} dispatch={dispatch} />
      ) : (
        <LessonView state={state} lessonNumber={lesson} flow={flow} dispatch={dispatch} />
      )}
      <RunView
        playback={playback}
        cursor={cursor}
        goToStep={goToStep}
        buildScene={buildScene}
        firstView={run.config.origin === undefined ? lessonData?.view : 'timeline'}
        lessonNumber={lesson}
        table={visibleTable}
        focus={focus}
        algorithm={
          run.config.origin === undefined ? (
            <AlgorithmPanel run={run} cursor={cursor} hidesFaults={isQuestionOpen} />
          ) : null
        }
        showsViolatedRule={!flow.hidesSpoilers}
        answers={
          flow.isAtQuestion ? (
            <AnswerButtons lessonNumber={lesson!} run={flow.lessonRun!} dispatch={dispatch} />
          ) : null
        }
        answeredLesson={answerCell === null ? undefined : lessonData}
      >
        {canPickStep && (
          <NextStepPanel
            choiceGroups={choiceGroups}
            takeStep={takeStep}
            filterInputRef={filterInputRef}
          />
        )}
      </RunView>
      <Controls
        playback={playback}
        stepCount={run.actions.length}
        cursor={cursor}
        nextAction={flow.next}
        stepControls={stepControls}
        goToStep={goToStep}
      />
    </>
  );
}

/**
 * Highlights the table cell that illustrates the lesson's answer, if the run is at the step that
 * the answer refers to.
 */
function withAnswerHighlight(
  focus: TableFocus,
  answerCell: AnswerCell | null,
  cursor: number,
): TableFocus {
  if (answerCell?.step !== cursor) return focus;
  return {
    ...focus,
    cells: new Map<string, CellMark>([
      ...focus.cells,
      [cellKey(answerCell.acceptor, answerCell.ballot), 'answer'],
    ]),
  };
}
