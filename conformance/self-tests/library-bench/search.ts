/** Searches one release with one seed, and attributes the failures to known bugs. */

import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { AcceptorReport, ClusterReport } from '../../../src/drive/drive.js';
import { ToolError } from '../../../src/tools/bench/peers/tools.js';
import type { Stopwatch } from '../../../src/tools/bench/stopwatch.js';
import { type Bug, bugsToLookFor, shows } from './bugs.js';
import { type Failure, failuresOf } from './failure.js';
import { type ReleaseName, releaseOf } from './releases.js';

export const MAX_SEARCH_SECONDS = 3600;
const POLL_MS = 1000;

export interface Setup {
  readonly cli: string;
  readonly stopwatch: Stopwatch;
  /** Receives the reports and schedules. */
  readonly folder: string;
  readonly clusterOptions: readonly string[];
}

export interface AttributedFailure extends Failure {
  /** Only the bugs of which this is the faulty or the fixed release are considered. */
  readonly bug?: Bug | undefined;
  /** The result of the same schedule on the fixed release. */
  readonly replay?: EffectOfFix;
  /** Only the failures of a cluster have one. */
  readonly scheduleFile?: string | undefined;
}

type EffectOfFix = 'fixed' | 'still fails' | 'inconclusive';

export interface Replay {
  readonly verdict: string;
  readonly failures: readonly Failure[];
  /** Why the schedule does not fit the release. */
  readonly mismatch?: string | undefined;
}

export interface Search {
  readonly release: ReleaseName;
  readonly seed: number;
  readonly verdict: string;
  readonly runs: number | undefined;
  /** Of paxcheck and the adapter, with shrinking. Unknown without GNU time. */
  readonly cpuSeconds: number | undefined;
  readonly failures: readonly AttributedFailure[];
}

async function drive(
  { cli, stopwatch }: Setup,
  name: ReleaseName,
  options: readonly string[],
  reportFile: string,
): Promise<{ report: ClusterReport | AcceptorReport; cpuSeconds: number | undefined }> {
  const { role, command, driveOptions = [] } = releaseOf(name);
  const { output, stderrTail, cpuSeconds } = await stopwatch.run({
    command: process.execPath,
    // On a busy machine, a slow answer must not count as a failure.
    args: [
      cli,
      'drive',
      '--json',
      `--role=${role}`,
      '--timeout=20',
      ...driveOptions,
      ...options,
      '--',
      ...command,
    ],
  });
  writeFileSync(reportFile, output);
  const report = JSON.parse(output || '{}') as
    | ClusterReport
    | AcceptorReport
    | { role?: undefined };
  if (report.role === undefined)
    throw new ToolError(`${name} gave no report: ${output}${stderrTail}`);
  return { report, cpuSeconds };
}

export async function replayOn(
  setup: Setup,
  release: ReleaseName,
  scheduleFile: string,
  reportFile: string,
): Promise<Replay> {
  const options = ['--keep-going', `--replay=${scheduleFile}`];
  const { report } = await drive(setup, release, options, reportFile);
  const mismatch = report.role === 'cluster' ? report.replay?.mismatch : undefined;
  return { verdict: report.verdict, failures: await failuresOf(report), mismatch };
}

export function effectOfFix(bug: Bug, { verdict, failures, mismatch }: Replay): EffectOfFix {
  if (failures.some((failure) => shows(failure, bug))) return 'still fails';
  // A schedule that no longer fits, or that ends at another bug, confirms nothing.
  const passes = mismatch === undefined && ['conforms', 'deviates'].includes(verdict);
  return passes ? 'fixed' : 'inconclusive';
}

async function attribute(
  setup: Setup,
  release: ReleaseName,
  failure: Failure,
  scheduleStem: string,
): Promise<AttributedFailure> {
  const bug = bugsToLookFor(release).find((known) => shows(failure, known));
  if (releaseOf(release).role === 'acceptor') return { ...failure, bug };
  const scheduleFile = `${scheduleStem}.json`;
  if (bug?.fixed === undefined || bug.fixed === release) return { ...failure, bug, scheduleFile };
  const replay = await replayOn(setup, bug.fixed, scheduleFile, `${scheduleStem}.fixed.json`);
  return { ...failure, bug, scheduleFile, replay: effectOfFix(bug, replay) };
}

/** After a stall, `drive` searches on for something worse. Interrupted, it reports what it has. */
function interruptOnceSaved(stopwatch: Stopwatch, schedule: string): NodeJS.Timeout {
  rmSync(schedule, { force: true });
  let wasSaved = false;
  const timer = setInterval(() => {
    if (wasSaved) {
      clearInterval(timer);
      stopwatch.stop('SIGINT');
    }
    // One more interval lets a search that is ending anyway print its report.
    wasSaved = existsSync(schedule);
  }, POLL_MS);
  return timer;
}

export async function searchRelease(
  setup: Setup,
  release: ReleaseName,
  seed: number,
): Promise<Search> {
  const stem = join(setup.folder, `${release}.seed${seed}`);
  const options = [`--seed=${seed}`];
  const schedule = `${stem}.schedule.json`;
  const { role, undoneFix } = releaseOf(release);
  if (role === 'cluster')
    options.push(
      undoneFix ? '--shrink-runs=0' : '--keep-going',
      `--save=${schedule}`,
      ...setup.clusterOptions,
    );
  const timer = undoneFix && interruptOnceSaved(setup.stopwatch, schedule);
  const { report, cpuSeconds } = await drive(
    setup,
    release,
    options,
    `${stem}.report.json`,
  ).finally(() => clearInterval(timer));

  const failures: AttributedFailure[] = [];
  for (const [index, failure] of (await failuresOf(report)).entries()) {
    const suffix = index === 0 ? '' : `-${index + 1}`;
    failures.push(await attribute(setup, release, failure, `${stem}.schedule${suffix}`));
  }
  const runs = report.role === 'cluster' ? report.reached.simulatedRuns : undefined;
  return { release, seed, verdict: report.verdict, runs, cpuSeconds, failures };
}
