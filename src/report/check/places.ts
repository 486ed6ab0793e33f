/**
 * Resolves trace lines to their file and line number in the input, and formats those locations for
 * messages.
 */
import type { CheckResult } from '../../check/pipeline.js';
import type { WaitChain } from '../../check/ordering/linearize.js';
import type { SourcePosition } from '../../trace/parse/errors.js';
import type { Trace } from '../../trace/trace.js';
import { positionInTrace } from '../../trace/trace.js';
import { eventAt } from './event-lookup.js';

const isMapped = ({ header }: Trace): boolean =>
  (header as { readonly 'x-mapped'?: boolean })['x-mapped'] === true;

/**
 * Formats a trace line's location as `file:line`. If a map converted the trace from a program's
 * log, the location is in that original log file.
 */
export function formatPlace(trace: Trace, line: number): string {
  if (isMapped(trace)) return eventAt(trace, line)?.loc ?? trace.file;
  const position = positionInTrace(trace, line);
  return `${position.file}:${position.line}`;
}

/**
 * Formats a reference to a trace line for use in a sentence, as "line 7" for a single trace file
 * and as `file:line` otherwise.
 */
export const formatLineReference = (trace: Trace, line: number): string =>
  trace.places === undefined && !isMapped(trace) ? `line ${line}` : formatPlace(trace, line);

/**
 * Returns the file and line number that the user should open to see a trace line. If a map
 * converted the trace from a program's log, the location is in that original log file.
 */
export function inputPlace(trace: Trace, line: number): Required<SourcePosition> {
  const locMatch = isMapped(trace) ? /^(.+):(\d+)$/s.exec(eventAt(trace, line)?.loc ?? '') : null;
  return locMatch === null
    ? positionInTrace(trace, line)
    : { file: locMatch[1]!, line: Number(locMatch[2]) };
}

/**
 * Returns the location at which to report a problem with the whole trace, which is normally the
 * header line. A trace converted from program logs has no header line, so line 1 of its first file
 * is used.
 */
export function headerPlace({ trace, evidence }: CheckResult): Required<SourcePosition> {
  const file = isMapped(trace) ? evidence?.files[0] : undefined;
  return file === undefined ? positionInTrace(trace, trace.headerLine) : { file, line: 1 };
}

/** Explains why an event cannot be placed in any interleaving of the nodes' traces. */
export function describeWaitChain(waitChain: WaitChain): string {
  const steps = waitChain.map(
    ({ how, file, line, kind }, index) =>
      `${index === 0 ? 'it' : 'which'} ${how === 'needed' ? 'needs' : 'comes after'} ${file}:${line} (${kind})`,
  );
  const reason = steps.length === 0 ? '' : `: ${steps.join(', ')}`;
  return `no interleaving of these traces makes this event valid${reason}`;
}
