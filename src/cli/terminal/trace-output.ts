/** Marks the traces that commands write, which tells them from a user's. */

import { type OutputKind, markedKind } from '../../base/output.js';
import { isStream } from '../../base/target-file.js';

const TRACE_MARK = /,"x-written-by":"paxcheck \w+"/;
const traceMarkOf = (command: string): string => `,"x-written-by":"paxcheck ${command}"`;

/**
 * Users write traces too, and one command's output is often the input of another. So each command
 * replaces only the traces that it has marked.
 */
export const traceKind = (command: string): OutputKind =>
  markedKind('a trace', command, new RegExp(`^\\{.*${traceMarkOf(command)}`));

/**
 * Gives the header with which `text` begins this command's mark, in place of its input's. Text for
 * a stream, or without a `file`, gets none.
 */
export function markTrace(text: string, command: string, file: string | undefined): string {
  const closingBrace = text.indexOf('}\n');
  const fields = text.slice(0, closingBrace).replace(TRACE_MARK, '');
  const mark = file === undefined || isStream(file) ? '' : traceMarkOf(command);
  return fields + mark + text.slice(closingBrace);
}
