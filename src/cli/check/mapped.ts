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
import type { TraceError } from '../../trace/parse/errors.js';
import { traceError } from '../../trace/parse/errors.js';
import { didYouMean } from '../../trace/parse/nearest.js';
import { printable, showText } from '../../trace/parse/show.js';
import { UsageError } from '../terminal/usage-error.js';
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

/** All that was named, read by this map. `note`: given what there is to know of how it was read. */
export async function* mappedSources(
  paths: readonly string[],
  map: LogMap,
  note = console.error,
): AsyncGenerator<Source> {
  yield* mappedSource(paths.flatMap(filesAt), map, note);
}

export const filesAt = (path: string): string[] =>
  statSync(path, { throwIfNoEntry: false })?.isDirectory() === true
    ? readdirSync(path)
        .sort()
        .flatMap((name) => filesAt(join(path, name)))
    : [path];

export async function* opened(files: readonly string[]): AsyncGenerator<LogFile> {
  const names = namesOf(files);
  for (const [index, file] of files.entries())
    yield {
      ...(file === '-' ? { file, input: process.stdin } : openLog(file)),
      name: names[index]!,
      isPipe: statSync(file, { throwIfNoEntry: false })?.isFile() !== true,
    };
}

export async function* mappedSource(
  files: readonly string[],
  map: LogMap,
  note: (line: string) => void,
): AsyncGenerator<TraceSourceFile> {
  const logs = await storeLogs(map, opened(files));
  if (logs.events === 0) {
    const hint = `"paxcheck map try ${map.given} ${files[0]}" shows which lines fit, and what is missing; ${map.source.about?.trim() ?? ''}`;
    throw traceError(
      'EMPTY_FILE',
      { file: nameOf(files) },
      {
        expected: `lines that the map "${map.name}" knows`,
        got: `none in ${plural(logs.records, 'line')}`,
        hint,
      },
    );
  }
  for (const line of notesOn(logs, map, files.length)) note(printable(line));
  for (const { files: own, open } of logs.parts)
    yield { file: nameOf(own), input: open(), again: open, isPipe: true, isKept: true };
}

const nameOf = (files: readonly string[]): string =>
  files.length === 1 ? files[0]! : `${files[0]} and ${plural(files.length - 1, 'more log')}`;

/** What was read, so that nobody takes a verdict for more than it is. */
function notesOn(
  { nodes, events, records, missing }: StoredLogs,
  { name, source }: LogMap,
  files: number,
): string[] {
  const cluster = source.header.nodes ?? [...nodes].sort();
  return [
    `paxcheck: map "${name}": ${plural(events, 'event')} from ${plural(records, 'line')} of ${plural(files, 'log')}; the nodes are taken to be ${cluster.join(', ')}`,
    ...(cluster.length === 1
      ? [
          '  a single node is its own majority: if there are others, give their logs, too, or name all under "nodes" in the "header" of the map',
        ]
      : []),
    ...[...missing].map(
      ([capture, lines]) =>
        `  ${plural(lines, 'line')} could not be told for lack of {${capture}}: the log begins later, or no pattern captures it`,
    ),
    ...(source.blind ?? []).map((what) => `  not seen: ${what}`),
  ];
}
