/**
 * The multi-threaded breadth-first search, over shared memory.
 *
 * States are partitioned by hash, and each thread keeps the visited set and queue of its own
 * partition, so no two threads race for a state. Threads work in bulk-synchronous rounds: a
 * successor owned by another thread goes into a mailbox for that pair of threads, and is read in
 * the next round, after a barrier. Mailboxes and statuses are double-buffered by round parity and
 * have a single writer each, so only the barrier needs atomics. The overhead is one copy per
 * foreign successor and one barrier per round. threads.slow.test.ts requires the same counts and
 * counterexamples as a single thread.
 */

import type { PartitionGroup, PartitionStatus } from '../paxos/bfs/rounds.js';
import { PeerThreadError } from './errors.js';

/**
 * The number of states that one thread can send to another in one round. Further states wait for
 * the next round.
 */
const MAILBOX_STATES = 1 << 14;
/**
 * The distance between mailbox counters, which keeps them on separate cache lines to avoid false
 * sharing.
 */
const COUNTER_STRIDE_WORDS = 32;
const STATUS_FIELDS = 6;
/** The number of times that a thread polls the barrier before it sleeps. */
const SPIN_COUNT = 4000;

/** The memory that all threads of a search share. */
export interface SharedSearchMemory {
  readonly partitionCount: number;
  readonly words: number;
  readonly propertyCount: number;
  /**
   * The barrier's three counters: the number of threads that have arrived, the number of completed
   * rounds, and a failure flag.
   */
  readonly barrier: SharedArrayBuffer;
  readonly statusFields: SharedArrayBuffer;
  readonly findingKeys: SharedArrayBuffer;
  readonly mailboxes: SharedArrayBuffer;
  readonly mailboxCounts: SharedArrayBuffer;
}

export function allocateSearchMemory(
  partitionCount: number,
  words: number,
  propertyCount: number,
): SharedSearchMemory {
  return {
    partitionCount,
    words,
    propertyCount,
    barrier: new SharedArrayBuffer(12),
    statusFields: new SharedArrayBuffer(2 * partitionCount * STATUS_FIELDS * 8),
    findingKeys: new SharedArrayBuffer(2 * partitionCount * propertyCount * (1 + words) * 4),
    mailboxes: new SharedArrayBuffer(
      2 * partitionCount * partitionCount * MAILBOX_STATES * words * 4,
    ),
    mailboxCounts: new SharedArrayBuffer(
      2 * partitionCount * partitionCount * COUNTER_STRIDE_WORDS * 4,
    ),
  };
}

const [ARRIVED, ROUNDS, FAILED] = [0, 1, 2] as const;

/** Tells all threads that the search has failed. */
export function abortSearch({ barrier }: SharedSearchMemory): void {
  const view = new Int32Array(barrier);
  Atomics.store(view, FAILED, 1);
  Atomics.add(view, ROUNDS, 1);
  Atomics.notify(view, ROUNDS);
}

export class SharedPartitionGroup implements PartitionGroup {
  readonly partitionCount: number;
  private readonly barrier: Int32Array;
  private readonly statusFields: Float64Array;
  private readonly findingKeys: Uint32Array;
  private readonly mailboxes: Uint32Array;
  private readonly mailboxCounts: Int32Array;
  private round = 0;
  /**
   * The number of barrier rounds that were complete when this thread arrived at the barrier, or -1
   * if the thread is not waiting at the barrier.
   */
  private arrivalRound = -1;
  /**
   * For each destination partition, the packed states that did not fit into that partition's
   * mailbox.
   */
  private readonly mailboxOverflow: number[][];
  private resentStateCount = 0;

  /** `maxWaitMs` limits each wait for the other threads before control returns to the caller. */
  constructor(
    private readonly sharedMemory: SharedSearchMemory,
    readonly id: number,
    private readonly maxWaitMs: number,
  ) {
    this.partitionCount = sharedMemory.partitionCount;
    this.barrier = new Int32Array(sharedMemory.barrier);
    this.statusFields = new Float64Array(sharedMemory.statusFields);
    this.findingKeys = new Uint32Array(sharedMemory.findingKeys);
    this.mailboxes = new Uint32Array(sharedMemory.mailboxes);
    this.mailboxCounts = new Int32Array(sharedMemory.mailboxCounts);
    this.mailboxOverflow = Array.from({ length: sharedMemory.partitionCount }, () => []);
  }

  /**
   * The number of states that overflowed a mailbox and were either resent in this round or are
   * still waiting. No other counter includes these states.
   */
  private get backlogStateCount(): number {
    return (
      this.mailboxOverflow.reduce((sum, words) => sum + words.length, 0) / this.sharedMemory.words +
      this.resentStateCount
    );
  }

  get hasBacklog(): boolean {
    return this.mailboxOverflow.some((words) => words.length > 0);
  }

  private mailboxIndex(round: number, sourcePartition: number, target: number): number {
    return ((round & 1) * this.partitionCount + sourcePartition) * this.partitionCount + target;
  }

