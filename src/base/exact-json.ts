/**
 * Reads and writes JSON without changing its numbers. `JSON.parse` followed by `JSON.stringify`
 * rounds 64-bit integers, and turns 1.0 into 1, -0 into 0 and 1e400 into null.
 *
 * Such a number is parsed as an *exact number*: a string that holds a marker and the number's text.
 * Unlike a bigint or a class, it needs no special case where data is compared, copied, hashed or
 * sent to a worker thread. Only output needs `stringifyExactJson`.
 */

/** It starts with an unpaired surrogate, which no Unicode text contains. */
const MARKER = '\udfffnumber:';
const ESCAPED_MARKER = JSON.stringify(MARKER).slice(1, -1);

/** The closing quote is optional, so that an unterminated string is scanned only once. */
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"?|-?\d[-+.\deE]*/g;
const NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][-+]?\d+)?$/;

/** Replaces the text of each number outside strings, in linear time even if the JSON is invalid. */
export const replaceNumbers = (json: string, replace: (numberText: string) => string): string =>
  json.replace(STRING_OR_NUMBER, (token) => (NUMBER.test(token) ? replace(token) : token));

/**
 * It starts where a value can, and so passes over most digits in strings, as in "127.0.0.1". A colon
 * after an escaped quote belongs to JSON within a string, such as the text of a program's message.
 */
const UNUSUAL_NUMBER = /(?:^|[:,[](?<![^\\]\\":))\s*(?:-0|-?\d{1,9}[.eE]|-?\d{10})/;

/** A quick test. If it is false, every number is a plain integer of at most nine digits. */
export const mayHaveUnusualNumber = (json: string): boolean => UNUSUAL_NUMBER.test(json);

const markNumber = (text: string): string => `"${ESCAPED_MARKER}${text}"`;

/** Like `JSON.parse`, but with exact numbers. A caller that has its result passes it as `rounded`. */
export function parseExactJson(json: string, rounded: unknown = JSON.parse(json)): unknown {
  const markedJson = replaceNumbers(json, (text) =>
    String(Number(text)) === text ? text : markNumber(text),
  );
  return markedJson === json ? rounded : JSON.parse(markedJson);
}

const LONG_INTEGER = /^-?[1-9]\d{15,127}$/;

/** Returns true for an integer of up to 128 digits whose magnitude exceeds 2^53 - 1. */
export const isWideInteger = (text: string): boolean =>
  LONG_INTEGER.test(text) && (text.length > 17 || !Number.isSafeInteger(Number(text)));

const markIfWide = (text: string): string => (isWideInteger(text) ? markNumber(text) : text);

/** Parses valid JSON. Only wide integers become exact numbers, so 1.0 still equals 1. */
export const parseWideJson = (json: string): unknown =>
  JSON.parse(/\d{16}/.test(json) ? replaceNumbers(json, markIfWide) : json);

const LIKELY_WIDE_INTEGER = /((?:[^\\]":|[,[]) ?)(-?\d{16,})(?=[,\]}])/g;

/**
 * A quicker `parseWideJson` for any text, which does not track strings. It rounds an integer amid
 * unusual white space. If it marks digits inside a string, a backslash follows that string, so it
 * throws, as it does for invalid JSON.
 */
export const parseWideJsonQuickly = (json: string): unknown =>
  JSON.parse(
    json.replace(
      LIKELY_WIDE_INTEGER,
      (_, before: string, text: string) => before + markIfWide(text),
    ),
  );

export const exactNumber = (text: string): string => MARKER + text;

function replaceBigInt(_key: string, value: unknown): unknown {
  if (typeof value !== 'bigint') return value;
  return Number.isSafeInteger(Number(value)) ? Number(value) : exactNumber(String(value));
}

/** Like `JSON.stringify`, but a bigint is parsed back as a number or, if wide, an exact number. */
export const stringifyWithBigInts = (value: unknown): string =>
  JSON.stringify(value, replaceBigInt);

export const exactNumberText = (value: unknown): string => (value as string).slice(MARKER.length);

export const isExactNumber = (value: unknown): boolean =>
  typeof value === 'string' && value.startsWith(MARKER);

/** Returns what ordinary JSON makes of an exact number, and any other value as it is. */
export function roundExactNumber(value: unknown): unknown {
  if (!isExactNumber(value)) return value;
  const number = Number(exactNumberText(value));
  return Number.isFinite(number) ? number : null;
}

/** Matches a whole string that is not a key. */
const MARKED_STRING = new RegExp(
  String.raw`(?<!\\)"\\${ESCAPED_MARKER.slice(1)}([^"]*)"(?!:)`,
  'g',
);

/** Restores the exact numbers in JSON that an ordinary serializer wrote. */
export const restoreExactNumbers = (json: string): string =>
  json.includes(ESCAPED_MARKER)
    ? json.replace(MARKED_STRING, (marked, text: string) => (NUMBER.test(text) ? text : marked))
    : json;

/** Like `JSON.stringify`, but writes exact numbers as they were read. */
export const stringifyExactJson = (value: unknown): string =>
  restoreExactNumbers(JSON.stringify(value ?? null));
