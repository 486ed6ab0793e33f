/** Checks the rule that a trace's header can violate without any events. */

import { type Guard, blockedBy } from '../../../model/guard.js';
import type { Quorums } from '../../../model/quorum.js';
import { quorumsIntersect, sharedQuorumsIntersect } from '../../../model/rules/cluster-rules.js';
import type { Names } from '../../../model/types.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import type { Finding } from './finding.js';

export const quorumGuardOf = ({ ballots }: TraceHeader): Guard<Quorums> =>
  ballots.shared === true ? sharedQuorumsIntersect : quorumsIntersect;

export const describeSafeQuorums = ({ ballots }: TraceHeader): string =>
  ballots.shared === true
    ? 'phase 1 quorums that intersect each other and the phase 2 quorums'
    : 'phase 1 and phase 2 quorums that intersect';

/** Returns the violation, for the header's line, if the header's quorums do not intersect. */
export function findHeaderViolation({
  header,
  quorums,
  names,
}: {
  readonly header: TraceHeader;
  readonly quorums: Quorums;
  readonly names: Names;
}): Omit<Finding, 'line'> | undefined {
  const failedConditions = blockedBy(quorumGuardOf(header), quorums, names);
  if (failedConditions.length === 0) return undefined;
  return {
    rule: 'quorums-intersect',
    severity: 'safety',
    at: undefined,
    blocked: failedConditions,
    because: [],
    expected: describeSafeQuorums(header),
    got: quorums.name,
  };
}
