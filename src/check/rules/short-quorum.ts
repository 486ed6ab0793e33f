/** Describes the acceptors that a proposal or decision relied on, when they are no quorum. */

import type { AcceptorSet, Quorums } from '../../../model/quorum.js';
import type { Finding } from './finding.js';

export interface ShortQuorum {
  readonly phase: 1 | 2;
  readonly acceptors: AcceptorSet;
  /** The quorums of the configuration in force. */
  readonly declared: Quorums;
  readonly isFast?: boolean;
  /** The ballot's leader, if it may have counted itself without logging a promise or vote. */
  readonly leader?: string | undefined;
  /** True if the step may be safe without these acceptors, and so does not show a quorum. */
  readonly isNeedless?: boolean;
  /** True for a proposal that would be wrong even if the acceptors were a quorum. */
  readonly ignoresReport?: boolean;
}

/** A short quorum with the definite violation that shows it. */
export interface QuorumUse extends ShortQuorum {
  readonly finding: Finding;
}
