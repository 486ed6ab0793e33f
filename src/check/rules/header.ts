/** Checks the rule that a trace's header can violate without any events. */
import { blockedBy } from '../../../model/guard.js';
import type { Quorums } from '../../../model/quorum.js';
import { quorumsIntersect } from '../../../model/rules/cluster-rules.js';
import type { Names } from '../../../model/types.js';
import type { Finding } from './finding.js';

/** Returns the violation, for the header's line, if the header's quorums do not intersect. */
export function findHeaderViolation(
  quorums: Quorums,
  names: Names,
): Omit<Finding, 'line'> | undefined {
  const failedConditions = blockedBy(quorumsIntersect, quorums, names);
  if (failedConditions.length === 0) return undefined;
  return {
    rule: 'quorums-intersect',
    severity: 'safety',
    at: undefined,
    blocked: failedConditions,
    because: [],
    expected: 'phase 1 and phase 2 quorums that intersect',
    got: quorums.name,
  };
}
