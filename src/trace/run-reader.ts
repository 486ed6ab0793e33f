/**
 * Reads the per-node traces ("parts") of one run into a cursor for each node. A node's lines may be
 * in any order and in several parts, and a part may hold several nodes.
 *
 * A file is read only as far as the cursors need it. Its nodes share one stream for as long as their
 * events are taken at a similar pace. A node that falls too far behind is dropped from that stream,
 * and later gets its own, so memory stays bounded. run-reader.test.ts compares reading from files
 * with sorting in memory.
 */

import { type NodeLine, type PartEvent, NodeCursor } from './node-cursor.js';
import { type TraceError, traceError } from './parse/errors.js';
import type { LineSkipper } from './parse/lines.js';
import { type Part, PartStream, skipLinesBefore } from './part-stream.js';
import { type Trace, type TraceWarning, MAX_EVENTS } from './trace.js';
import type { Index, Role, TraceHeader } from './wire/wire.js';

export interface RunReaderOptions {
  /** The maximum number of lines from files that wait for an earlier line of their node. */
  readonly maxEarlyLines?: number;
  /** The number of buffered lines at which a node is dropped from a shared stream. */
  readonly linesPerNode?: number;
  /** The number of each node's events to buffer when a merge is blocked. */
  readonly lookahead?: number;
}

/** The lines of one node in one part. */
interface Source {
  readonly cursor: NodeCursor;
  /** Undefined after the node was dropped from the shared stream, and for a part in memory. */
  stream: PartStream | undefined;
  /** The first line of the file that the node has not buffered when it is dropped. */
  resumeLine: number;
  lineCount: number;
  /** The number of lines that an earlier pass counted, or Infinity in the first pass. */
  readonly totalLines: number;
  /** The number of consecutive early lines that the source has just given. */
  earlyStreak: number;
  hasEvents: boolean;
}

interface OpenPart {
  readonly part: Part;
  readonly sources: Map<string, Source>;
  /** Undefined for a part in memory. */
  sharedStream?: PartStream;
}

/** After this many early lines, the awaited line is sought in files that have not shown its node. */
const MAX_EARLY_STREAK = 10_000;
/** The number of lines at the start of a shared file in which every node is sought. */
const SHARED_FILE_OPENING_LINES = 10_000;
/** If each file has shown one node, a node that is not within this many lines has no file. */
const UNSEEN_NODE_SEARCH_LINES = 200_000;
const LINES_PER_BATCH = 1024;

export class RunReader {
  private readonly cursors = new Map<string, NodeCursor>();
  private readonly parts: readonly OpenPart[];
  private readonly streams: PartStream[] = [];
  /** Set while a node must find its next event, even if other nodes are dropped for that. */
  private urgentCursor: NodeCursor | undefined;

  /** Throws TraceSchemaError INDEX_TWICE for the parts that are in memory. */
  constructor(
    parts: readonly Part[],
    private readonly options: RunReaderOptions = {},
    private readonly firstPass?: RunReader,
  ) {
    this.parts = parts.map((part, index) => this.openPart(part, firstPass?.parts[index]));
  }

  /** Starts another pass after a complete one. It knows which nodes each file holds. */
  readAgain(): RunReader {
    const parts = this.parts.map(({ part }) => part);
    return new RunReader(parts, this.options, this);
  }

  cursorOf(node: string): NodeCursor {
    let cursor = this.cursors.get(node);
    if (cursor === undefined) this.cursors.set(node, (cursor = new NodeCursor(node)));
    return cursor;
  }

  /**
   * The cursors of the nodes that the parts have shown. A merge breaks ties by this order, so it
   * must not depend on the order of the files or of their lines.
   */
  get orderedCursors(): NodeCursor[] {
    const shownNodes = new Set(this.parts.flatMap(({ sources }) => [...sources.keys()]));
    // A line of an ignored kind may name a node that the header does not list.
    const nodes = new Set([
      ...nodesInMessageOrder(this.parts[0]!.part.trace.header),
      ...shownNodes,
    ]);
    return [...nodes].filter((node) => shownNodes.has(node)).map((node) => this.cursorOf(node));
  }

  /** Each trace, with the nodes that have events in the lines read so far. */
  get nodesByTrace(): [Trace, string[]][] {
    return this.parts.map(({ part, sources }) => [
      part.trace,
      [...sources].flatMap(([node, { hasEvents }]) => (hasEvents ? node : [])),
    ]);
  }

