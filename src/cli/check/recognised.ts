/** What was named, as sources of traces: which files are traces, which histories, and which logs a map fits that comes along. */
import { statSync } from 'node:fs';
import { isHistory } from '../../map/history/steps.js';
import type { LogMap } from '../../map/map-file.js';
import { begun } from '../../trace/files/beginning.js';
import { openTrace } from '../../trace/files/files.js';
import { TRACES } from '../../trace/files/folder.js';
import { logsAt } from './log-folders.js';
import type { Source } from './sources.js';
import { sourcesAt } from './sources.js';

/** Of a log, to find the map that fits. Its first election may come late. */
const LOOKED_AT_BYTES = 2 ** 20;
/** Of a header, and of what was passed over before it. */
const LINE_BYTES = 2 ** 16;

/** The map that comes along and fits some of these, the others of which may still say little; undefined if none fits, or different ones do. */
export async function mapOf(files: readonly string[]): Promise<LogMap | undefined> {
  const readings = (await Promise.all(files.map(readingOf))).filter(
    (reading) => reading !== undefined,
  );
  const [first] = readings;
  return first === undefined ||
    readings.some(
      (reading) => reading === HISTORY || first === HISTORY || reading.name !== first.name,
    )
    ? undefined
    : (first as LogMap);
}

/** What clients of a register did and were told: each file by itself. */
const HISTORY = 'history';
type Reading = LogMap | typeof HISTORY;

/** Traces as they are, histories, and logs that a known map fits by that map, all of them together: `taken` is told of these. */
export async function* recognisedSources(
  paths: readonly string[],
  taken: (how: string, files: readonly string[]) => void,
): AsyncGenerator<Source> {
  const logs = new Map<string, { readonly reading: Reading; readonly files: string[] }>();
  for (const path of (
    await Promise.all(
      paths.map((each) => logsAt(each, async (file) => (await readingOf(file)) !== undefined)),
    )
  ).flat()) {
    const reading = await readingOf(path);
    if (reading === undefined) {
      yield* sourcesAt([path]);
      continue;
    }
    const name = reading === HISTORY ? '' : reading.name;
    if (logs.has(name)) logs.get(name)!.files.push(path);
    else logs.set(name, { reading, files: [path] });
  }
  for (const { reading, files } of logs.values()) {
    taken(
      reading === HISTORY
        ? 'as what clients of a register did and were told'
        : `by the map "${reading.name}"`,
      files,
    );
    if (reading === HISTORY) yield* files.map((file) => ({ kind: 'history' as const, file }));
    else yield* (await import('./mapped.js')).mappedSource(files, reading, console.error);
  }
}

async function readingOf(path: string): Promise<Reading | undefined> {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) return undefined;
  try {
    const { beginning, whole } = await begun(openTrace(path).input, LOOKED_AT_BYTES);
    await whole.return(undefined);
    if (TRACES.begins(new TextDecoder().decode(beginning.slice(0, LINE_BYTES)).trimStart()))
      return undefined;
    const looked = beginning.slice(0, LOOKED_AT_BYTES);
    return isHistory(new TextDecoder().decode(looked))
      ? HISTORY
      : await (await import('../../map/known-maps.js')).mapFor(path, looked);
  } catch {
    // Whoever reads it as a trace says what is wrong with it.
    return undefined;
  }
}
