/**
 * Reads the rows of a table from log lines. The table may be CSV, aligned text (`a | b` above a rule
 * of dashes, as database shells print it), or one JSON object per row. Text before the table, such
 * as a title or a shell's greeting, is skipped.
 */

import { traceError } from '../parse/errors.js';
import { showText } from '../parse/show.js';
import { type CsvRow, startCsvRow } from './csv.js';
import { parseLogJson } from './json-lines.js';
import type { LogLine } from './log-line.js';

export interface TableRow {
  /** The number of the row's first line. */
  readonly line: number;
  /** The column names. Consecutive rows of one table share this array. */
  readonly headings: readonly string[];
  readonly cells: readonly string[];
  /** A sentence that explains why the row cannot be read. `cells` then has only the intact cells. */
  readonly damage?: string;
}

const DELIMITERS = [',', ';', '\t', '|'];
/** Excel's declaration of the delimiter, which is not needed because the headings show it. */
const DELIMITER_DECLARATION = /^"?sep=."?$/i;
const RULE = /^-{3,}(?:\+-+)*$/;
const PAGER_PROMPT = '---MORE---';
const TABLE_FOOTER = /^\(\d+ rows?\)$/;
const MAX_LINES_BEFORE_TABLE = 1000;
/** A quoted cell that is still open after this many lines is assumed to lack its closing quote. */
const MAX_LINES_IN_ROW = 10_000;

const TORN_ROW = 'The row is truncated, holds two rows, or has a misplaced quote.';

type Layout =
  | { readonly kind: 'csv'; readonly headings: readonly string[]; readonly delimiter: string }
  | { readonly kind: 'aligned'; readonly headings: readonly string[]; readonly rule: string }
  | { readonly kind: 'json'; readonly headings: readonly string[] };

export class TableReader {
  private rows: TableRow[] = [];
  /** The layout of the current table, or undefined outside a table. */
  private layout: Layout | undefined;
  private hasSeenTable = false;
  private firstLine: LogLine | undefined;
  private readonly linesBeforeTable: LogLine[] = [];
  private previousText = '';
  /** The CSV row that has an open quoted cell: its lines so far, and its reading in each dialect. */
  private openRow: { readonly lines: LogLine[]; readonly readings: readonly CsvRow[] } | undefined;

  /**
   * A table is read only if it has one of the `columns`, in any letter case. The first of them is
   * the column with free text, which may contain the delimiter. Without `columns`, any two names
   * start a table.
   */
  constructor(
    private readonly columns: readonly string[],
    private readonly file: string,
  ) {}

  /** Returns the rows that end in these lines. Throws a TraceError if no table starts in time. */
  push(lines: readonly LogLine[]): readonly TableRow[] {
    for (const logLine of lines) this.addLine(logLine);
    return this.takeRows();
  }

  /** Ends the input. Throws a TraceError if the input has text but no table. */
  end(): readonly TableRow[] {
    if (this.layout?.kind === 'csv') this.abandonOpenRow(this.layout);
    if (!this.hasSeenTable && this.firstLine !== undefined) this.throwNoTable(this.firstLine);
    return this.takeRows();
  }

  private addLine(logLine: LogLine): void {
    const { layout, previousText } = this;
    const text = logLine.text.trim();
    this.previousText = text;
    if (layout?.kind === 'csv' && this.openRow !== undefined) this.continueCsvRow(logLine, layout);
    else if (text === '' || text === PAGER_PROMPT || DELIMITER_DECLARATION.test(text)) return;
    else if (RULE.test(text)) this.startAlignedTable(previousText, text);
    else if (layout?.kind !== 'csv' && TABLE_FOOTER.test(text)) this.layout = undefined;
    else if (layout === undefined) this.findTable(logLine);
    else if (layout.kind === 'json') this.addJsonRow(logLine, layout.headings);
    else if (layout.kind === 'csv') this.startCsvRow(logLine, layout);
    else this.addAlignedRow(logLine, layout, previousText === '');
  }

