/**
 * The messages in flight between the nodes of a cluster. Each link has its own queue, so that a
 * step looks at one link only. in-flight.test.ts compares it with a single list.
 */

import assert from 'node:assert/strict';
import { isSameJson } from '../../../base/objects.js';
import type { Envelope } from '../../../schedule/schedule.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import { fingerprintOf } from '../../adapter/json.js';

/** A message in flight. */
export interface InFlightMessage extends Envelope {
  /** Equal for equal messages on the same link, regardless of field order. It is slow to compute. */
  readonly key: string;
}

interface QueuedMessage extends InFlightMessage {
  message: unknown;
  /** The position in the order of all messages. Ties are in the order of their link. */
  rank: number;
  readonly queue: QueuedMessage[];
  /** Spares most comparisons with the messages that wait on the same link. */
  readonly fingerprint: number;
}

class MessageWithLazyKey implements QueuedMessage {
  private cachedKey: string | undefined;
  private cachedFingerprint: number | undefined;

  constructor(
    readonly from: string,
    readonly to: string,
    public message: unknown,
    public rank: number,
    readonly queue: QueuedMessage[],
  ) {}

  get fingerprint(): number {
    return (this.cachedFingerprint ??= fingerprintOf(this.message));
  }

  get key(): string {
    return (this.cachedKey ??= `${this.from}>${this.to} ${canonicalJson(this.message)}`);
  }
}

/** Returns the message's index in the queue of its link. */
function positionOf(inFlight: InFlightMessage): number {
  const index = (inFlight as QueuedMessage).queue.indexOf(inFlight as QueuedMessage);
  assert(index >= 0, 'The message is no longer in flight');
  return index;
}

export class InFlight {
  /** The number of messages in flight. */
  size = 0;
  /** One queue for each link, ordered by sender and then by receiver. */
  private readonly queues: QueuedMessage[][] = [];
  private nextRank = 0;
  private cachedList: readonly QueuedMessage[] | undefined;

  constructor(
    private readonly nodes: readonly string[],
    private readonly isFifo: boolean,
  ) {
    while (this.queues.length < nodes.length * nodes.length) this.queues.push([]);
  }

  /** Lists all messages, oldest first. */
  list(): readonly InFlightMessage[] {
    if (this.cachedList !== undefined) return this.cachedList;
    const messages: QueuedMessage[] = [];
    for (const queue of this.queues) for (const message of queue) messages.push(message);
    return (this.cachedList = messages.sort((a, b) => a.rank - b.rank));
  }

  oldestOnLink(from: string, to: string): InFlightMessage | undefined {
    return this.queueOf(from, to)?.[0];
  }

  /** Returns the oldest message on the links that `isOpen` accepts. */
  oldest(isOpen: (from: string, to: string) => boolean): InFlightMessage | undefined {
    let oldest: QueuedMessage | undefined;
    for (const queue of this.queues) {
      const head = queue[0];
      if (head === undefined || head.rank > (oldest?.rank ?? Infinity)) continue;
      if (isOpen(head.from, head.to)) oldest = head;
    }
    return oldest;
  }

  /** Returns the oldest message that equals the envelope, which is the one that a schedule means. */
  find({ from, to, message }: Envelope): InFlightMessage | undefined {
    return this.queueOf(from, to)?.find((queued) => isSameJson(queued.message, message));
  }

  /**
   * Makes this object stand for the oldest message that equals it, by exchanging the two. An action
   * on it then has the same effect as its replay. Returns false if it is no longer in flight.
   */
  makeOldestOfEquals(inFlight: InFlightMessage): boolean {
    const queued = inFlight as QueuedMessage;
    const { queue, message, rank } = queued;
    if (queue[0] === queued) return true;
    const index = queue.indexOf(queued);
    for (let olderIndex = 0; olderIndex < index; olderIndex++) {
      const older = queue[olderIndex]!;
      if (older.fingerprint !== queued.fingerprint || !isSameJson(older.message, message)) continue;
      queued.message = older.message;
      queued.rank = older.rank;
      older.message = message;
      older.rank = rank;
      queue[olderIndex] = queued;
      queue[index] = older;
      this.cachedList = undefined;
      break;
    }
    return index >= 0;
  }

  has(inFlight: InFlightMessage): boolean {
    return (inFlight as QueuedMessage).queue.includes(inFlight as QueuedMessage);
  }

  /** Adds a message. Returns undefined if there is no such link. */
  send(from: string, to: string, message: unknown): InFlightMessage | undefined {
    const queue = this.queueOf(from, to);
    if (queue === undefined) return undefined;
    const queued = new MessageWithLazyKey(from, to, message, this.nextRank++, queue);
    queue.push(queued);
    this.resize(1);
    return queued;
  }

  /** Adds a copy at the back of the queue, or right after the original on a FIFO link. */
  duplicate(original: InFlightMessage): InFlightMessage {
    const { from, to, message, rank, queue } = original as QueuedMessage;
    if (!this.isFifo) return this.send(from, to, message)!;
    const copy = new MessageWithLazyKey(from, to, message, rank, queue);
    queue.splice(positionOf(original) + 1, 0, copy);
    this.resize(1);
    return copy;
  }

  remove(inFlight: InFlightMessage): void {
    const { queue } = inFlight as QueuedMessage;
    // `splice` would allocate its result.
    for (let index = positionOf(inFlight) + 1; index < queue.length; index++)
      queue[index - 1] = queue[index]!;
    queue.pop();
    this.resize(-1);
  }

  /** Moves a message behind all others. On a FIFO link, all messages of that link move with it. */
  postpone(inFlight: InFlightMessage): void {
    const queued = inFlight as QueuedMessage;
    const { queue } = queued;
    if (!this.isFifo) queue.push(...queue.splice(positionOf(queued), 1));
    for (const moved of this.isFifo ? queue : [queued]) moved.rank = this.nextRank++;
    this.cachedList = undefined;
  }

  private queueOf(from: string, to: string): QueuedMessage[] | undefined {
    const { nodes } = this;
    const sender = nodes.indexOf(from);
    const receiver = nodes.indexOf(to);
    return sender < 0 || receiver < 0 ? undefined : this.queues[sender * nodes.length + receiver];
  }

  private resize(change: number): void {
    this.size += change;
    this.cachedList = undefined;
  }
}
