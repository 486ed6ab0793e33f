/**
 * Turns the lines of a log file into records: single lines, multi-line entries, JSON lines with
 * fields, or table rows with columns.
 */

import { findDropNotice } from '../trace/log-lines/dropped-records.js';
import { findJsonInLine } from '../trace/log-lines/json-lines.js';
import { type LogLine, type LogLineOptions, readLogLines } from '../trace/log-lines/log-lines.js';
import { logfmtMessage, parseLogfmt } from '../trace/log-lines/logfmt.js';
import { type TableRow, indexOfHeading, TableReader } from '../trace/log-lines/tables.js';
import type { MapFile } from '../trace/wire/wire.js';
import type { LogMap } from './map-file.js';

export interface LogRecord {
  /** The number of the record's first line. */
  readonly line: number;
  /** The text that the map's patterns are matched against. */
  readonly text: string;
  /**
   * A second reading, for patterns that do not match `text`: the line with its wrapper and colour
   * codes, or the message of a logfmt line.
   */
  readonly alternativeText?: string;
  /** The full log line, if it contains more than the message in `text`. */
  readonly rawLine?: string;
  /** The JSON fields or table columns, by name. */
  readonly fields: Readonly<Record<string, string>>;
  /** Set if the log record cannot be read in full, for example because the line is truncated. */
  readonly parseFailure?: Damage;
}

export interface Damage {
  /** A sentence that explains why the log record cannot be read. */
  readonly reason: string;
  /**
   * The message texts that can still be recognized in the malformed log record. If the list is
   * empty, the record could have described any event.
   */
  readonly messages: readonly string[];
  /** True if the record stands for lines that the logging system dropped. */
  readonly isDropNotice?: boolean;
}

/** The parts of a map that describe the format of a log file. */
type RecordFormat = Partial<Pick<LogMap, 'recordStartPattern' | 'referencedNames'>> & {
  readonly source: Pick<MapFile, 'input' | 'text' | 'scope' | 'sort'>;
};

interface RecordParser {
  /** Returns the records that end in these lines. */
  readonly push: (lines: readonly LogLine[]) => readonly LogRecord[];
  readonly end: () => readonly LogRecord[];
}

/**
 * The number of characters to which a long log record is truncated. Patterns rarely need more, and
 * matching a large dump is slow.
 */
export const MAX_RECORD_LENGTH = 65_536;
/**
 * Each batch is matched under a timeout, and setting up that timeout costs as much as matching a
 * thousand records.
 */
const BATCH_CHARACTERS = 2 ** 19;
const NO_FIELDS = {};
const NO_NAMES: ReadonlySet<string> = new Set();

/**
 * Yields the records of a log file in batches. With `literals`, it may omit records that contain
 * none of them. Throws a TraceError if a table is expected and none is found, and rethrows errors of
 * the input.
 */
export async function* readRecords(
  input: AsyncIterable<Uint8Array>,
  format: RecordFormat,
  file: string,
  options: LogLineOptions = {},
): AsyncGenerator<readonly LogRecord[]> {
  const parser = createParser(format, file);
  let batch: LogRecord[] = [];
  let characters = 0;
  for await (const lines of readLogLines(input, options)) {
    for (const record of parser.push(lines)) {
      batch.push(record);
      characters += (record.rawLine ?? record.text).length + 1;
    }
    if (characters < BATCH_CHARACTERS) continue;
    yield batch;
    batch = [];
    characters = 0;
  }
  yield [...batch, ...parser.end()];
}

function createParser(format: RecordFormat, file: string): RecordParser {
  if (format.source.input === 'csv') return createTableParser(format, file);
  if (format.recordStartPattern !== undefined)
    return createMultilineParser(format, format.recordStartPattern);
  return { push: (lines) => lines.map((line) => parseRecord(line, format)), end: () => [] };
}

function createMultilineParser(format: RecordFormat, startPattern: RegExp): RecordParser {
  let pending: LogLine | undefined;
  const startsRecord = ({ text, wrappedText, damage }: LogLine): boolean =>
    damage !== undefined ||
    startPattern.test(text) ||
    (wrappedText !== undefined && startPattern.test(wrappedText));
  const end = (): LogRecord[] => (pending === undefined ? [] : [parseRecord(pending, format)]);
  const push = (lines: readonly LogLine[]): LogRecord[] => {
    const records: LogRecord[] = [];
    for (const line of lines) {
      if (pending === undefined || startsRecord(line)) {
        records.push(...end());
        pending = line;
      } else if (pending.text.length < MAX_RECORD_LENGTH) pending = appendLine(pending, line);
    }
    return records;
  };
  return { push, end };
}

