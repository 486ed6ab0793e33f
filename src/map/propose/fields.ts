/**
 * Guesses the structure of a JSON or CSV log file: which field holds the message, and which field
 * names the node.
 */

import { findJsonInLine } from '../../trace/log-lines/json-lines.js';
import { TableReader } from '../../trace/log-lines/tables.js';
import type { LogRecord } from '../records.js';
import { guessStep } from './vocabulary.js';

type Fields = LogRecord['fields'];

/** The guessed roles of a structured log file's fields. */
export interface LogFieldRoles {
  /** The field that holds the message. */
  readonly messageField: string;
  /** The field that names the node. */
  readonly nodeField: string | undefined;
}

interface ColumnStatistics {
  count: number;
  /** The distinct values seen in this column. At most MAX_DISTINCT_VALUES are collected. */
  readonly values: Set<string>;
  /**
   * For each value of this column, the different combinations of fields that occur in log records
   * with that value.
   */
  readonly fieldSetsByValue: Map<string, Set<string>>;
  isNumber: boolean;
}

/** Guesses the input format of a log file from its first lines. */
export function guessInputFormat(firstLines: readonly string[]): 'lines' | 'json' | 'csv' {
  const lines = firstLines.filter((line) => line.trim() !== '');
  const isJson = (line: string): boolean => endsWithJson(line) && !QUOTED_JSON.test(line);
  if (lines.filter(isJson).length >= MIN_COMMON_SHARE * lines.length) return 'json';
  const rows = new TableReader([], '').push(
    lines.map((text, index) => ({ line: index + 1, text })),
  );
  const [{ line, headings, cells } = { line: 0, headings: [], cells: [] }] = rows;
  return line <= MAX_FIRST_ROW &&
    headings.length >= 3 &&
    headings.every((name) => /^[A-Za-z_][\w .-]*$/.test(name)) &&
    cells.length >= headings.length
    ? 'csv'
    : 'lines';
}

