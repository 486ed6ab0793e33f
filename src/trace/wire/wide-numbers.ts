/** Rewrites the large numbers in a running node's events as the strings that traces use for them. */
import { replaceNumbers } from '../../base/exact-json.js';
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

/** The fields of an event or a vote that contain ballots. */
const BALLOT_FIELDS = ['ballot', 'promised', 'votes', 'last', 'log'];

/** Copies an event, or a list of them, with its ballots of more than 31 bits as strings. */
export function quoteWideBallots(data: unknown): unknown {
  if (typeof data === 'number')
    return Number.isInteger(data) && data > MAX_NUMERIC_BALLOT ? String(data) : data;
  if (Array.isArray(data)) return data.map(quoteWideBallots);
  if (!isObject(data)) return data;
  const copy = { ...data };
  for (const name of BALLOT_FIELDS) if (name in copy) copy[name] = quoteWideBallots(copy[name]);
  return copy;
}
