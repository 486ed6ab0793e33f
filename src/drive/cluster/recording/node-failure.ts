/** Interprets the error of a node that throws, fails an assertion or exits during a run. */

import type { DriverError } from '../../adapter/error.js';

/** The id of the finding, in the place of a rule's id. */
export const ASSERTION = 'assertion';

/** Returns the command that the adapter failed on, unless it gave a well-formed answer. */
export const failedCommandOf = ({
  command = '{}',
}: DriverError): { readonly command?: string; readonly node?: string } =>
  JSON.parse(command) as object;

const NODE_INPUTS: readonly unknown[] = ['init', 'propose', 'deliver', 'fire', 'operate'];

/** Returns true if the node gave up on an input. Any other error is a mistake in the adapter. */
export const isAssertion = (error: DriverError): boolean =>
  ((error.code === 'ADAPTER_ERROR' && error.isFromLayer !== true) ||
    error.code === 'ADAPTER_EXITED') &&
  error.isHostLimit !== true &&
  NODE_INPUTS.includes(failedCommandOf(error).command);

/** Returns what the node said about its failure, which is usually a stack trace. */
export const failureOutputOf = (error: DriverError): readonly string[] =>
  error.reported?.trimEnd().split(/\r?\n/) ?? error.stderr;

/** The line in which a runtime states why it gives up. Stack frames are indented, or calls. */
const PANIC_LINE = /^(?!\s|\S+\(.*\)$).*(panic|assert|error|exception|fatal)/i;

/** Returns the line in which the node itself says why it failed, if it does. */
function statedReasonOf(error: DriverError): string | undefined {
  const lines = failureOutputOf(error);
  const index = lines.map((line) => PANIC_LINE.test(line)).lastIndexOf(true);
  const line = lines[index];
  if (line === undefined) return error.reported?.split('\n')[0];
  // Rust ends the line after the location.
  return line.endsWith(':') ? `${line} ${lines[index + 1] ?? ''}`.trimEnd() : line;
}

/** Returns the one line that best says why the node failed. */
export const assertionMessageOf = (error: DriverError): string =>
  statedReasonOf(error) ?? error.message.split('\n')[0]!;

/** A call in a stack trace: Python's `File "NAME", line 7`, or else `NAME:7`. */
const FRAME = /([^\s/\\("]+\.[a-z]+)(?:", line |:)(\d+)/;
const LIBRARY_FRAME =
  /\/lib\/python|-packages\/|node_modules|node:|\bjava\.\w+\/|\/pkg\/mod\/|\/src\/(runtime|sync|testing)\/|\/rustc\//;

/** Returns the innermost line of a stack trace that does not seem to be a library's. */
export function findFailingLine(output: readonly string[]): string | undefined {
  const frames = output.filter(
    (line) => /^\s/.test(line) && FRAME.test(line) && !LIBRARY_FRAME.test(line),
  );
  // Only Python lists the innermost call last.
  const innermost = frames.findLast((line) => line.includes('File "')) ?? frames[0];
  return innermost && FRAME.exec(innermost)!.slice(1).join(':');
}

/** Every exception or exit has the id `assertion`, but few come from one. */
export const describeFailing = (message: string): string =>
  /assert/i.test(message) ? 'fails an assertion' : 'stops with an error';

/** A source location, which is captured, or a value that changes when actions are removed. */
const VARYING_TEXT = /(\.[a-z]+:\d+)|"[^"]*"|'[^']*'|\[.*\]|\{.*\}|-?\b\w*\d\w*|\b[u-z]\b/g;

export const withoutValues = (message: string): string => message.replace(VARYING_TEXT, '$1');

/** Identifies a failure, so that one assertion is not taken for another. */
export function signatureOf(error: DriverError): string {
  const reason = isAssertion(error) ? statedReasonOf(error) : error.reported;
  return reason === undefined
    ? `${error.code} ${failedCommandOf(error).command ?? ''} ${error.exitStatus ?? ''}`
    : withoutValues(reason);
}
