/**
 * One thread's partition of the breadth-first search: the states whose hashes it owns. It expands
 * those states, inserts the successors that it owns, and posts the others to their owners.
 *
 * This is the search's hot loop. All data lives in typed arrays, and each successor is derived from
 * its predecessor's packed words. space/successors.ts is the simple version; search.test.ts
 * compares the search with the reference implementation.
 */
import { blockOf, entriesOf, placeOf } from '../space/blocks.js';
import { arriving, lowestBit } from '../space/inputs.js';
import { whatCanBeLearned } from '../space/learning.js';
import { LEVEL_SHIFT, STATE_MASK, pack, unpack } from '../space/layout.js';
import { Levels, statesAmong } from './levels.js';
import { Lifts } from '../space/lifts.js';
import { Recent } from './recent.js';
import type { Share } from './share.js';
import { ownerOf, owningBits } from './share.js';
import type { Space } from '../space/space.js';
import { StateTable } from './visited.js';
import type { Seen, Watch } from '../invariants/watch.js';

/** The number of states inserted into the visited set at once. */
const BATCH_STATES = 512;
/** The last bucket of the out-degree histogram, which also counts all higher degrees. */
export const MAX_DEGREE = 255;

export class Part {
  readonly table: StateTable;
  readonly levels: Levels;
  /**
   * The number of state-changing steps per input. The last two entries count prepares and accepts.
   */
  readonly counts: Float64Array;
  /** A histogram of states by out-degree. */
  readonly degrees: Float64Array = new Float64Array(MAX_DEGREE + 1);
  /** The level that is being expanded. */
  private level = -1;
  private posted = 0;
  private restored = 0;
  readonly words: number;
  private readonly places: Int32Array;
  private readonly moved: Int32Array;
  private readonly entries: Int32Array;
  private readonly rows: Int32Array;
  /** Separate buffers for checking a new state, because a flush can happen during an expansion. */
  private readonly seenPlaces: Int32Array;
  private readonly seenEntries: Int32Array;
  private readonly recent: Recent;
  private readonly lifts: Lifts;
  private readonly before: Int32Array;
  private readonly after: Int32Array;
  private readonly sorts: boolean;
  private readonly one: Uint32Array;
  private readonly batch: Uint32Array;
  private readonly fresh = new Int32Array(BATCH_STATES);
  private readonly owning: number;
  private batched = 0;
  private seenAt = 0;
  /** Gives the monitor access to the key of the batched state that is being checked. */
  private readonly seen: Seen = {
    key: () => this.batch.slice(this.seenAt, this.seenAt + this.words),
  };

  constructor(
    private readonly space: Space,
    private readonly watch: Watch,
    private readonly share: Share = { id: 0, of: 1 },
  ) {
    const acceptorCount = space.tables.length;
    this.words = space.layout.words;
    this.owning = owningBits(space.layout, share.of);
    this.table = new StateTable(this.words, space.graded, share.allocate);
    this.levels = new Levels(this.words, space.graded, share.allocate);
    this.counts = new Float64Array(space.inputs.actions.length + 2);
    [this.places, this.moved, this.entries, this.rows] = [
      new Int32Array(acceptorCount),
      new Int32Array(acceptorCount),
      new Int32Array(acceptorCount),
      new Int32Array(acceptorCount),
    ];
    [this.seenPlaces, this.seenEntries] = [
      new Int32Array(acceptorCount),
      new Int32Array(acceptorCount),
    ];
    this.recent = new Recent(this.words);
    this.lifts = new Lifts(space.blocks, space.inputs, space.canonical);
    ({ before: this.before, after: this.after } = space.canonical.neighbours());
    this.sorts = this.before.some((acceptor) => acceptor >= 0);
    this.one = new Uint32Array(this.words);
    this.batch = new Uint32Array(this.words * BATCH_STATES);
  }

  get bytes(): number {
    return this.table.bytes + this.levels.bytes;
  }

  /** Queues the start state if this partition owns it. */
  begin(key: Uint32Array): void {
    if (ownerOf(key[0]! & this.owning, this.share.of) === this.share.id) this.receive(key, 0);
    this.flush();
  }

  /** The number of states found so far. */
  get stored(): number {
    return this.table.size + this.restored;
  }

  get isFirst(): boolean {
    return this.share.id === 0;
  }

  /** Calls `visit` with every retained state and its tag, which is its level plus one. */
  forEachKept(visit: (keys: Uint32Array, offset: number, tag: number) => void): void {
    if (this.levels.keeps)
      this.levels.forEach((keys, offset, level) => visit(keys, offset, level + 1));
    else
      this.table.forEach((keys, offset) =>
        visit(keys, offset, keys[offset + this.words - 1]! >>> LEVEL_SHIFT),
      );
  }

  /**
   * Reserves table space before a restore. `levels` has the state counts of all partitions
   * together.
   */
  makeRoom(levels: readonly number[]): void {
    if (!this.levels.keeps)
      this.table.reserve(levels.reduce((sum, states) => sum + states, 0) / this.share.of);
  }

