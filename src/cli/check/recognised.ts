/** Decides from a file's content how to read it: as a trace, as a client history, or through a built-in map. */
import { statSync } from 'node:fs';
import { isHistory } from '../../map/history/steps.js';
import type { LogMap } from '../../map/map-file.js';
import { begun } from '../../trace/files/beginning.js';
import { openLog, openTrace } from '../../trace/files/files.js';
import { textAt, TRACES } from '../../trace/files/folder.js';
import type { Timestamp } from '../../trace/files/rotation.js';
import { firstTimestamp } from '../../trace/files/rotation.js';
import { TraceError } from '../../trace/parse/errors.js';
import { EVENT_FIELDS } from '../../trace/wire/fields.js';
import { FORMAT } from '../../trace/wire/validate.js';

/** How much of a log is searched for a map that fits. Its first election may come late. */
const LOOKED_AT_BYTES = 2 ** 20;
/** Enough for a header and the lines before it. */
const LINE_BYTES = 2 ** 16;

export type Format =
  | { readonly as: 'trace' | 'history' | 'unknown' }
  | { readonly as: 'mapped'; readonly map: LogMap }
  | { readonly as: 'unreadable'; readonly reason: string };

export const isFile = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isFile() === true;

/** `path` must be a regular file. `tracesOnly`: do not try histories and maps. */
export async function formatOf(path: string, tracesOnly = false): Promise<Format> {
  try {
    if (beginsWithHeader(path)) return { as: 'trace' };
    const beginning = await beginningOf(openTrace(path).input, LOOKED_AT_BYTES);
    const text = new TextDecoder().decode(beginning);
    if (TRACES.begins(text.trimStart().slice(0, LINE_BYTES))) return { as: 'trace' };
    if (tracesOnly) return { as: 'unknown' };
    if (isHistory(text)) return { as: 'history' };
    const map = await (await import('../../map/known-maps.js')).mapFor(path, beginning);
    return map === undefined ? { as: 'unknown' } : { as: 'mapped', map };
  } catch (error) {
    // Lines are only rejected after a header has been found.
    if (error instanceof TraceError && error.location.line !== undefined) return { as: 'trace' };
    return { as: 'unreadable', reason: (error as Error).message };
  }
}

/** The common case, which needs no stream. A folder may hold many thousands of traces. */
const beginsWithHeader = (path: string): boolean => TRACES.begins(textAt(path, 4096));

async function beginningOf(input: AsyncIterable<Uint8Array>, bytes: number): Promise<Uint8Array> {
  const chunks = input[Symbol.asyncIterator]();
  try {
    const { beginning } = await begun({ [Symbol.asyncIterator]: () => chunks }, bytes);
    return beginning.subarray(0, bytes);
  } finally {
    await chunks.return?.(undefined);
  }
}

/** The built-in map that fits some of the files; undefined if none does, or if different ones do. */
export async function mapOf(files: readonly string[]): Promise<LogMap | undefined> {
  const formats = await Promise.all(files.filter(isFile).map((file) => formatOf(file)));
  const maps = formats.flatMap((format) => (format.as === 'mapped' ? [format.map] : []));
  const isOne = maps.every(({ name }) => name === maps[0]!.name);
  return isOne && !formats.some(({ as }) => as === 'history') ? maps[0] : undefined;
}

export async function timestampOf(file: string): Promise<Timestamp | undefined> {
  try {
    const beginning = await beginningOf(openLog(file).input, LINE_BYTES);
    return firstTimestamp(new TextDecoder().decode(beginning));
  } catch (error) {
    if (!(error instanceof TraceError)) throw error;
    return undefined;
  }
}

/** A JSON member at any level of quoting, as when a logger puts an event into a string. */
const member = (name: string, value: string): RegExp =>
  new RegExp(String.raw`"${name}\\*"\s*:\s*\\*"${value}`);
const KIND = member('kind', String.raw`(?:${[...EVENT_FIELDS.keys()].join('|')})\\*"`);
const AT = member('at', '');
const HEADER = member('format', String.raw`${FORMAT}\\*"`);
/** Verdicts, test vectors and machine files quote events without being logs. */
const OWN_DOCUMENT = /^\s*\{\s*"format"\s*:\s*"(?:paxcheck|paxos(?!-trace"))-/;

/** Whether a header or an event of the trace format occurs anywhere in the file. */
export async function hasTraceEvents(file: string): Promise<boolean> {
  let isFirst = true;
  for await (const window of windowsOf(file)) {
    const text = window.toString('latin1');
    if (isFirst && OWN_DOCUMENT.test(text)) return false;
    if (HEADER.test(text) || (KIND.test(text) && AT.test(text))) return true;
    isFirst = false;
  }
  return false;
}

/** The first of these maps that finds an event anywhere in the file, beyond where `formatOf` looks. */
export async function mapWithEvents(
  file: string,
  maps: readonly LogMap[],
): Promise<LogMap | undefined> {
  if (maps.length === 0) return undefined;
  const { eventsIn } = await import('../../map/known-maps.js');
  for await (const window of windowsOf(file))
    for (const map of maps) if ((await eventsIn(map, file, window)) > 0) return map;
  return undefined;
}

/** The text of a file in overlapping pieces, up to the first error. */
async function* windowsOf(file: string): AsyncGenerator<Buffer> {
  let overlap = Buffer.alloc(0);
  try {
    for await (const chunk of openLog(file).input) {
      const window = Buffer.concat([overlap, chunk]);
      yield window;
      overlap = window.subarray(-LINE_BYTES);
    }
  } catch (error) {
    if (!(error instanceof TraceError)) throw error;
  }
}
