/** The timers that the running nodes of a cluster have set. */

import assert from 'node:assert/strict';
import type { NodeTimer } from '../../../trace/wire/wire.js';
import { DriverError } from '../../adapter/error.js';
import type { DriftingClocks } from '../declarations/drifting-clocks.js';

/** A timer that a node has set, with its expiry time in simulated milliseconds. */
export interface PendingTimer {
  readonly node: string;
  readonly timer: string;
  readonly dueTimeMs: number;
  /** The delay that the node asked for. */
  readonly afterMs: number;
  /** Numbers the timers in the order in which they were set, which breaks ties in expiry time. */
  readonly rank: number;
  /**
   * True if the node set the timer without sending anything. Its reply may be waiting for the
   * timer, for example to batch disk writes.
   */
  readonly mayDeferReply: boolean;
  /** True if the node's timers of this name have had long delays of many different magnitudes. */
  readonly isBackOff: boolean;
}

/** Exceeding this limit is an adapter error. */
const MAX_TIMERS_PER_NODE = 10_000;

/** An unbounded back-off can pass this time, beyond which clocks round or overflow. */
const MAX_SYNCHRONIZED_TIME_MS = 1e12;

/** A back-off passes through this many powers of two on its way from a second to a minute. */
const MIN_BACK_OFF_MAGNITUDES = 5;
const MIN_LONG_DELAY_MS = 1000;

export const NUMBER_MARK = '#';

/** Many adapters number their timers. A timer's *name* is its id without the numbers. */
export const timerNameOf = (id: string): string => id.replaceAll(/\d+/g, NUMBER_MARK);

const compareExpiry = (a: PendingTimer, b: PendingTimer): number =>
  a.dueTimeMs - b.dueTimeMs || a.rank - b.rank;

export class Timers {
  /** The simulated time in milliseconds. Without drifting clocks, only timers advance it. */
  nowMs = 0;
  private readonly timersByNode: ReadonlyMap<string, Map<string, PendingTimer>>;
  private nextRank = 0;
  private readonly magnitudesByName = new Map<string, Set<number>>();
  /** Each node's clock at its latest input, once the clocks follow the simulated time. */
  private readingsMs: Map<string, number> | undefined;
  private readonly runAheadMs: number;
  /** With `runAheadMs`, the due time of each node's latest timer, which may be after `nowMs`. */
  private readonly reachedMs = new Map<string, number>();

  /** Drifting clocks must keep their bound, so none of them runs ahead. */
  constructor(
    nodes: readonly string[],
    private readonly clocks?: DriftingClocks,
    runAheadMs = 0,
  ) {
    this.runAheadMs = clocks === undefined ? runAheadMs : 0;
    if (clocks !== undefined) this.readingsMs = new Map(nodes.map((node) => [node, 0]));
    this.timersByNode = new Map(nodes.map((node) => [node, new Map<string, PendingTimer>()]));
  }

  /** True if a recovery could need timers that `set` leaves out. */
  get isRunningOut(): boolean {
    return this.clocks !== undefined && this.nowMs > MAX_SYNCHRONIZED_TIME_MS / 100;
  }

  readingOf(node: string): number | undefined {
    return this.readingsMs?.get(node);
  }

  /** Lists all timers, earliest first. */
  list(): PendingTimer[] {
    const list: PendingTimer[] = [];
    for (const timers of this.timersByNode.values())
      for (const timer of timers.values()) list.push(timer);
    return list.sort(compareExpiry);
  }

  /** Lists one node's timers, earliest first. */
  listAt(node: string): PendingTimer[] {
    return [...this.timersByNode.get(node)!.values()].sort(compareExpiry);
  }

  earliest(): PendingTimer | undefined {
    let earliest: PendingTimer | undefined;
    for (const timers of this.timersByNode.values())
      for (const timer of timers.values())
        if (earliest === undefined || compareExpiry(timer, earliest) < 0) earliest = timer;
    return earliest;
  }

  get(node: string, timer: string): PendingTimer | undefined {
    return this.timersByNode.get(node)?.get(timer);
  }

  /** Sets a timer, replacing the node's timer with the same id. Throws DriverError. */
  set(node: string, { id, after = 0 }: NodeTimer, mayDeferReply: boolean): PendingTimer {
    const timer: PendingTimer = {
      node,
      timer: id,
      dueTimeMs: this.timeAt(node) + after / (this.clocks?.get(node)!.rate ?? 1),
      afterMs: after,
      rank: this.nextRank++,
      mayDeferReply,
      isBackOff: after >= MIN_LONG_DELAY_MS && this.noteLongDelay(node, id, after),
    };
    const timers = this.timersByNode.get(node)!;
    // Drifting clocks must keep their bound, whereas a timer may be late for ever.
    if (this.clocks !== undefined && timer.dueTimeMs > MAX_SYNCHRONIZED_TIME_MS) timers.delete(id);
    else if (timers.set(id, timer).size > MAX_TIMERS_PER_NODE)
      throw new DriverError(
        'ADAPTER_FLOOD',
        `Node ${node} set more than ${MAX_TIMERS_PER_NODE} timers`,
        {},
        "Reuse a timer's id when you reset the timer.",
      );
    return timer;
  }

