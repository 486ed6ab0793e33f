/**
 * Reads the logs of single nodes side by side, in an order in which every message comes before it is used. Messages that were sent
 * stay sent, so there is no need to search: what may come may come at once (linearize.ts does the same for one decision).
 */
import { LimitError } from '../../../../base/base.js';
import { traceError } from '../../../../trace/parse/errors.js';
import type { HeldPart, PartLine } from '../../../../trace/part-reader.js';
import { show } from '../../../../trace/parse/show.js';
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import type { Cuts } from './slot-orders.js';
import type { Demand } from '../stream/enabled.js';

import { LOOKAHEAD_EVENTS, needsEvent, rootCauses } from '../../../ordering/root-causes.js';

/** What is done with the events in their order. */
export interface MergeTaker {
  readonly isReady: (event: TraceEvent, demand: Demand) => boolean;
  readonly feed: (line: PartLine, part: number) => void;
  /** What comes next in no order that explains it, and what its `cause` waits for, if that is so. */
  readonly force?: (line: PartLine, part: number, cause: Awaited) => void;
  /** The ballots of proposals matter for the order, for what their leaders heard of was not logged: low ballots first. */
  readonly rankOf: ((event: TraceEvent) => number) | null;
  /** Orders the next events of blocked nodes: the one that likely happened first comes first. */
  readonly compare: (one: TraceEvent, other: TraceEvent) => number;
  /** To be kept, as far as that can be; lines are as `lineOf` says. */
  readonly cuts?: Cuts;
  readonly lineOf: (part: number, line: number) => number;
}

/** Its cause has not come: `next` is what comes before it, or itself; undefined if there is no more of that node. Null: it waits for something else. */
export type Awaited = {
  readonly next: { readonly line: PartLine; readonly part: number } | undefined;
  readonly isNext: boolean;
} | null;

/** Events that may be held because lines that come before them are still to be read. */
const MAX_HELD = 1_000_000;
/** When each file has shown one node only, a node that none has shown within this many events is taken to have no log. */
const MAX_HELD_FOR_UNSEEN = 200_000;

/** A node whose events may come goes on for so many, then another one. */
const TURN = 4096;

/** A node, and where its next event is. */
interface Source {
  readonly node: string;
  /** To acceptors, to learners, or to nobody: 2, 1 or 0. */
  readonly speaks: number;
  /** How many of its events have come. */
  next: number;
  /** The part that had its last event: most often the next one is there, too. */
  part: number;
}

export class LogMerge {
  private readonly sources: readonly Source[];
  private readonly byNode: ReadonlyMap<string, Source>;
  /** Who hears before who speaks: so nodes stay close to each other. */
  private readonly turns: Source[];

  constructor(
    private readonly parts: readonly HeldPart[],
    nodes: TraceHeader['nodes'],
    private readonly taker: MergeTaker,
  ) {
    this.sources = nodes.map(({ id, roles }) => ({
      node: id,
      next: 0,
      part: 0,
      speaks: roles.includes('leader') ? 2 : Number(roles.includes('acceptor')),
    }));
    this.turns = [...this.sources].sort((one, other) => one.speaks - other.speaks);
    this.byNode = new Map(this.sources.map((source) => [source.node, source]));
  }

  /** Throws TraceError for what is wrong in a file, INDEX_TWICE and INDEX_GAP; LimitError if too much must be held. */
  async run(): Promise<void> {
    // To know whose events are where.
    for (const part of this.parts) while (!part.isEnded && !part.read()) await part.load();
    for (;;) {
      await this.fill();
      if (this.advance('all')) continue;
      if (await this.readOn()) continue;
      if (this.advance('most')) continue;
      const open = this.sources.filter((source) => this.head(source) !== undefined);
      if (open.length === 0) break;
      this.force(open);
    }
    for (const source of this.sources) this.refuseLeft(source);
  }