/** A sentence that quotes a message or a ballot as JSON says more than the JSON does. */
const QUOTED_JSON = /^[^{]*(?:\b(?:sen[dt]|receiv|recv)\w*\b[^{\t]*|ballot\W*|value\W*)\{/i;

/** A title, the headings and a rule may precede a table's first row. */
const MAX_FIRST_ROW = 8;

const endsWithJson = (line: string): boolean =>
  line.trimEnd().endsWith('}') && findJsonInLine(line, () => false)?.value !== undefined;

/**
 * Returns a pattern that matches the first line of a multi-line record, if many lines of the log
 * are indented continuation lines. Otherwise returns undefined.
 */
export const guessRecordStart = (lines: readonly string[]): string | undefined =>
  lines.filter((line) => /^\s+\S/.test(line)).length > lines.length / 4 &&
  lines.some((line) => /^\S/.test(line))
    ? '^\\S'
    : undefined;

const MAX_DISTINCT_VALUES = 60;
/**
 * The fraction of log lines that must share a feature for it to count as common to the whole file.
 * It is below 1 because programs print other text between their JSON lines.
 */
const MIN_COMMON_SHARE = 0.8;
const MESSAGE_FIELD_NAME = /^(?:event|msg|message|kind|type|action|op|what|step)$/;
const NODE_FIELD_NAME =
  /^(?:at|host(?:name)?|node(?:_?id)?|server|replica|member|instance|pod|self|me)$/i;

const ARRAY_ITEM = /\.[0-9]+(?:\.|$)/;
/** An IPv4 address after `maskNumbers`. */
const MASKED_ADDRESS = /^\/?0\.0\.0\.0(?::0)?$/;

const lastSegment = (field: string): string => field.slice(field.lastIndexOf('.') + 1);
/** Replaces numbers by 0, so that messages that differ only in numbers compare equal. */
const maskNumbers = (text: string): string => text.replace(/[0-9]+/g, '0');

/** Guesses the roles of the records' fields. Returns null for a plain-text log file. */
export function guessFieldRoles(records: readonly LogRecord[]): LogFieldRoles | null {
  const rows = records
    .map(({ fields }) => withoutEmptyCells(fields))
    .filter((fields) => Object.keys(fields).length > 0);
  if (rows.length === 0 || rows.length < MIN_COMMON_SHARE * records.length) return null;
  const columns = columnsOf(rows);
  const isCommon = (field: string): boolean =>
    columns.get(field)!.count >= MIN_COMMON_SHARE * rows.length;
  const isCategorical = ([field, { values, isNumber }]: readonly [
    string,
    ColumnStatistics,
  ]): boolean =>
    isCommon(field) &&
    !isNumber &&
    values.size > 1 &&
    (values.size < MAX_DISTINCT_VALUES || hasSteps(values));
  const categoricalColumns = [...columns]
    .filter(isCategorical)
    .sort((a, b) => messageColumnScore(b) - messageColumnScore(a));
  const messageField = categoricalColumns[0]?.[0] ?? (columns.has('message') ? 'message' : 'msg');
  const nodeField =
    categoricalColumns.find(
      ([field]) => field !== messageField && NODE_FIELD_NAME.test(lastSegment(field)),
    )?.[0] ??
    [...columns.keys()].find(
      (field) => isCommon(field) && NODE_FIELD_NAME.test(lastSegment(field)),
    );
  const addressField = [...columns].find(
    ([field, { values }]) =>
      isCommon(field) && [...values].every((text) => MASKED_ADDRESS.test(text)),
  )?.[0];
  return { messageField, nodeField: nodeField ?? addressField };
}

/** Returns the record's fields without those whose value is the empty string. */
const withoutEmptyCells = (fields: Fields): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([, text]) => text !== ''));

/** Matches the names of fields that loggers add to every line. */
const LOGGER_FIELD_NAME =
  /^(?:time|timestamp|ts|when|date|level|lvl|severity|pid|tid|thread|logger|caller|svc|service|app|v)$/i;

/** Returns true for fields that cannot be an event's ballot, slot or value, including array items. */
export const isLoggerField = (field: string): boolean =>
  LOGGER_FIELD_NAME.test(lastSegment(field)) || ARRAY_ITEM.test(field);

const hasSteps = (values: ReadonlySet<string>): boolean =>
  [...values].some((text) => guessStep(text) !== undefined);

/**
 * Scores how likely a column is to hold the log message. The score is higher if the column has a
 * typical name, if it has Paxos keywords, and if each of its values always occurs with the same set
 * of fields.
 */
function messageColumnScore([field, { values, fieldSetsByValue }]: readonly [
  string,
  ColumnStatistics,
]): number {
  const fixedFieldsShare =
    [...fieldSetsByValue.values()].filter((fieldSets) => fieldSets.size === 1).length /
    fieldSetsByValue.size;
  return (
    fixedFieldsShare +
    (MESSAGE_FIELD_NAME.test(lastSegment(field)) ? 1 : 0) +
    (hasSteps(values) ? 2 : 0)
  );
}

function columnsOf(rows: readonly Fields[]): Map<string, ColumnStatistics> {
  const columns = new Map<string, ColumnStatistics>();
  for (const row of rows) {
    // Ignore array items, whose number varies from record to record.
    const names = Object.keys(row).filter((field) => !ARRAY_ITEM.test(field));
    const fieldSet = names.join('\n');
    for (const field of names) {
      const text = maskNumbers(row[field]!);
      const value = NODE_FIELD_NAME.test(lastSegment(field)) ? row[field]! : text;
      let column = columns.get(field);
      if (column === undefined)
        columns.set(
          field,
          (column = { count: 0, values: new Set(), fieldSetsByValue: new Map(), isNumber: true }),
        );
      column.count++;
      column.isNumber &&= /^[0-9]+$/.test(row[field]!);
      if (column.values.size >= MAX_DISTINCT_VALUES) continue;
      column.values.add(value);
      const fieldSets = column.fieldSetsByValue.get(text);
      if (fieldSets === undefined) column.fieldSetsByValue.set(text, new Set([fieldSet]));
      else fieldSets.add(fieldSet);
    }
  }
  return columns;
}
