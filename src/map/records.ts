/** What a log is made of: lines, or several of them; lines of JSON with fields; rows of CSV with columns. */
import { parse } from 'csv-parse/sync';
import { traceError } from '../trace/parse/errors.js';
import type { MapFile } from '../trace/wire/wire.js';
import type { LogMap } from './map-file.js';

export interface LogRecord {
  /** Its first line. */
  readonly line: number;
  /** What the patterns are for. */
  readonly text: string;
  /** The whole line, if that is more. */
  readonly raw?: string;
  /** What has a name of its own. */
  readonly fields: Readonly<Record<string, string>>;
  /** Present if the record is JSON whose message cannot be read. */
  readonly damage?: Damage;
}

export interface Damage {
  /** A sentence that says what is wrong. */
  readonly reason: string;
  /** The messages that can still be seen. If there are none, the record may have been any event. */
  readonly messages: readonly string[];
}

/** What a map says of the form of a log. */
type Form = Partial<Pick<LogMap, 'begin' | 'named'>> & {
  readonly source: Pick<MapFile, 'input' | 'text'>;
};

/** A line that is longer is cut: nothing that a pattern looks for stands there, and the rest of a dump would cost time. */
export const MAX_TEXT = 65_536;
const NO_FIELDS = {};
const NO_NAMES: ReadonlySet<string> = new Set();

/** Lines as they come, in any encoding that the input was turned from; the last one may lack its end. */
async function* linesOf(input: AsyncIterable<Uint8Array>): AsyncGenerator<readonly string[]> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const chunk of input) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n');
    rest = lines.pop()!;
    yield lines;
  }
  rest += decoder.decode();
  if (rest !== '') yield [rest];
}

/** The records of a log, some at a time. Throws TraceError for CSV that is none, and whatever the input throws. */
export async function* recordsOf(
  input: AsyncIterable<Uint8Array>,
  map: Form,
  file: string,
): AsyncGenerator<readonly LogRecord[]> {
  if (map.source.input === 'csv') {
    yield await rowsOf(input, map, file);
    return;
  }
  let line = 0;
  let open: { line: number; text: string } | undefined;
  for await (const lines of linesOf(input)) {
    const records: LogRecord[] = [];
    for (const raw of lines) {
      line++;
      const text = raw.endsWith('\r') ? raw.slice(0, -1) : raw;
      if (map.begin === undefined) records.push(recordOf(line, text, map));
      else if (open === undefined || map.begin.test(text)) {
        if (open !== undefined) records.push(recordOf(open.line, open.text, map));
        open = { line, text };
      } else if (open.text.length < MAX_TEXT) open.text += `\n${text}`;
    }
    yield records;
  }
  if (open !== undefined) yield [recordOf(open.line, open.text, map)];
}

/** What a line is to the patterns. */
export function recordOf(
  line: number,
  text: string,
  { source, named = NO_NAMES }: Form,
): LogRecord {
  const cut = text.slice(0, MAX_TEXT);
  if (source.input !== 'json') return { line, text: cut, fields: NO_FIELDS };
  const start = text.indexOf('{');
  const names = [source.text ?? 'msg', 'message'];
  const before = text.slice(0, Math.max(start, 0));
  let parsed: unknown;
  try {
    parsed = JSON.parse(exact(start < 0 ? text : text.slice(start)));
  } catch {
    // Programs print other things between their lines of JSON.
    const damage = start < 0 ? undefined : damageOf(before, cut.slice(start), names);
    return { line, text: cut, fields: NO_FIELDS, ...(damage && { damage }) };
  }
  const fields = flat(parsed, named);
  const name = names.find((each) => fields[each] !== undefined);
  const message = name === undefined ? before : fields[name]!;
  const record = { line, text: message.slice(0, MAX_TEXT), raw: cut, fields };
  if (message !== 'null' || fieldAt(parsed, name ?? '') !== null) return record;
  const reason = `The field "${name!}" is null. For long messages, run journalctl with --all.`;
  return { ...record, text: '', damage: { reason, messages: [] } };
}

