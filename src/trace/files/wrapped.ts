/**
 * Traces within logs: each line of a log becomes the line of the trace that it has in it, or a blank one, so that line numbers
 * are those of the log. Which line is which, own-line.ts says. Needs Node.
 */
import { Buffer } from 'node:buffer';
import { TraceError } from '../parse/errors.js';
import type { Member } from '../parse/members.js';
import { membersAt, textOf } from '../parse/members.js';
import { FORMAT } from '../wire/validate.js';
import { begun } from './beginning.js';
import { LogLines } from './log-lines.js';
import { isOfLogger } from './own-line.js';
import { TraceLines } from './stray.js';

/** So much tells a trace from a log. It is waited for, so that a pipe is read alike however it is written. */
const LOOKED_AT_BYTES = 2 ** 16;
/** A header is looked for in so much of a log. */
const MOST_BEFORE_HEADER = 2 ** 24;

/** The input itself if it is a trace, or has none in it. `passedOver` is told, at the end of a log, how many of its lines were none of the trace. `isLive`: more may come at any time, and what is there is not kept waiting. `header`: that of an older file whose trace this one may continue. Throws what the input throws, and TraceSyntaxError for lines that are too long or no UTF-8. */
export async function* unwrapped(
  input: AsyncIterable<Uint8Array>,
  file: string,
  passedOver: (lines: number) => void,
  isLive = false,
  header?: string,
): AsyncGenerator<Uint8Array> {
  const { beginning, whole } = await begun(input, isLive ? 1 : LOOKED_AT_BYTES);
  const lines = firstLines(
    Buffer.from(
      beginning.buffer,
      beginning.byteOffset,
      Math.min(beginning.length, LOOKED_AT_BYTES),
    ),
  );
  const what = kindOf(lines);
  if (header !== undefined && what === 'log') {
    yield* within(new LogLines(file, 1, header, false), whole, passedOver);
    return;
  }
  if (what === 'other')
    yield* header === undefined
      ? whole
      : untilLog(whole, (first) => new LogLines(file, first, header), passedOver);
  if (what === 'trace')
    yield* untilLog(whole, (first) => new LogLines(file, first, lines[0]), passedOver);
  if (what !== 'log') return;
  const { chunks, hasHeader } = await upToHeader(whole, file);
  if (!hasHeader) {
    yield* chunks;
    yield* whole;
    return;
  }
  yield* within(new LogLines(file), joined(chunks, whole), passedOver);
}

async function* joined(
  chunks: Iterable<Uint8Array>,
  rest: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  yield* chunks;
  yield* rest;
}

async function* within(
  log: LogLines,
  input: AsyncIterable<Uint8Array>,
  passedOver: (lines: number) => void,
): AsyncGenerator<Uint8Array> {
  try {
    for await (const chunk of input) yield log.push(chunk);
    yield log.end();
  } catch (error) {
    // What came before the mistake is still a trace.
    yield log.take();
    throw error;
  } finally {
    passedOver(log.passedOver);
  }
}

/** A trace as it is, up to the first line that is not one of a trace: from there on it is a log. */
async function* untilLog(
  input: AsyncGenerator<Uint8Array>,
  logFrom: (line: number) => LogLines,
  passedOver: (lines: number) => void,
): AsyncGenerator<Uint8Array> {
  const lines = new TraceLines();
  for (let isLast = false; !isLast;) {
    const next = await input.next();
    isLast = next.done === true;
    const chunk = lines.add(next.done === true ? new Uint8Array(0) : next.value);
    const stray = lines.strayIn(chunk, isLast);
    if (stray < 0) {
      yield isLast ? chunk : lines.whole(chunk);
      continue;
    }
    if (stray > 0) yield chunk.subarray(0, stray);
    yield* within(logFrom(lines.number), joined([chunk.subarray(stray)], input), passedOver);
    return;
  }
}

const NEWLINE = 0x0a;

/** Two that are not blank, if there are. */
function firstLines(beginning: Buffer): string[] {
  const found: string[] = [];
  for (let start = 0; start < beginning.length && found.length < 2;) {
    const newline = beginning.indexOf(NEWLINE, start);
    const end = newline < 0 ? beginning.length : newline;
    const line = beginning
      .toString('utf8', start, end)
      .replace(/^\ufeff/, '')
      .trim();
    if (line !== '') found.push(line);
    start = end + 1;
  }
  return found;
}

/** A trace has no logger's fields in its header, nor in the line after it. Other documents of ours, and events without a header, are for their readers to judge. */
function kindOf(lines: readonly string[]): 'trace' | 'log' | 'other' {
  const [members = [], next = []] = lines.map((line): readonly Member[] =>
    line.startsWith('{') ? (membersAt(line, 0)?.members ?? []) : [],
  );
  if (members.some(isOfLogger) || next.some(isOfLogger)) return 'log';
  const format = textOf(members.find(({ name }) => name === 'format')?.raw);
  if (format?.startsWith('pax') === true) return format.startsWith('paxcheck-') ? 'other' : 'trace';
  return ['at', 'kind'].every((field) => members.some(({ name }) => name === field))
    ? 'other'
    : 'log';
}

/** Reads until there is a header in a line; what was read is given back. */
async function upToHeader(
  input: AsyncGenerator<Uint8Array>,
  file: string,
): Promise<{ readonly chunks: readonly Uint8Array[]; readonly hasHeader: boolean }> {
  const chunks: Uint8Array[] = [];
  const log = new LogLines(file);
  let tried = 0;
  let isNamed = false;
  try {
    for (let bytes = 0, last = Buffer.alloc(0); bytes < MOST_BEFORE_HEADER && !log.hasHeader;) {
      const next = await input.next();
      if (next.done === true) {
        if (isNamed) log.end();
        break;
      }
      chunks.push(next.value);
      bytes += next.value.length;
      // Most logs have none: they are not taken apart for it.
      isNamed ||= Buffer.concat([last, next.value]).includes(FORMAT);
      last = Buffer.from(next.value.subarray(-FORMAT.length));
      while (isNamed && tried < chunks.length) log.push(chunks[tried++]!);
    }
  } catch (error) {
    // Lines that cannot be read are no reason to refuse a log without a trace.
    if (!(error instanceof TraceError)) throw error;
  }
  return { chunks, hasHeader: log.hasHeader };
}
