/**
 * The main screen for a run of the model. From top to bottom it shows the lesson or challenge text,
 * the timeline beside the ballot table, and the step controls. trace.tsx is the equivalent for a
 * loaded trace.
 */
import { useMemo } from 'preact/hooks';
import type { RefObject } from 'preact';
import type { Act } from '../run/act.js';
import type { Playing } from './controls.js';
import { Controls } from './controls.js';
import type { Flow } from './flow.js';
import { tryOut } from './flow.js';
import { NO_FOCUS, focusOf, momentAt } from '../playback/focus.js';
import type { CellMark, Focus } from '../playback/focus.js';
import { Answers, LessonView } from './lesson.js';
import type { Reveal } from '../lessons/lesson.js';
import { LESSONS } from '../lessons/lessons.js';
import { NextView } from './next.js';
import { choicesIn, possibleIn } from '../run/next.js';
import { OwnView } from './own.js';
import type { Command, PageState } from './page-state.js';
import { runOf } from './page-state.js';
import { clusterAt, play } from '../run/run.js';
import { Scene } from './scene.js';
import { storyOf } from '../playback/run.js';
import { toldUpTo } from '../playback/story.js';
import { cellKey, tableOf } from '../playback/table.js';

interface RunPageProps {
  readonly state: PageState;
  readonly dispatch: (command: Command) => void;
  readonly flow: Flow;
  /** True if the user may pick the next step freely during a lesson. */
  readonly isTrying: boolean;
  readonly step: Playing;
  readonly filterBox: RefObject<HTMLInputElement | null>;
  /** A ref that this component sets to its handler for the digit keys. */
  readonly keys: { current: (key: number) => void };
}

export function Stage({ state, dispatch, flow, isTrying, step, filterBox, keys }: RunPageProps) {
  const { cursor, lesson, reveal, seen } = state;
  const run = runOf(state);
  const execution = play(run);
  const fullPlayback = storyOf(run);
  const playback = useMemo(
    () => (flow.isHiding ? toldUpTo(fullPlayback, seen) : fullPlayback),
    [fullPlayback, flow.isHiding, seen],
  );
  const table = useMemo(
    () =>
      tableOf(
        execution.protocol,
        Array.from({ length: cursor + 1 }, (_, index) => clusterAt(execution, index)),
      ),
    [execution, cursor],
  );
  const stepDetails = momentAt(playback, cursor);
  const focus = withAnswerHighlight(
    stepDetails === null ? NO_FOCUS : focusOf(execution.protocol, stepDetails, playback.names),
    reveal,
    cursor,
  );
  const choiceGroups = useMemo(
    () => choicesIn(execution.protocol, clusterAt(execution, cursor), run.config, playback.names),
    [execution, cursor],
  );
  const canPickStep = lesson === null || isTrying || flow.lessonRun === null;
  const goToStep = (targetStep: number): void => dispatch({ kind: 'go', to: targetStep });
  const takeStep = (act: Act): void => dispatch({ kind: 'take', act });
  keys.current = (key) => {
    const choice = canPickStep
      ? possibleIn(choiceGroups).find((candidate) => candidate.key === key)
      : undefined;
    const answer = !canPickStep && flow.isAsking ? flow.lessonRun.tries[key - 1] : undefined;
    if (choice !== undefined) takeStep(choice.action);
    if (answer !== undefined) dispatch(tryOut(lesson!, flow.lessonRun!, answer));
  };
  return (
    <>
      {lesson === null ? (
        <OwnView state={state} dispatch={dispatch} />
      ) : (
        <LessonView state={state} number={lesson} flow={flow} dispatch={dispatch} />
      )}
      <Scene
        story={playback}
        cursor={cursor}
        go={goToStep}
        table={table}
        focus={focus}
        isNaming={!flow.isHiding}
        answers={
          flow.isAsking ? (
            <Answers number={lesson!} run={flow.lessonRun!} dispatch={dispatch} />
          ) : null
        }
        source={lesson === null || reveal === null ? null : LESSONS[lesson - 1]!.source}
      >
        {canPickStep && <NextView groups={choiceGroups} take={takeStep} filterBox={filterBox} />}
      </Scene>
      <Controls
        story={playback}
        last={run.acts.length}
        cursor={cursor}
        next={flow.next}
        step={step}
        go={goToStep}
      />
    </>
  );
}

/** Adds the highlight for the lesson's answer cell if the cursor is at the answer's step. */
function withAnswerHighlight(focus: Focus, reveal: Reveal | null, cursor: number): Focus {
  if (reveal?.step !== cursor) return focus;
  return {
    ...focus,
    cells: new Map<string, CellMark>([
      ...focus.cells,
      [cellKey(reveal.acceptor, reveal.ballot), 'answer'],
    ]),
  };
}
