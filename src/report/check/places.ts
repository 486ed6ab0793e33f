/**
 * Resolves trace lines to their file and line number in the input, and formats those locations for
 * messages.
 */

import { plural } from '../../base/base.js';
import type { WaitChain } from '../../check/ordering/linearize.js';
import type { CheckResult } from '../../check/pipeline.js';
import type { SourcePosition } from '../../trace/parse/errors.js';
import { type Trace, positionInTrace } from '../../trace/trace.js';
import { eventAt } from './event-lookup.js';

export const isMapped = ({ header }: Trace): boolean =>
  (header as { readonly 'x-mapped'?: boolean })['x-mapped'] === true;

export const formatStep = (step: number): string => (step === 0 ? 'the start' : `step ${step}`);

const isPlainFile = (trace: Trace): boolean =>
  trace.places === undefined && trace.steps === undefined && !isMapped(trace);

/**
 * Formats a trace line's location as `file:line`. If a map converted the trace from a program's
 * log, the location is in that original log file.
 */
export function formatPlace(trace: Trace, line: number): string {
  if (trace.steps !== undefined) return formatStep(trace.steps[line - 1] ?? 0);
  if (isMapped(trace)) return eventAt(trace, line)?.loc ?? trace.file;
  const position = positionInTrace(trace, line);
  return `${position.file}:${position.line}`;
}

/**
 * Formats a reference to a trace line for use in a sentence, as "line 7" for a single trace file
 * and as `file:line` otherwise.
 */
export const formatLineReference = (trace: Trace, line: number): string =>
  isPlainFile(trace) ? `line ${line}` : formatPlace(trace, line);

/** Returns the length of the folder prefix that all paths share, including its last separator. */
function commonFolderLength([first = '', ...others]: readonly string[]): number {
  let folder = first.replace(/[^/\\]*$/, '');
  while (!others.every((path) => path.startsWith(folder)))
    folder = folder.replace(/[^/\\]*[/\\]$/, '');
  return folder.length;
}

/** The prefix that all locations of a trace share: their folder, or their file and its colon. */
const sharedPrefixByTrace = new WeakMap<Trace, string>();

function findSharedPrefix(trace: Trace): string {
  const files = [
    ...new Set(trace.events.map(({ line }) => formatPlace(trace, line).replace(/\d+$/, ''))),
  ];
  return files.length === 1 && files[0]!.endsWith(':') ? files[0]! : commonFolder(files);
}

/** Like `formatLineReference`, but without the folder or file that all events of the trace share. */
export function formatShortPlace(trace: Trace, line: number, linePrefix = 'line '): string {
  if (isPlainFile(trace)) return `${linePrefix}${line}`;
  const place = formatPlace(trace, line);
  if (trace.steps !== undefined || eventAt(trace, line) === undefined) return place;
  if (!sharedPrefixByTrace.has(trace)) sharedPrefixByTrace.set(trace, findSharedPrefix(trace));
  const prefix = sharedPrefixByTrace.get(trace)!;
  return `${prefix.endsWith(':') ? linePrefix : ''}${place.slice(prefix.length)}`;
}

export const inputFilesOf = ({ trace, evidence }: CheckResult): readonly string[] =>
  evidence?.files ?? [trace.file];

/** Returns the folder that contains all the files, or an empty string for the current folder. */
export const commonFolder = (files: readonly string[]): string =>
  files[0]?.slice(0, commonFolderLength(files)) ?? '';

/** Names a trace by its `id`, or else by its file. */
export function formatTraceName(result: CheckResult): string {
  const { id } = result.trace.header;
  if (id !== undefined) return id;
  const { file, line } = headerPlace(result);
  const otherFileCount = inputFilesOf(result).length - 1;
  const place = line === 1 ? file : `${file}:${line}`;
  return otherFileCount > 0 ? `${place} and ${plural(otherFileCount, 'more file')}` : place;
}

/**
 * Returns the file and line number that the user should open to see a trace line. If a map
 * converted the trace from a program's log, the location is in that original log file.
 */
export function inputPlace(trace: Trace, line: number): Required<SourcePosition> {
  return placeInLogFile(trace, eventAt(trace, line)?.loc) ?? positionInTrace(trace, line);
}

function placeInLogFile(trace: Trace, loc = ''): Required<SourcePosition> | undefined {
  const match = isMapped(trace) ? /^(.+):(\d+)$/s.exec(loc) : null;
  return match === null ? undefined : { file: match[1]!, line: Number(match[2]) };
}

/** Gives each event of a chain the place that the user should open, like `inputPlace`. */
export const locateWaitChain = (trace: Trace, waitChain: WaitChain): WaitChain =>
  waitChain.map(({ loc, ...step }) => ({ ...step, ...placeInLogFile(trace, loc) }));

/**
 * Returns the location at which to report a problem with the whole trace, which is normally the
 * header line. A trace converted from program logs has no header line, so line 1 of its first file
 * is used.
 */
export function headerPlace({ trace, evidence }: CheckResult): Required<SourcePosition> {
  const file = isMapped(trace) ? evidence?.files[0] : undefined;
  return file === undefined ? positionInTrace(trace, trace.headerLine) : { file, line: 1 };
}

/**
 * Explains why an event cannot be placed in any interleaving of the nodes' traces. If unlogged
 * events could make the event valid (`isUnresolved`), the text speaks only of the logged events.
 */
export function describeWaitChain(
  trace: Trace,
  waitChain: WaitChain,
  isUnresolved = false,
): string {
  const steps = locateWaitChain(trace, waitChain).map(
    ({ how, file, line, kind }, index) =>
      `${index === 0 ? 'it' : 'which'} ${how === 'needed' ? 'needs' : 'comes after'} ${file}:${line} (${kind})`,
  );
  const reason = steps.length === 0 ? '' : `: ${steps.join(', ')}`;
  return isUnresolved
    ? `the logged events alone do not justify this event, in any order${reason}`
    : `no interleaving of these traces makes this event valid${reason}`;
}
