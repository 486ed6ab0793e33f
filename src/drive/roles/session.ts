/** What a suite of leaders or learners gathers before it is judged as a whole. */
import type { Ledger } from './explore.js';
import type { RoleReport } from './report.js';
import type { Runner } from '../scenario/runner.js';
import type { RoleSubject } from '../scenario/subject.js';

export type Played = RoleReport['bounds']['situations'][number] & { readonly observed: number };

/** All that a suite has seen. */
export interface Session {
  readonly subject: RoleSubject;
  readonly record: Ledger;
  readonly played: readonly Played[];
  readonly runners: readonly Runner[];
  /** It was driven as the leader of a register. */
  readonly isRegister: boolean;
  readonly seed: number;
  /** How many unusual things may happen in a situation. */
  readonly unusual: number;
  /** What was left out, and why. */
  readonly leftOut: readonly string[];
  /** The limit of a situation. */
  readonly maxStates: number;
}
