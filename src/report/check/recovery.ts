/**
 * Tells whether a trace tested a new leader's recovery of earlier votes. A run with one stable
 * leader passes whatever that code does, so its report must say so.
 */

import type { CheckResult } from '../../check/pipeline.js';
import type { EvidenceNote } from './evidence.js';
import { checkWordingOf } from './profiles.js';
import { hasFixedLogging } from './remedies.js';

interface UntestedRecovery extends EvidenceNote {
  readonly rules: readonly string[];
}

/** Returns the rule that only a recovery exercises. */
const recoveryRuleOf = (result: CheckResult): string => checkWordingOf(result).recovery.rule;

const testsRecovery = (result: CheckResult): boolean =>
  (result.exercised[recoveryRuleOf(result)] ?? 0) > 0;

/** Describes what a pass lacks, if it tested no recovery. A client history shows no leaders at all. */
export function describeUntestedRecovery(result: CheckResult): UntestedRecovery | undefined {
  const { verdict, evidence, notTested } = result;
  if (verdict !== 'conforms' || evidence?.history === true || testsRecovery(result))
    return undefined;
  const { rule, relatedRules, missing, scenario, logging } = checkWordingOf(result).recovery;
  const rules = [rule, ...relatedRules.filter((related) => notTested.includes(related))];
  const text = `recovery by a new leader was not tested: ${missing} (${rules.join(', ')})`;
  const moreLogging = logging(result);
  if (moreLogging === undefined) return { rules, text, remedy: scenario };
  return hasFixedLogging(result)
    ? { rules, text }
    : { rules, text, remedy: `${moreLogging}; ${scenario}` };
}

export interface RecoveryStatus {
  readonly rule: string;
  readonly isTested: boolean;
  readonly note: UntestedRecovery | undefined;
}

export const recoveryStatusOf = (result: CheckResult): RecoveryStatus => ({
  rule: recoveryRuleOf(result),
  isTested: testsRecovery(result),
  note: describeUntestedRecovery(result),
});

/** Combines many runs, of which one that tests recovery is enough for its protocol family. */
export class RecoveryCoverage {
  private readonly testedRules = new Set<string>();
  private readonly notesByRule = new Map<string, UntestedRecovery>();

  add({ rule, isTested, note }: RecoveryStatus): void {
    if (isTested) this.testedRules.add(rule);
    // The run that came closest lists the fewest rules.
    if (
      note !== undefined &&
      note.rules.length < (this.notesByRule.get(rule)?.rules.length ?? Infinity)
    )
      this.notesByRule.set(rule, note);
  }

  get untested(): UntestedRecovery[] {
    return [...this.notesByRule].flatMap(([rule, note]) =>
      this.testedRules.has(rule) ? [] : [note],
    );
  }
}
