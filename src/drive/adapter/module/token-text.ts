/** Formats wire ballots and values for reports, and parses them back for `--inputs`. */

import type { BallotToken } from '../../../trace/wire/wire.js';

/**
 * Formats a ballot as `10` or `[10,p1]`. Equal ballots give equal text, whether a counter is a
 * number or a string.
 */
export const formatBallotToken = (token: BallotToken): string =>
  Array.isArray(token) ? `[${token[0]},${token[1]}]` : String(token);

/**
 * Encodes a ballot counter as a number, or as a string above 2^53 - 1, where many languages round.
 */
export const encodeCounter = (counter: bigint): number | string =>
  counter <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(counter) : String(counter);

/** Parses the output of `formatBallotToken`. Returns null if the text is not a ballot. */
export function parseBallotToken(text: string): BallotToken | null {
  const match = /^(?:([1-9]\d{0,127})|\[\s*([1-9]\d{0,127})\s*,\s*(p[1-9]\d?)\s*\])$/.exec(text);
  if (match === null) return null;
  return match[1] === undefined
    ? [encodeCounter(BigInt(match[2]!)), match[3]!]
    : encodeCounter(BigInt(match[1]));
}

export const counterOf = (token: BallotToken): bigint =>
  BigInt(Array.isArray(token) ? token[0] : token);

/** Returns the ballot with the counter increased by one and the same owner. */
export const incrementCounter = (token: BallotToken): BallotToken =>
  Array.isArray(token)
    ? [encodeCounter(counterOf(token) + 1n), token[1]]
    : encodeCounter(counterOf(token) + 1n);

/** Returns the 1-based position of a ballot owner: 10 for `p10`. */
export const ownerPosition = (owner: string): number => Number(owner.slice(1));

/** Compares ballots by counter, then by owner position. */
export const compareBallotTokens = (a: BallotToken, b: BallotToken): number => {
  const [counterA, counterB] = [counterOf(a), counterOf(b)];
  return counterA === counterB
    ? Array.isArray(a) && Array.isArray(b)
      ? ownerPosition(a[1]) - ownerPosition(b[1])
      : 0
    : counterA < counterB
      ? -1
      : 1;
};

const sortKeysReplacer = (_: string, value: unknown): unknown =>
  value !== null && typeof value === 'object' && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
    : value;

/** Returns a key that is equal for equal JSON values, ignoring the order of object keys. */
export const jsonValueKey = (value: unknown): string => JSON.stringify([value], sortKeysReplacer);

const WORD_PATTERN = /^[a-z]\w*$/i;
const JSON_LITERAL_PATTERN = /^(?:true|false|null)$/;
const REPEATED_CHARACTER_PATTERN = /^(.)\1{99,}$/s;

/**
 * Formats a value: a word without quotes, a long run of one character as `"a"*5000`, anything else
 * as JSON.
 */
export function formatWireValue(value: unknown): string {
  if (typeof value !== 'string') return JSON.stringify(value);
  if (REPEATED_CHARACTER_PATTERN.test(value)) return `${JSON.stringify(value[0])}*${value.length}`;
  return WORD_PATTERN.test(value) && !JSON_LITERAL_PATTERN.test(value)
    ? value
    : JSON.stringify(value);
}

/** Parses the output of `formatWireValue`. Returns undefined if the text is malformed. */
export function parseWireValue(text: string): unknown {
  if (WORD_PATTERN.test(text) && !JSON_LITERAL_PATTERN.test(text)) return text;
  const repeatMatch = /^("(?:.|\\.)")\*(\d{1,6})$/s.exec(text);
  try {
    const value: unknown = JSON.parse(repeatMatch?.[1] ?? text);
    return repeatMatch === null ? value : (value as string).repeat(Number(repeatMatch[2]));
  } catch {
    return undefined;
  }
}
