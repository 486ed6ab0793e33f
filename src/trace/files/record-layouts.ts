/**
 * Extracts the event from a log line that has the layout of an earlier line (line-layouts.ts). A
 * layout fixes everything by which the extractor and the unwrapper decide, so the event stands in
 * the same place. record-layouts.test.ts compares the results with theirs. All text is byte text.
 */

import {
  type Layout,
  linePattern,
  NO_MATCH,
  objectPattern,
  SCALAR_PATTERN,
  STRING_PATTERN,
  valuePattern,
} from '../line-layouts.js';
import { findDropNotice } from '../log-lines/dropped-records.js';
import { type RawMember, decodeJsonString, splitObjectAt, stringEnd } from '../parse/members.js';
import { fieldNameOf } from '../wire/field-names.js';
import { isUnknownKind } from '../wire/kinds.js';
import { isLoggerField } from './logger-fields.js';

/** What to do with one capturing group. */
interface Group {
  /** The output before the group's own. */
  readonly before: string;
  /** Returns the group's output, or null if the line needs the extractor. */
  readonly convert: ((text: string) => string | null) | null;
}

export interface RecordLayout extends Layout {
  readonly groups: readonly Group[];
  readonly end: string;
}

/** Returns the trace line, '' for an unrelated line, or null if the line needs the extractor. */
export function applyLayout({ groups, end }: RecordLayout, match: RegExpExecArray): string | null {
  let output = '';
  for (let index = 0; index < groups.length; index++) {
    const { before, convert } = groups[index]!;
    const text = convert === null ? match[index + 1]! : convert(match[index + 1]!);
    if (text === null) return null;
    output += before + text;
  }
  return output === '' && findDropNotice(match[0]) !== undefined ? null : output + end;
}

function applyToText(layout: RecordLayout, text: string): string | null {
  const line = `${text}\n`;
  layout.pattern.lastIndex = 0;
  const match = layout.pattern.exec(line);
  return match?.[0].length === line.length ? applyLayout(layout, match) : null;
}

/** Returns the layout of a log line from which the extractor took `traceLine`, if it has one. */
export function recordLayoutOf(text: string, traceLine: string): RecordLayout | null {
  if (text.length > MAX_EXAMPLE_BYTES) return null;
  const builder = new LayoutBuilder(traceLine);
  const layout = {
    pattern: linePattern(builder.line(text)),
    groups: builder.groups,
    end: builder.end,
  };
  return applyToText(layout, text) === traceLine ? layout : null;
}

const MAX_EXAMPLE_BYTES = 2 ** 14;
const MAX_DEPTH = 4;

