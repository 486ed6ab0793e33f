/** Logs in other words than ours, as a source of traces, by a map. What it takes is loaded only where there are such logs: recognised.ts. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { plural } from '../../base/base.js';
import { namesOf } from '../../map/file-names.js';
import { knownMap, mapNames } from '../../map/known-maps.js';
import type { LogMap } from '../../map/map-file.js';
import { readMap } from '../../map/map-file.js';
import type { LogFile } from '../../map/map.js';
import type { StoredLogs } from '../../map/stored-logs.js';
import { storeLogs } from '../../map/stored-logs.js';
import { readText } from '../../trace/files/encoding.js';
import type { TraceSourceFile } from '../../trace/files/files.js';
import { openLog } from '../../trace/files/files.js';
import { rotatedLogs } from '../../trace/files/rotation.js';
import type { TraceError } from '../../trace/parse/errors.js';
import { traceError } from '../../trace/parse/errors.js';
import { didYouMean } from '../../trace/parse/nearest.js';
import { printable, showText } from '../../trace/parse/show.js';
import { UsageError } from '../terminal/usage-error.js';
import { isFile, timestampOf } from './recognised.js';
import type { Source } from './sources.js';

const MAX_MAP_BYTES = 2 ** 20;

/** A file, or the name of one that comes along. Throws UsageError for neither, and TraceError for a file that is no map. */
export function mapNamed(name: string): LogMap {
  const map = knownMap(name);
  const entry = statSync(name, { throwIfNoEntry: false });
  // A folder may be called "ceph", too.
  if (entry !== undefined && (map === undefined || !entry.isDirectory()))
    return readMap(textOfMap(name), name);
  if (map === undefined)
    throw new UsageError(
      `there is no file ${printable(name)}, and no map of that name`,
      didYouMean(name, mapNames(), `the maps that come along are ${mapNames().join(', ')}`),
    );
  return map;
}

function textOfMap(file: string): string {
  const refuse = (got: string): TraceError =>
    traceError(
      'FILE_NOT_READABLE',
      { file },
      {
        expected: 'a map',
        got: showText(got),
        hint: 'spec/maps.md describes the format; "paxcheck map ceph" shows one that works',
      },
    );
  let text: string;
  try {
    text = readText(file, MAX_MAP_BYTES);
  } catch (error) {
    throw refuse((error as Error).message);
  }
  if (text.trim() === '') throw refuse('an empty file');
  return text;
}

/** Reads the files, and all files in the folders, through the map. */
export async function* mappedSources(
  paths: readonly string[],
  map: LogMap,
): AsyncGenerator<Source> {
  yield* mappedSource(paths.flatMap(filesAt), map);
}

export const filesAt = (path: string): string[] =>
  statSync(path, { throwIfNoEntry: false })?.isDirectory() === true
    ? readdirSync(path)
        .sort()
        .flatMap((name) => filesAt(join(path, name)))
    : [path];

/** Opens the files in reading order: the rotated files of each log together, oldest first. */
export async function* opened(files: readonly string[]): AsyncGenerator<LogFile> {
  const names = namesOf(files);
  for (const log of rotatedLogs(files.map((file, index) => ({ file, name: names[index]! })))) {
    const timed = [];
    for (const { file, name } of log) {
      const needsTimestamp = log.length > 1 && isFile(file);
      timed.push({ file, name, timestamp: needsTimestamp ? await timestampOf(file) : undefined });
    }
    for (const [index, { file, name, followsMissingFile }] of rotatedLogs(timed).flat().entries())
      yield {
        ...(file === '-' ? { file, input: process.stdin } : openLog(file)),
        name,
        isPipe: !isFile(file),
        ...(index > 0 && { follows: followsMissingFile ? 'missing-file' : 'previous-file' }),
      };
  }
}

async function* mappedSource(
  files: readonly string[],
  map: LogMap,
): AsyncGenerator<TraceSourceFile> {
  const logs = await storeLogs(map, opened(files));
  if (logs.events === 0) throw noEvents(files, map, logs);
  for (const { files: own, open } of logs.parts)
    yield { file: nameOf(own), input: open(), again: open, isPipe: true, isKept: true };
}

const nameOf = (files: readonly string[]): string =>
  files.length === 1 ? files[0]! : `${files[0]} and ${plural(files.length - 1, 'more log')}`;

function noEvents(
  files: readonly string[],
  { name, given, source }: LogMap,
  { records, unreadable }: StoredLogs,
): TraceError {
  const advice = [
    ...[...unreadable].map(([reason, count]) => `${plural(count, 'unreadable record')}: ${reason}`),
    (source.requires ?? source.about)?.trim(),
    `"paxcheck map try ${given} ${files[0]}" shows which lines match`,
  ];
  return traceError(
    'EMPTY_FILE',
    { file: nameOf(files) },
    {
      expected: `lines that the map "${name}" knows`,
      got: `none in ${plural(records, 'line')}`,
      hint: advice.filter((sentence) => sentence !== undefined).join(' '),
    },
  );
}
