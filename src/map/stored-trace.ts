/** Buffers the events of one mapped trace, and serializes them when the trace is read. */

import { Spool } from '../trace/files/spool.js';
import { traceError } from '../trace/parse/errors.js';
import { traceProfileOf } from '../trace/wire/profiles.js';
import type { MappedEvent } from './interpreter.js';
import type { LogMap } from './map-file.js';
import { encodeLines } from './map.js';
import type { MappingPass } from './mapping-pass.js';
import { hasReplies } from './replies/fields.js';
import type { EventStore } from './storage/event-store.js';
import { type TraceEntry, TraceCollector } from './trace-collector.js';
import {
  hasSelfContainedEvents,
  MappedTraceWriter,
  needsSorting,
  serializeSelfContainedEvent,
} from './trace-lines.js';

/** A part of one trace: the events that come from the log files of one group of nodes. */
export interface StoredPart {
  readonly files: readonly string[];
  /**
   * Returns this group of nodes' events as the bytes of a trace file. The function can be called
   * repeatedly.
   */
  readonly open: () => AsyncIterable<Uint8Array>;
}

/** The maximum number of events in a trace that is sorted, because sorting holds them in memory. */
const MAX_SORTED_EVENTS = 2_000_000;

/**
 * If a log file yields more events than this, the generated trace is cached on disk, because the
 * checker reads it two or three times.
 */
const MIN_EVENTS_TO_CACHE = 20_000;

export class StoredTrace {
  private readonly collector: TraceCollector;
  /** Whether events are stored as finished trace lines, which saves parsing them again. */
  private readonly storesFinalLines: boolean;
  private readonly maxEvents: number;
  private readonly eventCountByNode = new Map<string, number>();
  private eventCount = 0;

  constructor(
    readonly key: string,
    private readonly map: LogMap,
    private readonly pass: MappingPass,
    private readonly store: EventStore<MappedEvent>,
  ) {
    this.storesFinalLines = hasSelfContainedEvents(map.source);
    this.maxEvents = needsSorting(map.source) ? MAX_SORTED_EVENTS : Infinity;
    this.collector = new TraceCollector(pass.logFiles, (fileIndex, events) =>
      this.storeEvents(fileIndex, events),
    );
  }

  add(entry: TraceEntry): void {
    this.collector.add(entry);
  }

  /** Ends the trace. It has no parts if it has no events. Throws a TraceError as `factsOf` does. */
  finish(): StoredPart[] {
    this.collector.finish();
    if (this.eventCount === 0) return [];
    const { source } = this.map;
    const facts = this.pass.factsOf(this.key, this.collector);
    const { groups } = facts;
    const allFiles = groups.flat();
    let cachedWriter: MappedTraceWriter | undefined;
    const getWriter = (): MappedTraceWriter =>
      (cachedWriter ??= new MappedTraceWriter(this.eventsOf(allFiles), source, facts));
    if (hasReplies(this.map.source) && getWriter().isOmitted) return [];
    // Files of different nodes stay separate so that they can be read in parallel.
    const canSplit = traceProfileOf(source.header).canSplitMappedTrace && !needsSorting(source);
    return (canSplit ? groups : [allFiles]).map((group) => ({
      files: group.map((fileIndex) => this.fileOf(fileIndex)),
      open: this.storesFinalLines
        ? () => this.streamStoredLines(getWriter().header, group)
        : cacheOnDisk(
            () => encodeLines(getWriter().linesOf(this.eventsOf(group))),
            group.some((fileIndex) => this.store.sizeOf(String(fileIndex)) > MIN_EVENTS_TO_CACHE),
          ),
    }));
  }

  private storeEvents(fileIndex: number, events: readonly MappedEvent[]): void {
    const list = String(fileIndex);
    for (const event of events) {
      if (this.storesFinalLines) {
        const i = this.eventCountByNode.get(event.at) ?? 0;
        this.eventCountByNode.set(event.at, i + 1);
        this.store.addLine(list, serializeSelfContainedEvent(event, i));
      } else this.store.add(list, event);
    }
    this.eventCount += events.length;
    if (this.eventCount > this.maxEvents)
      throw traceError(
        'TOO_MANY_EVENTS',
        { file: this.fileOf(fileIndex) },
        {
          expected: `at most ${MAX_SORTED_EVENTS} events in one trace, because the map sorts them`,
          got: 'more',
          hint: 'Check a shorter period, or sort the log files yourself and remove "sort" from the map.',
        },
      );
  }

  private fileOf(fileIndex: number): string {
    return this.pass.logFiles[fileIndex]!.file;
  }

  private eventsOf(files: readonly number[]): Iterable<MappedEvent> {
    return {
      [Symbol.iterator]: () =>
        concatIterables(files.map((fileIndex) => this.store.itemsOf(String(fileIndex)))),
    };
  }

  private async *streamStoredLines(
    header: string,
    files: readonly number[],
  ): AsyncGenerator<Uint8Array> {
    yield* encodeLines([header]);
    for (const fileIndex of files)
      for (const lines of this.store.linesOf(String(fileIndex))) yield await Promise.resolve(lines);
  }
}

/**
 * Wraps `generate` so that its first complete output is saved to a temporary file and replayed to
 * later readers. Returns `generate` unchanged unless `isLong` is set.
 */
function cacheOnDisk(
  generate: () => AsyncIterable<Uint8Array>,
  isLong: boolean,
): () => AsyncIterable<Uint8Array> {
  if (!isLong) return generate;
  const spool = new Spool();
  let state: 'none' | 'begun' | 'whole' = 'none';
  async function* generateAndSpool(): AsyncGenerator<Uint8Array> {
    yield* spool.tee(generate());
    state = 'whole';
  }
  return () => {
    if (state === 'whole') return spool.read();
    if (state === 'begun') return generate();
    state = 'begun';
    return generateAndSpool();
  };
}

function* concatIterables<Item>(lists: readonly Iterable<Item>[]): Generator<Item> {
  for (const list of lists) yield* list;
}
