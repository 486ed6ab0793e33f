/** Converts the fields that text loggers print, as `name=value` or as Python literals, to JSON. */

import type { RawMember } from '../parse/members.js';
import { unescapeGoString } from './logfmt.js';

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|'[^'\\]*(?:\\.[^'\\]*)*'|\w+|,\)|[^"']/y;
const JSON_BY_PYTHON_TOKEN = new Map([
  ['True', 'true'],
  ['False', 'false'],
  ['None', 'null'],
  ['(', '['],
  [')', ']'],
  [',)', ']'],
]);

export function isJson(text: string): boolean {
  // Exceptions are slow, and most texts are plain words.
  if (!/^(?:[-\d"[{]|true$|false$|null$)/.test(text)) return false;
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function tokenAsJson(token: string): string {
  if (!/^["']/.test(token)) return JSON_BY_PYTHON_TOKEN.get(token) ?? token;
  return isJson(token) ? token : JSON.stringify(unescapeGoString(token.slice(1, -1)));
}

/**
 * Reads the quoted or bracketed literal at `start`, or returns null if it does not end. What has no
 * JSON form is copied, so that the trace reader rejects it.
 */
export function readLiteralAt(text: string, start: number): { json: string; end: number } | null {
  let json = '';
  let depth = 0;
  TOKEN.lastIndex = start;
  do {
    const token = TOKEN.exec(text)?.[0];
    if (token === undefined) return null;
    const part = tokenAsJson(token);
    if (part === '{' || part === '[') depth++;
    else if (part === '}' || part === ']') depth--;
    json += part;
  } while (depth > 0);
  return { json, end: TOKEN.lastIndex };
}

/** A name loses its groups, as in slog's `event.kind`. Strings are matched to pass over them. */
const NAME_OR_STRING = /(?<!\S)(?:[\w@-]+\.)*([\w@-]+)=|"[^"\\]*(?:\\.[^"\\]*)*"?/g;
/** Some loggers do not quote spaces, so a value extends to the next name. */
const BARE_VALUE_END = /\s[\w@.-]+=|$/g;

/** Text loggers print the number 1 and the string "1" alike, so text that is JSON is read as JSON. */
export const textAsJson = (text: string): string =>
  /^(?:True|False|None)$/.test(text)
    ? tokenAsJson(text)
    : isJson(text)
      ? text
      : JSON.stringify(text);

/** A structure in the notation of Go, Rust or Java is copied, so that the trace reader rejects it. */
const valueAsJson = (text: string): string =>
  /^(?:map)?\[|\{/.test(text) ? text : textAsJson(text);

export interface Pair extends RawMember {
  /** Set if the value had neither quotes nor brackets. */
  readonly isBare?: boolean;
}

/**
 * Makes the pair `name` invalid JSON if its value has two readings: `1.10` may be a string, and
 * `set x=5` may be one value unless `x` is one of `fields`.
 */
export const withoutGuess = (
  pairs: readonly Pair[],
  name: string,
  fields: ReadonlySet<string>,
): Pair[] =>
  pairs.map((pair, index) => {
    const { rawValue, isBare = false } = pair;
    if (pair.name !== name) return pair;
    const isAmbiguous = rawValue.startsWith('"')
      ? isBare && !fields.has(pairs[index + 1]?.name ?? name)
      : /^-?\d+[.eE]/.test(rawValue) && String(Number(rawValue)) !== rawValue;
    return isAmbiguous ? { ...pair, rawValue: `<${rawValue}>` } : pair;
  });

/** Returns a line's `name=value` pairs. A value that does not end is the last, and is not JSON. */
export function splitPairs(text: string): Pair[] {
  const members: Pair[] = [];
  NAME_OR_STRING.lastIndex = 0;
  for (let match; (match = NAME_OR_STRING.exec(text)) !== null;) {
    const [, name] = match;
    if (name === undefined) continue;
    const { json, end, isBare } = readValueAt(text, NAME_OR_STRING.lastIndex);
    members.push({ name, rawValue: json, isBare });
    NAME_OR_STRING.lastIndex = end;
  }
  return members;
}

function readValueAt(text: string, start: number): { json: string; end: number; isBare: boolean } {
  if (/["'[{(]/.test(text.charAt(start))) {
    const literal = readLiteralAt(text, start);
    if (literal === null) return { json: `[${text.slice(start)}`, end: text.length, isBare: false };
    const { json, end } = literal;
    if (!/[^\s,}]/.test(text.charAt(end)))
      return {
        json: valueAsJson(json.startsWith('"') ? (JSON.parse(json) as string) : json),
        end,
        isBare: false,
      };
    BARE_VALUE_END.lastIndex = end;
  } else BARE_VALUE_END.lastIndex = start;
  const end = BARE_VALUE_END.exec(text)!.index;
  const word = text.slice(start, end).trimEnd();
  return { json: word === '<nil>' ? 'null' : valueAsJson(word), end, isBare: true };
}
