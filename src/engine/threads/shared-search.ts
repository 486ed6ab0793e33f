/**
 * The multi-threaded breadth-first search, over shared memory.
 *
 * States are partitioned by hash, and each thread keeps the visited set and queue of its own
 * partition, so no two threads race for a state. Threads work in bulk-synchronous rounds: a
 * successor owned by another thread goes into a mailbox for that pair of threads, and is read in
 * the next round, after a barrier. Mailboxes and statuses are double-buffered by round parity and
 * have a single writer each, so only the barrier needs atomics. The overhead is one copy per
 * foreign successor and one barrier per round. threads.test.ts requires the same counts and
 * counterexamples as a single thread.
 */
import type { Crew, Standing } from '../bfs/rounds.js';
import { CrewError } from './errors.js';

/** The capacity of a mailbox. Further states wait for the next round. */
const MAILBOX_STATES = 1 << 14;
/**
 * The distance between mailbox counters, which keeps them on separate cache lines to avoid false
 * sharing.
 */
const COUNTER_STRIDE_WORDS = 32;
const STATUS_FIELDS = 6;
/** How often a thread polls the barrier before it sleeps. */
const SPIN_COUNT = 4000;

/** The memory that all threads of a search share. */
export interface Meeting {
  readonly parts: number;
  readonly words: number;
  readonly properties: number;
  /** Three counters: the threads that have arrived, the completed rounds, and a failure flag. */
  readonly gate: SharedArrayBuffer;
  readonly standings: SharedArrayBuffer;
  readonly found: SharedArrayBuffer;
  readonly boxes: SharedArrayBuffer;
  readonly filled: SharedArrayBuffer;
}

export function meetingFor(partitionCount: number, words: number, properties: number): Meeting {
  return {
    parts: partitionCount,
    words,
    properties,
    gate: new SharedArrayBuffer(12),
    standings: new SharedArrayBuffer(2 * partitionCount * STATUS_FIELDS * 8),
    found: new SharedArrayBuffer(2 * partitionCount * properties * (1 + words) * 4),
    boxes: new SharedArrayBuffer(2 * partitionCount * partitionCount * MAILBOX_STATES * words * 4),
    filled: new SharedArrayBuffer(2 * partitionCount * partitionCount * COUNTER_STRIDE_WORDS * 4),
  };
}

const [ARRIVED, ROUNDS, FAILED] = [0, 1, 2] as const;

/** Tells all threads that the search has failed. */
export function giveUp({ gate }: Meeting): void {
  const view = new Int32Array(gate);
  Atomics.store(view, FAILED, 1);
  Atomics.add(view, ROUNDS, 1);
  Atomics.notify(view, ROUNDS);
}

export class SharedCrew implements Crew {
  readonly parts: number;
  private readonly gate: Int32Array;
  private readonly standings: Float64Array;
  private readonly found: Uint32Array;
  private readonly boxes: Uint32Array;
  private readonly filled: Int32Array;
  private round = 0;
  /**
   * The number of completed rounds when this thread arrived at the barrier, or -1 while it works.
   */
  private arrivedAt = -1;
  /** For each partition, the words of the states that did not fit into its mailbox. */
  private readonly late: number[][];
  private caughtUp = 0;

  /** `maxWaitMs` limits each wait for the other threads before control returns to the caller. */
  constructor(
    private readonly meeting: Meeting,
    readonly id: number,
    private readonly patience: number,
  ) {
    this.parts = meeting.parts;
    this.gate = new Int32Array(meeting.gate);
    this.standings = new Float64Array(meeting.standings);
    this.found = new Uint32Array(meeting.found);
    this.boxes = new Uint32Array(meeting.boxes);
    this.filled = new Int32Array(meeting.filled);
    this.late = Array.from({ length: meeting.parts }, () => []);
  }

  /**
   * The number of overflow states that were sent in this round or still wait. No other count
   * includes them.
   */
  private get backlog(): number {
    return (
      this.late.reduce((sum, words) => sum + words.length, 0) / this.meeting.words + this.caughtUp
    );
  }

  get isBehind(): boolean {
    return this.late.some((words) => words.length > 0);
  }

  private box(round: number, from: number, target: number): number {
    return ((round & 1) * this.parts + from) * this.parts + target;
  }

