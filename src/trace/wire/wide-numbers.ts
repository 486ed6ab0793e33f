/** Rewrites the large numbers in events as the strings that traces use for them. */

import { exactNumberText, isExactNumber, replaceNumbers } from '../../base/exact-json.js';
import { isObject } from '../../base/objects.js';

/** Turns each number whose magnitude exceeds 2^53 - 1 into a string. */
export const quoteUnsafeNumbers = (json: string): string =>
  replaceNumbers(json, (text) => {
    const number = Number(text);
    if (Math.abs(number) <= Number.MAX_SAFE_INTEGER) return text;
    // Equal floats, such as 1e30 and 1.0E+30, must give equal strings.
    const isFloat = /[.eE]/.test(text) && Number.isFinite(number);
    return `"${isFloat ? number : text}"`;
  });

const MAX_NUMERIC_BALLOT = 2 ** 31 - 1;

/** Returns an integer of any size as a decimal string, and other data as it is. */
export function quoteInteger(data: unknown): unknown {
  if (isExactNumber(data)) return exactNumberText(data);
  return Number.isSafeInteger(data) ? String(data) : data;
}

/** Like `quoteInteger`, but an integer of at most 31 bits stays a number. */
export const quoteWideInteger = (data: unknown): unknown =>
  typeof data === 'number' && data <= MAX_NUMERIC_BALLOT ? data : quoteInteger(data);

/** The fields of an event or a vote that contain ballots. */
const BALLOT_FIELDS = ['ballot', 'promised', 'votes', 'last', 'log'];

/** Copies an event, or a list of them, with its ballots of more than 31 bits as strings. */
export function quoteWideBallots(data: unknown): unknown {
  if (typeof data === 'number') return quoteWideInteger(data);
  if (Array.isArray(data)) return data.map(quoteWideBallots);
  if (!isObject(data)) return data;
  const copy = { ...data };
  for (const name of BALLOT_FIELDS) if (name in copy) copy[name] = quoteWideBallots(copy[name]);
  return copy;
}
