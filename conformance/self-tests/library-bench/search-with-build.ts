/** Lets `npm run compare` search a release with any build of paxcheck. */
import { resolve } from 'node:path';
import { withStopwatch } from '../../../src/tools/bench/script.js';
import { installWithFixes } from './install.js';
import type { ReleaseName } from './releases.js';
import { scoresOf } from './score.js';
import type { Search } from './search.js';
import { MAX_SEARCH_SECONDS, searchRelease } from './search.js';

export interface LibraryOutcome extends Pick<Search, 'verdict' | 'runs' | 'cpuSeconds'> {
  /** By the title of each bug of the release: null if missed, 0 if found without a simulated run. */
  readonly runsToFind: Readonly<Record<string, number | null>>;
}

/**
 * Installs the release, and searches it with `cli`, a build's dist/src/cli/main.js. The release is
 * `skipped`, with the reason, if it cannot be installed. Throws ToolError if there is no report.
 */
export async function searchWithBuild(
  cli: string,
  release: ReleaseName,
  seed: number,
  driveOptions: readonly string[] = [],
): Promise<LibraryOutcome | { readonly skipped: string }> {
  const skipped = installWithFixes(release);
  if (skipped !== undefined) return { skipped };
  // With several threads, the runs until a failure would depend on the machine.
  const clusterOptions = ['--threads=1', '--shrink-runs=0', ...driveOptions];
  const search = await withStopwatch(MAX_SEARCH_SECONDS, (stopwatch, { newFolder }) =>
    searchRelease(
      { cli: resolve(cli), stopwatch, folder: newFolder(), clusterOptions },
      release,
      seed,
    ),
  );
  const runsToFind = Object.fromEntries(
    scoresOf([search]).map(({ bug, detections: [first] }) => [
      bug.title,
      first === undefined ? null : (first.foundAfterRuns ?? 0),
    ]),
  );
  return { verdict: search.verdict, runs: search.runs, cpuSeconds: search.cpuSeconds, runsToFind };
}
