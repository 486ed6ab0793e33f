/**
 * Extracts a trace event or header from a line of an ordinary log file. The trace's JSON may follow
 * a text prefix, share an object with the logger's fields, be nested in a logger field, or be
 * escaped inside a string. It may also be printed as a Python literal or as `name=value` pairs.
 */

import { unescapeGoString } from '../log-lines/logfmt.js';
import { readLiteralAt, splitPairs } from '../log-lines/text-fields.js';
import { splitObjectAt, stringEnd, decodeJsonString } from '../parse/members.js';
import type { LogRecord, TraceDialect } from './dialect.js';
import { PaxosDialect } from './paxos-dialect.js';

/**
 * The maximum nesting depth at which an event is searched for. For example, an event may be inside
 * a message that is inside a log collector's record.
 */
const MAX_DEPTH = 6;
/**
 * The parser gives up on a line after this many opening braces that do not start a valid object.
 * The limit bounds the cost, because each attempt can scan the whole line.
 */
const MAX_FAILED_BRACES = 8;

/**
 * A run of zero bytes, which indicates data that a disk lost. A single zero byte is not enough,
 * because it may be a string terminator.
 */
const ZEROED_BYTES = '\0'.repeat(4);

/** Matches the end of an object whose start is missing. */
const OBJECT_TAIL = /^[^{]*["\]\d]\}$/;
/** Matches text that cannot be the end of a JSON object, because it has a word but no quotes. */
const UNQUOTED_WORDS = /^(?=[^"]*$).*[a-z]{2}/i;

export class TraceLineExtractor {
  /**
   * The number of braces that the program's other output has left open since the last trace line,
   * as a dump of several lines does.
   */
  openBraces = 0;

  constructor(private readonly dialect: TraceDialect = new PaxosDialect()) {}

  /**
   * Returns the trace line in a log line, or null if there is none. A damaged trace line is
   * returned unchanged so that the reader rejects it.
   */
  extract(line: string, isTerminated = true): string | null {
    const traceLines =
      line.includes(ZEROED_BYTES) || this.isEventTail(line)
        ? [line]
        : this.findInText(line, 0, isTerminated);
    if (traceLines.length > 0) this.noteTraceLine();
    else if (this.openBraces > 0 || line.includes('{'))
      this.openBraces = Math.max(0, this.openBraces + countOf('{', line) - countOf('}', line));
    // If one log line holds several events, join them into one invalid line, so that the trace
    // reader reports an error. Keep a lone carriage return as the separator if the log line has
    // one, so that the error can mention that character.
    return traceLines.length === 0
      ? null
      : withoutCopies(traceLines)
          .join(/\r[^\r]/.test(line) ? '\r' : ' ')
          .replace(/\n/g, ' ');
  }

  /** Notes a trace line that the caller has read by itself. */
  noteTraceLine(): void {
    this.openBraces = 0;
  }

  /** Returns true if the line may be the end of an event whose start was lost. */
  private isEventTail(line: string): boolean {
    return this.openBraces === 0 && OBJECT_TAIL.test(line) && !UNQUOTED_WORDS.test(line);
  }

  private findInText(text: string, depth: number, isTerminated = true): string[] {
    const { dialect } = this;
    if (text.startsWith('{') || !dialect.pairName.test(text)) return this.findInBraces(text, depth);
    const pairs = { members: splitPairs(text), json: undefined, isWholeLine: false };
    // Nothing but the newline shows that the last value is whole.
    const close = (json: string): string => (isTerminated ? json : json.slice(0, -1));
    return this.findInRecord(pairs, () => this.findInBraces(text, depth), close);
  }

  private findInBraces(text: string, depth: number): string[] {
    const traceLines: string[] = [];
    const failedBraces: number[] = [];
    let textOutsideObjects = '';
    let offset = 0;
    for (
      let start = text.indexOf('{');
      start >= 0 && failedBraces.length < MAX_FAILED_BRACES;
      start = text.indexOf('{', offset)
    ) {
      const found = this.findAtBrace(text, start, depth);
      textOutsideObjects += text.slice(offset, found === null ? start + 1 : start);
      offset = found?.end ?? start + 1;
      if (found === null) failedBraces.push(start);
      else for (const traceLine of found.traceLines) traceLines.push(traceLine);
    }
    return this.dialect.fragment.test(textOutsideObjects + text.slice(offset))
      ? [text.slice(failedBraces[0] ?? 0)]
      : traceLines;
  }

  /** Returns null if no complete object starts at this brace. */
  private findAtBrace(
    text: string,
    start: number,
    depth: number,
  ): { traceLines: string[]; end: number } | null {
    // An object with escaped quotes stands inside a string, such as logfmt's `msg`.
    if (text[start + 1] === '\\') {
      const quote = openingQuoteBefore(text, start);
      const end = quote < 0 ? -1 : stringEnd(text, quote);
      return end > start
        ? { traceLines: this.findInValue(text.slice(quote, end), depth), end }
        : null;
    }
    // Python prints a dictionary with single quotes, and escapes the JSON text in a string again.
    const isInPythonString = text.startsWith("='", start - 2);
    if (isInPythonString || text[start + 1] === "'") {
      const literal = readLiteralAt(text, isInPythonString ? start - 1 : start);
      if (literal === null || (!isInPythonString && splitObjectAt(literal.json, 0) === null))
        return null;
      return { traceLines: this.findInValue(literal.json, depth), end: literal.end };
    }
    const object = splitObjectAt(text, start);
    if (object === null) return null;
    const { members, end } = object;
    const json = text.slice(start, end);
    const isWholeLine = depth === 0 && json.length === text.trim().length;
    return { traceLines: this.findInObject({ members, json, isWholeLine }, depth), end };
  }

  private findInObject(record: LogRecord, depth: number): string[] {
    const { members } = record;
    // Ignore paxcheck's other JSON documents, because any trace inside them is only quoted.
    if (
      members.some(({ name, rawValue }) => name === 'format' && rawValue.startsWith('"paxcheck-'))
    )
      return [];
    return this.findInRecord(record, () =>
      members.flatMap(({ rawValue }) => this.findInValue(rawValue, depth)),
    );
  }

  private findInRecord(
    record: LogRecord,
    findInside: () => string[],
    close = (json: string) => json,
  ): string[] {
    const traceLine = this.dialect.read(record);
    if (traceLine !== undefined) return [close(traceLine)];
    const innerLines = findInside();
    const doubtfulLine = innerLines.length === 0 ? this.dialect.readDoubtful(record) : undefined;
    return doubtfulLine === undefined ? innerLines : [close(doubtfulLine)];
  }

  private findInValue(json: string, depth: number): string[] {
    if (depth === MAX_DEPTH || !/[{=]/.test(json)) return [];
    const text = json.startsWith('"')
      ? (decodeJsonString(json) ?? unescapeGoString(json.slice(1, -1)))
      : json;
    return this.findInText(text, depth + 1);
  }
}

/** A logger may write an event both as a field and, with other spacing, in its message. */
function withoutCopies(traceLines: readonly string[]): readonly string[] {
  if (traceLines.length === 1) return traceLines;
  const compact = (json: string): string => json.replace(/("[^"\\]*(?:\\.[^"\\]*)*"?)|\s/g, '$1');
  return [...new Map(traceLines.map((json) => [compact(json), json])).values()];
}

/** Returns the offset of the last unescaped quote before `end`, or -1 if there is none. */
function openingQuoteBefore(text: string, end: number): number {
  let offset = text.lastIndexOf('"', end);
  while (offset > 0 && text[offset - 1] === '\\') offset = text.lastIndexOf('"', offset - 1);
  return offset;
}

const countOf = (character: string, text: string): number => text.split(character).length - 1;