const appendLine = (start: LogLine, { text, wrappedText = text }: LogLine): LogLine => ({
  ...start,
  text: `${start.text}\n${text}`,
  ...(start.wrappedText !== undefined && { wrappedText: `${start.wrappedText}\n${wrappedText}` }),
});

const truncate = (text: string): string => text.slice(0, MAX_RECORD_LENGTH);

function parseRecord(logLine: LogLine, format: RecordFormat): LogRecord {
  const { line, text, wrappedText, damage } = logLine;
  if (damage !== undefined) {
    const isDropNotice = findDropNotice(text) !== undefined;
    return {
      line,
      // A rule must not capture a truncated value. A drop notice is complete, and may name its node.
      text: isDropNotice ? truncate(text) : '',
      rawLine: truncate(text),
      fields: flattenFields(logLine.fields ?? NO_FIELDS, NO_NAMES),
      parseFailure: { reason: damage, messages: [], isDropNotice },
    };
  }
  if (format.source.input === 'json') return parseJsonRecord(logLine, format);
  const alternativeText = logfmtMessage(text) ?? wrappedText;
  return withinLengthLimit(
    alternativeText === undefined
      ? { line, text, fields: NO_FIELDS }
      : { line, text, alternativeText: truncate(alternativeText), fields: NO_FIELDS },
  );
}

/** Truncates a long record. Its two ends show whether a rule would have matched the whole text. */
function withinLengthLimit(record: LogRecord): LogRecord {
  const { text } = record;
  if (text.length <= MAX_RECORD_LENGTH) return record;
  const reason = `The record is longer than ${MAX_RECORD_LENGTH} characters.`;
  const ends = text.slice(0, MAX_RECORD_LENGTH / 2) + text.slice(-MAX_RECORD_LENGTH / 2);
  return { ...record, text: truncate(text), parseFailure: { reason, messages: [ends] } };
}

/** The fields in which wrappers store the line. */
const WRAPPED_LINE_FIELDS = ['log', 'MESSAGE'];

/** Extracts the fields and the message from a JSON or logfmt line. */
function parseJsonRecord(
  { line, text, fields: wrapperFields }: LogLine,
  { source, referencedNames = NO_NAMES }: RecordFormat,
): LogRecord {
  const messageNames = [source.text ?? 'msg', 'message'];
  const rawLine = truncate(text);
  const fields = wrapperFields === undefined ? {} : flattenFields(wrapperFields, referencedNames);
  for (const name of WRAPPED_LINE_FIELDS)
    if (wrapperFields?.[name] !== undefined) fields[name] = text;
  const json = findJsonInLine(text, (value) =>
    messageNames.some((name) => fieldAt(value, name) !== undefined),
  );
  const isIntactJson = json?.value !== undefined;
  const pairs = isIntactJson ? null : parseLogfmt(text);
  flattenFields(json?.value ?? pairs ?? NO_FIELDS, referencedNames, '', fields);
  const name = messageNames.find((candidate) => fields[candidate] !== undefined);
  const textBeforeJson = text.slice(0, json?.start);
  if (name === undefined && (!isIntactJson || textBeforeJson.includes('":'))) {
    // Other text is not an error, because programs print it between their JSON lines.
    const parseFailure = describeTornJson(rawLine, json?.start, messageNames);
    return withinLengthLimit({ line, text, fields, ...(parseFailure && { parseFailure }) });
  }
  if (name === undefined) return { line, text: truncate(textBeforeJson), rawLine, fields };
  if (fieldAt(json?.value, name) === null) {
    const parseFailure = { reason: `The field "${name}" is null.`, messages: [] };
    return { line, text: '', rawLine, fields, parseFailure };
  }
  const record = withinLengthLimit({ line, text: fields[name]!, rawLine, fields });
  // The start of a torn record may precede this one.
  const parseFailure = describeTornJson(truncate(textBeforeJson), undefined, messageNames);
  return isIntactJson && parseFailure ? { ...record, text: '', parseFailure } : record;
}

