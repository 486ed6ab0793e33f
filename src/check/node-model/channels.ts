/**
 * Matches the receives of one node with the sends of another. These are the rules of
 * model/nodes/network.ts without a search; random-runs.test.ts compares the two.
 */

import { isFifo, keepsOneCopy } from '../../../model/nodes/network.js';
import type { NodeEnvelope, NodeNetwork } from '../../../model/nodes/types.js';
import { isSameJson } from '../../base/objects.js';
import { ABSENT, PairMap } from '../../engine/general/tables.js';
import { Queue } from './queue.js';
import { hashOf } from './values.js';

/** One copy of a message. It is in its inbox from the step `sentAt` until before `goneAt`. */
export interface Packet {
  readonly envelope: NodeEnvelope<unknown>;
  readonly sentAt: number;
  goneAt: number | undefined;
}

/**
 * `absent`: a later send could match. `refused`: none could. `repeat`: it can be a duplicate, but a
 * later send would be the better match, because a channel without loss has to deliver that too.
 */
export type Delivery = 'ready' | 'absent' | 'repeat' | 'refused';

export interface Channel {
  /** Returns false if the packet adds nothing to the inbox. */
  send(packet: Packet, hash: number): boolean;
  /** Announces the next receive. `status` then stays current until `deliver`. */
  expect(message: unknown, isQueued: boolean): void;
  readonly status: Delivery;
  /** True if the expected message is known to have been delivered, and no copy is left. */
  readonly isUsedUp: boolean;
  /** How many more receives of the last message can be duplicates, once repeats.ts has counted. */
  spareRepeats?: number | undefined;
  deliver(time: number): void;
  packets(): Packet[];
}

const carries = (packet: Packet | undefined, message: unknown): boolean =>
  packet !== undefined && isSameJson(packet.envelope.message, message);

class UnorderedChannel implements Channel {
  /** The first packet of each distinct message. Its position is the message's id. */
  private readonly distinct: Packet[] = [];
  /** The ids, by hash and by rank among the messages with that hash. */
  private readonly ids = new PairMap();
  /** The copies in flight, by id, if a delivery consumes one. */
  private readonly copies: Packet[][] = [];
  private expected: unknown;
  private expectedId = ABSENT;

  constructor(private readonly keepsMessages: boolean) {}

  send(packet: Packet, hash: number): boolean {
    const { distinct, ids } = this;
    const rank = this.rankOf(packet.envelope.message, hash);
    const knownId = ids.get(hash, rank);
    const id = knownId === ABSENT ? ids.add(hash, rank, distinct.push(packet) - 1) : knownId;
    if (this.expectedId === ABSENT && carries(packet, this.expected)) this.expectedId = id;
    if (this.keepsMessages) return knownId === ABSENT;
    if (knownId === ABSENT) this.copies.push([packet]);
    else this.copies[id]!.push(packet);
    return true;
  }

  expect(message: unknown): void {
    const { distinct } = this;
    const nextId = this.expectedId + 1;
    this.expected = message;
    // Most messages arrive in order, and need no hash.
    if (nextId < distinct.length && carries(distinct[nextId], message)) this.expectedId = nextId;
    else {
      const hash = hashOf(message);
      this.expectedId = this.ids.get(hash, this.rankOf(message, hash));
    }
  }

  get status(): Delivery {
    if (this.expectedId === ABSENT) return 'absent';
    return this.keepsMessages || this.copies[this.expectedId]!.length > 0 ? 'ready' : 'absent';
  }

  get isUsedUp(): boolean {
    return this.expectedId !== ABSENT && this.status === 'absent';
  }

  deliver(time: number): void {
    if (!this.keepsMessages) this.copies[this.expectedId]!.pop()!.goneAt = time;
  }

  /** The newest come first, as the likeliest originals of a damaged message. */
  packets(): Packet[] {
    return (this.keepsMessages ? [...this.distinct] : this.copies.flat()).reverse();
  }

  /** Returns the rank of the message, or the first free one. */
  private rankOf(message: unknown, hash: number): number {
    for (let rank = 0; ; rank++) {
      const id = this.ids.get(hash, rank);
      if (id === ABSENT || carries(this.distinct[id], message)) return rank;
    }
  }
}

class FifoChannel implements Channel {
  spareRepeats: number | undefined;
  private readonly queue = new Queue<Packet>();
  /** With duplication, the last packet delivered. It stays in the inbox until the next one is. */
  private repeatable: Packet | undefined;
  private expected: unknown;
  private lastDelivered: Packet | undefined;
  private isQueued = false;
  /** The number of packets at the front that are known to differ from the expected message. */
  private skipped = 0;

  constructor(
    private readonly mayLose: boolean,
    private readonly mayDuplicate: boolean,
  ) {}

  send(packet: Packet): boolean {
    this.queue.push(packet);
    return true;
  }

  expect(message: unknown, isQueued: boolean): void {
    this.expected = message;
    this.isQueued = isQueued;
    this.skipped = 0;
  }

  get status(): Delivery {
    const { queue, expected } = this;
    const isRepeat = carries(this.repeatable, expected);
    if (!this.mayLose && !this.isQueued) {
      if (queue.size === 0) return isRepeat ? 'repeat' : 'absent';
      return isRepeat || carries(queue.at(0), expected) ? 'ready' : 'refused';
    }
    if (isRepeat) return 'ready';
    while (this.skipped < queue.size && !carries(queue.at(this.skipped), expected)) this.skipped++;
    return this.skipped < queue.size ? 'ready' : 'absent';
  }

  get isUsedUp(): boolean {
    return this.status !== 'ready' && carries(this.lastDelivered, this.expected);
  }

  deliver(time: number): void {
    const { queue, expected, repeatable, status } = this;
    const isRepeat = carries(repeatable, expected);
    if (!isRepeat) this.spareRepeats = undefined;
    if (status === 'repeat' && this.spareRepeats !== undefined) this.spareRepeats--;
    if (isRepeat && (this.mayLose || !carries(queue.at(0), expected))) return;
    // These packets left the inbox before this step.
    if (repeatable !== undefined) repeatable.goneAt = time - 1;
    for (; this.skipped > 0; this.skipped--) queue.take().goneAt = time - 1;
    const packet = queue.take();
    this.lastDelivered = packet;
    if (this.mayDuplicate) this.repeatable = packet;
    else packet.goneAt = time;
  }

  packets(): Packet[] {
    return this.queue.toArray();
  }
}

/** A receiver that starts late has taken messages without a line, which looks like loss. */
export const channelOf = (network: NodeNetwork, isReceiverLate: boolean): Channel =>
  network !== 'persistent' && isFifo(network)
    ? new FifoChannel(network.loss === true || isReceiverLate, network.duplication === true)
    : new UnorderedChannel(keepsOneCopy(network));
