/** The documented exit codes, which scripts may rely on. */

import type { Verdict } from '../../../model/rules/rules.js';
export const EXIT = {
  conforms: 0,
  unsafe: 1,
  inconclusive: 2,
  badInput: 3,
  adapterFailed: 4,
  nothingTested: 5,
  usage: 64,
  internalError: 70,
} as const;

/**
 * Returns the exit code for a verdict. The verdict `deviates` gives a failing exit code only if
 * `strict` is set.
 */
export const exitCodeOf = (verdict: Verdict, strict = false): number =>
  verdict === 'deviates' ? (strict ? EXIT.unsafe : EXIT.conforms) : EXIT[verdict];