  /** The next event of the node, if it has been read. */
  private head(source: Source): PartLine | undefined {
    const here = this.parts[source.part]!.head(source.node);
    if (here !== undefined && Number(here.event.i) === source.next) return here;
    for (let part = 0; part < this.parts.length; part++) {
      const traced = this.parts[part]!.head(source.node);
      if (traced === undefined) continue;
      const index = Number(traced.event.i);
      if (index < source.next) throw this.twice(source, part, traced);
      if (index !== source.next) continue;
      source.part = part;
      return traced;
    }
    return undefined;
  }

  /** Reads on where the next event of a node is likely to be: in the parts that had its events before. */
  private async fill(): Promise<void> {
    for (const source of this.sources) {
      while (this.head(source) === undefined) {
        const part = this.parts.find(
          (reader) =>
            !reader.isEnded &&
            reader.queues.has(source.node) &&
            reader.size < MAX_HELD / this.parts.length,
        );
        if (part === undefined) break;
        if (!part.read()) await part.load();
      }
    }
  }

  /** Reads on as far as is needed to know that no event may come; false if that is known. */
  private async readOn(): Promise<boolean> {
    const unread = this.parts.filter(({ isEnded }) => !isEnded);
    const mayHideHead = this.sources.some(
      (source) => this.head(source) === undefined && this.mayBeUnread(source, unread),
    );
    const open = mayHideHead
      ? unread
      : unread.filter(({ size }) => size < LOOKAHEAD_EVENTS * this.sources.length);
    if (open.length === 0) return false;
    if (this.parts.reduce((sum, { size }) => sum + size, 0) > MAX_HELD)
      throw new LimitError(
        'TOO_MUCH_HELD',
        `more than ${MAX_HELD} events that wait for others`,
        'write the events of each node in the order of their indices, and each node into a file of its own',
      );
    for (const part of open) await part.pull();
    return true;
  }

  /** True if the next event of the node may be further down in one of these parts. */
  private mayBeUnread({ node }: Source, unread: readonly HeldPart[]): boolean {
    const isOneFileEach =
      this.parts.length > 1 && this.parts.every(({ queues }) => queues.size <= 1);
    if (!isOneFileEach || unread.some(({ queues }) => queues.has(node))) return true;
    const isUnseen = !this.parts.some(({ queues }) => queues.has(node));
    return isUnseen && unread.reduce((sum, { size }) => sum + size, 0) < MAX_HELD_FOR_UNSEEN;
  }

  /** Takes events that may come; false if there are none. */
  private advance(demand: Demand): boolean {
    if (this.taker.rankOf !== null) {
      const ready = this.sources.filter((source) => this.isReady(source, demand));
      if (ready.length === 0) return false;
      this.take(this.lowest(ready));
      return true;
    }
    const { turns } = this;
    const isNext = (each: Source): boolean => this.runNode(each, demand);
    // What a leader says without the promises for it explains more than what is said without its proposal.
    const source = (demand === 'all' ? turns : [...turns].reverse()).find(isNext);
    if (source === undefined) return false;
    // The others that are like it come first the next time.
    turns.splice(turns.indexOf(source), 1);
    const after = turns.findIndex(({ speaks }) => speaks > source.speaks);
    turns.splice(after < 0 ? turns.length : after, 0, source);
    return true;
  }

  /** Takes the events of one node as far as they may come, and have been read. */
  private runNode(source: Source, demand: Demand): boolean {
    const { next } = source;
    while (source.next < next + TURN) {
      if (this.isReady(source, demand)) this.take(source);
      else if (this.head(source) !== undefined || !this.parts[source.part]!.read()) break;
    }
    return source.next > next;
  }

  /** True if this is the index of the next event of the node. */
  isNext(node: string, index: number): boolean {
    return this.byNode.get(node)!.next === index;
  }

  /** The next event of the node was taken elsewhere. */
  pass(node: string): void {
    this.byNode.get(node)!.next += 1;
  }

