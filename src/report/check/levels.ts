/** Decides which findings the CI formats show as errors. */

import type { SeverityRank } from '../../../model/rules/rules.js';
import { type Outcome, isFailure } from '../../base/exit-code.js';

/** Error, warning or note. Only a finding that causes exit code 1 is an error. */
export type Level = 0 | 1 | 2;

interface Ranked {
  readonly severityRank: SeverityRank;
}

/**
 * Returns a function that gives the level of each finding of a result. `violations` are the
 * findings that may fail it. If it fails, the most severe of them are errors, and with `--strict`
 * the deviations too.
 */
export function levelsFor<Finding extends Ranked>(
  outcome: Outcome,
  violations: readonly Finding[],
  isStrict: boolean,
): (finding: Finding) => Level {
  const worstRank = violations.reduce((rank, { severityRank }) => Math.min(rank, severityRank), 2);
  const failingRank = Math.max(worstRank, isStrict ? 1 : 0);
  const errors = new Set(
    isFailure(outcome, isStrict)
      ? violations.filter(({ severityRank }) => severityRank <= failingRank)
      : [],
  );
  return (finding) => (errors.has(finding) ? 0 : finding.severityRank === 2 ? 2 : 1);
}
