/** What the keys do. A key with Ctrl, Alt or Meta belongs to the browser, and a key in a field to the field. */

export interface Key {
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
  | { readonly take: number };

export const KEYS: readonly {
  readonly key: string;
  readonly does: string;
  readonly command: KeyCommand;
}[] = [
  { key: 'ArrowRight', does: 'on: a step, the answer, the next lesson', command: 'forward' },
  { key: 'ArrowLeft', does: 'a step back', command: 'back' },
  { key: 'PageDown', does: 'on, with a remote control', command: 'forward' },
  { key: 'PageUp', does: 'a step back, with a remote control', command: 'back' },
  { key: 'a', does: 'play by itself, up to the question', command: 'play' },
  { key: 'p', does: 'present: larger, and nothing else on the page', command: 'present' },
  { key: 'b', does: 'while presenting: hide the picture, and show it again', command: 'blank' },
  { key: '.', does: 'the same, with a remote control', command: 'blank' },
  { key: ' ', does: 'on, where no button has the focus', command: 'forward' },
  { key: 'Escape', does: 'close what is open, or end presenting', command: 'leave' },
  { key: 'l', does: 'the lab: cluster, rules, search, files', command: 'lab' },
  { key: 'Home', does: 'to the start', command: 'first' },
  { key: 'End', does: 'to the last step', command: 'last' },
  { key: '[', does: 'the branch before', command: 'branchBefore' },
  { key: ']', does: 'the branch after', command: 'branchAfter' },
  { key: 'n', does: 'to the next broken invariant', command: 'nextBreak' },
  { key: '/', does: 'filter what can happen next', command: 'filter' },
  { key: '?', does: 'these keys', command: 'help' },
];

/** Fields in which keys write, or choose. Of a list the options are up and down: left and right would leave a lesson that was just picked. */
const FIELDS = ['INPUT', 'TEXTAREA', 'SELECT'];
const isOfField = (key: string, field: string): boolean =>
  FIELDS.includes(field) && !(field === 'SELECT' && key.startsWith('Arrow'));

/** `field`: the name of the element that has the focus. */
export function commandOf(
  { key, ctrlKey, altKey, metaKey }: Key,
  field: string,
): KeyCommand | null {
  if (ctrlKey || altKey || metaKey || isOfField(key, field.toUpperCase())) return null;
  // A button takes it for a click, and a region scrolls.
  if (key === ' ' && field.toUpperCase() !== 'BODY') return null;
  if (/^[1-9]$/.test(key)) return { take: Number(key) };
  return KEYS.find((known) => known.key === key)?.command ?? null;
}
