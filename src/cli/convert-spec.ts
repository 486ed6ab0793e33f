/**
 * Writes the TLA+ specification (FILE.tla) and TLC configuration (FILE.cfg) that validate a
 * converted trace.
 */

import { basename } from 'node:path';
import { UsageError } from '../base/usage-error.js';
import { checkTrace } from '../check/pipeline.js';
import { findSpecRefusal } from '../convert/spec-refusal.js';
import { TRACE_CONFIG, formatTraceSpec } from '../convert/trace-spec.js';
import { toPrintable } from '../trace/parse/show.js';
import { type Trace, positionInTrace } from '../trace/trace.js';
import { withoutImpactSearch } from './check/runs/run.js';
import { saveText } from './terminal/save-text.js';

/**
 * Writes the .tla and .cfg files. `recordsFile` is the path of the converted trace, or undefined if
 * the trace goes to standard output. Throws UsageError.
 */
export function saveTraceSpec(file: string, trace: Trace, recordsFile: string | undefined): void {
  const moduleName = basename(file).replace(/\.tla$/, '');
  // A TLA+ module must have the same name as its file.
  if (!file.endsWith('.tla') || !/^[A-Za-z]\w*$/.test(moduleName))
    throw new UsageError(
      `--spec expects a file name such as TraceSpec.tla, made of letters, digits and _, but got ${file}.`,
      'a TLA+ module must have the same name as its file',
    );
  const recordsName = basename(recordsFile ?? '');
  saveText(
    file,
    formatTraceSpec(
      trace,
      moduleName,
      /^[\w .@+-]+$/.test(recordsName) ? recordsName : 'trace.ndjson',
    ),
  );
  saveText(file.replace(/\.tla$/, '.cfg'), TRACE_CONFIG);
}

/** Returns a warning if the trace conforms, but the module will reject it. */
export function specWarningFor(trace: Trace): string | undefined {
  const refusal = findSpecRefusal(trace);
  if (refusal === undefined) return undefined;
  if (checkTrace(trace, 'log', withoutImpactSearch()).verdict !== 'conforms') return undefined;
  const { event, line } = trace.events[refusal.index]!;
  const position = positionInTrace(trace, line);
  const place = toPrintable(`"${event.kind}" at ${event.at}, ${position.file}:${position.line}`);
  return (
    `paxcheck: The exported events conform, but TLC will deadlock at record ${refusal.index + 1} (${place}). ` +
    `The module knows only textbook Paxos, and expects ${refusal.expected}.\n` +
    '  hint: Use "paxcheck check" for this trace, or extend the module to your design.'
  );
}
