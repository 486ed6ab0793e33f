/**
 * Merges per-node Multi-Paxos logs, while reading them, into one order in which every message is
 * sent before it is used.
 *
 * The merge is greedy. An event is ready once the messages that it uses have been sent. It then
 * stays ready, so it can be merged at once, without backtracking (ordering/linearize.ts does the
 * same for single-decree traces). The invariant is that each node's events are merged in index
 * order. If no node has a ready event, the merge first reads ahead, then relaxes the readiness test
 * (see `READINESS_LEVELS`), and finally merges the event that the other nodes wait for, although it
 * is not ready.
 *
 * Each event is merged once, and memory is bounded by the limit `waiting-events`. nodes.test.ts
 * compares the outcome with ordering each slot separately in memory.
 */
import type { Limits } from '../../../evidence/limits.js';
import { limitOf, raiseLimitHint } from '../../../evidence/limits.js';
import { LimitError } from '../../../../base/base.js';
import { traceError } from '../../../../trace/parse/errors.js';
import type { BufferedPart, PartLine } from '../../../../trace/part-reader.js';
import { showJson } from '../../../../trace/parse/show.js';
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import type { OrderConstraints } from './slot-orders.js';
import type { ReadinessLevel } from '../stream/readiness.js';

import { LOOKAHEAD_EVENTS, needsEvent, rootCauses } from '../../../ordering/root-causes.js';

/** The callbacks that decide whether an event is ready, and that receive the merged events. */
export interface MergeConsumer {
  readonly isReady: (event: TraceEvent, level: ReadinessLevel) => boolean;
  readonly feed: (line: PartLine, part: number) => void;
  /**
   * Called when the merge breaks a deadlock by merging an event before its prerequisites. If the
   * event's `cause` field names an event that has not been merged yet, the `cause` argument
   * describes that event.
   */
  readonly onForcedMerge?: (line: PartLine, part: number, cause: AwaitedCause) => void;
  /** Receives the next events of the blocked nodes, starting with the one that is merged anyway. */
  readonly onDeadlock?: (heads: readonly { line: PartLine; part: number }[]) => void;
  /**
   * Returns a number by which an event's ballot can be sorted. The function is provided only if
   * promises are not logged. The merge then takes ready events in ballot order, lowest first.
   */
  readonly rankOf: ((event: TraceEvent) => number) | null;
  /** Orders the next events of blocked nodes: the one that likely happened first comes first. */
  readonly compare: (a: TraceEvent, b: TraceEvent) => number;
  /**
   * Constraints on the merged order, which the merge respects where possible. They identify events
   * by the line numbers that `lineOf` returns.
   */
  readonly constraints?: OrderConstraints;
  readonly limits?: Limits | undefined;
  readonly lineOf: (part: number, line: number) => number;
}

/**
 * Describes an event's cause (the event named in its `cause` field) that has not been merged yet.
 * `next` is the next unmerged event of the node that logged the cause, or undefined if there is
 * none. `isNext` is true if `next` is the cause itself. Null means that the event waits for
 * something else.
 */
export type AwaitedCause = {
  readonly next: { readonly line: PartLine; readonly part: number } | undefined;
  readonly isNext: boolean;
} | null;

/**
 * If every file so far contains only one node, a node that has not appeared within this many
 * buffered events is assumed to have no log.
 */
const UNSEEN_NODE_LOOKAHEAD_EVENTS = 200_000;

/** The number of events taken from one node before another node gets a turn. */
const EVENTS_PER_TURN = 4096;

/** A node's read position in the merge. */
interface NodeCursor {
  readonly node: string;
  /**
   * The node's position in the flow of messages from leaders to acceptors to learners: 2 for
   * leaders, 1 for acceptors, 0 for all other nodes.
   */
  readonly roleRank: number;
  /** The index of the node's next event. */
  nextIndex: number;
  /**
   * The index of the log that held the node's previous event, and most likely holds its next event.
   */
  logIndex: number;
}

export class NodeLogMerger {
  private readonly cursors: readonly NodeCursor[];
  private readonly cursorByNode: ReadonlyMap<string, NodeCursor>;
  /**
   * The order in which the merge visits the nodes. Message receivers come before senders, so that
   * no node's log is read far ahead of the others.
   */
  private readonly nodeVisitOrder: NodeCursor[];

