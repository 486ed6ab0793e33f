/**
 * The page header. It holds the lesson navigation and the buttons for choosing steps freely, for
 * presentation mode and for the panel of advanced tools (the Lab drawer).
 */
import { LESSONS } from '../lessons/lessons.js';
import { openLesson, openRun } from './flow.js';
import type { PageCommand, PageState } from './page-state.js';

interface HeaderProps {
  readonly state: PageState;
  readonly dispatch: (command: PageCommand) => void;
  /** True if the user may pick the next step freely during a lesson. */
  readonly isFreePlay: boolean;
  readonly setFreePlay: (isFreePlay: boolean) => void;
  readonly startPresenting: () => void;
  readonly isLabOpen: boolean;
  readonly setLabOpen: (isLabOpen: boolean) => void;
}

export function Header({
  state: { lesson, trace },
  dispatch,
  isFreePlay,
  setFreePlay,
  startPresenting,
  isLabOpen,
  setLabOpen,
}: HeaderProps) {
  return (
    <header>
      <strong class="brand wide">Paxos, step by step</strong>
      <LessonPicker
        lessonNumber={lesson}
        isCustomRun={lesson === null && trace === null}
        onSelectLesson={(lessonNumber) => dispatch(openLesson(lessonNumber))}
        onSelectCustomRun={() => dispatch(openRun())}
      />
      <div class="head-buttons">
        {lesson !== null && (
          <button type="button" aria-pressed={isFreePlay} onClick={() => setFreePlay(!isFreePlay)}>
            Your turn
          </button>
        )}
        <button type="button" class="wide" onClick={startPresenting}>
          Present
        </button>
        {trace === null && (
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
  readonly onSelectLesson: (number: number) => void;
  readonly onSelectCustomRun: () => void;
}

/** Renders a button for each lesson on wide screens, and a drop-down list on narrow ones. */
const LessonPicker = ({
  lessonNumber,
  isCustomRun,
  onSelectLesson,
  onSelectCustomRun,
}: LessonPickerProps) => (
  <>
    <nav class="numbers wide" aria-label="lessons">
      {LESSONS.map(({ title }, index) => (
        <button
          type="button"
          key={title}
          title={title}
          aria-label={`${index + 1}. ${title}`}
          {...(lessonNumber === index + 1 && { 'aria-current': 'page' as const })}
          onClick={() => onSelectLesson(index + 1)}
        >
          {index + 1}
        </button>
      ))}
      <button
        type="button"
        {...(isCustomRun && { 'aria-current': 'page' as const })}
        onClick={onSelectCustomRun}
      >
        your own run
      </button>
    </nav>
    <label class="lesson-picker narrow">
      <span class="hidden">lesson</span>
      <select
        value={lessonNumber ?? (isCustomRun ? '' : 'trace')}
        onChange={({ currentTarget }) =>
          currentTarget.value === ''
            ? onSelectCustomRun()
            : onSelectLesson(Number(currentTarget.value))
        }
      >
        {LESSONS.map(({ title }, index) => (
          <option key={title} value={index + 1}>
            {index + 1}. {title}
          </option>
        ))}
        <option value="">your own run</option>
        {!isCustomRun && lessonNumber === null && (
          <option value="trace" disabled>
            a log
          </option>
        )}
      </select>
    </label>
  </>
);
