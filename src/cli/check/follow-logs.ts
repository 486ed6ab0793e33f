/**
 * `paxcheck check --follow` of logs that a map reads. Which nodes there are, and values that a line does not tell, are taken from all lines:
 * so all of them are read again when there are more, and what was told before may be taken back.
 */
import { stat } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { CheckResult } from '../../check/pipeline.js';
import type { LogMap } from '../../map/map-file.js';
import { TraceError } from '../../trace/parse/errors.js';
import { progress } from '../terminal/progress.js';
import type { FollowOptions } from './follow.js';
import { tell } from './follow.js';
import { mappedSources } from './mapped.js';
import { CheckRun } from './run.js';

/** Looks again after so many milliseconds, or after so many times what the last reading took: a long log is not read all the time. */
const PAUSE = 200;
const REST = 4;

/** Until the signal comes; the verdicts on what there is by then. */
export async function followLogs(
  files: readonly string[],
  map: LogMap,
  options: FollowOptions,
  stop: AbortSignal,
): Promise<CheckResult[]> {
  let [known, read] = ['', ''];
  for (;;) {
    const isLast = stop.aborted;
    const begun = performance.now();
    const size = await sizeOf(files);
    if (size !== read || isLast) {
      read = size;
      const results = await readingOf(files, map, options, isLast);
      if (isLast) return results;
      const wrong = results.filter(({ findings }) => findings.length > 0);
      const now = JSON.stringify(
        wrong.map(({ findings }) => findings.map(({ rule, line }) => [rule, line])),
      );
      if (now !== known) for (const result of wrong) tell(result, options);
      known = now;
    }
    await sleep(Math.max(PAUSE, REST * (performance.now() - begun)), undefined, {
      signal: stop,
    }).catch(() => undefined);
  }
}

const sizeOf = async (files: readonly string[]): Promise<string> =>
  (
    await Promise.all(files.map(async (file) => (await stat(file).catch(() => null))?.size ?? 0))
  ).join();

/** What there is to say of all that is there; nothing if no line is an event yet. */
async function readingOf(
  files: readonly string[],
  map: LogMap,
  { json: _, ...options }: FollowOptions,
  isLast: boolean,
): Promise<CheckResult[]> {
  const results: CheckResult[] = [];
  const fail = (error: unknown): never => {
    throw error;
  };
  const reporter = {
    result: (result: CheckResult) => void results.push(result),
    pieces: null,
    error: fail,
    refused: () => undefined,
    end: () => '',
  };
  const run = new CheckRun(
    { ...options, format: 'json', quiet: false, verbose: false, colour: false, shard: null },
    progress(true),
    undefined,
    reporter,
  );
  try {
    await run.check(mappedSources(files, map), 1);
  } catch (error) {
    if (isLast || !(error instanceof TraceError) || error.code !== 'EMPTY_FILE') throw error;
  }
  return results;
}