const fieldAt = (value: unknown, path: string): unknown =>
  path
    .split('.')
    .reduce((inner, key) => (inner as Record<string, unknown> | null | undefined)?.[key], value);

const STRING_FIELD = /"([^"\\]*)"\s*:\s*"((?:[^"\\]|\\.)*)"/g;

/** Describes text that starts like a JSON object and is not one: it is truncated, or two records share a line. */
function damageOf(before: string, json: string, names: readonly string[]): Damage | undefined {
  if (!/^\{\s*"/.test(json)) return undefined;
  const keys = names.map((name) => name.split('.').at(-1));
  const messages = [...json.matchAll(STRING_FIELD)].flatMap(([, key, message]) =>
    keys.includes(key) ? [message!] : [],
  );
  if (before.trim() !== '') messages.push(before);
  return { reason: 'The line is not valid JSON: it is truncated or holds two records.', messages };
}

const TOKENS = /"(?:[^"\\]|\\.)*"|-?[0-9][-+.0-9eE]*/g;

/** With whole numbers of more than 15 digits as texts: JSON.parse rounds them, and two times in nanoseconds may become one ballot. */
const exact = (json: string): string =>
  /[0-9]{16}/.test(json)
    ? json.replace(TOKENS, (token) => (/^-?[0-9]{16,}$/.test(token) ? `"${token}"` : token))
    : json;

/** `{"event":{"ballot":3}}` has a field `event.ballot`, and `event`, in JSON, if that is `named`. */
function flat(
  value: unknown,
  named: ReadonlySet<string>,
  path = '',
  into: Record<string, string> = {},
): Record<string, string> {
  if (typeof value !== 'object' || value === null)
    into[path] = typeof value === 'string' ? value : String(value);
  else {
    if (named.has(path)) into[path] = JSON.stringify(value);
    for (const [key, item] of Object.entries(value))
      flat(item, named, path === '' ? key : `${path}.${key}`, into);
  }
  return into;
}

async function rowsOf(
  input: AsyncIterable<Uint8Array>,
  { source }: Form,
  file: string,
): Promise<LogRecord[]> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of input) chunks.push(chunk);
  const text = new TextDecoder().decode(Buffer.concat(chunks));
  const rows = parseRows(text, file);
  const records = rows.map(({ record, info }) => ({
    line: info.lines,
    text: record[source.text ?? 'message'] ?? '',
    raw: rowText(record, source.text ?? 'message'),
    fields: record,
  }));
  const first = rows[0]?.record;
  if (source.text !== undefined && first !== undefined && !(source.text in first)) {
    throw traceError(
      'BAD_VALUE',
      { file, line: 1 },
      {
        expected: `a column "${source.text}"`,
        got: `the columns ${Object.keys(first).join(', ')}`,
        hint: 'the first line must name the columns',
      },
    );
  }
  return records;
}

/** What the patterns are for, and then the other cells. */
const rowText = (record: Row['record'], first: string): string =>
  [
    record[first],
    ...Object.keys(record)
      .filter((name) => name !== first)
      .map((name) => record[name]),
  ]
    .filter((cell) => cell !== undefined && cell !== '')
    .join(', ');

interface Row {
  readonly record: Readonly<Record<string, string>>;
  readonly info: { readonly lines: number };
}

/** People's programs separate columns in several ways. */
function parseRows(text: string, file: string): readonly Row[] {
  const first = /^[^\r\n]*/.exec(text)![0];
  const delimiter = [',', ';', '\t', '|'].reduce((best, each) =>
    first.split(each).length > first.split(best).length ? each : best,
  );
  try {
    return parse(text, {
      columns: (names: string[]) => names.map((name) => name.trim()),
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
        hint: 'a cell with quotes or line breaks in it stands in quotes, and each quote in it is doubled',
      },
    );
  }
}
