/**
 * The page header, with the lesson navigation and the buttons for free play, presentation mode and
 * the Lab drawer.
 */
import { LESSONS } from '../lessons/lessons.js';
import { openLesson, openRun } from './flow.js';
import type { Command, PageState } from './page-state.js';

interface HeaderProps {
  readonly state: PageState;
  readonly dispatch: (command: Command) => void;
  /** True if the user may pick the next step freely during a lesson. */
  readonly isTrying: boolean;
  readonly tryOut: (isFreePlay: boolean) => void;
  readonly present: () => void;
  readonly isLab: boolean;
  readonly openLab: (isLabOpen: boolean) => void;
}

export function Header({
  state: { lesson, trace },
  dispatch,
  isTrying,
  tryOut,
  present,
  isLab,
  openLab,
}: HeaderProps) {
  return (
    <header>
      <strong class="brand wide">Paxos, step by step</strong>
      <LessonPicker
        number={lesson}
        isOwn={lesson === null && trace === null}
        open={(lessonNumber) => dispatch(openLesson(lessonNumber))}
        close={() => dispatch(openRun())}
      />
      <div class="head-buttons">
        {lesson !== null && (
          <button type="button" aria-pressed={isTrying} onClick={() => tryOut(!isTrying)}>
            Your turn
          </button>
        )}
        <button type="button" class="wide" onClick={present}>
          Present
        </button>
        {trace === null && (
          <button type="button" aria-expanded={isLab} onClick={() => openLab(!isLab)}>
            Lab
          </button>
        )}
      </div>
    </header>
  );
}

interface LessonPickerProps {
  readonly number: number | null;
  readonly isOwn: boolean;
  readonly open: (number: number) => void;
  readonly close: () => void;
}

/** Renders a button for each lesson on wide screens, and a drop-down list on narrow ones. */
const LessonPicker = ({ number, isOwn, open, close }: LessonPickerProps) => (
  <>
    <nav class="numbers wide" aria-label="lessons">
      {LESSONS.map(({ title }, index) => (
        <button
          type="button"
          key={title}
          title={title}
          aria-label={`${index + 1}. ${title}`}
          {...(number === index + 1 && { 'aria-current': 'page' as const })}
          onClick={() => open(index + 1)}
        >
          {index + 1}
        </button>
      ))}
      <button type="button" {...(isOwn && { 'aria-current': 'page' as const })} onClick={close}>
        your own run
      </button>
    </nav>
    <label class="lesson-picker narrow">
      <span class="hidden">lesson</span>
      <select
        value={number ?? (isOwn ? '' : 'trace')}
        onChange={({ currentTarget }) =>
          currentTarget.value === '' ? close() : open(Number(currentTarget.value))
        }
      >
        {LESSONS.map(({ title }, index) => (
          <option key={title} value={index + 1}>
            {index + 1}. {title}
          </option>
        ))}
        <option value="">your own run</option>
        {!isOwn && number === null && (
          <option value="trace" disabled>
            a log
          </option>
        )}
      </select>
    </label>
  </>
);
