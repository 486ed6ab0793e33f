/** What a log of JSON or CSV is made of: which field or column says what happened, which one who did it, and what else comes with each message. */
import type { LogRecord } from '../records.js';

type Fields = LogRecord['fields'];

/** What a first map says of such a log. */
export interface FieldsOfLog {
  /** The field that says what happened. */
  readonly text: string;
  /** The field that names the node. */
  readonly at: string | undefined;
  /** By message: the fields that come with it, and not with all. */
  readonly fieldsOf: (text: string) => readonly string[];
  readonly isNumber: (field: string) => boolean;
}

interface Column {
  count: number;
  /** Not more than it takes to know that there are many. */
  readonly values: Set<string>;
  /** By value, the sets of fields that came with it. */
  readonly company: Map<string, Set<string>>;
  isNumber: boolean;
}

/** How a log is to be read, from its first lines. */
export function inputOf([first = '', second = '', ...more]: readonly string[]):
  'lines' | 'json' | 'csv' {
  const lines = [first, second, ...more].filter((line) => line.trim() !== '');
  if (
    lines.filter((line) => /^[^{]*\{.*\}\s*$/.test(line) && isJson(line.slice(line.indexOf('{'))))
      .length >=
    NEARLY_ALL * lines.length
  )
    return 'json';
  const separator = [',', ';', '\t', '|'].find(
    (each) =>
      first.split(each).length >= 3 && second.split(each).length >= first.split(each).length,
  );
  return separator !== undefined &&
    first.split(separator).every((name) => /^\s*"?[A-Za-z_][\w .-]*"?\s*$/.test(name))
    ? 'csv'
    : 'lines';
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** A pattern for the first line of a record, if many lines are indented below others. */
export const beginOf = (lines: readonly string[]): string | undefined =>
  lines.filter((line) => /^\s+\S/.test(line)).length > lines.length / 4 &&
  lines.some((line) => /^\S/.test(line))
    ? '^\\S'
    : undefined;

const MANY = 60;
/** Of all lines, at least: others are printed between those of JSON. */
const NEARLY_ALL = 0.8;
const SAYS_WHAT = /^(?:event|msg|message|kind|type|action|op|what|step)$/;
const SAYS_WHO = /^(?:at|host(?:name)?|node(?:_?id)?|server|replica|member|instance|pod|self|me)$/i;

const last = (field: string): string => field.slice(field.lastIndexOf('.') + 1);
/** Numbers within a message vary, and do not make it another one. */
const withoutNumbers = (text: string): string => text.replace(/[0-9]+/g, '0');

/** Null for a log of plain text. */
export function formOf(records: readonly LogRecord[]): FieldsOfLog | null {
  const rows = records
    .map(({ fields }) => filled(fields))
    .filter((fields) => Object.keys(fields).length > 0);
  if (rows.length === 0 || rows.length < NEARLY_ALL * records.length) return null;
  const columns = columnsOf(rows);
  const isCommon = (field: string): boolean =>
    columns.get(field)!.count >= NEARLY_ALL * rows.length;
  const isTelling = ([field, { values, isNumber }]: readonly [string, Column]): boolean =>
    isCommon(field) && !isNumber && values.size > 1 && values.size < MANY;
  const telling = [...columns].filter(isTelling).sort((one, other) => rankOf(other) - rankOf(one));
  const text = telling[0]?.[0] ?? (columns.has('message') ? 'message' : 'msg');
  const at =
    telling.find(([field]) => field !== text && SAYS_WHO.test(last(field)))?.[0] ??
    [...columns.keys()].find((field) => isCommon(field) && SAYS_WHO.test(last(field)));
  return {
    text,
    at,
    fieldsOf: (message) =>
      [
        ...new Set(
          [...(columns.get(text)?.company.get(withoutNumbers(message)) ?? [])].flatMap((fields) =>
            fields.split('\n'),
          ),
        ),
      ].filter(
        (field) =>
          field !== '' && field !== text && field !== at && isOfEvents(field, columns.get(field)!),
      ),
    isNumber: (field) => columns.get(field)?.isNumber === true,
  };
}

/** Empty cells say nothing. */
const filled = (fields: Fields): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([, text]) => text !== ''));

/** Not what loggers add to every line. */
const ADDED =
  /^(?:time|timestamp|ts|when|date|level|lvl|severity|pid|tid|thread|logger|caller|svc|service|app|v)$/i;
const isOfEvents = (field: string, { values, isNumber }: Column): boolean =>
  !ADDED.test(last(field)) && (isNumber || values.size > 1 || !SAYS_WHO.test(last(field)));

/** How likely it is that this column says what happened: each message has fields of its own. */
function rankOf([field, { company }]: readonly [string, Column]): number {
  const alone = [...company.values()].filter((sets) => sets.size === 1).length / company.size;
  return alone + (SAYS_WHAT.test(last(field)) ? 1 : 0);
}

function columnsOf(rows: readonly Fields[]): Map<string, Column> {
  const columns = new Map<string, Column>();
  for (const row of rows) {
    // Members of lists are as many as there happen to be.
    const names = Object.keys(row).filter((field) => !/\.[0-9]+(?:\.|$)/.test(field));
    const company = names.join('\n');
    for (const field of names) {
      const text = withoutNumbers(row[field]!);
      const value = SAYS_WHO.test(last(field)) ? row[field]! : text;
      let column = columns.get(field);
      if (column === undefined)
        columns.set(
          field,
          (column = { count: 0, values: new Set(), company: new Map(), isNumber: true }),
        );
      column.count++;
      column.isNumber &&= /^[0-9]+$/.test(row[field]!);
      if (column.values.size >= MANY) continue;
      column.values.add(value);
      const sets = column.company.get(text);
      if (sets === undefined) column.company.set(text, new Set([company]));
      else sets.add(company);
    }
  }
  return columns;
}
