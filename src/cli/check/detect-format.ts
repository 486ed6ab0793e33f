/** Decides from a file's content how to read it: as a trace, as a client history, or through a built-in map. */
import { statSync } from 'node:fs';
import { isJepsenHistory } from '../../map/history/steps.js';
import type { LogMap } from '../../map/map-file.js';
import { peekInput } from '../../trace/files/peek.js';
import { openLogFile, openTrace } from '../../trace/files/files.js';
import { peekText, TRACE_FILES } from '../../trace/files/folder.js';
import type { Timestamp } from '../../trace/files/rotation.js';
import { firstTimestamp } from '../../trace/files/rotation.js';
import { TraceError } from '../../trace/parse/errors.js';
import { EVENT_FIELDS } from '../../trace/wire/fields.js';
import { TRACE_FORMAT } from '../../trace/wire/validate.js';

/**
 * How much of a log file is searched for a matching map. The first leader election may come late in
 * the file.
 */
const DETECTION_BYTES = 2 ** 20;
/** Enough bytes for a trace header and the lines before it. */
const HEADER_SEARCH_BYTES = 2 ** 16;

export type InputFileFormat =
  | { readonly as: 'trace' | 'history' | 'unknown' }
  | { readonly as: 'mapped'; readonly map: LogMap }
  | { readonly as: 'unreadable'; readonly reason: string };

export const isFile = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isFile() === true;

/** Detects the format of a regular file. With `tracesOnly`, histories and maps are not tried. */
export async function detectFormat(path: string, tracesOnly = false): Promise<InputFileFormat> {
  try {
    if (beginsWithHeader(path)) return { as: 'trace' };
    const beginning = await readPrefix(openTrace(path).input, DETECTION_BYTES);
    const text = new TextDecoder().decode(beginning);
    if (TRACE_FILES.matchesStart(text.trimStart().slice(0, HEADER_SEARCH_BYTES)))
      return { as: 'trace' };
    if (tracesOnly) return { as: 'unknown' };
    if (isJepsenHistory(text)) return { as: 'history' };
    const map = await (await import('../../map/built-in-maps.js')).detectMap(path, beginning);
    return map === undefined ? { as: 'unknown' } : { as: 'mapped', map };
  } catch (error) {
    // An error with a line number means that a trace header was found.
    if (error instanceof TraceError && error.location.line !== undefined) return { as: 'trace' };
    return { as: 'unreadable', reason: (error as Error).message };
  }
}

/**
 * A fast path for plain traces that avoids opening a stream, because a folder may hold many
 * thousands of them.
 */
const beginsWithHeader = (path: string): boolean => TRACE_FILES.matchesStart(peekText(path, 4096));

async function readPrefix(input: AsyncIterable<Uint8Array>, bytes: number): Promise<Uint8Array> {
  const chunks = input[Symbol.asyncIterator]();
  try {
    const { head } = await peekInput({ [Symbol.asyncIterator]: () => chunks }, bytes);
    return head.subarray(0, bytes);
  } finally {
    await chunks.return?.(undefined);
  }
}

/**
 * Returns the built-in map that matches some of the files, or undefined if none does or different
 * ones do.
 */
export async function detectMap(files: readonly string[]): Promise<LogMap | undefined> {
  const formats = await Promise.all(files.filter(isFile).map((file) => detectFormat(file)));
  const maps = formats.flatMap((format) => (format.as === 'mapped' ? [format.map] : []));
  const isSameMap = maps.every(({ name }) => name === maps[0]!.name);
  return isSameMap && !formats.some(({ as }) => as === 'history') ? maps[0] : undefined;
}

export async function timestampOf(file: string): Promise<Timestamp | undefined> {
  try {
    const beginning = await readPrefix(openLogFile(file).input, HEADER_SEARCH_BYTES);
    return firstTimestamp(new TextDecoder().decode(beginning));
  } catch (error) {
    if (!(error instanceof TraceError)) throw error;
    return undefined;
  }
}

/**
 * Builds a pattern for a JSON member at any level of escaping, as when a logger embeds an event in
 * a string.
 */
const jsonMemberPattern = (name: string, value: string): RegExp =>
  new RegExp(String.raw`"${name}\\*"\s*:\s*\\*"${value}`);
const KIND_PATTERN = jsonMemberPattern(
  'kind',
  String.raw`(?:${[...EVENT_FIELDS.keys()].join('|')})\\*"`,
);
const NODE_FIELD_PATTERN = jsonMemberPattern('at', '');
const HEADER_PATTERN = jsonMemberPattern('format', String.raw`${TRACE_FORMAT}\\*"`);
/**
 * Matches paxcheck's own verdicts, test vectors and machine files, which quote events but are not
 * logs.
 */
const PAXCHECK_DOCUMENT_PATTERN = /^\s*\{\s*"format"\s*:\s*"(?:paxcheck|paxos(?!-trace"))-/;

/** Returns true if a trace header or event occurs anywhere in the file. */
export async function hasTraceEvents(file: string): Promise<boolean> {
  let isFirst = true;
  for await (const window of overlappingWindows(file)) {
    const text = window.toString('latin1');
    if (isFirst && PAXCHECK_DOCUMENT_PATTERN.test(text)) return false;
    if (HEADER_PATTERN.test(text) || (KIND_PATTERN.test(text) && NODE_FIELD_PATTERN.test(text)))
      return true;
    isFirst = false;
  }
  return false;
}

/**
 * Returns the first map that finds an event anywhere in the file, including beyond the part used
 * for format detection.
 */
export async function mapWithEvents(
  file: string,
  maps: readonly LogMap[],
): Promise<LogMap | undefined> {
  if (maps.length === 0) return undefined;
  const { countMappedEvents } = await import('../../map/built-in-maps.js');
  for await (const window of overlappingWindows(file))
    for (const map of maps) if ((await countMappedEvents(map, file, window)) > 0) return map;
  return undefined;
}

/** Yields the file's contents in overlapping windows, stopping at the first read error. */
async function* overlappingWindows(file: string): AsyncGenerator<Buffer> {
  let overlap = Buffer.alloc(0);
  try {
    for await (const chunk of openLogFile(file).input) {
      const window = Buffer.concat([overlap, chunk]);
      yield window;
      overlap = window.subarray(-HEADER_SEARCH_BYTES);
    }
  } catch (error) {
    if (!(error instanceof TraceError)) throw error;
  }
}
