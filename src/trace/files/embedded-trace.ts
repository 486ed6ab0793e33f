/**
 * Extracts a trace that is embedded in a log file. Each log line becomes the trace line it
 * contains, or a blank line, so that line numbers stay those of the log file.
 * trace-line-extractor.ts handles single lines. Requires Node.
 */

import { Buffer } from 'node:buffer';
import { peekInput } from '../log-lines/peek.js';
import { TraceError } from '../parse/errors.js';
import { type RawMember, splitObjectAt, decodeJsonString } from '../parse/members.js';
import { TRACE_FORMAT } from '../wire/validate.js';
import { EmbeddedTraceFilter } from './embedded-trace-filter.js';
import { isLoggerField } from './logger-fields.js';
import { StrayLineDetector } from './stray-lines.js';

/**
 * The number of leading bytes examined to distinguish a plain trace from a log file. The reader
 * waits until it has that many, so that the result does not depend on a pipe's chunk sizes.
 */
const SAMPLE_BYTES = 2 ** 16;
/** The search for a header in a log file stops after this many bytes. */
const MAX_BYTES_BEFORE_HEADER = 2 ** 24;
/** The trace format's name inside a message that journalctl wrote as an array of bytes. */
const FORMAT_NAME_AS_BYTES = Buffer.from(TRACE_FORMAT).join();

/**
 * Yields the trace embedded in the input. Input that is a plain trace, or contains no trace, passes
 * through unchanged. Rethrows errors of the input, and throws TraceSyntaxError for lines that are
 * too long or not UTF-8.
 *
 * `onSkippedLines` receives the number of non-trace lines at the end of a log file. With `isLive`,
 * available bytes are processed without waiting for more. `header` is the header of an older
 * rotated file whose trace this file may continue.
 */
export async function* extractEmbeddedTrace(
  input: AsyncIterable<Uint8Array>,
  file: string,
  onSkippedLines: (lines: number) => void,
  isLive = false,
  header?: string,
): AsyncGenerator<Uint8Array> {
  const { head, fullInput } = await peekInput(input, isLive ? 1 : SAMPLE_BYTES);
  const lines = firstLines(
    Buffer.from(head.buffer, head.byteOffset, Math.min(head.length, SAMPLE_BYTES)),
  );
  const inputKind = classifyInput(lines);
  if (header !== undefined && inputKind === 'log') {
    yield* filterLog(new EmbeddedTraceFilter(file, 1, header, false), fullInput, onSkippedLines);
    return;
  }
  if (inputKind === 'other')
    yield* header === undefined
      ? fullInput
      : passUntilStrayLine(
          fullInput,
          (firstLineNumber) => new EmbeddedTraceFilter(file, firstLineNumber, header),
          onSkippedLines,
        );
  if (inputKind === 'trace')
    yield* passUntilStrayLine(
      fullInput,
      (firstLineNumber) => new EmbeddedTraceFilter(file, firstLineNumber, lines[0]),
      onSkippedLines,
    );
  if (inputKind !== 'log') return;
  const { chunks, hasHeader } = await readUntilHeader(fullInput, file);
  if (!hasHeader) {
    yield* chunks;
    yield* fullInput;
    return;
  }
  yield* filterLog(new EmbeddedTraceFilter(file), concatChunks(chunks, fullInput), onSkippedLines);
}

async function* concatChunks(
  chunks: Iterable<Uint8Array>,
  remainingInput: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  yield* chunks;
  yield* remainingInput;
}

async function* filterLog(
  filter: EmbeddedTraceFilter,
  input: AsyncIterable<Uint8Array>,
  onSkippedLines: (lines: number) => void,
): AsyncGenerator<Uint8Array> {
  try {
    for await (const chunk of input) yield filter.push(chunk);
    yield filter.end();
  } catch (error) {
    // Emit the lines extracted before the error, because they still form a valid trace.
    yield filter.flush();
    throw error;
  } finally {
    onSkippedLines(filter.skippedLines);
  }
}

/**
 * Passes a plain trace through until the first line that is not a trace line. From there on, the
 * input is treated as a log file with an embedded trace.
 */
