/**
 * Buffers the events of one trace file (a "part") from a run whose nodes write separate files. Each
 * node in the file has its own queue. The events are either all in memory or read on demand.
 */
import type { LineSkipper } from './parse/lines.js';
import type { Trace, TracedEvent, TraceConsumer } from './trace.js';
import { TraceReader } from './trace.js';
import type { TraceEvent } from './wire/wire.js';

/** An event in a node's queue. */
export interface PartLine extends TracedEvent {
  /**
   * Set if the event's kind is unknown. Such a line counts in its node's event numbering (`i`) but
   * is not checked.
   */
  readonly isIgnored?: true;
}

/** The events of one node that have been read but not yet consumed. */
interface NodeQueue {
  readonly events: PartLine[];
  /** The number of leading events that have been consumed. */
  consumedCount: number;
}

const MIN_EVENTS_TO_COMPACT = 256;
/**
 * The maximum number of events that one `read` call buffers. It is small because irrelevant lines
 * can be skipped cheaply only before they are parsed and buffered.
 */
const MAX_BATCH_EVENTS = 8;
/**
 * The number of further bytes to read from the file when the checker cannot yet process any of the
 * buffered events.
 */
const PULL_BYTES = 32 * 1024;

/** One file of a per-node trace, with all its events in memory. */
export class BufferedPart {
  /** The queue of each node, by node ID. */
  readonly queues = new Map<string, NodeQueue>();
  isEnded = true;
  private bufferedCount = 0;

  constructor(
    readonly file: string,
    { events, ignored = [] }: Pick<Trace, 'events' | 'ignored'>,
  ) {
    const partLines: PartLine[] = [
      ...events,
      ...ignored.map(({ at, i, line }) => ignoredLine(at, i, line)),
    ];
    if (ignored.length > 0) partLines.sort((a, b) => a.line - b.line);
    for (const partLine of partLines) this.enqueue(partLine);
  }

  /** The number of buffered events. */
  get size(): number {
    return this.bufferedCount;
  }

  /** Parses more of the bytes already loaded. Returns false if they contain no further event. */
  read(): boolean {
    return false;
  }

  /** Loads the next chunk of input, if all loaded bytes have been parsed. */
  load(): Promise<void> {
    return Promise.resolve();
  }

  /** Loads and parses more input, however many events are already buffered. */
  pull(): Promise<void> {
    return Promise.resolve();
  }

  protected enqueue(partLine: PartLine): void {
    const { at } = partLine.event;
    const queue = this.queues.get(at);
    if (queue === undefined) this.queues.set(at, { events: [partLine], consumedCount: 0 });
    else queue.events.push(partLine);
    this.bufferedCount += 1;
  }

  /** Returns the node's next event, if one is buffered. */
  peekEvent(node: string): PartLine | undefined {
    const queue = this.queues.get(node);
    return queue?.events[queue.consumedCount];
  }

  /** Returns true if one of the node's next `count` buffered events passes `test`. */
  hasUpcomingEvent(node: string, count: number, test: (event: TraceEvent) => boolean): boolean {
    const { events, consumedCount } = this.queues.get(node) ?? { events: [], consumedCount: 0 };
    const end = Math.min(events.length, consumedCount + count);
    for (let index = consumedCount; index < end; index++)
      if (test(events[index]!.event)) return true;
    return false;
  }

  consumeEvent(node: string): void {
    const queue = this.queues.get(node)!;
    queue.consumedCount += 1;
    this.bufferedCount -= 1;
    if (
      queue.consumedCount < MIN_EVENTS_TO_COMPACT ||
      queue.consumedCount * 2 < queue.events.length
    )
      return;
    queue.events.splice(0, queue.consumedCount);
    queue.consumedCount = 0;
  }
}

const ignoredLine = (at: string, i: number | string, line: number): PartLine => ({
  line,
  event: { at, kind: 'unknown', i },
  isIgnored: true,
});

/** Streams one file of a per-node trace, so that the file may be larger than memory. */
export class PartReader extends BufferedPart {
  private readonly chunks: AsyncIterator<Uint8Array>;
  private readonly reader: TraceReader;
  private unparsedBytes: Uint8Array = new Uint8Array(0);
  /** Parsing pauses once this many events are buffered. */
  private targetSize = Infinity;
  private batchSize = 1;

  /**
   * `headerLine` is the line number of the header of the trace to read, since a file may hold
   * several traces. `skipLines` may discard irrelevant lines before they are buffered.
   */
  constructor(
    file: string,
    headerLine: number,
    input: AsyncIterable<Uint8Array>,
    skipLines?: LineSkipper,
  ) {
    super(file, { events: [] });
    this.isEnded = false;
    this.chunks = input[Symbol.asyncIterator]();
    const discardingConsumer = { event: () => undefined, end: () => undefined };
    const partConsumer: TraceConsumer = {
      event: (event, line) => this.enqueue({ event, line }),
      end: () => undefined,
      onIgnoredLine: (at, i, line) => this.enqueue(ignoredLine(at, i, line)),
      shouldPause: () => this.size >= this.targetSize,
      ...(skipLines !== undefined && {
        skip: (...skipArguments) => {
          const skipResult = skipLines(...skipArguments);
          if (skipResult !== null) this.batchSize = 1;
          return skipResult;
        },
      }),
    };
    this.reader = new TraceReader(file, (_context, position) =>
      position.line === headerLine ? partConsumer : discardingConsumer,
    );
  }

  override read(): boolean {
    const { size } = this;
    this.targetSize = size + this.batchSize;
    this.batchSize = Math.min(2 * this.batchSize, MAX_BATCH_EVENTS);
    if (this.unparsedBytes.length > 0)
      this.unparsedBytes = this.unparsedBytes.subarray(this.reader.push(this.unparsedBytes));
    return this.size > size;
  }

  override async load(): Promise<void> {
    if (this.unparsedBytes.length > 0) return;
    const nextChunk = await this.chunks.next();
    if (nextChunk.done !== true) {
      this.unparsedBytes = nextChunk.value;
      return;
    }
    this.isEnded = true;
    this.reader.end();
  }

  override async pull(): Promise<void> {
    await this.load();
    this.targetSize = Infinity;
    const bytes = this.unparsedBytes.subarray(0, PULL_BYTES);
    this.unparsedBytes = this.unparsedBytes.subarray(bytes.length);
    this.reader.push(bytes);
  }
}
