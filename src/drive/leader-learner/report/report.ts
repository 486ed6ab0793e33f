/**
 * The result of the leader or learner suite as stable JSON: format `paxcheck-drive`, version 1
 * (spec/driver-protocol.md).
 */

import type { TraceEvent, TraceHeader } from '../../../trace/wire/wire.js';
import type { SingleRoleReport } from '../../common-report.js';
import type { RoleName } from '../scenario/subject.js';

export interface RoleCase {
  readonly rule: string;
  /** For Multi-Paxos: the slot in which the rule is violated. */
  readonly slot?: number;
  /** The inputs that the implementation received, in order. */
  readonly inputs: readonly string[];
  /**
   * All steps of the scenario, including those of the simulated cluster and the implementation's
   * answers.
   */
  readonly steps: readonly string[];
  readonly conjunct: string;
  readonly formula: string;
  readonly numbers: string;
  readonly expected: string;
  readonly got: string;
  /**
   * The scenario as a paxos-trace, one entry per line. `paxcheck check` reports the same violation
   * for it, unless the violating vote looks like a stored entry.
   */
  readonly trace: readonly [TraceHeader, ...TraceEvent[]];
}

export interface RoleReport extends SingleRoleReport<RoleName, RoleCase> {
  /** Set if the leader changes a decided value as a register does, but declares no profile. */
  readonly changes?: true;
  readonly bounds: {
    readonly situations: readonly {
      readonly name: string;
      readonly acceptors: number;
      readonly reached: boolean;
      readonly length: number;
      readonly sequences: number;
      readonly states: number;
      readonly complete: boolean;
    }[];
    /**
     * The number of input sequences that were run on a new instance. The separate field `observed`
     * counts the distinct sequences whose answer is known.
     */
    readonly sequences: number;
    readonly observed: number;
    readonly restarts: 'crash' | 'kill' | 'none';
    readonly seed: number;
  };
}
