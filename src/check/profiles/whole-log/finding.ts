/** A finding in a whole-log trace, and the details that a rule supplies with it. */

import type { AcceptorSet } from '../../../../model/quorum.js';
import type { Source } from '../../../../model/rules/whole-log-attributes.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import type { BlindSpot } from '../../evidence/types.js';
import type { Finding } from '../../rules/finding.js';
import type { ShortQuorum } from '../../rules/short-quorum.js';

/**
 * A finding in a whole-log trace. `missingKinds` lists the event kinds that the violated rule needs
 * and that the trace had not yet contained at that point. If none of those kinds ever occurs in the
 * trace, the finding is dropped.
 */
export type WholeLogFinding = Finding & {
  readonly missingKinds: readonly string[];
  /** The entry that lacks a quorum's votes, if that is the violation. */
  readonly unchosenEntry?: number;
  readonly shortQuorum?: ShortQuorum | undefined;
};

/**
 * How far a finding is proven. By default, it is definite only if the trace completely shows the
 * sources that whole-log-attributes.ts lists for its rule.
 */
export interface Proof {
  /** True if the finding follows from logged fields alone, so that no missing event can explain it. */
  readonly isDefinite?: boolean;
  /** Recognizes a later event that makes the finding definite. */
  readonly isConfirmedBy?: ((laterEvent: TraceEvent) => boolean) | undefined;
  /** Replaces the rule's sources. */
  readonly sources?: readonly Source[] | undefined;
  /** Further omissions that would explain this finding. */
  readonly explainedBy?: readonly BlindSpot[];
}

/** The details of a rule violation. */
export type ViolationDetails = Pick<
  WholeLogFinding,
  'expected' | 'got' | 'unchosenEntry' | 'shortQuorum'
> &
  Proof & {
    readonly because?: readonly number[];
    /** The last entry that the finding is about. By default, it is the one that the event names. */
    readonly entry?: number;
    /**
     * For a rule that requires a quorum: the acceptors whose promises or votes count toward that
     * quorum.
     */
    readonly countedAcceptors?: AcceptorSet;
    /** Overrides the rule's severity. */
    readonly severity?: Finding['severity'];
  };
