/** The results that a leader or learner suite collects before the verdict is computed. */
import type { Ledger } from './explore.js';
import type { RoleReport } from './report.js';
import type { Runner } from '../scenario/runner.js';
import type { RoleSubject } from '../scenario/subject.js';

export type Played = RoleReport['bounds']['situations'][number] & { readonly observed: number };

/** Everything that one run of the leader or learner suite observed. */
export interface Session {
  readonly subject: RoleSubject;
  readonly record: Ledger;
  readonly played: readonly Played[];
  readonly runners: readonly Runner[];
  /** True if the leader was tested as a register. */
  readonly isRegister: boolean;
  readonly seed: number;
  /** The maximum number of faults in one situation. */
  readonly unusual: number;
  /** Descriptions of skipped tests, each with its reason. */
  readonly leftOut: readonly string[];
  /** The state limit for each situation. */
  readonly maxStates: number;
}