  private addAlignedRow(
    logLine: LogLine,
    layout: Layout & { kind: 'aligned' },
    followsBlankLine: boolean,
  ): void {
    const cells = this.splitAlignedRow(logLine.text, layout);
    // A blank line precedes either the table's next page or other output.
    if (followsBlankLine && cells.length < layout.headings.length) this.layout = undefined;
    else this.addRow(logLine, layout.headings, cells);
  }

  private findTable(logLine: LogLine): void {
    const { line, text } = logLine;
    this.firstLine ??= logLine;
    const jsonHeadings = Object.keys(parseJsonRow(text) ?? {});
    if (this.hasWantedColumn(jsonHeadings)) {
      this.startTable({ kind: 'json', headings: jsonHeadings });
      this.addJsonRow(logLine, jsonHeadings);
      return;
    }
    const layouts = DELIMITERS.map((delimiter) => ({
      kind: 'csv' as const,
      delimiter,
      headings: startCsvRow(text, delimiter)[0]!.cells.map((cell) => cell.trim()),
    }));
    const [layout] = layouts.sort((a, b) => b.headings.length - a.headings.length);
    if (this.hasWantedColumn(layout!.headings)) this.startCsvTable(layout!);
    if (this.hasSeenTable) return;
    if (line > this.firstLine.line + MAX_LINES_BEFORE_TABLE) this.throwNoTable(this.firstLine);
    this.linesBeforeTable.push(logLine);
  }

  /** Sorting or concatenating exports puts rows above the headings. A title fills only one cell. */
  private startCsvTable(layout: Layout & { kind: 'csv' }): void {
    this.startTable(layout);
    for (const logLine of this.linesBeforeTable.splice(0)) {
      const row = startCsvRow(logLine.text, layout.delimiter).find((each) => fits(each, layout));
      if (row === undefined || row.cells.filter(Boolean).length < 2) continue;
      this.addRow(
        logLine,
        layout.headings,
        row.cells.map((cell) => cell.trim()),
      );
    }
  }

  private startAlignedTable(headingLine: string, rule: string): void {
    const headings = headingLine.split('|').map((heading) => heading.trim());
    if (this.hasWantedColumn(headings)) this.startTable({ kind: 'aligned', headings, rule });
    else if (this.layout?.kind !== 'csv') this.layout = undefined;
  }

  private startTable(layout: Layout): void {
    this.layout = layout;
    this.hasSeenTable = true;
  }

  private hasWantedColumn(headings: readonly string[]): boolean {
    if (this.columns.length === 0) return headings.filter(Boolean).length > 1;
    return this.columns.some((column) => indexOfHeading(headings, column) >= 0);
  }

  /**
   * Splits a row where the rule has its crosses. Wide characters shift those positions; the row is
   * then split at each bar, and the surplus bars are assumed to belong to the text column.
   */
  private splitAlignedRow(
    text: string,
    { headings, rule }: Layout & { kind: 'aligned' },
  ): string[] {
    const cells: string[] = [];
    let start = 0;
    for (let end = rule.indexOf('+'); text[end] === '|'; end = rule.indexOf('+', start)) {
      cells.push(text.slice(start, end));
      start = end + 1;
    }
    cells.push(text.slice(start));
    if (cells.length === headings.length) return cells.map((cell) => cell.trim());
    const parts = text.split('|');
    const textColumn = indexOfHeading(headings, this.columns[0] ?? '');
    const surplus = parts.length - headings.length;
    if (surplus > 0 && textColumn >= 0)
      parts.splice(
        textColumn,
        surplus + 1,
        parts.slice(textColumn, textColumn + surplus + 1).join('|'),
      );
    return parts.map((cell) => cell.trim());
  }

  private addJsonRow(logLine: LogLine, headings: readonly string[]): void {
    const row = parseJsonRow(logLine.text);
    if (row !== undefined) {
      const names = Object.keys(row);
      const hasSameNames = names.join() === headings.join();
      this.addRow(logLine, hasSameNames ? headings : names, Object.values(row).map(jsonCellText));
    } else if (/[{}]/.test(logLine.text))
      this.rows.push({ line: logLine.line, headings, cells: [], damage: TORN_ROW });
  }