const fieldAt = (value: unknown, path: string): unknown =>
  path
    .split('.')
    .reduce((parent, key) => (parent as Record<string, unknown> | null | undefined)?.[key], value);

const STRING_FIELD = /"([^"\\]*)"\s*:\s*"((?:[^"\\]|\\.)*)"/g;

/**
 * Describes a line that has only a part of a JSON record, or two records. `jsonStart` is the offset
 * of an opening brace, if there is one. Returns undefined for other text.
 */
function describeTornJson(
  text: string,
  jsonStart: number | undefined,
  messageNames: readonly string[],
): Damage | undefined {
  if (!text.includes('"')) return undefined;
  const keys = messageNames.map((name) => name.split('.').at(-1));
  const messages = [...text.matchAll(STRING_FIELD)].flatMap(([, key, message]) =>
    keys.includes(key) ? [message!] : [],
  );
  if (jsonStart === undefined && messages.length === 0) return undefined;
  const textBeforeJson = text.slice(0, jsonStart ?? 0);
  if (textBeforeJson.trim() !== '') messages.push(textBeforeJson);
  return { reason: 'The line is not valid JSON: it is truncated or holds two records.', messages };
}

/**
 * Flattens nested JSON into dotted field names: `{"event":{"ballot":3}}` yields the field
 * `event.ballot`. If the log map refers to `event` itself, that field is included too, as JSON
 * text.
 */
function flattenFields(
  value: unknown,
  referencedNames: ReadonlySet<string>,
  path = '',
  fields: Record<string, string> = {},
): Record<string, string> {
  if (typeof value !== 'object' || value === null)
    fields[path] = typeof value === 'string' ? value : String(value);
  else {
    if (referencedNames.has(path)) fields[path] = JSON.stringify(value);
    for (const [key, item] of Object.entries(value))
      flattenFields(item, referencedNames, path === '' ? key : `${path}.${key}`, fields);
  }
  return fields;
}

function createTableParser(
  { source: { text, scope = [], sort }, referencedNames = NO_NAMES }: RecordFormat,
  file: string,
): RecordParser {
  const messageColumn = text ?? 'message';
  const names = [
    messageColumn,
    ...referencedNames,
    ...scope,
    ...(sort === undefined ? [] : [sort]),
  ];
  // A map without `text` may use only other columns, and a draft knows no column yet.
  const wantedColumns = text !== undefined ? [text] : referencedNames.size > 0 ? names : [];
  const reader = new TableReader(wantedColumns, file);
  let headings: readonly string[] = [];
  /** The headings, spelled as in the map. */
  let columns: string[] = [];
  const toRecord = (row: TableRow): LogRecord => {
    if (row.headings !== headings) {
      headings = row.headings;
      columns = headings.map(
        (heading, index) =>
          names.find((name) => indexOfHeading(headings, name) === index) ?? heading,
      );
    }
    return parseTableRow(row, columns, messageColumn);
  };
  return {
    push: (lines) => reader.push(lines).map(toRecord),
    end: () => reader.end().map(toRecord),
  };
}

function parseTableRow(
  { line, cells, damage }: TableRow,
  columns: readonly string[],
  messageColumn: string,
): LogRecord {
  const fields: Record<string, string> = {};
  const message = cells[columns.indexOf(messageColumn)] ?? '';
  // The row is displayed with its message first, followed by the other non-empty cells.
  let rawLine = message;
  for (const [index, column] of columns.entries()) {
    const cell = cells[index];
    if (cell === undefined) break;
    fields[column] = cell;
    if (column !== messageColumn && cell !== '') rawLine += rawLine === '' ? cell : `, ${cell}`;
  }
  if (damage !== undefined)
    return { line, text: '', rawLine, fields, parseFailure: { reason: damage, messages: [] } };
  if (cells.length >= columns.length) return { line, text: message, rawLine, fields };
  // A short row is a footer, a row without its empty last cells, or the end of a torn row.
  const reason = 'The row has fewer cells than the table has columns.';
  return { line, text: message, rawLine, fields, parseFailure: { reason, messages: cells } };
}
