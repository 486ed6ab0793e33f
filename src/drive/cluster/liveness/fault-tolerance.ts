/** A new request completes while a minority is unreachable. */

import { FIXED_LIMITS } from '../../../report/text/fixed-limits.js';
import { PROGRESS } from './progress.js';
import type { LivenessProperty } from './property.js';

export const FAULT_TOLERANCE: LivenessProperty = {
  ...PROGRESS,
  name: 'liveness check with nodes down',
  appliesTo: ({ down = [] }) => down.length > 0,
  rank: -1,
  advice: (_, { place }) =>
    'Check that a node waits only for a quorum, that its calls time out, and that another ' +
    'node can take over from the leader. If the protocol needs more nodes by design, ' +
    `declare its "quorums" in ${place}.`,
  untested: ({ hasChecks, hasOutages }) =>
    hasChecks &&
    (hasOutages ? FIXED_LIMITS.slowNetwork : 'liveness during faults or on a slow network'),
};
