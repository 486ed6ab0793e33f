/**
 * Buffers the events of one part of a per-node trace in a queue for each node. The part is either
 * in memory or read on demand.
 */
import type { Skip } from './parse/lines.js';
import type { Trace, TracedEvent, TraceTaker } from './trace.js';
import { TraceReader } from './trace.js';
import type { TraceEvent } from './wire/wire.js';

/** An event in a node's queue. */
export interface PartLine extends TracedEvent {
  /**
   * Set if the event's kind is unknown. Such a line occupies an index of its node but is not
   * checked.
   */
  readonly isIgnored?: true;
}

/** The events of one node that have been read but not yet consumed. */
interface NodeQueue {
  readonly events: PartLine[];
  /** The number of leading events that have been consumed. */
  taken: number;
}

const MIN_EVENTS_TO_COMPACT = 256;
/**
 * The most events that one `read` call buffers. It stays small because buffered lines can no longer
 * be skipped in bulk.
 */
const MAX_BATCH_EVENTS = 8;
/** The number of bytes that `pull` reads when no buffered event can be consumed. */
const PULL_BYTES = 32 * 1024;

/** A part whose events are all in memory. */
export class HeldPart {
  /** The queue of each node, by node ID. */
  readonly queues = new Map<string, NodeQueue>();
  isEnded = true;
  private held = 0;

  constructor(
    readonly file: string,
    { events, ignored = [] }: Pick<Trace, 'events' | 'ignored'>,
  ) {
    const partLines: PartLine[] = [
      ...events,
      ...ignored.map(({ at, i, line }) => ignoredLine(at, i, line)),
    ];
    if (ignored.length > 0) partLines.sort((a, b) => a.line - b.line);
    for (const partLine of partLines) this.hold(partLine);
  }

  /** The number of buffered events. */
  get size(): number {
    return this.held;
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

  protected hold(partLine: PartLine): void {
    const { at } = partLine.event;
    const queue = this.queues.get(at);
    if (queue === undefined) this.queues.set(at, { events: [partLine], taken: 0 });
    else queue.events.push(partLine);
    this.held += 1;
  }

  /** Returns the node's next event, if one is buffered. */
  head(node: string): PartLine | undefined {
    const queue = this.queues.get(node);
    return queue?.events[queue.taken];
  }

  /** Returns true if one of the node's next `count` buffered events passes `test`. */
  someAhead(node: string, count: number, test: (event: TraceEvent) => boolean): boolean {
    const { events, taken } = this.queues.get(node) ?? { events: [], taken: 0 };
    const end = Math.min(events.length, taken + count);
    for (let index = taken; index < end; index++) if (test(events[index]!.event)) return true;
    return false;
  }

  take(node: string): void {
    const queue = this.queues.get(node)!;
    queue.taken += 1;
    this.held -= 1;
    if (queue.taken < MIN_EVENTS_TO_COMPACT || queue.taken * 2 < queue.events.length) return;
    queue.events.splice(0, queue.taken);
    queue.taken = 0;
  }
}

const ignoredLine = (at: string, i: number | string, line: number): PartLine => ({
  line,
  event: { at, kind: 'unknown', i },
  isIgnored: true,
});

/** Streams a part from its file, so that the part may be larger than memory. */
export class PartReader extends HeldPart {
  private readonly chunks: AsyncIterator<Uint8Array>;
  private readonly reader: TraceReader;
  private rest: Uint8Array = new Uint8Array(0);
  /** Parsing pauses once this many events are buffered. */
  private enough = Infinity;
  private atOnce = 1;

  /**
   * `headerLine` selects one of the file's traces. `skip` may consume lines so that they need not
   * be buffered.
   */
  constructor(file: string, headerLine: number, input: AsyncIterable<Uint8Array>, skip?: Skip) {
    super(file, { events: [] });
    this.isEnded = false;
    this.chunks = input[Symbol.asyncIterator]();
    const discardingConsumer = { event: () => undefined, end: () => undefined };
    const partConsumer: TraceTaker = {
      event: (event, line) => this.hold({ event, line }),
      end: () => undefined,
      ignored: (at, i, line) => this.hold(ignoredLine(at, i, line)),
      hasEnough: () => this.size >= this.enough,
      ...(skip !== undefined && {
        skip: (...skipArguments) => {
          const skipped = skip(...skipArguments);
          if (skipped !== null) this.atOnce = 1;
          return skipped;
        },
      }),
    };
    this.reader = new TraceReader(file, (_context, position) =>
      position.line === headerLine ? partConsumer : discardingConsumer,
    );
  }

  override read(): boolean {
    const { size } = this;
    this.enough = size + this.atOnce;
    this.atOnce = Math.min(2 * this.atOnce, MAX_BATCH_EVENTS);
    if (this.rest.length > 0) this.rest = this.rest.subarray(this.reader.push(this.rest));
    return this.size > size;
  }

  override async load(): Promise<void> {
    if (this.rest.length > 0) return;
    const next = await this.chunks.next();
    if (next.done !== true) {
      this.rest = next.value;
      return;
    }
    this.isEnded = true;
    this.reader.end();
  }

  override async pull(): Promise<void> {
    await this.load();
    this.enough = Infinity;
    const bytes = this.rest.subarray(0, PULL_BYTES);
    this.rest = this.rest.subarray(bytes.length);
    this.reader.push(bytes);
  }
}
