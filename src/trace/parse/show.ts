/** Text from outside, made fit for a message: short, on one line, and without characters that a terminal would obey. */
import { apart, escaped } from './alike.js';

const MAX_SHOWN = 80;

// Controls, the marks that reorder or hide text on a terminal, whatever is invisible, and blanks that are no spaces.
const unsafe =
  // eslint-disable-next-line no-control-regex, no-misleading-character-class -- these are what must not get through, each by itself
  /[\u0000-\u001f\u007f-\u00a0\u00ad\u034f\u061c\u115f\u1160\u1680\u17b4\u17b5\u180b-\u180f\u2000-\u200f\u2028-\u202f\u205f-\u206f\u2800\u3000\u3164\ufe00-\ufe0f\ufeff\uffa0\ufff9-\ufffb]|\udb40[\udc00-\udfff]/g;

/** The text with those characters written as \uXXXX, cut after about 80 characters. */
export function showText(text: string): string {
  const start = text.slice(0, MAX_SHOWN);
  const whole = /[\ud800-\udbff]$/.test(start) ? start.slice(0, -1) : start;
  return printable(whole) + (text.length > whole.length ? '...' : '');
}

/** The whole text with those characters written as \uXXXX, and others that look like something else. */
export const printable = (text: string): string => apart(text.replace(unsafe, escaped));

/** A value in a sentence: a long one is cut, and its digest tells it apart from others that begin alike. */
export const shorten = (text: string, most = 40): string =>
  text.length <= most ? text : `${text.slice(0, most - 8)}…#${digest(text)}`;

/** FNV-1a, of which six digits are enough for the values of a finding. */
function digest(text: string): string {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return (hash >>> 0).toString(16).padStart(8, '0').slice(2);
}

/** The value as JSON, shortened likewise. */
export const show = (value: unknown): string =>
  value === undefined ? 'nothing' : showText(JSON.stringify(value));

/** `"a", "b" or "c"`; after eight of them, how many more there are. */
export function showChoice(choices: readonly unknown[]): string {
  const shown = choices.slice(0, 8).map(show);
  if (choices.length > shown.length)
    return `${shown.join(', ')} or ${choices.length - shown.length} more`;
  return shown.length < 2 ? shown.join() : `${shown.slice(0, -1).join(', ')} or ${shown.at(-1)!}`;
}

/** The way from a line's object to a field in it. */
export type Path = readonly (string | number)[];

/** A path as people write it: ['votes', 0, 'ballot'] is `votes[0].ballot`. */
export function showPath(path: Path): string {
  const steps = path.map((step) =>
    typeof step === 'number' ? `[${step}]` : /^[\w-]+$/.test(step) ? `.${step}` : `[${show(step)}]`,
  );
  return showText(steps.join('').replace(/^\./, ''));
}
