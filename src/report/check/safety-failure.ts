/**
 * Describes safety violations, as text and as JSON fields. The wording depends on whether the trace
 * is of a register or of single-decree consensus.
 */
import type { CheckResult } from '../../check/pipeline.js';

/**
 * The hint shown when a trace fails as single-decree Paxos but would be valid for a replicated
 * register, whose value may change.
 */
export const LOOKS_LIKE_REGISTER = 'this looks like a register: its value changed after a decision';

/** Describes the safety failure that a rule violation can lead to. */
export function describePossibleFailure({ consequence, update }: CheckResult): string {
  if (update !== undefined) return `the update of ballot ${update} can be lost`;
  return consequence?.consequence.kind === 'disagreement' &&
    consequence.consequence.breaks === 'validity'
    ? 'a value that nobody put forward can be chosen'
    : 'this can cost agreement';
}

/** Describes a safety failure that the trace itself contains. */
export const describeObservedFailure = ({ register, update }: CheckResult, rule: string): string =>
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