  /**
   * Restores a saved state if this partition owns it. `resumeLevel` is the level to expand next. If
   * the queue retains levels, states must be restored in level order.
   */
  takeBack(keys: Uint32Array, offset: number, resumeLevel: number): void {
    if (ownerOf(keys[offset]! & this.owning, this.share.of) !== this.share.id) return;
    const level = (keys[offset + this.words - 1]! >>> LEVEL_SHIFT) - 1;
    for (let word = 0; word < this.words; word++) this.one[word] = keys[offset + word]!;
    this.one[this.words - 1]! &= STATE_MASK;
    if (this.levels.keeps) this.restored++;
    else this.table.addAll(this.one, 1, level + 1, this.fresh);
    if (this.levels.keeps || level === resumeLevel) this.levels.push(this.one, 0);
  }

  /** Returns those of `keys` that this partition found in `level`. */
  among(keys: readonly Uint32Array[], level: number): Uint32Array[] {
    return statesAmong(this.table, this.levels, keys, level);
  }

  /** Starts expanding the states that were queued or restored, which belong to `level`. */
  nextLevel(level = this.level + 1): void {
    this.level = level;
    this.levels.next();
  }

  /**
   * Expands up to `maxStates` states. Returns the number of successors posted to other partitions.
   */
  expandSome(maxStates: number): number {
    const { chunk, from, count } = this.levels.take(maxStates);
    this.posted = 0;
    for (let i = 0; i < count; i++) this.expand(chunk, (from + i) * this.words);
    this.flush();
    return this.posted;
  }

  private expand(keys: Uint32Array, offset: number): void {
    const { space, places, entries, before, after, counts } = this;
    const { blocks, inputs, leader } = space;
    const { ballots, values, spontaneous, learn } = inputs;
    const { next, changes, broken } = blocks;
    const inputCount = inputs.actions.length;
    const sentMessages = unpack(space.layout, keys, offset, places);
    entriesOf(blocks, blockOf(blocks, sentMessages >>> ballots), places, entries);
    let degree = 0;
    for (
      let unsentPrepares = ~sentMessages & inputs.prepares;
      unsentPrepares !== 0;
      unsentPrepares &= unsentPrepares - 1
    ) {
      degree++;
      counts[inputCount]!++;
      this.putPrepare(keys, offset, unsentPrepares & -unsentPrepares);
    }
    for (let ballot = 1; ballot <= ballots; ballot++) {
      for (
        let enabledValues = leader.fresh(ballot, sentMessages, entries);
        enabledValues !== 0;
        enabledValues &= enabledValues - 1
      ) {
        degree++;
        counts[inputCount + 1]!++;
        this.putProposal(sentMessages, (ballot - 1) * values + lowestBit(enabledValues));
      }
    }
    const availableInputs =
      (inputs.open === 0 ? sentMessages : arriving(inputs, sentMessages)) | spontaneous;
    const learnInputs =
      learn === 0
        ? null
        : whatCanBeLearned(
            inputs,
            space.protocol,
            Array.from(entries, (entry) => blocks.votes[entry]!),
          );
    const keepsValueNames = space.canonical.keepsValues(sentMessages >>> ballots);
    for (let acceptor = 0; acceptor < entries.length; acceptor++) {
      const entry = entries[acceptor]!;
      if (before[acceptor]! >= 0 && entries[before[acceptor]!] === entry) continue;
      // Interchangeable acceptors in the same row have symmetric steps, so only the first is
      // expanded.
      let multiplicity = 1;
      for (let peer = after[acceptor]!; peer >= 0 && entries[peer] === entry; peer = after[peer]!)
        multiplicity++;
      if ((broken[entry]! & availableInputs) !== 0)
        this.watch.lookAtSteps(
          acceptor,
          blocks.row[entry]!,
          broken[entry]! & availableInputs,
          this.level + 1,
          {
            key: () => keys.slice(offset, offset + this.words),
          },
        );
      for (
        let pendingInputs =
          changes[entry]! &
          (learnInputs === null
            ? availableInputs
            : (availableInputs & ~learn) | learnInputs[acceptor]!);
        pendingInputs !== 0;
        pendingInputs &= pendingInputs - 1
      ) {
        const input = lowestBit(pendingInputs);
        const rowOffset = next[entry * inputCount + input]!;
        degree += multiplicity;
        counts[input]! += multiplicity;
        if (!keepsValueNames)
          this.putRenamed(
            sentMessages,
            acceptor,
            blocks.row[entry - places[acceptor]! + rowOffset]!,
          );
        else if (this.sorts) this.putSorted(sentMessages, acceptor, rowOffset);
        else this.putPlace(keys, offset, acceptor, rowOffset);
      }
    }
    this.degrees[Math.min(degree, MAX_DEGREE)]!++;
  }

  /** Emits the successor in which one more prepare has been sent. */
  private putPrepare(keys: Uint32Array, offset: number, bit: number): void {
    const { batch, words } = this;
    const target = this.batched * words;
    batch[target] = keys[offset]! | (bit << 1);
    for (let word = 1; word < words; word++) batch[target + word] = keys[offset + word]!;
    this.put();
  }

