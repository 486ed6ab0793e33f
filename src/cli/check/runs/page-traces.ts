/** Prepares runs for the teaching page, and enforces the page's limits before a server starts. */

import { count } from '../../../base/base.js';
import { UsageError } from '../../../base/usage-error.js';
import type { Trace } from '../../../trace/trace.js';
import { tracesOnOriginalLines } from '../../../trace/write.js';
import { MAX_PAGE_EVENTS } from '../../../web/playback/limits.js';
import { printError } from '../../terminal/print.js';
import type { EmbeddedTrace } from '../../terminal/web-server.js';
import type { Run } from './run.js';

/** The size limit for all traces together, which are embedded in the page. */
export const MAX_PAGE_BYTES = 64 * 2 ** 20;

const TOO_LARGE_HINT =
  'select one run with --id or --line, or minimize it with "paxcheck shrink" and open the result';

/**
 * Returns the files to embed in the page. A run that the page cannot show is reported on standard
 * error and left out. Throws UsageError if no run remains, or if the runs are too large together.
 */
export function toPageTraces(runs: readonly Run[]): EmbeddedTrace[] {
  const obstacles = runs.map(findObstacle);
  const shownRuns = runs.filter((_, index) => obstacles[index] === undefined);
  if (shownRuns.length === 0 && runs.length > 0) throw obstacles[0]!;
  for (const obstacle of obstacles) if (obstacle) printError(`paxcheck: ${obstacle.message}`);

  const tracesByFile = new Map<string, Trace[]>();
  for (const trace of withDistinctIds(shownRuns)) {
    if (!tracesByFile.has(trace.file)) tracesByFile.set(trace.file, []);
    tracesByFile.get(trace.file)!.push(trace);
  }
  let byteCount = 0;
  return [...tracesByFile].map(([name, traces]) => {
    const lines: string[] = [];
    for (const line of tracesOnOriginalLines(traces)) {
      byteCount += Buffer.byteLength(line);
      if (byteCount > MAX_PAGE_BYTES)
        throw new UsageError(
          `The page cannot show more than ${MAX_PAGE_BYTES / 2 ** 20} MiB of traces.`,
          TOO_LARGE_HINT,
        );
      lines.push(line);
    }
    const isStrict = runs[0]!.trust === 'strict';
    return { name, bytes: Buffer.from(lines.join('')), ...(isStrict && { strict: true }) };
  });
}

function findObstacle({ traces, name }: Run): UsageError | undefined {
  if (traces.every(({ events }) => events.length <= MAX_PAGE_EVENTS)) return undefined;
  return new UsageError(
    `The page cannot show ${name}, because it has more than ${count(MAX_PAGE_EVENTS)} events.`,
    TOO_LARGE_HINT,
  );
}

/**
 * Returns the traces of all runs, with a new id for each run whose id is already in use. The page
 * would otherwise combine such runs, or reject them as parts of a rotated log file.
 */
function withDistinctIds(runs: readonly Run[]): Trace[] {
  const usedIds = new Set<string | undefined>();
  return runs.flatMap(({ header, traces }, index) => {
    const isTaken = usedIds.has(header.id);
    usedIds.add(header.id);
    if (!isTaken) return traces;
    const id = `${header.id ?? 'run'} #${index + 1}`;
    return traces.map((trace) => ({ ...trace, header: { ...trace.header, id } }));
  });
}
