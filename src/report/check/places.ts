/** Resolves the lines of a trace to places in the input files, and names them in sentences. */
import type { CheckResult } from '../../check/pipeline.js';
import type { WaitChain } from '../../check/ordering/linearize.js';
import type { SourcePosition } from '../../trace/parse/errors.js';
import type { Trace } from '../../trace/trace.js';
import { positionInTrace } from '../../trace/trace.js';
import { eventAt } from './event-lookup.js';

const isMapped = ({ header }: Trace): boolean =>
  (header as { readonly 'x-mapped'?: boolean })['x-mapped'] === true;

/** Formats a line as `file:line`. For mapped input, this is the line of the original log file. */
export function formatPlace(trace: Trace, line: number): string {
  if (isMapped(trace)) return eventAt(trace, line)?.loc ?? trace.file;
  const place = positionInTrace(trace, line);
  return `${place.file}:${place.line}`;
}

/** Names a line in a sentence. The file is omitted if the trace has only one. */
export const formatLineReference = (trace: Trace, line: number): string =>
  trace.places === undefined && !isMapped(trace) ? `line ${line}` : formatPlace(trace, line);

/** Returns the file and line that the user should open: for mapped input, in the original log file. */
export function inputPlace(trace: Trace, line: number): Required<SourcePosition> {
  const locMatch = isMapped(trace) ? /^(.+):(\d+)$/s.exec(eventAt(trace, line)?.loc ?? '') : null;
  return locMatch === null
    ? positionInTrace(trace, line)
    : { file: locMatch[1]!, line: Number(locMatch[2]) };
}

/**
 * Returns the location that represents the whole trace: its header, or the first file for mapped
 * input, which has no header.
 */
export function headerPlace({ trace, evidence }: CheckResult): Required<SourcePosition> {
  const file = isMapped(trace) ? evidence?.files[0] : undefined;
  return file === undefined ? positionInTrace(trace, trace.headerLine) : { file, line: 1 };
}

/** Explains why an event cannot be placed in any interleaving of the nodes' traces. */
export function describeWaitChain(wait: WaitChain): string {
  const steps = wait.map(
    ({ how, file, line, kind }, index) =>
      `${index === 0 ? 'it' : 'which'} ${how === 'needed' ? 'needs' : 'comes after'} ${file}:${line} (${kind})`,
  );
  const reason = steps.length === 0 ? '' : `: ${steps.join(', ')}`;
  return `no interleaving of these traces makes this event valid${reason}`;
}
