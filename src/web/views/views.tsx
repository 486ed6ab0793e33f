/**
 * The stage of a run of the model: what is always in view together, whatever the window. From the top down the question, the run beside
 * the table of ballots, and the steps. trace.tsx is the same stage for somebody's trace.
 *
 * Each view has a file of its own in this folder. None has a state that others need: that is page-state.ts, the whole state of the page
 * and what each command makes of it; flow.ts says what comes next in a lesson. What has no place on the stage is in the room above, the lab.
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

interface StageProps {
  readonly state: PageState;
  readonly dispatch: (command: Command) => void;
  readonly flow: Flow;
  /** Whether one's own next step can be picked in a lesson, too. */
  readonly isTrying: boolean;
  readonly step: Playing;
  readonly filterBox: RefObject<HTMLInputElement | null>;
  /** To be told which key takes what. */
  readonly keys: { current: (key: number) => void };
}

export function Stage({ state, dispatch, flow, isTrying, step, filterBox, keys }: StageProps) {
  const { cursor, lesson, reveal, seen } = state;
  const run = runOf(state);
  const played = play(run);
  const whole = storyOf(run);
  const story = useMemo(
    () => (flow.isHiding ? toldUpTo(whole, seen) : whole),
    [whole, flow.isHiding, seen],
  );
  const table = useMemo(
    () =>
      tableOf(
        played.protocol,
        Array.from({ length: cursor + 1 }, (_, at) => clusterAt(played, at)),
      ),
    [played, cursor],
  );
  const moment = momentAt(story, cursor);
  const focus = withAnswer(
    moment === null ? NO_FOCUS : focusOf(played.protocol, moment, story.names),
    reveal,
    cursor,
  );
  const groups = useMemo(
    () => choicesIn(played.protocol, clusterAt(played, cursor), run.config, story.names),
    [played, cursor],
  );
  const isOpen = lesson === null || isTrying || flow.lessonRun === null;
  const go = (to: number): void => dispatch({ kind: 'go', to });
  const take = (act: Act): void => dispatch({ kind: 'take', act });
  keys.current = (key) => {
    const choice = isOpen ? possibleIn(groups).find((one) => one.key === key) : undefined;
    const answer = !isOpen && flow.isAsking ? flow.lessonRun.tries[key - 1] : undefined;
    if (choice !== undefined) take(choice.action);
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
        story={story}
        cursor={cursor}
        go={go}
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
        {isOpen && <NextView groups={groups} take={take} filterBox={filterBox} />}
      </Scene>
      <Controls
        story={story}
        last={run.acts.length}
        cursor={cursor}
        next={flow.next}
        step={step}
        go={go}
      />
    </>
  );
}

/** With the cell in which the answer of a lesson is to be seen. */
function withAnswer(focus: Focus, reveal: Reveal | null, cursor: number): Focus {
  if (reveal?.step !== cursor) return focus;
  return {
    ...focus,
    cells: new Map<string, CellMark>([
      ...focus.cells,
      [cellKey(reveal.acceptor, reveal.ballot), 'answer'],
    ]),
  };
}