  constructor(
    private readonly parts: readonly BufferedPart[],
    nodes: TraceHeader['nodes'],
    private readonly consumer: MergeConsumer,
  ) {
    this.cursors = nodes.map(({ id, roles }): NodeCursor => ({
      node: id,
      nextIndex: 0,
      logIndex: 0,
      roleRank: roles.includes('leader') ? 2 : Number(roles.includes('acceptor')),
    }));
    this.nodeVisitOrder = [...this.cursors].sort((a, b) => a.roleRank - b.roleRank);
    this.cursorByNode = new Map(this.cursors.map((cursor) => [cursor.node, cursor]));
  }

  /**
   * Merges all events. Throws TraceError for a malformed file or a duplicate or missing index, and
   * LimitError if too many events must be buffered.
   */
  async run(): Promise<void> {
    // Read one event from each log to learn which nodes it contains.
    for (const part of this.parts) while (!part.isEnded && !part.read()) await part.load();
    for (;;) {
      await this.readNextEvents();
      if (this.mergeReadyEvents('all')) continue;
      if (await this.readAhead()) continue;
      if (this.mergeReadyEvents('most')) continue;
      const blockedCursors = this.cursors.filter(
        (cursor) => this.peekNextEvent(cursor) !== undefined,
      );
      if (blockedCursors.length === 0) break;
      this.breakDeadlock(blockedCursors);
    }
    for (const cursor of this.cursors) this.rejectLeftoverEvents(cursor);
  }

  /** Returns the node's next event, if it has been read. */
  private peekNextEvent(cursor: NodeCursor): PartLine | undefined {
    const lastPartHead = this.parts[cursor.logIndex]!.peekEvent(cursor.node);
    if (lastPartHead !== undefined && Number(lastPartHead.event.i) === cursor.nextIndex)
      return lastPartHead;
    for (let part = 0; part < this.parts.length; part++) {
      const headLine = this.parts[part]!.peekEvent(cursor.node);
      if (headLine === undefined) continue;
      const index = Number(headLine.event.i);
      if (index < cursor.nextIndex) throw this.duplicateIndexError(cursor, part, headLine);
      if (index !== cursor.nextIndex) continue;
      cursor.logIndex = part;
      return headLine;
    }
    return undefined;
  }

  /** Reads each node's next event from the logs that held its earlier events. */
  private async readNextEvents(): Promise<void> {
    for (const cursor of this.cursors) {
      while (this.peekNextEvent(cursor) === undefined) {
        const part = this.parts.find(
          (reader) =>
            !reader.isEnded &&
            reader.queues.has(cursor.node) &&
            reader.size < limitOf(this.consumer.limits, 'waiting-events') / this.parts.length,
        );
        if (part === undefined) break;
        if (!part.read()) await part.load();
      }
    }
  }

  /**
   * Reads further into the logs, in case an event that could be merged is still unread. Returns
   * false if reading further cannot help.
   */
  private async readAhead(): Promise<boolean> {
    const unreadParts = this.parts.filter(({ isEnded }) => !isEnded);
    const mayHideHead = this.cursors.some(
      (cursor) => this.peekNextEvent(cursor) === undefined && this.mayBeUnread(cursor, unreadParts),
    );
    const partsToRead = mayHideHead
      ? unreadParts
      : unreadParts.filter(({ size }) => size < LOOKAHEAD_EVENTS * this.cursors.length);
    if (partsToRead.length === 0) return false;
    const maxEvents = limitOf(this.consumer.limits, 'waiting-events');
    if (this.parts.reduce((sum, { size }) => sum + size, 0) > maxEvents)
      throw new LimitError(
        'TOO_MUCH_HELD',
        `more than ${maxEvents} events waiting for earlier events`,
        `write each node's events to a separate file, in index order, or ${raiseLimitHint('waiting-events')}`,
      );
    for (const part of partsToRead) await part.pull();
    return true;
  }

  /** Returns true if the node's next event may be further down in one of the unread logs. */
  private mayBeUnread({ node }: NodeCursor, unreadParts: readonly BufferedPart[]): boolean {
    const hasOneNodePerFile =
      this.parts.length > 1 && this.parts.every(({ queues }) => queues.size <= 1);
    if (!hasOneNodePerFile || unreadParts.some(({ queues }) => queues.has(node))) return true;
    const isUnseen = !this.parts.some(({ queues }) => queues.has(node));
    return (
      isUnseen &&
      unreadParts.reduce((sum, { size }) => sum + size, 0) < UNSEEN_NODE_LOOKAHEAD_EVENTS
    );
  }

