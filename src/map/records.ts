/**
 * Splits a log file into records: single lines, multi-line entries, JSON lines with fields, or CSV
 * rows with columns.
 */
import { parse } from 'csv-parse/sync';
import { traceError } from '../trace/parse/errors.js';
import type { MapFile } from '../trace/wire/wire.js';
import type { LogMap } from './map-file.js';

export interface LogRecord {
  /** The number of the record's first line. */
  readonly line: number;
  /** The text that the map's patterns are matched against. */
  readonly text: string;
  /** The full log line, if it contains more than the message in `text`. */
  readonly rawLine?: string;
  /** The JSON fields or CSV columns, by name. */
  readonly fields: Readonly<Record<string, string>>;
  /**
   * Set if the log record looks like JSON but its message cannot be read, for example because the
   * line is truncated.
   */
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
}

/** The parts of a map that describe the format of a log file. */
type RecordFormat = Partial<Pick<LogMap, 'recordStartPattern' | 'referencedNames'>> & {
  readonly source: Pick<MapFile, 'input' | 'text'>;
};

/**
 * The number of characters to which a long log record is truncated. Patterns rarely need more, and
 * matching a large dump is slow.
 */
export const MAX_RECORD_LENGTH = 65_536;
const NO_FIELDS = {};
const NO_NAMES: ReadonlySet<string> = new Set();

/** Yields the input's lines in batches. The last line may be unterminated. */
async function* readLines(input: AsyncIterable<Uint8Array>): AsyncGenerator<readonly string[]> {
  const decoder = new TextDecoder();
  let partialLine = '';
  for await (const chunk of input) {
    const lines = (partialLine + decoder.decode(chunk, { stream: true })).split('\n');
    partialLine = lines.pop()!;
    yield lines;
  }
  partialLine += decoder.decode();
  if (partialLine !== '') yield [partialLine];
}

/**
 * Yields the records of a log file in batches. Throws a TraceError for invalid CSV, and rethrows
 * errors of the input.
 */
export async function* readRecords(
  input: AsyncIterable<Uint8Array>,
  map: RecordFormat,
  file: string,
): AsyncGenerator<readonly LogRecord[]> {
  if (map.source.input === 'csv') {
    yield await readCsvRecords(input, map, file);
    return;
  }
  let line = 0;
  let pendingRecord: { line: number; text: string } | undefined;
  for await (const lines of readLines(input)) {
    const records: LogRecord[] = [];
    for (const rawLine of lines) {
      line++;
      const text = rawLine.endsWith('\r') ? rawLine.slice(0, -1) : rawLine;
      if (map.recordStartPattern === undefined) records.push(parseRecord(line, text, map));
      else if (pendingRecord === undefined || map.recordStartPattern.test(text)) {
        if (pendingRecord !== undefined)
          records.push(parseRecord(pendingRecord.line, pendingRecord.text, map));
        pendingRecord = { line, text };
      } else if (pendingRecord.text.length < MAX_RECORD_LENGTH) pendingRecord.text += `\n${text}`;
    }
    yield records;
  }
  if (pendingRecord !== undefined) yield [parseRecord(pendingRecord.line, pendingRecord.text, map)];
}

/** Converts a line to a record. For JSON input, it extracts the fields and the message. */
export function parseRecord(
  line: number,
  text: string,
  { source, referencedNames = NO_NAMES }: RecordFormat,
): LogRecord {
  const truncatedText = text.slice(0, MAX_RECORD_LENGTH);
  if (source.input !== 'json') return { line, text: truncatedText, fields: NO_FIELDS };
  const start = text.indexOf('{');
  const fieldNames = [source.text ?? 'msg', 'message'];
  const textBeforeJson = text.slice(0, Math.max(start, 0));
  let parsedJson: unknown;
  try {
    parsedJson = JSON.parse(quoteLongIntegers(start < 0 ? text : text.slice(start)));
  } catch {
    // Invalid JSON is not an error, because programs print other text between their JSON lines.
    const parseFailure =
      start < 0
        ? undefined
        : describeDamage(textBeforeJson, truncatedText.slice(start), fieldNames);
    return { line, text: truncatedText, fields: NO_FIELDS, ...(parseFailure && { parseFailure }) };
  }
  const fields = flattenFields(parsedJson, referencedNames);
  const name = fieldNames.find((candidate) => fields[candidate] !== undefined);
  const message = name === undefined ? textBeforeJson : fields[name]!;
  const record = {
    line,
    text: message.slice(0, MAX_RECORD_LENGTH),
    rawLine: truncatedText,
    fields,
  };
  if (message !== 'null' || fieldAt(parsedJson, name ?? '') !== null) return record;
  const reason = `The field "${name!}" is null. For long messages, run journalctl with --all.`;
  return { ...record, text: '', parseFailure: { reason, messages: [] } };
}