  private startCsvRow(logLine: LogLine, layout: Layout & { kind: 'csv' }): void {
    const readings = startCsvRow(logLine.text, layout.delimiter);
    const isOpen = readings.some(({ state }) => state === 'open');
    if (isOpen && !readings.some((reading) => fits(reading, layout)))
      this.openRow = { lines: [logLine], readings };
    else this.addCsvRow(logLine, readings, layout);
  }

  private continueCsvRow(logLine: LogLine, layout: Layout & { kind: 'csv' }): void {
    const { lines, readings } = this.openRow!;
    lines.push(logLine);
    for (const reading of readings) reading.addLine(logLine.text);
    if (readings.some((reading) => fits(reading, layout))) {
      this.openRow = undefined;
      this.addCsvRow(lines[0]!, readings, layout);
    } else if (lines.length > MAX_LINES_IN_ROW || !readings.some(({ state }) => state === 'open'))
      this.abandonOpenRow(layout);
  }

  /** Reads each line of a row that never closed as a row of its own, so that intact rows are kept. */
  private abandonOpenRow(layout: Layout & { kind: 'csv' }): void {
    for (const logLine of this.openRow?.lines ?? [])
      if (logLine.text.trim() !== '')
        this.addCsvRow(logLine, startCsvRow(logLine.text, layout.delimiter), layout);
    this.openRow = undefined;
  }

  private addCsvRow(logLine: LogLine, readings: readonly CsvRow[], layout: Layout): void {
    const { headings } = layout;
    const reading =
      readings.find((candidate) => fits(candidate, layout)) ??
      readings.find(({ state }) => state === 'complete');
    if (reading !== undefined) this.addRow(logLine, headings, reading.cells);
    else
      this.rows.push({ line: logLine.line, headings, cells: readings[0]!.cells, damage: TORN_ROW });
  }

  private addRow(logLine: LogLine, headings: readonly string[], cells: readonly string[]): void {
    const { line, isCut } = logLine;
    // Each page of a table, and each file of concatenated exports, repeats the headings.
    if (cells.every((cell, index) => cell.trim() === headings[index])) return;
    const isTorn =
      cells.length < headings.length
        ? isCut === true
        : cells.slice(headings.length).some((cell) => cell !== '');
    const damage = logLine.damage ?? (isTorn ? TORN_ROW : undefined);
    if (damage === undefined) this.rows.push({ line, headings, cells });
    else this.rows.push({ line, headings, cells: cells.slice(0, -1), damage });
  }

  private takeRows(): readonly TableRow[] {
    const { rows } = this;
    this.rows = [];
    return rows;
  }

  private throwNoTable({ line, text }: LogLine): never {
    throw traceError(
      'BAD_VALUE',
      { file: this.file, line },
      {
        expected: this.columns.length === 0 ? 'a table' : `a column "${this.columns[0]!}"`,
        got: `the columns ${showText(
          text
            .slice(0, 200)
            .split(/\s*[,;\t|]\s*/)
            .join(', '),
        )}`,
        hint: 'A row above the data must name the columns. Set "text" in the map to the message column.',
      },
    );
  }
}

const normalizeHeading = (heading: string): string => heading.toLowerCase().replace(/[\s_-]/g, '');

/**
 * Finds a column by its exact name, or else ignoring letter case and word separators, so that
 * `Session ID` is `session_id`. Returns -1 if there is none.
 */
export function indexOfHeading(headings: readonly string[], name: string): number {
  return headings.includes(name)
    ? headings.indexOf(name)
    : headings.findIndex((heading) => normalizeHeading(heading) === normalizeHeading(name));
}

const fits = ({ state, cells }: CsvRow, { headings }: Layout): boolean =>
  state === 'complete' && cells.length === headings.length;

function parseJsonRow(text: string): Readonly<Record<string, unknown>> | undefined {
  if (!/^\s*\{/.test(text)) return undefined;
  try {
    return parseLogJson(text) as Record<string, unknown>;
  } catch {
    return undefined;
  }
}

const jsonCellText = (value: unknown): string =>
  typeof value === 'string' ? value : value === null ? '' : JSON.stringify(value);
