/**
 * Writes the TLA+ specification (FILE.tla) and TLC configuration (FILE.cfg) that validate a
 * converted trace.
 */
import { basename } from 'node:path';
import { TRACE_CONFIG, formatTraceSpec } from '../convert/trace-spec.js';
import type { Trace } from '../trace/trace.js';
import { saveText } from './terminal/save-text.js';
import { UsageError } from '../base/usage-error.js';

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