  readonly post = (owner: number, keys: Uint32Array, offset: number): void => {
    const { words } = this.meeting;
    const mailbox = this.box(this.round, this.id, owner);
    const count = this.filled[mailbox * COUNTER_STRIDE_WORDS]!;
    if (count === MAILBOX_STATES) {
      for (let word = 0; word < words; word++) this.late[owner]!.push(keys[offset + word]!);
      return;
    }
    const target = (mailbox * MAILBOX_STATES + count) * words;
    for (let word = 0; word < words; word++) this.boxes[target + word] = keys[offset + word]!;
    this.filled[mailbox * COUNTER_STRIDE_WORDS] = count + 1;
  };

  collect(receive: (keys: Uint32Array, offset: number) => void): void {
    const { words } = this.meeting;
    this.caughtUp = 0;
    for (let peer = 0; peer < this.parts; peer++) {
      if (peer === this.id) continue;
      this.filled[this.box(this.round, this.id, peer) * COUNTER_STRIDE_WORDS] = 0;
      this.sendLate(peer);
      const mailbox = this.box(this.round + 1, peer, this.id);
      for (let i = 0, count = this.filled[mailbox * COUNTER_STRIDE_WORDS]!; i < count; i++)
        receive(this.boxes, (mailbox * MAILBOX_STATES + i) * words);
    }
  }

  private sendLate(peer: number): void {
    if (this.late[peer]!.length === 0) return;
    const overflowWords = Uint32Array.from(this.late[peer]!);
    this.late[peer] = [];
    this.caughtUp += overflowWords.length / this.meeting.words;
    for (let offset = 0; offset < overflowWords.length; offset += this.meeting.words)
      this.post(peer, overflowWords, offset);
  }

  meet(status: Standing): boolean {
    if (this.arrivedAt < 0) this.arrive(status);
    if (!this.isOver()) return false;
    if (Atomics.load(this.gate, FAILED) !== 0) throw new CrewError();
    this.arrivedAt = -1;
    this.round++;
    return true;
  }

  private arrive(status: Standing): void {
    this.write(status);
    this.arrivedAt = Atomics.load(this.gate, ROUNDS);
    if (Atomics.add(this.gate, ARRIVED, 1) + 1 < this.parts) return;
    Atomics.store(this.gate, ARRIVED, 0);
    Atomics.add(this.gate, ROUNDS, 1);
    Atomics.notify(this.gate, ROUNDS);
  }

  private isOver(): boolean {
    for (let spin = 0; spin < SPIN_COUNT; spin++)
      if (Atomics.load(this.gate, ROUNDS) !== this.arrivedAt) return true;
    Atomics.wait(this.gate, ROUNDS, this.arrivedAt, this.patience);
    // Check again after waking: a delayed thread's notification may be meant for the previous
    // round.
    return Atomics.load(this.gate, ROUNDS) !== this.arrivedAt;
  }

  private write({ open, waiting, stored, bytes, stop, save, found }: Standing): void {
    const statusIndex = (this.round & 1) * this.parts + this.id;
    this.standings.set(
      [open + this.backlog, waiting, stored, bytes, stop, save ? 1 : 0],
      statusIndex * STATUS_FIELDS,
    );
    const width = 1 + this.meeting.words;
    for (let index = 0; index < this.meeting.properties; index++) {
      const offset = (statusIndex * this.meeting.properties + index) * width;
      const key = found.get(index);
      this.found[offset] = key === undefined ? 0 : 1;
      if (key !== undefined) this.found.set(key, offset + 1);
    }
  }

  /** Returns the statuses of the round that just ended. */
  all(): readonly Standing[] {
    return Array.from({ length: this.parts }, (_, partition) =>
      this.read(((this.round + 1) & 1) * this.parts + partition),
    );
  }

  private read(statusIndex: number): Standing {
    const [open, waiting, stored, bytes, stop, save] = this.standings.subarray(
      statusIndex * STATUS_FIELDS,
      (statusIndex + 1) * STATUS_FIELDS,
    ) as unknown as [number, number, number, number, number, number];
    const found = new Map<number, Uint32Array>();
    const { properties, words } = this.meeting;
    for (let index = 0; index < properties; index++) {
      const offset = (statusIndex * properties + index) * (1 + words);
      if (this.found[offset] === 1)
        found.set(index, this.found.slice(offset + 1, offset + 1 + words));
    }
    return { open, waiting, stored, bytes, stop, save: save === 1, found };
  }
}