  readonly post = (owner: number, keys: Uint32Array, offset: number): void => {
    const { words } = this.sharedMemory;
    const mailbox = this.mailboxIndex(this.round, this.id, owner);
    const count = this.mailboxCounts[mailbox * COUNTER_STRIDE_WORDS]!;
    if (count === MAILBOX_STATES) {
      for (let word = 0; word < words; word++)
        this.mailboxOverflow[owner]!.push(keys[offset + word]!);
      return;
    }
    const target = (mailbox * MAILBOX_STATES + count) * words;
    for (let word = 0; word < words; word++) this.mailboxes[target + word] = keys[offset + word]!;
    this.mailboxCounts[mailbox * COUNTER_STRIDE_WORDS] = count + 1;
  };

  collect(receive: (keys: Uint32Array, offset: number) => void): void {
    const { words } = this.sharedMemory;
    this.resentStateCount = 0;
    for (let peer = 0; peer < this.partitionCount; peer++) {
      if (peer === this.id) continue;
      this.mailboxCounts[this.mailboxIndex(this.round, this.id, peer) * COUNTER_STRIDE_WORDS] = 0;
      this.sendOverflow(peer);
      const mailbox = this.mailboxIndex(this.round + 1, peer, this.id);
      for (let i = 0, count = this.mailboxCounts[mailbox * COUNTER_STRIDE_WORDS]!; i < count; i++)
        receive(this.mailboxes, (mailbox * MAILBOX_STATES + i) * words);
    }
  }

  private sendOverflow(peer: number): void {
    if (this.mailboxOverflow[peer]!.length === 0) return;
    const overflowWords = Uint32Array.from(this.mailboxOverflow[peer]!);
    this.mailboxOverflow[peer] = [];
    this.resentStateCount += overflowWords.length / this.sharedMemory.words;
    for (let offset = 0; offset < overflowWords.length; offset += this.sharedMemory.words)
      this.post(peer, overflowWords, offset);
  }

  arriveAtBarrier(status: PartitionStatus): boolean {
    if (this.arrivalRound < 0) this.arrive(status);
    if (!this.isRoundOver()) return false;
    if (Atomics.load(this.barrier, FAILED) !== 0) throw new PeerThreadError();
    this.arrivalRound = -1;
    this.round++;
    return true;
  }

  private arrive(status: PartitionStatus): void {
    this.writeStatus(status);
    this.arrivalRound = Atomics.load(this.barrier, ROUNDS);
    if (Atomics.add(this.barrier, ARRIVED, 1) + 1 < this.partitionCount) return;
    Atomics.store(this.barrier, ARRIVED, 0);
    Atomics.add(this.barrier, ROUNDS, 1);
    Atomics.notify(this.barrier, ROUNDS);
  }

  private isRoundOver(): boolean {
    for (let spin = 0; spin < SPIN_COUNT; spin++)
      if (Atomics.load(this.barrier, ROUNDS) !== this.arrivalRound) return true;
    Atomics.wait(this.barrier, ROUNDS, this.arrivalRound, this.maxWaitMs);
    // Check the round counter again after waking, because a delayed thread's notification may be
    // meant for the previous round.
    return Atomics.load(this.barrier, ROUNDS) !== this.arrivalRound;
  }

  private writeStatus({
    unexpandedCount,
    nextLevelCount,
    storedCount,
    bytes,
    stopCode,
    wantsCheckpoint,
    findingKeys,
  }: PartitionStatus): void {
    const statusIndex = (this.round & 1) * this.partitionCount + this.id;
    this.statusFields.set(
      [
        unexpandedCount + this.backlogStateCount,
        nextLevelCount,
        storedCount,
        bytes,
        stopCode,
        wantsCheckpoint ? 1 : 0,
      ],
      statusIndex * STATUS_FIELDS,
    );
    const width = 1 + this.sharedMemory.words;
    for (let index = 0; index < this.sharedMemory.propertyCount; index++) {
      const offset = (statusIndex * this.sharedMemory.propertyCount + index) * width;
      const key = findingKeys.get(index);
      this.findingKeys[offset] = key === undefined ? 0 : 1;
      if (key !== undefined) this.findingKeys.set(key, offset + 1);
    }
  }

  /** Returns the status that each search thread published at the last barrier. */
  statuses(): readonly PartitionStatus[] {
    return Array.from({ length: this.partitionCount }, (_, partition) =>
      this.readStatus(((this.round + 1) & 1) * this.partitionCount + partition),
    );
  }

  private readStatus(statusIndex: number): PartitionStatus {
    const [unexpandedCount, nextLevelCount, storedCount, bytes, stopCode, checkpointFlag] =
      this.statusFields.subarray(
        statusIndex * STATUS_FIELDS,
        (statusIndex + 1) * STATUS_FIELDS,
      ) as unknown as [number, number, number, number, number, number];
    const findingKeys = new Map<number, Uint32Array>();
    const { propertyCount, words } = this.sharedMemory;
    for (let index = 0; index < propertyCount; index++) {
      const offset = (statusIndex * propertyCount + index) * (1 + words);
      if (this.findingKeys[offset] === 1)
        findingKeys.set(index, this.findingKeys.slice(offset + 1, offset + 1 + words));
    }
    return {
      unexpandedCount,
      nextLevelCount,
      storedCount,
      bytes,
      stopCode,
      wantsCheckpoint: checkpointFlag === 1,
      findingKeys,
    };
  }
}
