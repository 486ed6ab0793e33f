/**
 * The errors of the JSON scanner. The scanner validates a line without building values, and also
 * rejects what JSON.parse silently accepts: deep nesting, duplicate keys, prototype-related keys
 * and numbers beyond the safe integer range. parse.test.ts checks that it otherwise accepts exactly
 * what JSON.parse accepts.
 */

import { isWideInteger } from '../../base/exact-json.js';

export type ScanCode =
  | 'INVALID_JSON'
  | 'TOO_DEEP'
  | 'FORBIDDEN_KEY'
  | 'DUPLICATE_KEY'
  | 'NUMBER_TOO_LARGE';

/** What the scanner expects after a complete value. */
export const END_OF_LINE = 'the end of the line';

/**
 * Creates the error for the text from `offset` up to `end`, or to the end of the line. `offset`
 * equals the text's length if the text ends too early.
 */
export type ScanErrorFactory = (
  code: ScanCode,
  offset: number,
  expected: string,
  end?: number,
) => Error;

/** The maximum nesting depth of objects and arrays. */
export const MAX_JSON_DEPTH = 64;

const QUOTE = 0x22;

const FORBIDDEN_KEYS = new Set(['__proto__', 'constructor', 'prototype']);

interface Cursor {
  readonly text: string;
  readonly createError: ScanErrorFactory;
  readonly allowsWideIntegers: boolean;
  offset: number;
}

/**
 * Validates a line of JSON in linear time, and throws the result of `createError` at the first
 * error.
 */
export function scanJson(
  text: string,
  createError: ScanErrorFactory,
  { allowsWideIntegers = false } = {},
): void {
  const cursor: Cursor = { text, createError, allowsWideIntegers, offset: 0 };
  scanValue(cursor, 0);
  if (skipSpace(cursor) !== undefined)
    throw createError('INVALID_JSON', cursor.offset, END_OF_LINE);
}

/**
 * Returns true if `scanJson` would accept the text of this parsed value, and the value has no
 * undefined field.
 */
export function isSafeJson(value: unknown, depth = 0): boolean {
  if (typeof value === 'number') return Math.abs(value) <= Number.MAX_SAFE_INTEGER;
  if (typeof value !== 'object') return typeof value === 'string' || typeof value === 'boolean';
  if (value === null) return true;
  if (depth === MAX_JSON_DEPTH) return false;
  if (Array.isArray(value)) return value.every((item) => isSafeJson(item, depth + 1));
  for (const name in value)
    if (
      FORBIDDEN_KEYS.has(name) ||
      !isSafeJson((value as Record<string, unknown>)[name], depth + 1)
    )
      return false;
  return true;
}

/** Returns the number of keys at all depths of a parsed value, or NaN if it is not safe. */
function countSafeKeys(value: unknown, depth: number): number {
  if (typeof value !== 'object' || value === null) return isSafeJson(value) ? 0 : NaN;
  if (depth === MAX_JSON_DEPTH) return NaN;
  let count = 0;
  if (Array.isArray(value)) for (const item of value) count += countSafeKeys(item, depth + 1);
  else
    for (const name in value) {
      if (FORBIDDEN_KEYS.has(name)) return NaN;
      count += 1 + countSafeKeys((value as Record<string, unknown>)[name], depth + 1);
    }
  return count;
}

/** Returns an upper bound: the colon of a key follows an unescaped quote or white space. */
function maxKeysIn(text: string): number {
  let count = 0;
  for (let index = text.indexOf(':'); index >= 0; index = text.indexOf(':', index + 1)) {
    if (text.charCodeAt(index - 1) > QUOTE) continue;
    const isEscaped = text[index - 2] === '\\' && text[index - 3] !== '\\';
    if (!isEscaped) count += 1;
  }
  return count;
}

/** A quick test of a text and its parsed value. If it is false, `scanJson` would find no fault. */
export const needsScan = (text: string, value: unknown): boolean =>
  countSafeKeys(value, 0) !== maxKeysIn(text);

function scanValue(cursor: Cursor, depth: number): void {
  const nextCharacter = skipSpace(cursor);
  if (nextCharacter === '{' || nextCharacter === '[') {
    if (depth === MAX_JSON_DEPTH)
      throw cursor.createError(
        'TOO_DEEP',
        cursor.offset,
        `at most ${MAX_JSON_DEPTH} levels of nested objects and arrays`,
      );
    if (nextCharacter === '{') scanObject(cursor, depth + 1);
    else scanArray(cursor, depth + 1);
  } else if (nextCharacter === '"') scanString(cursor);
  else scanScalar(cursor);
}

function scanObject(cursor: Cursor, depth: number): void {
  const keys = new Set<string>();
  if (scanEmptyBrackets(cursor, '}')) return;
  do {
    scanKey(cursor, keys);
    expectCharacter(cursor, ':', '":"');
    scanValue(cursor, depth);
  } while (scanSeparator(cursor, '}'));
}

function scanArray(cursor: Cursor, depth: number): void {
  if (scanEmptyBrackets(cursor, ']')) return;
  do scanValue(cursor, depth);
  while (scanSeparator(cursor, ']'));
}