async function* passUntilStrayLine(
  input: AsyncGenerator<Uint8Array>,
  createFilter: (line: number) => EmbeddedTraceFilter,
  onSkippedLines: (lineCount: number) => void,
): AsyncGenerator<Uint8Array> {
  const strayLineDetector = new StrayLineDetector();
  for (let isLastChunk = false; !isLastChunk;) {
    const nextChunk = await input.next();
    isLastChunk = nextChunk.done === true;
    const chunk = strayLineDetector.prependHeldBack(
      nextChunk.done === true ? new Uint8Array(0) : nextChunk.value,
    );
    const strayOffset = strayLineDetector.findStrayLine(chunk, isLastChunk);
    if (strayOffset < 0) {
      yield isLastChunk ? chunk : strayLineDetector.withoutHeldBack(chunk);
      continue;
    }
    if (strayOffset > 0) yield chunk.subarray(0, strayOffset);
    yield* filterLog(
      createFilter(strayLineDetector.lineNumber),
      concatChunks([chunk.subarray(strayOffset)], input),
      onSkippedLines,
    );
    return;
  }
}

const NEWLINE = 0x0a;

/** Returns up to two leading non-blank lines. */
function firstLines(leadingBytes: Buffer): string[] {
  const nonBlankLines: string[] = [];
  for (let start = 0; start < leadingBytes.length && nonBlankLines.length < 2;) {
    const newline = leadingBytes.indexOf(NEWLINE, start);
    const end = newline < 0 ? leadingBytes.length : newline;
    const line = leadingBytes
      .toString('utf8', start, end)
      .replace(/^\ufeff/, '')
      .trim();
    if (line !== '') nonBlankLines.push(line);
    start = end + 1;
  }
  return nonBlankLines;
}

/**
 * Classifies an input by its first two lines. It is a plain trace if it starts with a trace header
 * and neither line has a logging library's fields or colour codes. Other paxcheck documents, and events without a
 * header, are classified as `other`. Anything else is a log file.
 */
function classifyInput(lines: readonly string[]): 'trace' | 'log' | 'other' {
  const [members = [], secondLineMembers = []] = lines.map((line): readonly RawMember[] =>
    line.startsWith('{') ? (splitObjectAt(line, 0)?.members ?? []) : [],
  );
  if (members.some(isLoggerField) || secondLineMembers.some(isLoggerField)) return 'log';
  if (lines[0]?.includes('\x1b') === true) return 'log';
  const format = decodeJsonString(members.find(({ name }) => name === 'format')?.rawValue);
  if (format?.startsWith('pax') === true) return format.startsWith('paxcheck-') ? 'other' : 'trace';
  return ['at', 'kind'].every((field) => members.some(({ name }) => name === field))
    ? 'other'
    : 'log';
}

/**
 * Reads until a line contains a header, and returns the chunks read so that they can be replayed.
 */
async function readUntilHeader(
  input: AsyncGenerator<Uint8Array>,
  file: string,
): Promise<{ readonly chunks: readonly Uint8Array[]; readonly hasHeader: boolean }> {
  const chunks: Uint8Array[] = [];
  const filter = new EmbeddedTraceFilter(file);
  let parsedChunkCount = 0;
  let hasFormatName = false;
  try {
    for (
      let bytesRead = 0, previousTail = Buffer.alloc(0);
      bytesRead < MAX_BYTES_BEFORE_HEADER && !filter.hasHeader;
    ) {
      const nextChunk = await input.next();
      if (nextChunk.done === true) {
        if (hasFormatName) filter.end();
        break;
      }
      chunks.push(nextChunk.value);
      bytesRead += nextChunk.value.length;
      // Most log files contain no trace, so lines are parsed only after the trace format's name has
      // appeared in the input.
      const window = Buffer.concat([previousTail, nextChunk.value]);
      hasFormatName ||= window.includes(TRACE_FORMAT) || window.includes(FORMAT_NAME_AS_BYTES);
      previousTail = Buffer.from(window.subarray(-FORMAT_NAME_AS_BYTES.length));
      while (hasFormatName && parsedChunkCount < chunks.length)
        filter.push(chunks[parsedChunkCount++]!);
    }
  } catch (error) {
    // Ignore unreadable lines here, because they must not cause an error in a log file that
    // contains no trace.
    if (!(error instanceof TraceError)) throw error;
  }
  return { chunks, hasHeader: filter.hasHeader };
}
