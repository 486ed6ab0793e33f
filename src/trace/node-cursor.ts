/** Puts one node's lines of a per-node trace in the order of their index `i`, and validates it. */

import { type SourcePosition, type TraceError, traceError } from './parse/errors.js';
import { showJson } from './parse/show.js';
import type { TracedEvent } from './trace.js';
import type { Index } from './wire/wire.js';

/** An event together with the file that it came from. */
export interface PartEvent extends TracedEvent {
  readonly file: string;
}

/** A line has no event if the checker ignores its kind, but it still uses up an index. */
export type NodeLine = PartEvent | Required<SourcePosition>;

const MIN_EVENTS_TO_COMPACT = 256;

/** The events of one node that have been read but not yet taken. */
export class NodeCursor {
  /** The number of lines from index 0 on that have arrived without a gap. */
  lineCount = 0;
  private readonly events: PartEvent[];
  private position = 0;
  /** The lines that arrived before a line with a lower index, by index. */
  private readonly earlyLines = new Map<string, NodeLine>();
  /** The limit that made the cursor discard its early lines. */
  private exceededLimit: number | undefined;

  /** `orderedEvents` are not validated, so they may be any selection of the node's events. */
  constructor(
    readonly node: string,
    orderedEvents: readonly PartEvent[] = [],
  ) {
    this.events = [...orderedEvents];
  }

  /** The node's next event, if it has been read. */
  get head(): PartEvent | undefined {
    return this.size > 0 ? this.events[this.position] : undefined;
  }

  /** The number of events that can be taken without reading further. */
  get size(): number {
    return this.events.length - this.position;
  }

  get earlyLineCount(): number {
    return this.earlyLines.size;
  }

  /** The index of the node's next event. */
  get nextIndex(): number {
    return Number(this.head?.event.i ?? this.lineCount);
  }

  /** Returns up to `count` events, starting with the head. */
  upcoming(count = Infinity): PartEvent[] {
    return this.events.slice(this.position, this.position + count);
  }

  /** Removes and returns the head, which must exist. */
  take(): PartEvent {
    const head = this.events[this.position++]!;
    if (this.position >= MIN_EVENTS_TO_COMPACT && this.position >= this.size) {
      // A repeated index most often repeats the first or the last event, so both stay to be cited.
      this.events.splice(1, this.position - 2);
      this.position = 2;
    }
    return head;
  }

  /** Returns false if the line is early. Throws TraceSchemaError INDEX_TWICE or TOO_MANY_EVENTS. */
  add(index: Index, line: NodeLine): boolean {
    if (Number(index) !== this.lineCount) {
      if (Number(index) < this.lineCount || this.earlyLines.has(String(index)))
        throw this.repeatedIndexError(index, line);
      if (this.exceededLimit === undefined) this.earlyLines.set(String(index), line);
      return false;
    }
    if (this.exceededLimit !== undefined) throw this.disorderError(line, this.exceededLimit);
    for (let next: NodeLine | undefined = line; next !== undefined; next = this.takeEarlyLine()) {
      if ('event' in next) this.events.push(next);
      this.lineCount += 1;
    }
    return true;
  }

  /**
   * Frees the early lines. An error is then certain, and the rest of the input decides which one:
   * the awaited line either comes too late or is missing.
   */
  discardEarlyLines(exceededLimit: number): void {
    const [index, line] = this.lowestEarlyLine();
    this.earlyLines.clear();
    this.earlyLines.set(index, line);
    this.exceededLimit = exceededLimit;
  }

  /** Call it after the node's last line. Throws TraceSchemaError INDEX_GAP. */
  assertNoGap(): void {
    if (this.earlyLines.size === 0) return;
    const [index, { file, line }] = this.lowestEarlyLine();
    throw traceError(
      'INDEX_GAP',
      { file, line, field: 'i' },
      {
        expected: `event ${this.lineCount} of ${showJson(this.node)}`,
        got: `event ${index}`,
        hint:
          'number the events of each node from 0 without gaps, and pass all ' +
          'files of the node. If the trace starts in mid-run, renumber its events. ' +
          'If lines were lost later, add a "lost" event',
      },
    );
  }

  private takeEarlyLine(): NodeLine | undefined {
    if (this.earlyLines.size === 0) return undefined;
    const index = String(this.lineCount);
    const line = this.earlyLines.get(index);
    this.earlyLines.delete(index);
    return line;
  }

  private lowestEarlyLine(): [index: string, line: NodeLine] {
    return [...this.earlyLines].reduce((a, b) => (Number(b[0]) < Number(a[0]) ? b : a));
  }

  private repeatedIndexError(index: Index, { file, line }: NodeLine): TraceError {
    const other =
      this.earlyLines.get(String(index)) ??
      this.events.find(({ event }) => Number(event.i) === Number(index));
    const otherPlace = other === undefined ? 'an earlier line' : `${other.file}:${other.line}`;
    return traceError(
      'INDEX_TWICE',
      { file, line, field: 'i' },
      {
        expected: `an index that differs from the one at ${otherPlace}`,
        got: showJson(index),
        hint:
          'give each event of a node a unique index, and pass each ' +
          'file only once. If the files come from two runs, check ' +
          'them separately or give them different "id" fields',
      },
    );
  }

  private disorderError({ file, line }: NodeLine, limit: number): TraceError {
    return traceError(
      'TOO_MANY_EVENTS',
      { file, line, field: 'i' },
      {
        expected: `at most ${limit} events that are out of order within their node`,
        got: `more before event ${this.lineCount} of ${showJson(this.node)}`,
        hint: 'sort the lines of each node by "i", or raise --limit events=N',
      },
    );
  }
}
