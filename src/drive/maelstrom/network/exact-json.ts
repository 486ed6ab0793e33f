/** Reads and compares parts of valid JSON text without rounding its numbers. */

import { parseExactJson, replaceNumbers } from '../../../base/exact-json.js';
import { splitObjectAt } from '../../../trace/parse/members.js';
import { canonicalJson } from '../../../trace/wire/values.js';

/** Returns the text of each member's value. `objectText` must start with its opening brace. */
export const memberTexts = (objectText: string): ReadonlyMap<string, string> =>
  new Map(splitObjectAt(objectText, 0)?.members.map(({ name, rawValue }) => [name, rawValue]));

/** Spells every float with an exponent, and no integer. */
function normalizeNumber(text: string): string {
  if (!/[.eE]/.test(text)) return text === '-0' ? '0' : text;
  return Number(text).toExponential().replace('Infinity', '1e999');
}

/**
 * Returns a string that is the same for two JSON texts exactly if Maelstrom finds their values
 * equal. Spacing, escapes and the order of members do not matter. Integers are exact at any size,
 * and an integer never equals a float: 1 differs from 1.0.
 */
export function valueIdentity(json: string): string {
  return canonicalJson(parseExactJson(replaceNumbers(json, normalizeNumber)));
}
