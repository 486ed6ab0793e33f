/**
 * Sanitizes untrusted text for messages: short, on one line, and free of terminal control
 * characters.
 */

import { stringifyExactJson } from '../../base/exact-json.js';
import { hashText } from '../../base/hash-text.js';
import { quoteArgument } from '../../base/shell.js';
import { escapeConfusables, escapeCodeUnits } from './confusables.js';

const MAX_SHOWN_LENGTH = 80;

// Matches control characters, bidirectional marks, invisible characters and white space other than
// the ASCII space.
const UNSAFE_CHARACTER =
  // oxlint-disable-next-line no-control-regex, no-misleading-character-class -- these are what must not get through, each by itself
  /[\u0000-\u001f\u007f-\u00a0\u00ad\u034f\u061c\u115f\u1160\u1680\u17b4\u17b5\u180b-\u180f\u2000-\u200f\u2028-\u202f\u205f-\u206f\u2800\u3000\u3164\ufe00-\ufe0f\ufeff\uffa0\ufff9-\ufffb]|\udb40[\udc00-\udfff]/g;

/** Returns the text with unsafe characters escaped, truncated after about 80 characters. */
export function showText(text: string): string {
  const truncatedText = text.slice(0, MAX_SHOWN_LENGTH);
  const wholeCharacters = /[\ud800-\udbff]$/.test(truncatedText)
    ? truncatedText.slice(0, -1)
    : truncatedText;
  return toPrintable(wholeCharacters) + (text.length > wholeCharacters.length ? '...' : '');
}

/** Returns the full text with unsafe and confusable characters written as \uXXXX. */
export const toPrintable = (text: string): string =>
  escapeConfusables(text.replace(UNSAFE_CHARACTER, escapeCodeUnits));

const CONTROL_CHARACTER = /(?![\t\n]|\r\n)[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;

/**
 * Writes terminal escapes and direction overrides as \uXXXX. Unlike `toPrintable`, it keeps lines,
 * tabs and typography, so every output format applies it to its finished text. JSON keeps its value.
 */
export const escapeControls = (text: string): string =>
  text.replace(CONTROL_CHARACTER, escapeCodeUnits);

/**
 * Truncates a long value and appends a digest, so that values with the same start remain
 * distinguishable.
 */
export const shortenWithDigest = (text: string, maxLength = 40): string =>
  text.length <= maxLength ? text : `${text.slice(0, maxLength - 8)}…#${digest(text)}`;

/**
 * Returns six hexadecimal digits of the text's FNV-1a hash, enough to tell apart the values shown
 * in one violation report.
 */
function digest(text: string): string {
  return hashText(text).toString(16).padStart(8, '0').slice(2);
}

/** Formats a value as sanitized, truncated JSON. */
export const showJson = (value: unknown): string =>
  value === undefined ? 'nothing' : showText(stringifyExactJson(value));

/**
 * Formats choices as `"a", "b" or "c"`. After eight choices, it gives only the number of the
 * remaining ones.
 */
export function showChoice(choices: readonly unknown[], conjunction: 'or' | 'and' = 'or'): string {
  const formattedChoices = choices.slice(0, 8).map(showJson);
  if (choices.length > formattedChoices.length)
    return `${formattedChoices.join(', ')} ${conjunction} ${choices.length - formattedChoices.length} more`;
  return formattedChoices.length < 2
    ? formattedChoices.join()
    : `${formattedChoices.slice(0, -1).join(', ')} ${conjunction} ${formattedChoices.at(-1)!}`;
}

/** The keys and array indices that lead from a line's object to one of its fields. */
export type FieldPath = readonly (string | number)[];

/** Formats a path: ['votes', 0, 'ballot'] becomes `votes[0].ballot`. */
export function showPath(path: FieldPath): string {
  const steps = path.map((step) =>
    typeof step === 'number'
      ? `[${step}]`
      : /^[\w-]+$/.test(step)
        ? `.${step}`
        : `[${showJson(step)}]`,
  );
  return showText(steps.join('').replace(/^\./, ''));
}

/** Formats a path as one argument of a suggested shell command. */
export const showArgument = (text: string): string => quoteArgument(toPrintable(text));
