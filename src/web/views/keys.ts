/** The keyboard shortcuts. */

import { LESSONS } from '../lessons/lessons.js';
import { type LessonFlow, openLesson } from './flow.js';
import { type PageCommand, type PageState, reducePageState } from './page-state.js';

/** The fields of a keyboard event that select a shortcut. */
export interface KeyPress {
  readonly key: string;
  readonly ctrlKey: boolean;
  readonly altKey: boolean;
  readonly metaKey: boolean;
}

export type KeyCommand =
  | 'back'
  | 'forward'
  | 'play'
  | 'present'
  | 'leave'
  | 'blank'
  | 'lab'
  | 'first'
  | 'last'
  | 'branchBefore'
  | 'branchAfter'
  | 'nextBreak'
  | 'help'
  | { readonly digit: number };

export const KEY_BINDINGS: readonly {
  readonly key: string;
  readonly description: string;
  readonly command: KeyCommand;
}[] = [
  {
    key: 'ArrowRight',
    description: 'Go to the next step, the answer or the next lesson',
    command: 'forward',
  },
  { key: 'ArrowLeft', description: 'Go back one step', command: 'back' },
  { key: 'PageDown', description: 'Go forward (sent by presentation remotes)', command: 'forward' },
  { key: 'PageUp', description: 'Go back (sent by presentation remotes)', command: 'back' },
  { key: 'a', description: 'Play until the question, or let the cluster run', command: 'play' },
  { key: 'p', description: 'Start or end presentation mode', command: 'present' },
  {
    key: 'b',
    description: 'Blank or restore the screen in presentation mode',
    command: 'blank',
  },
  {
    key: '.',
    description: 'Blank or restore the screen (sent by presentation remotes)',
    command: 'blank',
  },
  {
    key: ' ',
    description: 'Go forward, or press the button that Tab has reached',
    command: 'forward',
  },
  {
    key: 'Escape',
    description: 'Close the Lab or the report, or end presentation mode',
    command: 'leave',
  },
  { key: 'l', description: 'Open or close the Lab (settings, search and export)', command: 'lab' },
  { key: 'Home', description: 'Go to the start', command: 'first' },
  { key: 'End', description: 'Go to the last step', command: 'last' },
  { key: '[', description: 'Switch to the previous branch of the run', command: 'branchBefore' },
  { key: ']', description: 'Switch to the next branch of the run', command: 'branchAfter' },
  { key: 'n', description: 'Go to the next invariant violation', command: 'nextBreak' },
  { key: '?', description: 'Show this help', command: 'help' },
];

/**
 * A form field keeps its keys, except for those of a remote control. In a list or a slider, they
 * would change the lesson, bug or step that the user just picked.
 */
function isHandledByField(key: string, focusedTag: string): boolean {
  if (focusedTag === 'SELECT') return !/^(Arrow|Page| $)/.test(key);
  if (focusedTag === 'RANGE') return !/^(ArrowLeft|ArrowRight|Page| $)/.test(key);
  return focusedTag === 'INPUT' || focusedTag === 'TEXTAREA';
}

/**
 * Returns the command for a key press, or null if the key has a modifier, belongs to a form field
 * or is unassigned. `focusedTag` is the tag name of the focused element, or `RANGE` for a slider.
 */
export function commandForKey(
  { key, ctrlKey, altKey, metaKey }: KeyPress,
  focusedTag: string,
  isFocusClicked = false,
): KeyCommand | null {
  if (ctrlKey || altKey || metaKey || isHandledByField(key, focusedTag.toUpperCase())) return null;
  // Space presses a button, or scrolls a region, that the user has reached by keyboard.
  if (key === ' ' && focusedTag.toUpperCase() !== 'BODY' && !isFocusClicked) return null;
  if (/^[1-9]$/.test(key)) return { digit: Number(key) };
  return KEY_BINDINGS.find((binding) => binding.key === key)?.command ?? null;
}

/**
 * Adapts a key's command to a presentation. A jump stops at an unanswered question, and a step back
 * from the start of a run returns to the summary of the previous question.
 */
export function commandWhilePresenting(
  command: PageCommand,
  state: PageState,
  { lessonRun, hidesSpoilers, triedAnswer }: LessonFlow,
  isKeyRepeat: boolean,
): PageCommand {
  if (lessonRun === null) return command;
  const { cursor } = state;
  if (command.kind === 'move' && cursor === 0 && !isKeyRepeat) {
    const questions = LESSONS.flatMap(({ runs }, index) =>
      runs.map((run) => ({ run, lesson: index + 1 })),
    );
    const previous = questions[questions.findIndex(({ run }) => run === lessonRun) - 1];
    if (previous === undefined) return command;
    const open = openLesson(previous.lesson, previous.run);
    return { ...open, cursor: open.run.actions.length, answerCell: previous.run.answerCell };
  }
  const { questionStep } = lessonRun;
  const isUnanswered = hidesSpoilers && triedAnswer === null && cursor <= questionStep;
  return isUnanswered && reducePageState(state, command).cursor > questionStep
    ? { kind: 'go', to: questionStep }
    : command;
}
