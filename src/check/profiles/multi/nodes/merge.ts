/**
 * Merges per-node Multi-Paxos logs, while reading them, into one order in which every message is
 * sent before it is used.
 *
 * The merge is greedy. A sent message stays sent, so an event that is ready stays ready and can be
 * taken at once, without backtracking (ordering/linearize.ts does the same for one decision). The
 * invariant is that each node's events are taken in index order. If no node is ready, the merge
 * reads ahead, then lowers the readiness level, and finally forces the event that the other nodes
 * wait for.
 *
 * Each event is taken once, and memory is bounded by `MAX_BUFFERED_EVENTS`. nodes.test.ts compares
 * the outcome with ordering each slot separately in memory.
 */
import { LimitError } from '../../../../base/base.js';
import { traceError } from '../../../../trace/parse/errors.js';
import type { HeldPart, PartLine } from '../../../../trace/part-reader.js';
import { show } from '../../../../trace/parse/show.js';
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import type { Cuts } from './slot-orders.js';
import type { Demand } from '../stream/enabled.js';

import { LOOKAHEAD_EVENTS, needsEvent, rootCauses } from '../../../ordering/root-causes.js';

/** The callbacks that decide whether an event is ready, and that receive the merged events. */
export interface MergeTaker {
  readonly isReady: (event: TraceEvent, level: Demand) => boolean;
  readonly feed: (line: PartLine, part: number) => void;
  /**
   * Called before an event is taken although it is not ready. `cause` says what its `cause` field
   * still waits for.
   */
  readonly force?: (line: PartLine, part: number, cause: Awaited) => void;
  /** Set if promises are not logged. Ready events are then taken in ballot order, lowest first. */
  readonly rankOf: ((event: TraceEvent) => number) | null;
  /** Orders the next events of blocked nodes: the one that likely happened first comes first. */
  readonly compare: (a: TraceEvent, other: TraceEvent) => number;
  /**
   * Ordering constraints to respect where possible. They refer to lines as `lineOf` numbers them.
   */
  readonly cuts?: Cuts;
  readonly lineOf: (part: number, line: number) => number;
}

/**
 * Describes an event whose `cause` has not been taken. `next` is the next event of the cause's
 * node, or undefined if that node has no more, and `isNext` is true if it is the cause itself. Null
 * if the event waits for something else.
 */
export type Awaited = {
  readonly next: { readonly line: PartLine; readonly part: number } | undefined;
  readonly isNext: boolean;
} | null;

/** The maximum number of events buffered while earlier events are still unread. */
const MAX_BUFFERED_EVENTS = 1_000_000;
/**
 * When each file has shown one node only, a node that none has shown within this many events is
 * assumed to have no log.
 */
const UNSEEN_NODE_LOOKAHEAD_EVENTS = 200_000;

/** The number of events taken from one node before another node gets a turn. */
const EVENTS_PER_TURN = 4096;

/** A node's read position in the merge. */
interface NodeCursor {
  readonly node: string;
  /** The node's position in the message flow: 2 for leaders, 1 for acceptors, 0 for all others. */
  readonly speaks: number;
  /** The index of the node's next event. */
  next: number;
  /** The log that held the node's last event, and most likely holds the next. */
  part: number;
}

export class LogMerge {
  private readonly sources: readonly NodeCursor[];
  private readonly byNode: ReadonlyMap<string, NodeCursor>;
  /**
   * The order in which nodes get a turn. Receivers come before senders, which keeps the nodes close
   * together.
   */
  private readonly turns: NodeCursor[];

  constructor(
    private readonly parts: readonly HeldPart[],
    nodes: TraceHeader['nodes'],
    private readonly taker: MergeTaker,
  ) {
    this.sources = nodes.map(({ id, roles }): NodeCursor => ({
      node: id,
      next: 0,
      part: 0,
      speaks: roles.includes('leader') ? 2 : Number(roles.includes('acceptor')),
    }));
    this.turns = [...this.sources].sort((a, b) => a.speaks - b.speaks);
    this.byNode = new Map(this.sources.map((cursor) => [cursor.node, cursor]));
  }

  /**
   * Merges all events. Throws TraceError for a malformed file or a duplicate or missing index, and
   * LimitError if too many events must be buffered.
   */
  async run(): Promise<void> {
    // Read one event from each log to learn which nodes it contains.
    for (const part of this.parts) while (!part.isEnded && !part.read()) await part.load();
    for (;;) {
      await this.fill();
      if (this.advance('all')) continue;
      if (await this.readOn()) continue;
      if (this.advance('most')) continue;
      const blocked = this.sources.filter((cursor) => this.head(cursor) !== undefined);
      if (blocked.length === 0) break;
      this.force(blocked);
    }
    for (const cursor of this.sources) this.refuseLeft(cursor);
  }