  /** Lets time pass on a clock that follows it, and returns its reading. Returns undefined if it cannot. */
  wait(node: string, ms: number): number | undefined {
    const endMs = this.timeAt(node) + ms / (this.clocks?.get(node)?.rate ?? 1);
    if (this.readingOf(node) === undefined || endMs > MAX_SYNCHRONIZED_TIME_MS) return undefined;
    this.nowMs = endMs;
    return this.takeReading(node);
  }

  /** Removes a timer and advances the time to its expiry. Returns false if it is not set. */
  expire(node: string, id: string): boolean {
    const timer = this.get(node, id);
    if (timer === undefined) return false;
    this.nowMs = Math.max(this.nowMs, this.runAheadMs > 0 ? this.runAhead(timer) : timer.dueTimeMs);
    return this.timersByNode.get(node)!.delete(id);
  }

  /**
   * Moves only the timer's own node to its expiry. The simulated time waits for the timers that this
   * one has just overtaken, or their nodes would lose ticks. Returns that time.
   */
  private runAhead({ node, dueTimeMs }: PendingTimer): number {
    this.reachedMs.set(node, Math.max(this.timeAt(node), dueTimeMs));
    const fromMs = Math.max(this.nowMs, dueTimeMs - this.runAheadMs);
    let timeMs = dueTimeMs;
    for (const timers of this.timersByNode.values())
      for (const other of timers.values())
        if (other.dueTimeMs >= fromMs) timeMs = Math.min(timeMs, other.dueTimeMs);
    return timeMs;
  }

  private timeAt(node: string): number {
    return this.runAheadMs > 0 ? Math.max(this.nowMs, this.reachedMs.get(node) ?? 0) : this.nowMs;
  }

  /** Counts a timer's firings up to `endMs` that may run ahead, and precede its node's other timers. */
  countTicksAhead(timer: PendingTimer, endMs = Infinity): number {
    const { node, dueTimeMs, afterMs } = timer;
    if (afterMs === 0 || 2 * afterMs > this.runAheadMs) return 1;
    const nextMs = this.listAt(node).find((other) => other !== timer)?.dueTimeMs ?? Infinity;
    const counts = [
      Math.floor(this.runAheadMs / afterMs),
      Math.ceil((nextMs - dueTimeMs) / afterMs),
      Math.floor((endMs - dueTimeMs) / afterMs) + 1,
    ];
    return Math.max(1, Math.min(...counts));
  }

  /** True if each of so many further ticks will move its node's clock by exactly its delay. */
  keepsPace(periodMs: number, ticks: number): boolean {
    const endMs = this.nowMs + ticks * periodMs;
    return Number.isInteger(periodMs) && periodMs > 0 && endMs < MAX_SYNCHRONIZED_TIME_MS / 100;
  }

  /**
   * Lets the nodes' clocks follow the simulated time, and returns true if that is a change. Only a
   * node knows how much of a delay is left on its clock, so all timers become due, and it asks again.
   */
  synchronize(): boolean {
    if (this.readingsMs !== undefined || this.nowMs > MAX_SYNCHRONIZED_TIME_MS) return false;
    this.readingsMs = new Map();
    for (const [node, timers] of this.timersByNode) {
      this.readingsMs.set(node, this.takeReading(node));
      for (const [id, timer] of timers)
        if (timer.dueTimeMs > this.nowMs) timers.set(id, { ...timer, dueTimeMs: this.nowMs });
    }
    return true;
  }

  /** Once the clocks follow the simulated time, adds the milliseconds since the node's previous input. */
  stamp<Input extends object>(node: string, input: Input): Input {
    if (this.readingsMs === undefined) return input;
    if (this.clocks === undefined && this.nowMs > MAX_SYNCHRONIZED_TIME_MS) return input;
    const previousMs = this.readingsMs.get(node)!;
    const readingMs = this.takeReading(node);
    assert(readingMs >= previousMs, 'A clock never runs backwards');
    this.readingsMs.set(node, readingMs);
    return { ...input, elapsed: readingMs - previousMs };
  }

  /**
   * Nodes count whole milliseconds. A rounded reading would exceed the bound on drift, and so fail a
   * lease with an exact margin. An input therefore waits until the node's clock shows a whole one.
   */
  private takeReading(node: string): number {
    const clock = this.clocks?.get(node);
    if (clock === undefined) return Math.floor(this.timeAt(node));
    const readingMs = clock.nextReading(this.nowMs);
    this.nowMs = Math.max(this.nowMs, clock.timeOf(readingMs));
    return readingMs;
  }

  clear(node: string): void {
    this.timersByNode.get(node)?.clear();
  }

  /** Returns true if the delays so far are those of a back-off. */
  private noteLongDelay(node: string, id: string, afterMs: number): boolean {
    const key = `${node} ${timerNameOf(id)}`;
    const magnitudes = this.magnitudesByName.get(key) ?? new Set();
    this.magnitudesByName.set(key, magnitudes.add(Math.round(Math.log2(afterMs))));
    return magnitudes.size >= MIN_BACK_OFF_MAGNITUDES;
  }
}

/** The most timers that fire in a row to make a node time out. A node may count ticks. */
export const MAX_TICKS_PER_TIMEOUT = 30;