  /** The warnings about all parts, once they have been read. */
  get warnings(): TraceWarning[] {
    return this.parts.flatMap(({ part: { trace }, sharedStream }) =>
      (sharedStream?.warnings ?? trace.warnings).map((warning) => ({
        ...warning,
        file: trace.file,
      })),
    );
  }

  /** Takes all events, each node's in index order. Throws TraceError for an invalid line or index. */
  async forEachEvent(onEvent: (partEvent: PartEvent) => void): Promise<void> {
    try {
      for (;;) {
        for (const cursor of this.cursors.values()) while (cursor.size > 0) onEvent(cursor.take());
        const stuckCursor = this.mostDisorderedCursor();
        const stream =
          stuckCursor === undefined
            ? this.streams.find(({ isEnded }) => !isEnded)
            : this.streamFor(stuckCursor, true);
        if (stream === undefined) return;
        await stream.read(LINES_PER_BATCH);
      }
    } finally {
      await this.close();
    }
  }

  /**
   * Reads until each unfinished node has its next event. A returned promise loads more input: await
   * it and call again. In a first pass, a node whose next event would be costly to find is left
   * without one until the caller `isBlocked`. Throws TraceError for an invalid line or index.
   */
  readonly fill = (isBlocked: boolean): Promise<void> | undefined => {
    for (let stream = this.nextStream(isBlocked); stream; stream = this.nextStream(isBlocked)) {
      const loading = stream.read();
      if (loading !== undefined) return loading;
    }
    return undefined;
  };

  async close(): Promise<void> {
    for (const stream of this.streams) await stream.close();
  }

  private openPart(part: Part, earlierPart: OpenPart | undefined): OpenPart {
    const openPart: OpenPart = { part, sources: new Map() };
    if (part.open === null) {
      const { file, events, ignored = [] } = part.trace;
      for (const { event, line } of events)
        this.addLine(this.sourceOf(openPart, event.at), event.i!, { event, file, line });
      for (const { at, i, line } of ignored)
        this.addLine(this.sourceOf(openPart, at), i, { file, line });
      return openPart;
    }
    openPart.sharedStream = this.openStream(openPart);
    for (const [node, { lineCount }] of earlierPart?.sources ?? [])
      this.sourceOf(openPart, node, lineCount);
    return openPart;
  }

  private sourceOf(part: OpenPart, node: string, totalLines = Infinity): Source {
    let source = part.sources.get(node);
    if (source === undefined) {
      source = {
        cursor: this.cursorOf(node),
        stream: part.sharedStream,
        resumeLine: 0,
        lineCount: 0,
        totalLines,
        earlyStreak: 0,
        hasEvents: false,
      };
      part.sources.set(node, source);
    }
    return source;
  }

  private openStream(part: OpenPart, skipLines?: LineSkipper): PartStream {
    const onLine = (node: string, index: Index, line: NodeLine): void => {
      // A file that has grown since the first pass may have further lines and nodes.
      const source = this.sourceOf(part, node, this.firstPass === undefined ? Infinity : 0);
      if (source.stream !== stream || line.line < source.resumeLine) return;
      if (source.lineCount === source.totalLines) return;
      const { cursor } = source;
      if (cursor !== (this.urgentCursor ?? cursor) && this.isFull(cursor)) {
        source.stream = undefined;
        source.resumeLine = line.line;
        return;
      }
      this.addLine(source, index, line);
      if (source.earlyStreak > 0) this.limitEarlyLines();
    };
    const stream = new PartStream(part.part, onLine, skipLines);
    this.streams.push(stream);
    return stream;
  }

  private addLine(source: Source, index: Index, line: NodeLine): void {
    source.earlyStreak = source.cursor.add(index, line) ? 0 : source.earlyStreak + 1;
    source.lineCount += 1;
    source.hasEvents ||= 'event' in line;
  }

  private isFull({ size, earlyLineCount }: NodeCursor): boolean {
    return size + earlyLineCount >= (this.options.linesPerNode ?? Infinity);
  }

  private limitEarlyLines(): void {
    const { maxEarlyLines = MAX_EVENTS } = this.options;
    let earlyLineCount = 0;
    for (const cursor of this.cursors.values()) earlyLineCount += cursor.earlyLineCount;
    if (earlyLineCount > maxEarlyLines)
      this.mostDisorderedCursor()!.discardEarlyLines(maxEarlyLines);
  }

