/**
 * Unwraps a log file for parsers that read text instead of lines, because their records may span
 * lines. Requires Node.
 */

import { Buffer } from 'node:buffer';
import type { LogLine } from './log-line.js';
import { logLinesOf, readLogLines } from './log-lines.js';
import { logfmtMessage } from './logfmt.js';
import { peekInput } from './peek.js';

/** The number of leading bytes that decide whether a file needs unwrapping. */
const SAMPLE_BYTES = 2 ** 16;

/**
 * Yields the text that the program wrote, with each line at its original line number. A damaged
 * line is passed to `onDamage` instead. A file that starts with plain lines passes through unchanged.
 */
export async function* unwrapLog(
  input: AsyncIterable<Uint8Array>,
  onDamage: (line: LogLine) => void,
): AsyncGenerator<Uint8Array> {
  const { head, fullInput } = await peekInput(input, SAMPLE_BYTES);
  if (logLinesOf(new TextDecoder().decode(head.subarray(0, SAMPLE_BYTES))).every(isPlain)) {
    yield* fullInput;
    return;
  }
  const joinLines = createLineJoiner(onDamage);
  for await (const lines of readLogLines(fullInput)) yield Buffer.from(joinLines(lines));
}

/** Unwraps the start of a file, omitting damaged lines. */
export function unwrapSample(text: string): string {
  const lines = logLinesOf(text);
  return lines.every(isPlain) ? text : createLineJoiner(() => undefined)(lines);
}

/** A line that was joined from fragments has no `wrappedText`, but it skips line numbers. */
const isPlain = ({ line, text, wrappedText, fields, damage }: LogLine, index: number): boolean =>
  line === index + 1 && (wrappedText ?? fields ?? damage ?? logfmtMessage(text)) === undefined;

function createLineJoiner(
  onDamage: (line: LogLine) => void,
): (lines: readonly LogLine[]) => string {
  let nextLine = 1;
  return (lines) => {
    let output = '';
    for (const logLine of lines) {
      const { line, text, damage, isCut } = logLine;
      if (damage !== undefined) {
        onDamage(logLine);
        continue;
      }
      output += '\n'.repeat(Math.max(0, line - nextLine));
      output += (logfmtMessage(text) ?? text) + (isCut === true ? '' : '\n');
      nextLine = Math.max(line, nextLine) + 1;
    }
    return output;
  };
}