  /** Emits the successor in which one acceptor has moved to another row of the block. */
  private putPlace(keys: Uint32Array, offset: number, acceptor: number, rowOffset: number): void {
    const { batch, words } = this;
    const { word, shift } = this.space.layout;
    const target = this.batched * words;
    for (let wordIndex = 0; wordIndex < words; wordIndex++)
      batch[target + wordIndex] = keys[offset + wordIndex]!;
    batch[target + word[acceptor]!]! ^= (rowOffset ^ this.places[acceptor]!) << shift[acceptor]!;
    this.put();
  }

  /**
   * Emits the successor in which one acceptor has moved, and re-sorts interchangeable acceptors.
   */
  private putSorted(sentMessages: number, acceptor: number, rowOffset: number): void {
    const { places, moved, before, after } = this;
    for (let acceptorIndex = 0; acceptorIndex < places.length; acceptorIndex++)
      moved[acceptorIndex] = places[acceptorIndex]!;
    let target = acceptor;
    for (let peer = after[target]!; peer >= 0 && places[peer]! < rowOffset; peer = after[target]!) {
      moved[target] = places[peer]!;
      target = peer;
    }
    for (
      let peer = before[target]!;
      peer >= 0 && places[peer]! > rowOffset;
      peer = before[target]!
    ) {
      moved[target] = places[peer]!;
      target = peer;
    }
    moved[target] = rowOffset;
    pack(this.space.layout, sentMessages, moved, this.batch, this.batched * this.words);
    this.put();
  }

  /** Emits the successor in which one more value has been proposed. */
  private putProposal(sentMessages: number, bit: number): void {
    const { ballots, prepares } = this.space.inputs;
    const transition = this.lifts.of(sentMessages >>> ballots, bit);
    if (transition === null) {
      this.putRenamed(sentMessages | (1 << (ballots + bit)), -1, 0);
      return;
    }
    const { places, moved, before } = this;
    for (let acceptor = 0; acceptor < places.length; acceptor++) {
      const rowOffset = transition.places[acceptor]![places[acceptor]!]!;
      let target = acceptor;
      for (
        let peer = before[acceptor]!;
        peer >= 0 && moved[peer]! > rowOffset;
        peer = before[peer]!
      ) {
        moved[target] = moved[peer]!;
        target = peer;
      }
      moved[target] = rowOffset;
    }
    pack(
      this.space.layout,
      (sentMessages & prepares) | (transition.image << ballots),
      moved,
      this.batch,
      this.batched * this.words,
    );
    this.put();
  }

  /**
   * Emits a successor through full canonicalization, which is slow but always valid. A negative
   * `acceptor` means that no row changes.
   */
  private putRenamed(sentMessages: number, acceptor: number, row: number): void {
    const { space, entries, rows, moved } = this;
    const { blocks, canonical, inputs, layout } = space;
    for (let acceptorIndex = 0; acceptorIndex < rows.length; acceptorIndex++)
      rows[acceptorIndex] = blocks.row[entries[acceptorIndex]!]!;
    if (acceptor >= 0) rows[acceptor] = row;
    const canonicalMessages = canonical.apply(sentMessages, rows);
    const block = blockOf(blocks, canonicalMessages >>> inputs.ballots);
    for (let acceptorIndex = 0; acceptorIndex < rows.length; acceptorIndex++)
      moved[acceptorIndex] = placeOf(blocks, acceptorIndex, block, rows[acceptorIndex]!);
    pack(layout, canonicalMessages, moved, this.batch, this.batched * this.words);
    this.put();
  }

  /** Commits the successor at the end of the batch, or posts it to the partition that owns it. */
  private put(): void {
    const offset = this.batched * this.words;
    // A cached state is already in the table, in the batch, or with its owner.
    if (this.recent.has(this.batch, offset)) return;
    const { id, of, post } = this.share;
    const owner = of === 1 ? id : ownerOf(this.batch[offset]! & this.owning, of);
    if (owner !== id) {
      post!(owner, this.batch, offset);
      this.posted++;
    } else if (++this.batched === BATCH_STATES) this.flush();
  }

  /** Adds a state that another partition found to the batch. */
  receive(keys: Uint32Array, offset: number): void {
    const target = this.batched * this.words;
    for (let word = 0; word < this.words; word++) this.batch[target + word] = keys[offset + word]!;
    if (++this.batched === BATCH_STATES) this.flush();
  }

  /** Inserts the batch into the visited set, then checks and queues the new states. */
  flush(): void {
    const { table, batch, fresh, words, seenPlaces, seenEntries } = this;
    const { layout, blocks, inputs } = this.space;
    const addedCount = table.addAll(batch, this.batched, this.level + 2, fresh);
    this.batched = 0;
    for (let i = 0; i < addedCount; i++) {
      const offset = fresh[i]! * words;
      this.levels.push(batch, offset);
      const sentMessages = unpack(layout, batch, offset, seenPlaces);
      entriesOf(blocks, blockOf(blocks, sentMessages >>> inputs.ballots), seenPlaces, seenEntries);
      this.seenAt = offset;
      this.watch.look(sentMessages, seenEntries, this.level + 1, this.seen);
    }
  }
}