const fieldAt = (value: unknown, path: string): unknown =>
  path
    .split('.')
    .reduce((parent, key) => (parent as Record<string, unknown> | null | undefined)?.[key], value);

const STRING_FIELD = /"([^"\\]*)"\s*:\s*"((?:[^"\\]|\\.)*)"/g;

/**
 * Describes a line that starts like a JSON object but is not valid JSON, because it is truncated or
 * holds two records. Returns undefined for other text.
 */
function describeDamage(
  textBeforeJson: string,
  json: string,
  fieldNames: readonly string[],
): Damage | undefined {
  if (!/^\{\s*"/.test(json)) return undefined;
  const keys = fieldNames.map((name) => name.split('.').at(-1));
  const messages = [...json.matchAll(STRING_FIELD)].flatMap(([, key, message]) =>
    keys.includes(key) ? [message!] : [],
  );
  if (textBeforeJson.trim() !== '') messages.push(textBeforeJson);
  return { reason: 'The line is not valid JSON: it is truncated or holds two records.', messages };
}

const STRING_OR_NUMBER = /"(?:[^"\\]|\\.)*"|-?[0-9][-+.0-9eE]*/g;

/**
 * Quotes integers of more than 15 digits. JSON.parse would round them, so two ballots that are
 * distinct nanosecond timestamps could become equal.
 */
const quoteLongIntegers = (json: string): string =>
  /[0-9]{16}/.test(json)
    ? json.replace(STRING_OR_NUMBER, (token) =>
        /^-?[0-9]{16,}$/.test(token) ? `"${token}"` : token,
      )
    : json;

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

async function readCsvRecords(
  input: AsyncIterable<Uint8Array>,
  { source }: RecordFormat,
  file: string,
): Promise<LogRecord[]> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of input) chunks.push(chunk);
  const text = new TextDecoder().decode(Buffer.concat(chunks));
  const rows = parseRows(text, file);
  const records = rows.map(({ record, info }) => ({
    line: info.lines,
    text: record[source.text ?? 'message'] ?? '',
    rawLine: formatRow(record, source.text ?? 'message'),
    fields: record,
  }));
  const firstRow = rows[0]?.record;
  if (source.text !== undefined && firstRow !== undefined && !(source.text in firstRow)) {
    throw traceError(
      'BAD_VALUE',
      { file, line: 1 },
      {
        expected: `a column "${source.text}"`,
        got: `the columns ${Object.keys(firstRow).join(', ')}`,
        hint: 'The first row must name the columns. Set "text" in the map to the message column.',
      },
    );
  }
  return records;
}

/** Formats a CSV row for display: the message cell first, then the other non-empty cells. */
const formatRow = (record: Row['record'], messageColumn: string): string =>
  [
    record[messageColumn],
    ...Object.keys(record)
      .filter((name) => name !== messageColumn)
      .map((name) => record[name]),
  ]
    .filter((cell) => cell !== undefined && cell !== '')
    .join(', ');

interface Row {
  readonly record: Readonly<Record<string, string>>;
  readonly info: { readonly lines: number };
}

/** Parses CSV, choosing the delimiter that occurs most often in the header line. */
function parseRows(text: string, file: string): readonly Row[] {
  const headerLine = /^[^\r\n]*/.exec(text)![0];
  const delimiter = [',', ';', '\t', '|'].reduce((bestDelimiter, candidate) =>
    headerLine.split(candidate).length > headerLine.split(bestDelimiter).length
      ? candidate
      : bestDelimiter,
  );
  try {
    return parse(text, {
      columns: (fieldNames: string[]) => fieldNames.map((name) => name.trim()),
      bom: true,
      delimiter,
      info: true,
      skip_empty_lines: true,
      relax_column_count: true,
    }) as unknown as Row[];
  } catch (error) {
    const { message, lines } = error as { message: string; lines?: number };
    throw traceError(
      'BAD_VALUE',
      { file, ...(lines !== undefined && { line: lines }) },
      {
        expected: 'CSV',
        got: message,
        hint: 'Put quotes around each cell that contains quotes or line breaks, and double the quotes inside it.',
      },
    );
  }
}
