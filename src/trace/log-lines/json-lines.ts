/** Finds and parses the JSON object in a log line. */

import { replaceNumbers } from '../../base/exact-json.js';
import { splitObjectAt } from '../parse/members.js';

const STRING = /"[^"\\]*(?:\\.[^"\\]*)*"/g;

/**
 * Parses JSON, reading integers of more than 15 digits as strings. JSON.parse would round them, so
 * two ballots that are distinct nanosecond timestamps could become equal.
 */
export function parseLogJson(json: string): unknown {
  if (isNestedTooDeeply(json)) throw new SyntaxError('JSON is nested too deeply');
  return JSON.parse(
    /[0-9]{16}/.test(json)
      ? replaceNumbers(json, (token) => (/^-?[0-9]{16,}$/.test(token) ? `"${token}"` : token))
      : json,
  );
}

/** Deeper values would overflow the stack of the functions that walk them. */
const MAX_JSON_DEPTH = 1000;

function isNestedTooDeeply(json: string): boolean {
  if (json.length <= 2 * MAX_JSON_DEPTH) return false;
  let depth = 0;
  for (const character of json.replace(STRING, '')) {
    if (character === '[' || character === '{') depth++;
    else if (character === ']' || character === '}') depth--;
    if (depth > MAX_JSON_DEPTH) return true;
  }
  return false;
}

export interface JsonInLine {
  /** The offset of the object's opening brace. */
  readonly start: number;
  /** The parsed object, or undefined if it is truncated or the line holds two records. */
  readonly value: unknown;
}

const OBJECT_START = /\{\s*"/;

/**
 * Finds the JSON object in a line, between any prefix and suffix. Returns undefined if no text starts
 * like an object. An object for which `isRecord` is false belongs to the prefix if another follows.
 */
export function findJsonInLine(
  text: string,
  isRecord: (value: unknown) => boolean,
): JsonInLine | undefined {
  let found: JsonInLine | undefined;
  for (let offset = 0; ;) {
    const distance = text.slice(offset).search(OBJECT_START);
    // Members after the object are the end of another record.
    if (distance < 0)
      return found !== undefined && text.includes('":', offset)
        ? { ...found, value: undefined }
        : found;
    const start = offset + distance;
    if (found !== undefined && isRecord(found.value))
      return { start: found.start, value: undefined };
    // Most objects end with their line, which saves searching for the closing brace.
    const value = offset === 0 ? tryParse(text.slice(start)) : undefined;
    if (value !== undefined) return { start, value };
    const end = splitObjectAt(text, start)?.end;
    found = { start, value: end === undefined ? undefined : tryParse(text.slice(start, end)) };
    if (end === undefined || found.value === undefined) return found;
    offset = end;
  }
}

function tryParse(json: string): unknown {
  try {
    return parseLogJson(json);
  } catch {
    return undefined;
  }
}