  private mostDisorderedCursor(): NodeCursor | undefined {
    let worstCursor: NodeCursor | undefined;
    for (const cursor of this.cursors.values())
      if (cursor.earlyLineCount > (worstCursor?.earlyLineCount ?? 0)) worstCursor = cursor;
    return worstCursor;
  }

  /** Returns the stream to read for the first node that lacks events. */
  private nextStream(isBlocked: boolean): PartStream | undefined {
    const wantedEvents = isBlocked ? (this.options.lookahead ?? 1) : 1;
    for (const cursor of this.cursors.values()) {
      if (cursor.size >= wantedEvents) continue;
      const isUrgent =
        cursor.size === 0 &&
        (isBlocked || cursor.earlyLineCount > 0 || this.firstPass !== undefined);
      this.urgentCursor = isUrgent ? cursor : undefined;
      const stream = this.streamFor(cursor, isUrgent);
      if (stream !== undefined) return stream;
    }
    return undefined;
  }

  /** Returns the stream that most likely has the node's next line. Throws INDEX_GAP if it is lost. */
  private streamFor(cursor: NodeCursor, isUrgent: boolean): PartStream | undefined {
    let bestPart: OpenPart | undefined;
    let lowestCost = Infinity;
    for (const part of this.parts) {
      const cost = this.searchCost(part, cursor, isUrgent);
      if (cost >= lowestCost || (!isUrgent && this.hasFullNode(part))) continue;
      bestPart = part;
      lowestCost = cost;
    }
    if (bestPart === undefined) {
      if (isUrgent) cursor.assertNoGap();
      return undefined;
    }
    const source = bestPart.sources.get(cursor.node);
    if (source === undefined) return bestPart.sharedStream;
    source.stream ??= this.openStream(bestPart, skipLinesBefore(source.resumeLine));
    if (source.stream.isEnded) throw changedFileError(bestPart.part.trace);
    return source.stream;
  }

  private hasFullNode({ sources }: OpenPart): boolean {
    for (const { cursor } of sources.values()) if (this.isFull(cursor)) return true;
    return false;
  }

  /** Ranks a part as the place to seek the node's next line. Infinity rules the part out. */
  private searchCost(part: OpenPart, cursor: NodeCursor, isUrgent: boolean): number {
    const { sharedStream } = part;
    if (sharedStream === undefined) return Infinity;
    const source = part.sources.get(cursor.node);
    const isFirstPass = this.firstPass === undefined;
    if (source !== undefined) {
      const isFinished = isFirstPass
        ? source.stream?.isEnded === true
        : source.lineCount === source.totalLines;
      return isFinished ? Infinity : source.earlyStreak;
    }
    if (!isFirstPass || sharedStream.isEnded || cursor.size > 0) return Infinity;
    const { lineCount } = sharedStream;
    if (lineCount === 0) return 0;
    return lineCount < this.searchDepth(part, cursor, isUrgent) ? MAX_EARLY_STREAK : Infinity;
  }

  /** Returns how many lines of a file that has not shown the node are searched for it. */
  private searchDepth(part: OpenPart, cursor: NodeCursor, isUrgent: boolean): number {
    const isShared = ({ sources }: OpenPart): boolean =>
      sources.size > 1 || this.parts.length === 1;
    if (!isUrgent) return isShared(part) ? SHARED_FILE_OPENING_LINES : 0;
    if (cursor.earlyLineCount > 0 || this.parts.some(isShared)) return Infinity;
    return cursor.lineCount === 0 ? UNSEEN_NODE_SEARCH_LINES / this.parts.length : 0;
  }
}

const ROLES_IN_MESSAGE_ORDER: readonly Role[] = ['client', 'leader', 'acceptor', 'learner'];

/** Lists the nodes in the order in which a request reaches them. A node repeats for each role. */
const nodesInMessageOrder = ({ nodes }: TraceHeader): string[] =>
  ROLES_IN_MESSAGE_ORDER.flatMap((role) =>
    nodes.flatMap(({ id, roles }) => (roles.includes(role) ? id : [])),
  );

const changedFileError = ({ file }: Trace): TraceError =>
  traceError(
    'FILE_NOT_READABLE',
    { file },
    {
      expected: 'the same events each time that the file is read',
      got: 'fewer events',
      hint: 'check a copy of the file that does not change',
    },
  );
