/** Finds a module's bug without naming a run, and tests it by replaying a stored schedule. */

import { expect } from 'vitest';
import { withoutSearchForHarm } from '../../../../conformance/subjects/nodes/test-cluster.js';
import type { Schedule } from '../../../schedule/schedule.js';
import { storedSchedule } from '../../../testing/stored-schedule.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { type DriveClusterOptions, driveClusterModule } from '../drive.js';
import { recordedScheduleOf } from '../report/recorded-schedule.js';
import type { ClusterReport } from '../report/report.js';
import { type RunKind, numberRun } from '../simulation/run-id.js';

/** A search among the runs of one kind. */
export interface BugSearch {
  readonly faulty: () => NodeModule;
  readonly kind: RunKind;
  readonly isEven?: boolean;
  readonly maxRuns?: number;
  readonly options?: DriveClusterOptions;
  /** If true, a run's test ends before it would search onwards from a rule violation. */
  readonly skipsHarm?: boolean;
}

export interface PinnedBug extends BugSearch {
  /** The same nodes without the bug. */
  readonly correct: () => NodeModule;
}

const DEFAULT_MAX_RUNS = 500;

/** The runs end the shrinking before the time does, so a busy machine gets the same schedule. */
const SHRINK_BUDGET = { shrinkRuns: 1000, shrinkSeconds: 600 };

/** Performs each run as `--run` does, and yields the reports that have a finding. */
async function* failingReports(search: BugSearch): AsyncGenerator<ClusterReport> {
  const { faulty, kind, isEven = false, maxRuns = DEFAULT_MAX_RUNS, options } = search;
  for (let index = 0; index < maxRuns; index++) {
    const report = await driveClusterModule(faulty(), 'nodes', {
      ...SHRINK_BUDGET,
      ...options,
      ...(search.skipsHarm && withoutSearchForHarm()),
      run: numberRun({ kind, index, isEven }),
    });
    if (report.findings.length > 0) yield report;
  }
}

/** Returns the report of the first run with this verdict, for a test of the search itself. */
export async function searchForVerdict(
  verdict: ClusterReport['verdict'],
  search: BugSearch,
): Promise<ClusterReport> {
  for await (const report of failingReports(search)) if (report.verdict === verdict) return report;
  throw new Error(`No run of the kind ${search.kind} has the verdict ${verdict}`);
}

/** Returns the first failing schedule for which `check` does not throw. */
export async function findSchedule(
  search: BugSearch,
  check: (schedule: Schedule) => Promise<void>,
): Promise<Schedule> {
  let cause: unknown;
  for await (const report of failingReports(search)) {
    const schedule = recordedScheduleOf(report.findings[0]!, report);
    try {
      await check(schedule);
      return schedule;
    } catch (error) {
      cause = error;
    }
  }
  throw new Error(`No run of the kind ${search.kind} fails as the test expects`, { cause });
}

/**
 * Replays the stored schedule with the bug, where its report must pass `check`, and without, where
 * it must conform. Give the test the tag `replays`.
 */
export async function expectPinnedBug(
  name: string,
  bug: PinnedBug,
  check: (report: ClusterReport) => void | Promise<void>,
): Promise<void> {
  const replayOn = (createModule: () => NodeModule, replay: Schedule): Promise<ClusterReport> =>
    driveClusterModule(createModule(), 'nodes', { replay });

  const schedule = await storedSchedule(`modules/${name}`, () =>
    findSchedule(bug, async (found) => {
      await check(await replayOn(bug.faulty, found));
      // The search passes over a schedule that does not fit the correct nodes, but no false alarm.
      expect((await replayOn(bug.correct, found)).verdict).not.toBe('inconclusive');
    }),
  );

  await check(await replayOn(bug.faulty, schedule));
  expect(await replayOn(bug.correct, schedule)).toMatchObject({
    verdict: 'conforms',
    findings: [],
  });
}