  /** The index of the last event of each node. */
  last(): Map<string, string> {
    return new Map(
      this.sources.filter(({ next }) => next > 0).map(({ node, next }) => [node, String(next - 1)]),
    );
  }

  private isReady(source: Source, demand: Demand): boolean {
    const line = this.head(source);
    if (line === undefined || !this.isCaused(line)) return false;
    const { cuts } = this.taker;
    return (
      (cuts === undefined || cuts.mayCome(this.numberOf(source, line))) &&
      this.taker.isReady(line.event, demand)
    );
  }

  private isCaused({ event: { cause } }: PartLine): boolean {
    return cause === undefined || Number(cause.i) < this.byNode.get(cause.at)!.next;
  }

  private numberOf({ part }: Source, { line }: PartLine): number {
    return this.taker.lineOf(part, line);
  }

  /** No event may come, so one comes anyway. */
  private force(open: readonly Source[]): void {
    const { cuts } = this.taker;
    const roots = cuts === undefined ? this.roots(open) : open;
    const harmless = roots.find((source) => this.isReady(source, 'safety'));
    if (harmless !== undefined) {
      this.take(harmless);
      return;
    }
    const lines = open.map((each) => this.numberOf(each, this.head(each)!));
    const turn = cuts?.turnOf(lines);
    if (turn === undefined && cuts?.relax() === true) return;
    const source =
      turn === undefined
        ? (cuts === undefined ? roots : this.roots(open))[0]!
        : open[lines.indexOf(turn)]!;
    const line = this.head(source)!;
    this.taker.force?.(line, source.part, this.isCaused(line) ? null : this.awaited(line));
    this.take(source);
  }

  /** Returns the blocked nodes that are not merely waiting for another, the likeliest cause first. */
  private roots(open: readonly Source[]): Source[] {
    const eventOf = (source: Source): TraceEvent => this.head(source)!.event;
    const waitsFor = (waiting: Source, other: Source): boolean => {
      const event = eventOf(waiting);
      return this.parts[other.part]!.someAhead(other.node, LOOKAHEAD_EVENTS, (later) =>
        needsEvent(event, later),
      );
    };
    const sorted = [...open].sort((one, other) => this.taker.compare(eventOf(one), eventOf(other)));
    const alone = sorted.find(
      (source) => !sorted.some((other) => other !== source && waitsFor(source, other)),
    );
    return alone === undefined ? rootCauses(sorted, waitsFor) : [alone];
  }

  private awaited({ event: { cause } }: PartLine): Awaited {
    const owner = this.byNode.get(cause!.at)!;
    const line = this.head(owner);
    return { next: line && { line, part: owner.part }, isNext: Number(cause!.i) === owner.next };
  }

  private lowest(open: readonly Source[]): Source {
    const rankOf = this.taker.rankOf ?? (() => 0);
    const rank = (source: Source): number => rankOf(this.head(source)!.event);
    return open.reduce((lowest, source) => (rank(source) < rank(lowest) ? source : lowest));
  }

  private take(source: Source): void {
    const line = this.head(source)!;
    this.parts[source.part]!.take(source.node);
    source.next += 1;
    this.taker.cuts?.take(this.numberOf(source, line));
    this.taker.feed(line, source.part);
  }

  private twice({ node, next }: Source, part: number, { event, line }: PartLine): Error {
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

  private refuseLeft({ node, next }: Source): void {
    for (const reader of this.parts) {
      const left = reader.head(node);
      if (left === undefined) continue;
      throw traceError(
        'INDEX_GAP',
        { file: reader.file, line: left.line, field: 'i' },
        {
          expected: `the event ${next} of ${show(node)}`,
          got: `event ${show(left.event.i)}`,
          hint: 'count the events of each node from 0 without gaps; if a file of this node was not given, give it; if lines are lost, write an event of the kind "lost"',
        },
      );
    }
  }
}