/**
 * Consumes the opening bracket. Returns true, and consumes the closing bracket too, if that follows
 * directly.
 */
function scanEmptyBrackets(cursor: Cursor, closingBracket: string): boolean {
  cursor.offset += 1;
  const isEmpty = skipSpace(cursor) === closingBracket;
  if (isEmpty) cursor.offset += 1;
  return isEmpty;
}

/** Consumes a comma and returns true, or consumes the closing bracket and returns false. */
function scanSeparator(cursor: Cursor, closingBracket: string): boolean {
  if (skipSpace(cursor) !== ',') {
    expectCharacter(cursor, closingBracket, `"," or "${closingBracket}"`);
    return false;
  }
  cursor.offset += 1;
  return true;
}

function scanKey(cursor: Cursor, keys: Set<string>): void {
  if (skipSpace(cursor) !== '"')
    throw cursor.createError('INVALID_JSON', cursor.offset, 'a key in double quotes');
  const start = cursor.offset;
  scanString(cursor);
  const rawKey = cursor.text.slice(start, cursor.offset);
  const name = rawKey.includes('\\') ? (JSON.parse(rawKey) as string) : rawKey.slice(1, -1);
  if (FORBIDDEN_KEYS.has(name))
    throw cursor.createError(
      'FORBIDDEN_KEY',
      start,
      `a key other than ${[...FORBIDDEN_KEYS].join(', ')}`,
      cursor.offset,
    );
  if (keys.has(name))
    throw cursor.createError('DUPLICATE_KEY', start, 'each key once in an object', cursor.offset);
  keys.add(name);
}

const ESCAPE = /\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})/y;
const TRUNCATED_ESCAPE = /^\\(?:u[0-9a-fA-F]{0,3})?$/;

function scanString(cursor: Cursor): void {
  const { text } = cursor;
  for (cursor.offset += 1; cursor.offset < text.length; cursor.offset += 1) {
    const character = text[cursor.offset]!;
    if (character === '"') {
      cursor.offset += 1;
      return;
    }
    if (character < ' ')
      throw cursor.createError(
        'INVALID_JSON',
        cursor.offset,
        'a control character to be escaped as \\u and four hex digits',
      );
    if (character === '\\') scanEscape(cursor);
  }
  throw cursor.createError('INVALID_JSON', text.length, 'the closing quote of a string');
}

/** Validates an escape sequence and moves the cursor to its last character. */
function scanEscape(cursor: Cursor): void {
  ESCAPE.lastIndex = cursor.offset;
  if (!ESCAPE.test(cursor.text)) {
    const isTruncated = TRUNCATED_ESCAPE.test(cursor.text.slice(cursor.offset, cursor.offset + 6));
    throw cursor.createError(
      'INVALID_JSON',
      isTruncated ? cursor.text.length : cursor.offset,
      'a valid escape: a backslash and one of "\\/bfnrt, or \\u and four hex digits',
    );
  }
  cursor.offset = ESCAPE.lastIndex - 1;
}

const SCALAR_TOKEN = /[-+.\w]*/y;
const LITERALS = ['true', 'false', 'null'];
const NUMBER = /^-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][-+]?[0-9]+)?$/;
const TRUNCATED_NUMBER =
  /^-?(?:(?:0|[1-9][0-9]*)(?:\.[0-9]*)?)?$|^-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?[eE][-+]?$/;

/** Scans a number, `true`, `false` or `null`. */
function scanScalar(cursor: Cursor): void {
  const start = cursor.offset;
  SCALAR_TOKEN.lastIndex = start;
  SCALAR_TOKEN.test(cursor.text);
  const end = SCALAR_TOKEN.lastIndex;
  const token = cursor.text.slice(start, end);
  if (NUMBER.test(token)) {
    const isSafe = Math.abs(Number(token)) <= Number.MAX_SAFE_INTEGER;
    if (!isSafe && !(cursor.allowsWideIntegers && isWideInteger(token)))
      throw cursor.createError(
        'NUMBER_TOO_LARGE',
        start,
        'a number of at most 9007199254740991 (2^53 - 1)',
        end,
      );
  } else if (!LITERALS.includes(token)) {
    const isTruncated =
      end === cursor.text.length &&
      (TRUNCATED_NUMBER.test(token) || LITERALS.some((literal) => literal.startsWith(token)));
    throw cursor.createError(
      'INVALID_JSON',
      isTruncated ? end : start,
      'a value: an object, an array, a string, a number, true, false or null',
    );
  }
  cursor.offset = end;
}

function expectCharacter(cursor: Cursor, character: string, expected: string): void {
  if (skipSpace(cursor) !== character)
    throw cursor.createError('INVALID_JSON', cursor.offset, expected);
  cursor.offset += 1;
}

/** Skips white space and returns the next character, or undefined at the end of the text. */
function skipSpace(cursor: Cursor): string | undefined {
  while (' \t\r\n'.includes(cursor.text[cursor.offset] ?? '.')) cursor.offset += 1;
  return cursor.text[cursor.offset];
}