const WORDS = String.raw`[^"{}\\\0-\x08\n-\x1f]*`;
/** Text without braces, whose quotes are balanced and whose only terminal codes are colours. */
const FREE_TEXT = String.raw`${WORDS}(?:(?:"${WORDS}"|\x1b\[[\d;]*m)${WORDS})*`;
/** Matches text that may hold an event's pairs, the remains of an event, or a split line. */
// oxlint-disable-next-line no-control-regex -- A colour code may follow the name of a pair.
const SUSPECT_TEXT = /(?:kind|format)[:=\x1b]|['"]\s*:|\[at:|std(?:out|err) P|^\s*$/i;
/** A string in which the extractor would not search. */
const INERT_STRING = String.raw`"[^"{=\\\0-\x1f]*"`;
const INERT_LIST = String.raw`\[(?:${INERT_STRING}|[-.\w, ])*\]`;
/** Such an escape would decode to a character instead of its bytes. */
const NON_ASCII_ESCAPE = /(?<!\\)(?:\\\\)*\\u(?!00[3-7]|0026)/;

/** The values of these keys decide what a record is. */
const DECISIVE_KEY = /^(?:at|kind|format|stream)$/i;
/** These keys mark wrappers that may split a line. */
const WRAPPER_KEY = /^(?:MESSAGE|__CURSOR|__REALTIME_TIMESTAMP|logtag)$/;

const hasLoggerName = ({ name }: RawMember): boolean => isLoggerField({ name, rawValue: '' });

const stringField = (members: readonly RawMember[], field: string): string | undefined =>
  decodeJsonString(members.find(({ name }) => fieldNameOf(name) === field)?.rawValue);

/** Matches the times that are written like this one. */
const timePattern = (rawValue: string): string =>
  rawValue.replace(/((?<=\.)\d+|(?<!^)\d)|./gs, (text, digits?: string) => {
    if (digits === undefined) return RegExp.escape(text);
    return digits.length > 1 ? '\\d+' : '\\d';
  });

/** Each method returns the pattern for a part of the line, and records its groups. */
class LayoutBuilder {
  readonly groups: Group[] = [];
  end = '';

  constructor(private readonly traceLine: string) {}

  line(text: string): string {
    const brace = text.indexOf('{');
    if (brace < 0) return this.freeText(text);
    const isQuoted = text[brace - 1] === '"';
    const start = isQuoted ? brace - 1 : brace;
    const end = isQuoted ? stringEnd(text, start) : (splitObjectAt(text, start)?.end ?? -1);
    if (end < 0) return NO_MATCH;
    const json = text.slice(start, end);
    return (
      this.freeText(text.slice(0, start)) +
      (isQuoted ? String.raw`(?="\{\\)` + this.message(json) : this.object(json, 0)) +
      this.freeText(text.slice(end))
    );
  }

  private capture(pattern: string, convert: Group['convert'] = null, before = ''): string {
    this.groups.push({ before, convert });
    return `(${pattern})`;
  }

  private freeText(example: string): string {
    if (/^\s*$/.test(example)) return example;
    return this.capture(FREE_TEXT, (text) => (SUSPECT_TEXT.test(text) ? null : ''));
  }

  /** A string that holds a line of its own. */
  private message(example: string): string {
    const layout = recordLayoutOf(decodeJsonString(example) ?? '{', this.traceLine);
    if (layout === null) return NO_MATCH;
    return this.capture(STRING_PATTERN, (literal) => {
      if (literal.includes('\\u') && NON_ASCII_ESCAPE.test(literal)) return null;
      const text = decodeJsonString(literal);
      return text === undefined ? null : applyToText(layout, text);
    });
  }

  private object(json: string, depth: number): string {
    const members = splitObjectAt(json, 0)?.members;
    if (members === undefined || depth === MAX_DEPTH) return NO_MATCH;
    const names = new Set(members.map(({ name }) => name.toLowerCase()));
    if (names.size < members.length || names.has('format')) return NO_MATCH;
    if (members.some(({ name }) => WRAPPER_KEY.test(name))) return NO_MATCH;
    const isEvent =
      stringField(members, 'at') !== undefined &&
      !isUnknownKind(stringField(members, 'kind') ?? '');
    if (isEvent) return this.event(json, members);
    // Without a logger's field, any value may turn the record into a malformed event.
    const isDoubtful = names.has('at') || (depth === 0 && this.traceLine === '');
    if (isDoubtful && !members.some(hasLoggerName)) return NO_MATCH;
    return objectPattern(members, (member) => this.outerValue(member, depth));
  }

  private outerValue({ name, rawValue }: RawMember, depth: number): string {
    if (DECISIVE_KEY.test(name)) return RegExp.escape(rawValue);
    // Docker continues a line that lacks its newline in the next record.
    if (name === 'log' && rawValue.startsWith('"'))
      return rawValue.endsWith('\\n"') ? this.message(rawValue) : NO_MATCH;
    if (rawValue.startsWith('{')) return this.object(rawValue, depth + 1);
    if (rawValue.startsWith('['))
      return rawValue.includes('{') ? RegExp.escape(rawValue) : INERT_LIST;
    if (!rawValue.startsWith('"')) return SCALAR_PATTERN;
    if (rawValue.includes('{')) return this.message(rawValue);
    return /[=\\]/.test(rawValue) ? RegExp.escape(rawValue) : INERT_STRING;
  }

  private event(json: string, members: readonly RawMember[]): string {
    const isKnownByValue = !members.some(hasLoggerName);
    const patternOf = (member: RawMember): string =>
      isKnownByValue && isLoggerField(member)
        ? timePattern(member.rawValue)
        : eventValuePattern(member);
    if (json === this.traceLine) return this.capture(objectPattern(members, patternOf));
    const keptMembers = splitObjectAt(this.traceLine, 0)?.members ?? [];
    let separator = '{';
    this.end = '}';
    return objectPattern(members, (member) => {
      const kept = keptMembers.find(({ name }) => fieldNameOf(name) === fieldNameOf(member.name));
      if (kept === undefined) return patternOf(member);
      const before = `${separator}${JSON.stringify(kept.name)}:`;
      separator = ',';
      return this.capture(patternOf(member), null, before);
    });
  }
}

function eventValuePattern({ name, rawValue }: RawMember): string {
  const field = fieldNameOf(name);
  if (field === 'kind') return RegExp.escape(rawValue);
  if (field === 'at') return INERT_STRING;
  // The start of `ops` shows whether the field is the application's own.
  const start = field === 'ops' ? /^(?:\[\s*)?./.exec(rawValue)![0] : '';
  return (start === '' ? '' : `(?=${RegExp.escape(start)})`) + valuePattern(rawValue);
}
