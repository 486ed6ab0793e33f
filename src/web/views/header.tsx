/**
 * The page header. It holds the lesson navigation and the buttons for
 * presentation mode and for the panel of advanced tools (the Lab drawer).
 */

import { LESSONS } from '../lessons/lessons.js';
import { openLesson } from './flow.js';
import {
  type PageCommand,
  type PageState,
  INITIAL_PAGE_STATE,
  isOwnPlayground,
  isPlayground,
} from './page-state.js';

interface HeaderProps {
  readonly state: PageState;
  readonly dispatch: (command: PageCommand) => void;
  readonly startPresenting: () => void;
  readonly isLabOpen: boolean;
  readonly setLabOpen: (isLabOpen: boolean) => void;
}

export function Header({ state, dispatch, startPresenting, isLabOpen, setLabOpen }: HeaderProps) {
  const { lesson, trace, model } = state;
  return (
    <header>
      <strong class="brand wide">Paxos, step by step</strong>
      <LessonPicker
        lessonNumber={lesson}
        isCustomRun={isPlayground(state)}
        fileTitle={`Your ${model?.runs[0]?.source ?? 'trace'}`}
        onSelectLesson={(lessonNumber) => dispatch(openLesson(lessonNumber))}
        onSelectCustomRun={() =>
          !isOwnPlayground(state) &&
          dispatch({ kind: 'restore', state: state.playground ?? INITIAL_PAGE_STATE })
        }
      />
      <div class="head-buttons">
        <button type="button" class="wide" onClick={startPresenting}>
          Present
        </button>
        {trace === null && model === null && (
          <button type="button" aria-expanded={isLabOpen} onClick={() => setLabOpen(!isLabOpen)}>
            Lab
          </button>
        )}
      </div>
    </header>
  );
}

interface LessonPickerProps {
  readonly lessonNumber: number | null;
  readonly isCustomRun: boolean;
  /** The entry that stands for an opened file. */
  readonly fileTitle: string;
  readonly onSelectLesson: (number: number) => void;
  readonly onSelectCustomRun: () => void;
}

/** Renders a drop-down list of the lesson titles, and a button that opens the playground. */
const LessonPicker = ({
  lessonNumber,
  isCustomRun,
  fileTitle,
  onSelectLesson,
  onSelectCustomRun,
}: LessonPickerProps) => (
  <>
    <nav class="lesson-picker" aria-label="Lessons">
      <span aria-hidden="true">
        {lessonNumber === null ? 'Lessons' : `Lesson ${lessonNumber} of ${LESSONS.length}`} ▾
      </span>
      <select
        id="lesson-list"
        aria-label="Lesson"
        value={lessonNumber ?? (isCustomRun ? '' : 'trace')}
        onChange={({ currentTarget }) => {
          if (currentTarget.value === '') onSelectCustomRun();
          else onSelectLesson(Number(currentTarget.value));
        }}
      >
        {LESSONS.map(({ title }, index) => (
          <option key={title} value={index + 1}>
            Lesson {index + 1}: {title}
          </option>
        ))}
        <option value="">Playground</option>
        {!isCustomRun && lessonNumber === null && (
          <option value="trace" disabled>
            {fileTitle}
          </option>
        )}
      </select>
    </nav>
    <button type="button" aria-pressed={isCustomRun} onClick={onSelectCustomRun}>
      Playground
    </button>
  </>
);