  /** Returns the node's next event, if it has been read. */
  private head(cursor: NodeCursor): PartLine | undefined {
    const lastPartHead = this.parts[cursor.part]!.head(cursor.node);
    if (lastPartHead !== undefined && Number(lastPartHead.event.i) === cursor.next)
      return lastPartHead;
    for (let part = 0; part < this.parts.length; part++) {
      const traced = this.parts[part]!.head(cursor.node);
      if (traced === undefined) continue;
      const index = Number(traced.event.i);
      if (index < cursor.next) throw this.twice(cursor, part, traced);
      if (index !== cursor.next) continue;
      cursor.part = part;
      return traced;
    }
    return undefined;
  }

  /** Reads each node's next event from the logs that held its earlier events. */
  private async fill(): Promise<void> {
    for (const cursor of this.sources) {
      while (this.head(cursor) === undefined) {
        const part = this.parts.find(
          (reader) =>
            !reader.isEnded &&
            reader.queues.has(cursor.node) &&
            reader.size < MAX_BUFFERED_EVENTS / this.parts.length,
        );
        if (part === undefined) break;
        if (!part.read()) await part.load();
      }
    }
  }

  /**
   * Reads further in case a ready event is still unread. Returns false if reading further cannot
   * help.
   */
  private async readOn(): Promise<boolean> {
    const unreadParts = this.parts.filter(({ isEnded }) => !isEnded);
    const mayHideHead = this.sources.some(
      (cursor) => this.head(cursor) === undefined && this.mayBeUnread(cursor, unreadParts),
    );
    const partsToRead = mayHideHead
      ? unreadParts
      : unreadParts.filter(({ size }) => size < LOOKAHEAD_EVENTS * this.sources.length);
    if (partsToRead.length === 0) return false;
    if (this.parts.reduce((sum, { size }) => sum + size, 0) > MAX_BUFFERED_EVENTS)
      throw new LimitError(
        'TOO_MUCH_HELD',
        `more than ${MAX_BUFFERED_EVENTS} events that wait for others`,
        'write the events of each node in the order of their indices, and each node into a file of its own',
      );
    for (const part of partsToRead) await part.pull();
    return true;
  }

  /** Returns true if the node's next event may be further down in one of the unread logs. */
  private mayBeUnread({ node }: NodeCursor, unreadParts: readonly HeldPart[]): boolean {
    const isOneFileEach =
      this.parts.length > 1 && this.parts.every(({ queues }) => queues.size <= 1);
    if (!isOneFileEach || unreadParts.some(({ queues }) => queues.has(node))) return true;
    const isUnseen = !this.parts.some(({ queues }) => queues.has(node));
    return (
      isUnseen &&
      unreadParts.reduce((sum, { size }) => sum + size, 0) < UNSEEN_NODE_LOOKAHEAD_EVENTS
    );
  }

  /** Takes some ready events, and returns false if there are none. */
  private advance(level: Demand): boolean {
    if (this.taker.rankOf !== null) {
      const readyCursors = this.sources.filter((cursor) => this.isReady(cursor, level));
      if (readyCursors.length === 0) return false;
      this.take(this.lowest(readyCursors));
      return true;
    }
    const { turns } = this;
    const tryNode = (candidate: NodeCursor): boolean => this.runNode(candidate, level);
    // Try leaders first: a proposal without its promises unblocks more events than a vote without
    // its proposal.
    const cursor = (level === 'all' ? turns : [...turns].reverse()).find(tryNode);
    if (cursor === undefined) return false;
    // Move the node behind its peers, so that they go first next time.
    turns.splice(turns.indexOf(cursor), 1);
    const insertionIndex = turns.findIndex(({ speaks }) => speaks > cursor.speaks);
    turns.splice(insertionIndex < 0 ? turns.length : insertionIndex, 0, cursor);
    return true;
  }

  /**
   * Takes one node's events while they are ready and can be read, and returns true if it took any.
   */
  private runNode(cursor: NodeCursor, level: Demand): boolean {
    const { next } = cursor;
    while (cursor.next < next + EVENTS_PER_TURN) {
      if (this.isReady(cursor, level)) this.take(cursor);
      else if (this.head(cursor) !== undefined || !this.parts[cursor.part]!.read()) break;
    }
    return cursor.next > next;
  }

  /** Returns true if `index` is the index of the node's next event. */
  isNext(node: string, index: number): boolean {
    return this.byNode.get(node)!.next === index;
  }

  /** Advances past the node's next event, which the fast path has consumed. */
  pass(node: string): void {
    this.byNode.get(node)!.next += 1;
  }

