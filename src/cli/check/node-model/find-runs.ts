/** Finds the files of model traces, and groups them into runs. */

import { statSync } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { uniqueFiles, unreadFiles } from '../../../inputs/unique-files.js';
import type { SkippedFile } from '../../../report/formats/inputs.js';
import { openTraces } from '../../../trace/files/files.js';
import type { InputFileKind } from '../../../trace/files/folder.js';
import { groupRotatedLogs } from '../../../trace/files/rotation.js';
import { traceError } from '../../../trace/parse/errors.js';
import { toPrintable } from '../../../trace/parse/show.js';
import type { ModelVocabulary } from './dialect.js';
import { findModelFiles } from './find-files.js';
import { ModelTraceFile, nodeNamedBy } from './trace-file.js';

/** One file, or the files that log rotation made of it, oldest first. */
export interface ModelLog {
  readonly files: [ModelTraceFile, ...ModelTraceFile[]];
  /** Left empty for the only log, which need not be read for grouping. */
  readonly nodes: Set<string>;
}

export type RecordedRun = readonly ModelLog[];

/** Opens a file as it is, without looking for a trace of a built-in profile. */
const MODEL_TRACE_FILES: InputFileKind = {
  description: 'a trace of a model',
  matchesStart: () => true,
};

async function joinRotatedFiles(files: readonly ModelTraceFile[]): Promise<ModelLog[]> {
  const logs: ModelLog[] = [];
  for (const rotation of groupRotatedLogs(files.map((trace) => ({ file: trace.file, trace })))) {
    let older: ModelTraceFile | undefined;
    for (const { file, trace, followsMissingFile } of rotation) {
      await trace.readStart(older?.header);
      if (older === undefined || older.header?.id !== trace.header?.id)
        logs.push({ files: [trace], nodes: new Set() });
      else if (!followsMissingFile) logs.at(-1)!.files.push(trace);
      else
        throw traceError(
          'INDEX_GAP',
          { file },
          {
            expected: `the rotated file that follows ${toPrintable(older.file)}`,
            got: 'a later one',
            hint: 'add the missing file, or check only the files before it',
          },
        );
      older = trace;
    }
  }
  return logs;
}

/** A log whose every line was skipped may hold a node's events in a form that is not recognized. */
function refuseUnknownFormat({ files }: ModelLog): void {
  const unread = files.find(({ skippedLineCount }) => skippedLineCount > 0);
  if (unread === undefined || files.some(({ hasTraceLines }) => hasTraceLines)) return;
  throw traceError(
    'UNKNOWN_FORMAT',
    { file: unread.file },
    {
      expected: 'at least one event or header',
      got: 'only other lines',
      hint: 'log events as in docs/guides/model-traces.md, or leave out this file',
    },
  );
}

/** Logs are one run if they share no node. Otherwise they are divided by folder, and then by file. */
function divideIntoRuns(logs: readonly ModelLog[], depth = 0): RecordedRun[] {
  const nodes = logs.flatMap((log) => [...log.nodes]);
  const sharedNode = nodes.find((node, index) => nodes.indexOf(node) < index);
  if (sharedNode === undefined) return [logs];
  const byFolder = Map.groupBy(logs, ({ files }) =>
    dirname(resolve(files[0].file)).split(sep).at(depth),
  );
  if (byFolder.size > 1 || !byFolder.has(undefined))
    return [...byFolder.values()].flatMap((group) => divideIntoRuns(group, depth + 1));
  // Checking the parts of a run separately would take their messages on trust.
  const mayBeParts = logs.some(
    (a) => a.nodes.size > 0 && logs.some((b) => b.nodes.size > 0 && areDisjoint(a, b)),
  );
  if (!mayBeParts) return logs.map((log) => [log]);
  const [first, second] = logs
    .filter((log) => log.nodes.has(sharedNode))
    .map(({ files }) => files[0].file);
  throw traceError(
    'DUPLICATE_NODE',
    { file: second! },
    {
      expected: `one file with the events of ${toPrintable(sharedNode)}`,
      got: `this file and ${toPrintable(first!)}`,
      hint: 'give each run its own folder, or its own "id" in the headers',
    },
  );
}

const areDisjoint = (a: ModelLog, b: ModelLog): boolean =>
  [...a.nodes].every((node) => !b.nodes.has(node));

/** Throws TraceError if a file cannot be assigned to a run, because any run might then lack a node. */
export async function findRuns(
  paths: readonly string[],
  vocabulary: ModelVocabulary,
): Promise<{ runs: RecordedRun[]; skipped: SkippedFile[] }> {
  const { nodeNames } = vocabulary;
  const listings = [];
  for (const path of paths) listings.push(await findModelFiles(path, vocabulary));
  const files: ModelTraceFile[] = [];
  for (const file of uniqueFiles(listings.map((listing) => listing.files)))
    for await (const source of openTraces(file, { fileKind: MODEL_TRACE_FILES }))
      files.push(await ModelTraceFile.open(source, vocabulary));
  const skipped = unreadFiles(
    listings.flatMap((listing) => listing.skipped),
    files,
  );
  const logs = await joinRotatedFiles(files);
  logs.forEach(refuseUnknownFormat);
  if (logs.length > 1)
    for (const log of logs)
      for (const file of log.files) for (const node of await file.listNodes()) log.nodes.add(node);

  const nodePathOf = (file: string): string =>
    join(dirname(file), nodeNamedBy(file, nodeNames) ?? '');
  const readPaths = new Set(files.map(({ file }) => nodePathOf(file)));
  const isOnlyFileOfNode = (file: string): boolean =>
    nodeNamedBy(file, nodeNames) !== undefined &&
    !readPaths.has(nodePathOf(file)) &&
    !readPaths.has(dirname(file)) &&
    statSync(file, { throwIfNoEntry: false })?.size !== 0;
  return {
    runs: [...Map.groupBy(logs, (log) => log.files[0].header?.id).values()].flatMap((group) =>
      divideIntoRuns(group),
    ),
    skipped: skipped.map((entry) => ({
      ...entry,
      hasEvents: entry.hasEvents || isOnlyFileOfNode(entry.file),
    })),
  };
}
