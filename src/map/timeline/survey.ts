/** Notes when, and by which nodes, the records of each log file were written. */

import { crc32 } from 'node:zlib';
import { type TimedText, RecordClock } from './clock.js';
import { isBefore, MarkTable, NO_NODE } from './marks.js';

interface SurveyedEvent {
  readonly at: string;
  readonly kind: string;
  readonly order?: string;
}

export interface SurveyedFile {
  readonly file: string;
  /** True if the file's name shows that it continues the previous file. */
  readonly isRotated: boolean;
  readonly nodes: Set<number>;
  readonly firstRow: number;
  rowCount: number;
  /** The times of the first and last records that have one, or NaN. */
  startMs: number;
  endMs: number;
  /** True if the timestamps go back somewhere, or the first record occurs again. */
  isSuspect: boolean;
  /** True if the map's `sort` orders the events. */
  isSorted: boolean;
  firstEvent?: { readonly kind: string; readonly trace: string };
}

export const hashOfTrace = (key: string): number => (key === '' ? 0 : crc32(key));

export class Survey {
  readonly marks = new MarkTable();
  readonly files: SurveyedFile[] = [];
  private readonly clock = new RecordClock();
  private readonly nodeNumbers = new Map<string, number>();
  private firstText = NaN;

  openFile(file: string, isRotated: boolean): void {
    this.clock.openFile();
    this.files.push({
      file,
      isRotated,
      nodes: new Set(),
      firstRow: this.marks.length,
      rowCount: 0,
      startMs: NaN,
      endMs: NaN,
      isSuspect: false,
      isSorted: false,
    });
  }

  add(
    record: TimedText & { readonly line: number },
    events: readonly SurveyedEvent[],
    trace = '',
  ): void {
    const file = this.files.at(-1)!;
    const time = this.clock.timeOf(record);
    const text = crc32(record.rawLine ?? record.text);
    if (file.rowCount++ === 0) this.firstText = text;
    else file.isSuspect ||= text === this.firstText || isBefore(time, file.endMs);
    if (Number.isNaN(file.startMs)) file.startMs = time;
    if (!Number.isNaN(time)) file.endMs = time;
    let node = NO_NODE;
    for (const { at, kind, order } of events) {
      const number = this.numberOf(at);
      file.nodes.add(number);
      if (kind === 'lost') continue;
      node = number;
      file.firstEvent ??= { kind, trace };
      file.isSorted ||= order !== undefined;
    }
    this.marks.add({ line: record.line, time, text, node, trace: hashOfTrace(trace) });
  }

  /** Returns the rows of a file's marks, in the order of its lines. */
  rowsOf({ firstRow, rowCount, isSorted }: SurveyedFile): Uint32Array {
    const rows = new Uint32Array(rowCount).map((_, index) => firstRow + index);
    if (!isSorted) return rows;
    const lines = rows.map((row) => this.marks.at(row).line);
    return rows.sort((a, b) => lines[a - firstRow]! - lines[b - firstRow]!);
  }

  private numberOf(node: string): number {
    let number = this.nodeNumbers.get(node);
    if (number === undefined) this.nodeNumbers.set(node, (number = this.nodeNumbers.size));
    return number;
  }
}