  /** Returns the index of each node's last event. */
  last(): Map<string, string> {
    return new Map(
      this.sources.filter(({ next }) => next > 0).map(({ node, next }) => [node, String(next - 1)]),
    );
  }

  private isReady(cursor: NodeCursor, level: Demand): boolean {
    const line = this.head(cursor);
    if (line === undefined || !this.isCaused(line)) return false;
    const { cuts } = this.taker;
    return (
      (cuts === undefined || cuts.mayCome(this.numberOf(cursor, line))) &&
      this.taker.isReady(line.event, level)
    );
  }

  private isCaused({ event: { cause } }: PartLine): boolean {
    return cause === undefined || Number(cause.i) < this.byNode.get(cause.at)!.next;
  }

  private numberOf({ part }: NodeCursor, { line }: PartLine): number {
    return this.taker.lineOf(part, line);
  }

  /**
   * Breaks a deadlock by taking an event that is not ready, or by dropping an ordering constraint.
   */
  private force(blocked: readonly NodeCursor[]): void {
    const { cuts } = this.taker;
    const rootBlockers = cuts === undefined ? this.roots(blocked) : blocked;
    const safeCursor = rootBlockers.find((cursor) => this.isReady(cursor, 'safety'));
    if (safeCursor !== undefined) {
      this.take(safeCursor);
      return;
    }
    const lines = blocked.map((candidate) => this.numberOf(candidate, this.head(candidate)!));
    const dueLine = cuts?.turnOf(lines);
    if (dueLine === undefined && cuts?.relax() === true) return;
    const cursor =
      dueLine === undefined
        ? (cuts === undefined ? rootBlockers : this.roots(blocked))[0]!
        : blocked[lines.indexOf(dueLine)]!;
    const line = this.head(cursor)!;
    this.taker.force?.(line, cursor.part, this.isCaused(line) ? null : this.awaited(line));
    this.take(cursor);
  }

  /** Returns the blocked nodes that are not merely waiting for another, the likeliest cause first. */
  private roots(blocked: readonly NodeCursor[]): NodeCursor[] {
    const eventOf = (cursor: NodeCursor): TraceEvent => this.head(cursor)!.event;
    const waitsFor = (waitingCursor: NodeCursor, other: NodeCursor): boolean => {
      const event = eventOf(waitingCursor);
      return this.parts[other.part]!.someAhead(other.node, LOOKAHEAD_EVENTS, (laterEvent) =>
        needsEvent(event, laterEvent),
      );
    };
    const sorted = [...blocked].sort((a, b) => this.taker.compare(eventOf(a), eventOf(b)));
    const independentCursor = sorted.find(
      (cursor) => !sorted.some((other) => other !== cursor && waitsFor(cursor, other)),
    );
    return independentCursor === undefined ? rootCauses(sorted, waitsFor) : [independentCursor];
  }

  private awaited({ event: { cause } }: PartLine): Awaited {
    const owner = this.byNode.get(cause!.at)!;
    const line = this.head(owner);
    return { next: line && { line, part: owner.part }, isNext: Number(cause!.i) === owner.next };
  }

  private lowest(candidates: readonly NodeCursor[]): NodeCursor {
    const rankOf = this.taker.rankOf ?? (() => 0);
    const rank = (cursor: NodeCursor): number => rankOf(this.head(cursor)!.event);
    return candidates.reduce((lowest, cursor) => (rank(cursor) < rank(lowest) ? cursor : lowest));
  }

  private take(cursor: NodeCursor): void {
    const line = this.head(cursor)!;
    this.parts[cursor.part]!.take(cursor.node);
    cursor.next += 1;
    this.taker.cuts?.take(this.numberOf(cursor, line));
    this.taker.feed(line, cursor.part);
  }

  private twice({ node, next }: NodeCursor, part: number, { event, line }: PartLine): Error {
    return traceError(
      'INDEX_TWICE',
      { file: this.parts[part]!.file, line, field: 'i' },
      {
        expected: `event ${next} of ${show(node)} or a later one`,
        got: show(event.i),
        hint: 'give each event of a node its own index, ascending in each file; name each file once; if these are logs of two runs, check them separately or give them different "id"s',
      },
    );
  }

  private refuseLeft({ node, next }: NodeCursor): void {
    for (const reader of this.parts) {
      const leftover = reader.head(node);
      if (leftover === undefined) continue;
      throw traceError(
        'INDEX_GAP',
        { file: reader.file, line: leftover.line, field: 'i' },
        {
          expected: `the event ${next} of ${show(node)}`,
          got: `event ${show(leftover.event.i)}`,
          hint: 'count the events of each node from 0 without gaps; if a file of this node was not given, give it; if lines are lost, write an event of the kind "lost"',
        },
      );
    }
  }
}
