/**
 * Collects what the log records contribute to one trace, and inserts the gaps between files and at
 * dropped lines. It needs nothing from other traces, so traces can be collected one after another.
 */

import { increment } from '../base/counts.js';
import type { LogFileName, MappedEvent } from './interpreter.js';

export interface ReadFile extends LogFileName {
  /** The lines at which the logging system says that it dropped lines, of any node or trace. */
  readonly dropLines: number[];
}

const JOIN_GAP = { count: 0, 'x-gap': 'join', 'x-line': '(start of a file)' };
const MISSING_FILE_GAP = { 'x-line': '(the rotated file before this one is missing)' };
const DROP_GAP = { 'x-gap': 'unreadable', 'x-line': '(the logging system dropped lines)' };

/** What one log record contributes to a trace. */
export interface TraceEntry {
  /** The position of the record's log file in reading order. */
  readonly fileIndex: number;
  /** The number of that file's `dropLines` before the record. */
  readonly dropCount: number;
  readonly events: readonly MappedEvent[];
  readonly unreadableReason?: string | undefined;
  readonly unreadablePlace?: string | undefined;
}

export class TraceCollector {
  /** The nodes that have events. */
  readonly nodes = new Set<string>();
  /** The nodes that `configure` events list as voters, whether or not they have events. */
  readonly voters = new Set<string>();
  /** True if an event states the voters that a node uses, rather than only a change to them. */
  hasStatedVoters = false;
  /** The log files that have events. */
  readonly files = new Set<string>();
  /** True if each log file with events has brought exactly one new node. */
  hasOneFilePerNode = true;
  /** The nodes with events or gaps in each log file, by the file's index. */
  readonly nodesByFile = new Map<number, Set<string>>();
  /** True if an event has a value for the map's `sort`. */
  hasSortKeys = false;
  readonly unreadableCountByReason = new Map<string, number>();
  firstUnreadablePlace: string | undefined;
  /**
   * The nodes seen so far in the current series of rotated files. Each node maps to whether it has
   * logged an event since the last gap.
   */
  private readonly nodesInLog = new Map<string, boolean>();
  private fileIndex = 0;
  private dropCount = 0;

  /** `sink` receives the events in the order of the log files. */
  constructor(
    private readonly logFiles: readonly ReadFile[],
    private readonly sink: (fileIndex: number, events: readonly MappedEvent[]) => void,
  ) {}

  add({ fileIndex, dropCount, events, unreadableReason, unreadablePlace }: TraceEntry): void {
    this.firstUnreadablePlace ??= unreadablePlace;
    if (unreadableReason !== undefined) increment(this.unreadableCountByReason, unreadableReason);
    if (events.length === 0) return;
    this.advanceTo(fileIndex);
    this.passDrops(dropCount);
    const { file, dropLines } = this.logFiles[fileIndex]!;
    this.files.add(file);
    for (const event of events) {
      if (dropCount > 0 && !this.nodesInLog.has(event.at)) {
        const { at, order } = event;
        const loc = `${file}:${dropLines[dropCount - 1]!}`;
        this.emit([{ at, kind: 'lost', ...DROP_GAP, loc, ...(order !== undefined && { order }) }]);
      }
      this.nodes.add(event.at);
      this.hasOneFilePerNode &&= this.nodes.size === this.files.size;
      this.hasSortKeys ||= event.order !== undefined;
      this.nodesInLog.set(event.at, event.kind !== 'lost');
      if (event.kind === 'configure') this.addVoters(event);
    }
    this.emit(events);
  }

  private emit(events: readonly MappedEvent[]): void {
    let nodes = this.nodesByFile.get(this.fileIndex);
    if (nodes === undefined) this.nodesByFile.set(this.fileIndex, (nodes = new Set()));
    for (const { at } of events) nodes.add(at);
    this.sink(this.fileIndex, events);
  }

  private addVoters({ members = [], outgoing = [], from = '0', pending }: MappedEvent): void {
    for (const voter of [...members, ...outgoing]) this.voters.add(voter);
    this.hasStatedVoters ||= pending !== true && Number(from) === 0;
  }

  /** Must be called after the last entry, once all log files have been read. */
  finish(): void {
    this.advanceTo(this.logFiles.length - 1);
    this.passDrops();
  }

  private advanceTo(fileIndex: number): void {
    if (this.fileIndex === fileIndex) return;
    while (this.fileIndex < fileIndex && this.nodesInLog.size > 0) {
      this.passDrops();
      this.dropCount = 0;
      const { rotationPredecessor, overlaps } = this.logFiles[++this.fileIndex]!;
      if (rotationPredecessor === undefined) this.nodesInLog.clear();
      else if (overlaps !== true)
        this.insertGaps(rotationPredecessor === 'missing-file' ? MISSING_FILE_GAP : JOIN_GAP, 1);
    }
    this.fileIndex = fileIndex;
  }

  private passDrops(dropCount = this.logFiles[this.fileIndex]?.dropLines.length ?? 0): void {
    if (dropCount > this.dropCount)
      this.insertGaps(DROP_GAP, this.logFiles[this.fileIndex]!.dropLines[this.dropCount]!);
    this.dropCount = dropCount;
  }

  private insertGaps(gap: Pick<MappedEvent, 'x-line'>, line: number): void {
    const loc = `${this.logFiles[this.fileIndex]!.file}:${line}`;
    const events: MappedEvent[] = [];
    for (const [at, hasEvents] of this.nodesInLog) {
      if (hasEvents || gap === MISSING_FILE_GAP) events.push({ at, kind: 'lost', ...gap, loc });
      this.nodesInLog.set(at, false);
    }
    if (events.length > 0) this.emit(events);
  }
}
