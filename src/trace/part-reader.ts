/** One part of a run, whose events are taken node by node: read piece by piece as they are asked for, or in memory. */
import type { Skip } from './parse/lines.js';
import type { Trace, TracedEvent, TraceTaker } from './trace.js';
import { TraceReader } from './trace.js';
import type { TraceEvent } from './wire/wire.js';

/** A line of a node. */
export interface PartLine extends TracedEvent {
  /** Of a kind that is not known: it takes a place in the order of its node, and says nothing. */
  readonly isIgnored?: true;
}

/** The lines of one node that were read and not taken yet. */
interface Queue {
  readonly events: PartLine[];
  /** So many of them are taken. */
  taken: number;
}

const TIDY = 256;
/** So many are held at once where none could be taken without: lines that are held are taken one by one. */
const MOST_AT_ONCE = 8;
/** What is read on when nothing that is held may come. */
const PIECE_BYTES = 32 * 1024;

/** A part in memory. */
export class HeldPart {
  /** By node. */
  readonly queues = new Map<string, Queue>();
  isEnded = true;
  private held = 0;

  constructor(
    readonly file: string,
    { events, ignored = [] }: Pick<Trace, 'events' | 'ignored'>,
  ) {
    const all: PartLine[] = [
      ...events,
      ...ignored.map(({ at, i, line }) => ignoredLine(at, i, line)),
    ];
    if (ignored.length > 0) all.sort((one, other) => one.line - other.line);
    for (const traced of all) this.hold(traced);
  }

  /** Events that are held. */
  get size(): number {
    return this.held;
  }

  /** Reads on in the bytes that have come; false if there are no more events in these. */
  read(): boolean {
    return false;
  }

  /** Waits for more bytes, if all were read. */
  load(): Promise<void> {
    return Promise.resolve();
  }

  /** Reads on, whatever is held. */
  pull(): Promise<void> {
    return Promise.resolve();
  }

  protected hold(traced: PartLine): void {
    const { at } = traced.event;
    const queue = this.queues.get(at);
    if (queue === undefined) this.queues.set(at, { events: [traced], taken: 0 });
    else queue.events.push(traced);
    this.held += 1;
  }

  /** The next event of the node, if it is held. */
  head(node: string): PartLine | undefined {
    const queue = this.queues.get(node);
    return queue?.events[queue.taken];
  }

  /** True if one of the next `count` held events of the node passes the test. */
  someAhead(node: string, count: number, test: (event: TraceEvent) => boolean): boolean {
    const { events, taken } = this.queues.get(node) ?? { events: [], taken: 0 };
    const end = Math.min(events.length, taken + count);
    for (let at = taken; at < end; at++) if (test(events[at]!.event)) return true;
    return false;
  }

  take(node: string): void {
    const queue = this.queues.get(node)!;
    queue.taken += 1;
    this.held -= 1;
    if (queue.taken < TIDY || queue.taken * 2 < queue.events.length) return;
    queue.events.splice(0, queue.taken);
    queue.taken = 0;
  }
}

const ignoredLine = (at: string, i: number | string, line: number): PartLine => ({
  line,
  event: { at, kind: 'unknown', i },
  isIgnored: true,
});

/** A part that may be longer than memory. */
export class PartReader extends HeldPart {
  private readonly chunks: AsyncIterator<Uint8Array>;
  private readonly reader: TraceReader;
  private rest: Uint8Array = new Uint8Array(0);
  /** When so many events are held, no more are read. */
  private enough = Infinity;
  private atOnce = 1;

  /** `headerLine`: which of the traces of the file. `skip`: takes lines that need not be held. */
  constructor(file: string, headerLine: number, input: AsyncIterable<Uint8Array>, skip?: Skip) {
    super(file, { events: [] });
    this.isEnded = false;
    this.chunks = input[Symbol.asyncIterator]();
    const nothing = { event: () => undefined, end: () => undefined };
    const part: TraceTaker = {
      event: (event, line) => this.hold({ event, line }),
      end: () => undefined,
      ignored: (at, i, line) => this.hold(ignoredLine(at, i, line)),
      hasEnough: () => this.size >= this.enough,
      ...(skip !== undefined && {
        skip: (...from) => {
          const skipped = skip(...from);
          if (skipped !== null) this.atOnce = 1;
          return skipped;
        },
      }),
    };
    this.reader = new TraceReader(file, (_context, place) =>
      place.line === headerLine ? part : nothing,
    );
  }

  override read(): boolean {
    const { size } = this;
    this.enough = size + this.atOnce;
    this.atOnce = Math.min(2 * this.atOnce, MOST_AT_ONCE);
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
    const piece = this.rest.subarray(0, PIECE_BYTES);
    this.rest = this.rest.subarray(piece.length);
    this.reader.push(piece);
  }
}