  /**
   * Merges some events whose prerequisites are met, and returns false if there are none. `level`
   * says how strictly the prerequisites are tested.
   */
  private mergeReadyEvents(level: ReadinessLevel): boolean {
    if (this.consumer.rankOf !== null) {
      const readyCursors = this.cursors.filter((cursor) => this.isReady(cursor, level));
      if (readyCursors.length === 0) return false;
      this.mergeEvent(this.withLowestBallot(readyCursors));
      return true;
    }
    const { nodeVisitOrder } = this;
    const tryNode = (candidate: NodeCursor): boolean => this.drainNode(candidate, level);
    // When prerequisites are tested less strictly, try leaders first. Merging a proposal before its
    // promises unblocks more events than merging a vote before its proposal.
    const cursor = (level === 'all' ? nodeVisitOrder : [...nodeVisitOrder].reverse()).find(tryNode);
    if (cursor === undefined) return false;
    // Move the node behind the other nodes with the same role, so that their events are merged
    // next.
    nodeVisitOrder.splice(nodeVisitOrder.indexOf(cursor), 1);
    const insertionIndex = nodeVisitOrder.findIndex(({ roleRank }) => roleRank > cursor.roleRank);
    nodeVisitOrder.splice(insertionIndex < 0 ? nodeVisitOrder.length : insertionIndex, 0, cursor);
    return true;
  }

  /**
   * Merges one node's events for as long as they are ready and can be read. Returns true if at
   * least one event was merged.
   */
  private drainNode(cursor: NodeCursor, level: ReadinessLevel): boolean {
    const { nextIndex } = cursor;
    while (cursor.nextIndex < nextIndex + EVENTS_PER_TURN) {
      if (this.isReady(cursor, level)) this.mergeEvent(cursor);
      else if (this.peekNextEvent(cursor) !== undefined || !this.parts[cursor.logIndex]!.read())
        break;
    }
    return cursor.nextIndex > nextIndex;
  }

  /** Returns true if `index` is the index of the node's next event. */
  isNext(node: string, index: number): boolean {
    return this.cursorByNode.get(node)!.nextIndex === index;
  }

  /** Advances past the node's next event, which the fast path has consumed. */
  skipNext(node: string): void {
    this.cursorByNode.get(node)!.nextIndex += 1;
  }

  /** Returns the index of each node's last event. */
  lastEventIndices(): Map<string, string> {
    return new Map(
      this.cursors
        .filter(({ nextIndex }) => nextIndex > 0)
        .map(({ node, nextIndex }) => [node, String(nextIndex - 1)]),
    );
  }

  private isReady(cursor: NodeCursor, level: ReadinessLevel): boolean {
    const line = this.peekNextEvent(cursor);
    if (line === undefined || !this.isCauseTaken(line)) return false;
    const { constraints } = this.consumer;
    return (
      (constraints === undefined || constraints.canMergeLine(this.lineNumberOf(cursor, line))) &&
      this.consumer.isReady(line.event, level)
    );
  }

  private isCauseTaken({ event: { cause } }: PartLine): boolean {
    return cause === undefined || Number(cause.i) < this.cursorByNode.get(cause.at)!.nextIndex;
  }

  private lineNumberOf({ logIndex }: NodeCursor, { line }: PartLine): number {
    return this.consumer.lineOf(logIndex, line);
  }

  /**
   * Breaks a deadlock by taking an event that is not ready, or by dropping an ordering constraint.
   */
  private breakDeadlock(blockedCursors: readonly NodeCursor[]): void {
    const { constraints } = this.consumer;
    const rootBlockers =
      constraints === undefined ? this.findRootBlockers(blockedCursors) : blockedCursors;
    const safeCursor = rootBlockers.find((cursor) => this.isReady(cursor, 'safety'));
    if (safeCursor !== undefined) {
      this.reportDeadlock(safeCursor, blockedCursors);
      this.mergeEvent(safeCursor);
      return;
    }
    const lines = blockedCursors.map((candidate) =>
      this.lineNumberOf(candidate, this.peekNextEvent(candidate)!),
    );
    const dueLine = constraints?.nextInSlotOrder(lines);
    if (dueLine === undefined && constraints?.dropLastConstraint() === true) return;
    const cursor =
      dueLine === undefined
        ? (constraints === undefined ? rootBlockers : this.findRootBlockers(blockedCursors))[0]!
        : blockedCursors[lines.indexOf(dueLine)]!;
    const line = this.peekNextEvent(cursor)!;
    this.consumer.onForcedMerge?.(
      line,
      cursor.logIndex,
      this.isCauseTaken(line) ? null : this.describeAwaitedCause(line),
    );
    this.reportDeadlock(cursor, blockedCursors);
    this.mergeEvent(cursor);
  }

