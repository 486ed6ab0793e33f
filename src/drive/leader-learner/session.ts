/** The results that a leader or learner suite collects before the verdict is computed. */

import type { DriveProfile } from '../adapter/profiles.js';
import type { RoleFindings } from './explore.js';
import type { RoleReport } from './report/report.js';
import type { ScenarioRunner } from './scenario/runner.js';
import type { RoleSubject } from './scenario/subject.js';

export type SituationResult = RoleReport['bounds']['situations'][number];

/** Everything that one run of the leader or learner suite observed. */
export interface RoleSession {
  readonly subject: RoleSubject;
  readonly findings: RoleFindings;
  readonly situationResults: readonly SituationResult[];
  readonly runners: readonly ScenarioRunner[];
  /** The protocol family whose rules were applied, which may differ from the declared one. */
  readonly profile: DriveProfile;
  readonly seed: number;
  /** The maximum number of faults in one search. */
  readonly maxFaults: number;
  /** The highest slot in which the simulated cluster acted. */
  readonly highestSlot: number;
  /** Descriptions of skipped tests, each with its reason. */
  readonly skippedTestNotes: readonly string[];
  /** The maximum number of states explored in each search. */
  readonly maxStates: number;
}
