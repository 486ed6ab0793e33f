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
  | 'filter'
  | 'help'
  | { readonly digit: number };

export const KEY_BINDINGS: readonly {
  readonly key: string;
  readonly description: string;
  readonly command: KeyCommand;
}[] = [
  { key: 'ArrowRight', description: 'on: a step, the answer, the next lesson', command: 'forward' },
  { key: 'ArrowLeft', description: 'a step back', command: 'back' },
  { key: 'PageDown', description: 'on, with a remote control', command: 'forward' },
  { key: 'PageUp', description: 'a step back, with a remote control', command: 'back' },
  { key: 'a', description: 'play by itself, up to the question', command: 'play' },
  { key: 'p', description: 'present: larger, and nothing else on the page', command: 'present' },
  {
    key: 'b',
    description: 'while presenting: hide the picture, and show it again',
    command: 'blank',
  },
  { key: '.', description: 'the same, with a remote control', command: 'blank' },
  { key: ' ', description: 'on, where no button has the focus', command: 'forward' },
  { key: 'Escape', description: 'close what is open, or end presenting', command: 'leave' },
  { key: 'l', description: 'the lab: cluster, rules, search, files', command: 'lab' },
  { key: 'Home', description: 'to the start', command: 'first' },
  { key: 'End', description: 'to the last step', command: 'last' },
  { key: '[', description: 'the branch before', command: 'branchBefore' },
  { key: ']', description: 'the branch after', command: 'branchAfter' },
  { key: 'n', description: 'to the next broken invariant', command: 'nextBreak' },
  { key: '/', description: 'filter what can happen next', command: 'filter' },
  { key: '?', description: 'these keys', command: 'help' },
];

/**
 * The tag names of the form fields in which key presses are not page shortcuts. As an exception,
 * arrow keys in a `<select>` remain shortcuts, because they would otherwise change the lesson that
 * the user just picked.
 */
const FORM_FIELD_TAGS = ['INPUT', 'TEXTAREA', 'SELECT'];
const isHandledByField = (key: string, focusedTag: string): boolean =>
  FORM_FIELD_TAGS.includes(focusedTag) && !(focusedTag === 'SELECT' && key.startsWith('Arrow'));

/**
 * Returns the command for a key press, or null if the key has a modifier, belongs to a form field
 * or is unassigned. `focusedTag` is the tag name of the focused element.
 */
export function commandForKey(
  { key, ctrlKey, altKey, metaKey }: KeyPress,
  focusedTag: string,
): KeyCommand | null {
  if (ctrlKey || altKey || metaKey || isHandledByField(key, focusedTag.toUpperCase())) return null;
  // The space key clicks a focused button or scrolls a focused region, so it acts as a shortcut
  // only when the document body has the focus.
  if (key === ' ' && focusedTag.toUpperCase() !== 'BODY') return null;
  if (/^[1-9]$/.test(key)) return { digit: Number(key) };
  return KEY_BINDINGS.find((binding) => binding.key === key)?.command ?? null;
}
