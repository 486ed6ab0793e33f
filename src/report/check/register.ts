/** What is said of registers, where one decision would lose agreement. */
import type { CheckResult } from '../../check/pipeline.js';

/** Of a log of one decision that looks like one. */
export const LOOKS_LIKE_REGISTER = 'this looks like a register: its value changed after a decision';

/** What a broken rule can cost. */
export function costText({ consequence, update }: CheckResult): string {
  if (update !== undefined) return `the update of ballot ${update} can be lost`;
  return consequence?.consequence.kind === 'disagreement' &&
    consequence.consequence.breaks === 'validity'
    ? 'a value that nobody put forward can be chosen'
    : 'this can cost agreement';
}

/** What has happened. */
export const lossText = ({ register, update }: CheckResult, rule: string): string =>
  rule === 'linearizable'
    ? 'clients saw what no register does'
    : register !== true
      ? 'consensus is broken'
      : update === undefined
        ? 'an update is lost'
        : `the update of ballot ${update} is lost`;

export const registerJson = ({ register, update, changes }: CheckResult): object => ({
  ...(register === true && { register, ...(update !== undefined && { update }) }),
  ...(changes === true && { changes }),
});