  private reportDeadlock(forcedCursor: NodeCursor, blockedCursors: readonly NodeCursor[]): void {
    this.consumer.onDeadlock?.(
      [...new Set([forcedCursor, ...blockedCursors])].map((cursor) => ({
        line: this.peekNextEvent(cursor)!,
        part: cursor.logIndex,
      })),
    );
  }

  /**
   * Returns the blocked nodes that are not merely waiting for another blocked node. The node most
   * likely to have caused the deadlock comes first.
   */
  private findRootBlockers(blockedCursors: readonly NodeCursor[]): NodeCursor[] {
    const eventOf = (cursor: NodeCursor): TraceEvent => this.peekNextEvent(cursor)!.event;
    const waitsFor = (waitingCursor: NodeCursor, otherCursor: NodeCursor): boolean => {
      const event = eventOf(waitingCursor);
      return this.parts[otherCursor.logIndex]!.hasUpcomingEvent(
        otherCursor.node,
        LOOKAHEAD_EVENTS,
        (laterEvent) => needsEvent(event, laterEvent),
      );
    };
    const sortedCursors = [...blockedCursors].sort((a, b) =>
      this.consumer.compare(eventOf(a), eventOf(b)),
    );
    const independentCursor = sortedCursors.find(
      (cursor) =>
        !sortedCursors.some(
          (otherCursor) => otherCursor !== cursor && waitsFor(cursor, otherCursor),
        ),
    );
    return independentCursor === undefined
      ? rootCauses(sortedCursors, waitsFor)
      : [independentCursor];
  }

  private describeAwaitedCause({ event: { cause } }: PartLine): AwaitedCause {
    const causeCursor = this.cursorByNode.get(cause!.at)!;
    const line = this.peekNextEvent(causeCursor);
    return {
      next: line && { line, part: causeCursor.logIndex },
      isNext: Number(cause!.i) === causeCursor.nextIndex,
    };
  }

  private withLowestBallot(candidates: readonly NodeCursor[]): NodeCursor {
    const rankOf = this.consumer.rankOf ?? (() => 0);
    const rank = (cursor: NodeCursor): number => rankOf(this.peekNextEvent(cursor)!.event);
    return candidates.reduce((lowestCursor, cursor) =>
      rank(cursor) < rank(lowestCursor) ? cursor : lowestCursor,
    );
  }

  private mergeEvent(cursor: NodeCursor): void {
    const line = this.peekNextEvent(cursor)!;
    this.parts[cursor.logIndex]!.consumeEvent(cursor.node);
    cursor.nextIndex += 1;
    this.consumer.constraints?.recordMergedLine(this.lineNumberOf(cursor, line));
    this.consumer.feed(line, cursor.logIndex);
  }

  private duplicateIndexError(
    { node, nextIndex }: NodeCursor,
    part: number,
    { event, line }: PartLine,
  ): Error {
    return traceError(
      'INDEX_TWICE',
      { file: this.parts[part]!.file, line, field: 'i' },
      {
        expected: `event index ${nextIndex} or higher for node ${showJson(node)}`,
        got: showJson(event.i),
        hint:
          'give each event of a node a unique, ascending index, and pass ' +
          'each file only once; if the files come from two runs, check them ' +
          'separately or give each run its own "id"',
      },
    );
  }

  private rejectLeftoverEvents({ node, nextIndex }: NodeCursor): void {
    for (const reader of this.parts) {
      const leftoverLine = reader.peekEvent(node);
      if (leftoverLine === undefined) continue;
      throw traceError(
        'INDEX_GAP',
        { file: reader.file, line: leftoverLine.line, field: 'i' },
        {
          expected: `event ${nextIndex} of node ${showJson(node)}`,
          got: `event ${showJson(leftoverLine.event.i)}`,
          hint:
            "number each node's events from 0 without gaps, and pass all of the " +
            'node\'s files; if events were lost, log a "lost" event',
        },
      );
    }
  }
}
