/** The timers that the running nodes of a cluster have set. */
import type { NodeTimer } from '../../trace/wire/wire.js';
import { DriverError } from '../adapter/error.js';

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
}

/** Exceeding this limit is an adapter error. */
const MAX_TIMERS_PER_NODE = 10_000;

const compareExpiry = (a: PendingTimer, b: PendingTimer): number =>
  a.dueTimeMs - b.dueTimeMs || a.rank - b.rank;

export class Timers {
  /** The simulated time in milliseconds. It advances only when timers fire. */
  nowMs = 0;
  private readonly timersByNode: ReadonlyMap<string, Map<string, PendingTimer>>;
  private nextRank = 0;

  constructor(nodes: readonly string[]) {
    this.timersByNode = new Map(nodes.map((node) => [node, new Map<string, PendingTimer>()]));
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
      dueTimeMs: this.nowMs + after,
      afterMs: after,
      rank: this.nextRank++,
      mayDeferReply,
    };
    if (this.timersByNode.get(node)!.set(id, timer).size > MAX_TIMERS_PER_NODE)
      throw new DriverError(
        'ADAPTER_FLOOD',
        `Node ${node} set more than ${MAX_TIMERS_PER_NODE} timers`,
        {},
        "Reuse a timer's id when you reset the timer.",
      );
    return timer;
  }

  /** Removes a timer and advances the time to its expiry. Returns false if it is not set. */
  expire(node: string, id: string): boolean {
    const timer = this.get(node, id);
    if (timer === undefined) return false;
    this.nowMs = Math.max(this.nowMs, timer.dueTimeMs);
    return this.timersByNode.get(node)!.delete(id);
  }

  clear(node: string): void {
    this.timersByNode.get(node)?.clear();
  }
}

/** The most timers that fire in a row to make a node time out. A node may count ticks. */
export const MAX_TICKS_PER_TIMEOUT = 30;
