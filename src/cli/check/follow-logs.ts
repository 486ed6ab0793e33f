/**
 * Implements `paxcheck check --follow` for application log files, whose lines a map translates into
 * trace events. A new line can change how earlier lines are translated, because the node set and
 * unlogged values are inferred from all lines. The files are therefore reread from the start
 * whenever they grow, and an earlier finding may be withdrawn.
 */
import { stat } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { CheckResult } from '../../check/pipeline.js';
import type { LogMap } from '../../map/map-file.js';
import { isInternalError, TraceError } from '../../trace/parse/errors.js';
import { createProgressLine } from '../terminal/progress.js';
import type { FollowOptions, LiveResult } from './follow.js';
import { findingsKeyOf, printLiveResult } from './follow.js';
import { listLogFiles, mappedSources } from '../../inputs/mapped.js';
import { CheckRun } from './run.js';

/** The minimum interval between two polls of the log files for new lines. */
const MIN_POLL_INTERVAL_MS = 200;
/**
 * The pause before the next poll is at least this multiple of the time that the last check took, so
 * that long log files are not reread continuously.
 */
const PAUSE_PER_READ_TIME = 4;

/**
 * Reports violations as the log files grow. When `stopSignal` aborts, checks the files once more
 * and returns those results.
 */
export async function followLogs(
  files: readonly string[],
  map: LogMap,
  options: FollowOptions,
  stopSignal: AbortSignal,
): Promise<LiveResult[]> {
  let [reportedFindings, checkedSizes] = ['', ''];
  for (;;) {
    const isFinalCheck = stopSignal.aborted;
    const startMs = performance.now();
    const sizes = await fileSizesKey(listLogFiles(files));
    if (sizes !== checkedSizes || isFinalCheck) {
      checkedSizes = sizes;
      const results = await checkCurrentContents(files, map, options, isFinalCheck);
      if (isFinalCheck) return results;
      const failingResults = results.filter((result) => findingsKeyOf(result) !== '');
      const currentFindings = JSON.stringify(failingResults.map(findingsKeyOf));
      if (currentFindings !== reportedFindings)
        for (const result of failingResults) printLiveResult(result, options);
      reportedFindings = currentFindings;
    }
    await sleep(
      Math.max(MIN_POLL_INTERVAL_MS, PAUSE_PER_READ_TIME * (performance.now() - startMs)),
      undefined,
      {
        signal: stopSignal,
      },
    ).catch(() => undefined);
  }
}

const fileSizesKey = async (files: readonly string[]): Promise<string> =>
  (
    await Promise.all(files.map(async (file) => (await stat(file).catch(() => null))?.size ?? 0))
  ).join();

/**
 * Checks the current contents of the files. Returns no results if no line has matched an event yet.
 */
async function checkCurrentContents(
  files: readonly string[],
  map: LogMap,
  { json: _, ...options }: FollowOptions,
  isFinalCheck: boolean,
): Promise<LiveResult[]> {
  const results: LiveResult[] = [];
  const reporter = {
    result: (result: CheckResult) => void results.push(result),
    fragments: null,
    error: (error: TraceError) => {
      if (!isInternalError(error)) throw error;
      results.push(error);
    },
    modelRun: () => undefined,
    strictError: () => undefined,
    end: () => '',
  };
  const run = new CheckRun(
    { ...options, format: 'json', quiet: false, verbose: false, colour: false, shard: null },
    createProgressLine(true),
    undefined,
    reporter,
  );
  try {
    await run.check(mappedSources(files, map), 1);
  } catch (error) {
    if (isFinalCheck || !(error instanceof TraceError) || error.code !== 'EMPTY_FILE') throw error;
  }
  return results;
}
