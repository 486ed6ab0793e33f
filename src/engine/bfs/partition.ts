/**
 * One thread's partition of the breadth-first search: the states whose hashes it owns. It expands
 * those states, inserts the successors that it owns, and posts the others to their owners.
 *
 * This is the search's hot loop. All data lives in typed arrays, and each successor is derived from
 * its predecessor's packed words. space/successors.ts is the simple version; search.slow.test.ts
 * compares the search with the reference implementation.
 */
import { blockOf, offsetsToEntries, rowOffsetInBlock } from '../space/blocks.js';
import { deliverableInputs, lowestBit } from '../space/inputs.js';
import { enabledLearnInputs } from '../space/learning.js';
import { LEVEL_SHIFT, STATE_MASK, packState, unpackState } from '../space/layout.js';
import { LevelQueue, filterStatesInLevel } from './level-queue.js';
import { BlockTransitions } from '../space/block-transitions.js';
import { RecentStateCache } from './recent-cache.js';
import type { PartitionConfig } from './ownership.js';
import { ownerOf, ownershipMaskOf } from './ownership.js';
import type { StateSpace } from '../space/space.js';
import { StateTable } from './visited.js';
import type { CurrentState, PropertyMonitor } from '../invariants/property-monitor.js';

/** The number of states inserted into the visited set at once. */
const BATCH_STATES = 512;
/** The last bucket of the out-degree histogram, which also counts all higher degrees. */
export const MAX_DEGREE = 255;

export class Partition {
  readonly table: StateTable;
  readonly levels: LevelQueue;
  /**
   * The number of state-changing steps for each acceptor input. The last two entries count the
   * prepare and accept messages that leaders send.
   */
  readonly counts: Float64Array;
  /** A histogram of states by out-degree. */
  readonly degrees: Float64Array = new Float64Array(MAX_DEGREE + 1);
  /** The breadth-first level whose states are being expanded. */
  private level = -1;
  private postedCount = 0;
  private restoredCount = 0;
  readonly words: number;
  private readonly rowOffsets: Int32Array;
  private readonly successorOffsets: Int32Array;
  private readonly entries: Int32Array;
  private readonly rows: Int32Array;
  /**
   * Buffers for checking the properties of a new state. They are separate from the buffers for
   * generating successors, because new states can be inserted and checked while another state is
   * still being expanded.
   */
  private readonly checkedOffsets: Int32Array;
  private readonly checkedEntries: Int32Array;
  private readonly recentCache: RecentStateCache;
  private readonly blockTransitions: BlockTransitions;
  private readonly previousPeer: Int32Array;
  private readonly nextPeer: Int32Array;
  private readonly hasAcceptorSymmetry: boolean;
  private readonly scratchKey: Uint32Array;
  private readonly batch: Uint32Array;
  private readonly newIndices = new Int32Array(BATCH_STATES);
  private readonly ownershipMask: number;
  private batchSize = 0;
  private checkedKeyOffset = 0;
  /** Gives the property monitor access to the packed form of the state that is being checked. */
  private readonly checkedState: CurrentState = {
    key: () => this.batch.slice(this.checkedKeyOffset, this.checkedKeyOffset + this.words),
  };

  constructor(
    private readonly space: StateSpace,
    private readonly monitor: PropertyMonitor,
    private readonly partitionConfig: PartitionConfig = { id: 0, partitionCount: 1 },
  ) {
    const acceptorCount = space.tables.length;
    this.words = space.layout.words;
    this.ownershipMask = ownershipMaskOf(space.layout, partitionConfig.partitionCount);
    this.table = new StateTable(this.words, space.isGraded, partitionConfig.allocate);
    this.levels = new LevelQueue(this.words, space.isGraded, partitionConfig.allocate);
    this.counts = new Float64Array(space.inputs.actions.length + 2);
    [this.rowOffsets, this.successorOffsets, this.entries, this.rows] = [
      new Int32Array(acceptorCount),
      new Int32Array(acceptorCount),
      new Int32Array(acceptorCount),
      new Int32Array(acceptorCount),
    ];
    [this.checkedOffsets, this.checkedEntries] = [
      new Int32Array(acceptorCount),
      new Int32Array(acceptorCount),
    ];
    this.recentCache = new RecentStateCache(this.words);
    this.blockTransitions = new BlockTransitions(space.blocks, space.inputs, space.canonical);
    ({ previousPeer: this.previousPeer, nextPeer: this.nextPeer } = space.canonical.peerLinks());
    this.hasAcceptorSymmetry = this.previousPeer.some((acceptor) => acceptor >= 0);
    this.scratchKey = new Uint32Array(this.words);
    this.batch = new Uint32Array(this.words * BATCH_STATES);
  }

  get bytes(): number {
    return this.table.bytes + this.levels.bytes;
  }

  /** Queues the start state if this partition owns it. */
  begin(key: Uint32Array): void {
    if (
      ownerOf(key[0]! & this.ownershipMask, this.partitionConfig.partitionCount) ===
      this.partitionConfig.id
    )
      this.receive(key, 0);
    this.flush();
  }

  /** The number of states found so far. */
  get storedCount(): number {
    return this.table.size + this.restoredCount;
  }

  get isFirst(): boolean {
    return this.partitionConfig.id === 0;
  }

  /**
   * Calls `visit` with every stored state and its tag, which is the state's breadth-first level
   * plus one.
   */
  forEachRetained(visit: (keys: Uint32Array, offset: number, tag: number) => void): void {
    if (this.levels.retainsLevels)
      this.levels.forEach((keys, offset, level) => visit(keys, offset, level + 1));
    else
      this.table.forEach((keys, offset) =>
        visit(keys, offset, keys[offset + this.words - 1]! >>> LEVEL_SHIFT),
      );
  }

  /**
   * Reserves space in the visited set before a checkpoint is restored. `levels` holds the number of
   * states per breadth-first level, summed over all partitions.
   */
  reserve(levels: readonly number[]): void {
    if (!this.levels.retainsLevels)
      this.table.reserve(
        levels.reduce((sum, states) => sum + states, 0) / this.partitionConfig.partitionCount,
      );
  }

  /**
   * Restores a state from a checkpoint if this search partition owns it. `resumeLevel` is the
   * breadth-first level to expand next. If the queue keeps already expanded levels, states must be
   * restored in level order.
   */
  restoreState(keys: Uint32Array, offset: number, resumeLevel: number): void {
    if (
      ownerOf(keys[offset]! & this.ownershipMask, this.partitionConfig.partitionCount) !==
      this.partitionConfig.id
    )
      return;
    const level = (keys[offset + this.words - 1]! >>> LEVEL_SHIFT) - 1;
    for (let word = 0; word < this.words; word++) this.scratchKey[word] = keys[offset + word]!;
    this.scratchKey[this.words - 1]! &= STATE_MASK;
    if (this.levels.retainsLevels) this.restoredCount++;
    else this.table.addAll(this.scratchKey, 1, level + 1, this.newIndices);
    if (this.levels.retainsLevels || level === resumeLevel) this.levels.push(this.scratchKey, 0);
  }

  /**
   * Returns the packed states among `keys` that this partition found in breadth-first level
   * `level`.
   */
  filterInLevel(keys: readonly Uint32Array[], level: number): Uint32Array[] {
    return filterStatesInLevel(this.table, this.levels, keys, level);
  }

  /** Starts expanding the queued or restored states, which form breadth-first level `level`. */
  nextLevel(level = this.level + 1): void {
    this.level = level;
    this.levels.advanceLevel();
  }

  /**
   * Expands up to `maxStates` states. Returns the number of successors posted to other partitions.
   */
  expandSome(maxStates: number): number {
    const { chunk, from, count } = this.levels.dequeue(maxStates);
    this.postedCount = 0;
    for (let i = 0; i < count; i++) this.expand(chunk, (from + i) * this.words);
    this.flush();
    return this.postedCount;
  }

  private expand(keys: Uint32Array, offset: number): void {
    const { space, rowOffsets, entries, previousPeer, nextPeer, counts } = this;
    const { blocks, inputs, leader } = space;
    const { ballots, values, spontaneous, learn } = inputs;
    const { next, changes, violatingInputs } = blocks;
    const inputCount = inputs.actions.length;
    const sentMessages = unpackState(space.layout, keys, offset, rowOffsets);
    offsetsToEntries(blocks, blockOf(blocks, sentMessages >>> ballots), rowOffsets, entries);
    let degree = 0;
    for (
      let unsentPrepares = ~sentMessages & inputs.prepares;
      unsentPrepares !== 0;
      unsentPrepares &= unsentPrepares - 1
    ) {
      degree++;
      counts[inputCount]!++;
      this.emitPrepare(keys, offset, unsentPrepares & -unsentPrepares);
    }
    for (let ballot = 1; ballot <= ballots; ballot++) {
      for (
        let enabledValues = leader.newProposableValues(ballot, sentMessages, entries);
        enabledValues !== 0;
        enabledValues &= enabledValues - 1
      ) {
        degree++;
        counts[inputCount + 1]!++;
        this.emitProposal(sentMessages, (ballot - 1) * values + lowestBit(enabledValues));
      }
    }
    const availableInputs =
      (inputs.anyProposalBits === 0 ? sentMessages : deliverableInputs(inputs, sentMessages)) |
      spontaneous;
    const learnInputs =
      learn === 0
        ? null
        : enabledLearnInputs(
            inputs,
            space.protocol,
            Array.from(entries, (entry) => blocks.votes[entry]!),
          );
    const keepsValueNames = space.canonical.keepsValueNames(sentMessages >>> ballots);
    for (let acceptor = 0; acceptor < entries.length; acceptor++) {
      const entry = entries[acceptor]!;
      if (previousPeer[acceptor]! >= 0 && entries[previousPeer[acceptor]!] === entry) continue;
      // Interchangeable acceptors in the same local state have symmetric steps, so only the first
      // such acceptor is expanded.
      let multiplicity = 1;
      for (
        let peer = nextPeer[acceptor]!;
        peer >= 0 && entries[peer] === entry;
        peer = nextPeer[peer]!
      )
        multiplicity++;
      if ((violatingInputs[entry]! & availableInputs) !== 0)
        this.monitor.checkSteps(
          acceptor,
          blocks.row[entry]!,
          violatingInputs[entry]! & availableInputs,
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
          this.emitCanonicalized(
            sentMessages,
            acceptor,
            blocks.row[entry - rowOffsets[acceptor]! + rowOffset]!,
          );
        else if (this.hasAcceptorSymmetry) this.emitSortedStep(sentMessages, acceptor, rowOffset);
        else this.emitAcceptorStep(keys, offset, acceptor, rowOffset);
      }
    }
    this.degrees[Math.min(degree, MAX_DEGREE)]!++;
  }

  /** Emits the successor in which one more prepare has been sent. */
  private emitPrepare(keys: Uint32Array, offset: number, bit: number): void {
    const { batch, words } = this;
    const target = this.batchSize * words;
    batch[target] = keys[offset]! | (bit << 1);
    for (let word = 1; word < words; word++) batch[target + word] = keys[offset + word]!;
    this.commitSuccessor();
  }

  /**
   * Emits the successor state in which one acceptor has moved to a new local state. `rowOffset` is
   * the packed encoding of that local state.
   */
  private emitAcceptorStep(
    keys: Uint32Array,
    offset: number,
    acceptor: number,
    rowOffset: number,
  ): void {
    const { batch, words } = this;
    const { word, shift } = this.space.layout;
    const target = this.batchSize * words;
    for (let wordIndex = 0; wordIndex < words; wordIndex++)
      batch[target + wordIndex] = keys[offset + wordIndex]!;
    batch[target + word[acceptor]!]! ^=
      (rowOffset ^ this.rowOffsets[acceptor]!) << shift[acceptor]!;
    this.commitSuccessor();
  }

  /**
   * Emits the successor state in which one acceptor has changed its local state, and re-sorts
   * interchangeable acceptors into canonical order.
   */
  private emitSortedStep(sentMessages: number, acceptor: number, rowOffset: number): void {
    const { rowOffsets, successorOffsets, previousPeer, nextPeer } = this;
    for (let acceptorIndex = 0; acceptorIndex < rowOffsets.length; acceptorIndex++)
      successorOffsets[acceptorIndex] = rowOffsets[acceptorIndex]!;
    let target = acceptor;
    for (
      let peer = nextPeer[target]!;
      peer >= 0 && rowOffsets[peer]! < rowOffset;
      peer = nextPeer[target]!
    ) {
      successorOffsets[target] = rowOffsets[peer]!;
      target = peer;
    }
    for (
      let peer = previousPeer[target]!;
      peer >= 0 && rowOffsets[peer]! > rowOffset;
      peer = previousPeer[target]!
    ) {
      successorOffsets[target] = rowOffsets[peer]!;
      target = peer;
    }
    successorOffsets[target] = rowOffset;
    packState(
      this.space.layout,
      sentMessages,
      successorOffsets,
      this.batch,
      this.batchSize * this.words,
    );
    this.commitSuccessor();
  }

  /** Emits the successor in which one more value has been proposed. */
  private emitProposal(sentMessages: number, bit: number): void {
    const { ballots, prepares } = this.space.inputs;
    const transition = this.blockTransitions.get(sentMessages >>> ballots, bit);
    if (transition === null) {
      this.emitCanonicalized(sentMessages | (1 << (ballots + bit)), -1, 0);
      return;
    }
    const { rowOffsets, successorOffsets, previousPeer } = this;
    for (let acceptor = 0; acceptor < rowOffsets.length; acceptor++) {
      const rowOffset = transition.rowOffsets[acceptor]![rowOffsets[acceptor]!]!;
      let target = acceptor;
      for (
        let peer = previousPeer[acceptor]!;
        peer >= 0 && successorOffsets[peer]! > rowOffset;
        peer = previousPeer[peer]!
      ) {
        successorOffsets[target] = successorOffsets[peer]!;
        target = peer;
      }
      successorOffsets[target] = rowOffset;
    }
    packState(
      this.space.layout,
      (sentMessages & prepares) | (transition.canonicalProposals << ballots),
      successorOffsets,
      this.batch,
      this.batchSize * this.words,
    );
    this.commitSuccessor();
  }

  /**
   * Emits a successor state through full canonicalization, which is slow but always valid. A
   * negative `acceptor` means that no acceptor changes its local state.
   */
  private emitCanonicalized(sentMessages: number, acceptor: number, row: number): void {
    const { space, entries, rows, successorOffsets } = this;
    const { blocks, canonical, inputs, layout } = space;
    for (let acceptorIndex = 0; acceptorIndex < rows.length; acceptorIndex++)
      rows[acceptorIndex] = blocks.row[entries[acceptorIndex]!]!;
    if (acceptor >= 0) rows[acceptor] = row;
    const canonicalMessages = canonical.canonicalize(sentMessages, rows);
    const block = blockOf(blocks, canonicalMessages >>> inputs.ballots);
    for (let acceptorIndex = 0; acceptorIndex < rows.length; acceptorIndex++)
      successorOffsets[acceptorIndex] = rowOffsetInBlock(
        blocks,
        acceptorIndex,
        block,
        rows[acceptorIndex]!,
      );
    packState(layout, canonicalMessages, successorOffsets, this.batch, this.batchSize * this.words);
    this.commitSuccessor();
  }

  /**
   * Handles the successor state that was just appended to the batch of pending insertions. The
   * state stays in the batch if this partition owns it, and is otherwise sent to its owner.
   */
  private commitSuccessor(): void {
    const offset = this.batchSize * this.words;
    // A state in the recent-state cache is a duplicate: it is already in the visited set or the
    // batch, or was sent to the partition that owns it.
    if (this.recentCache.testAndSet(this.batch, offset)) return;
    const { id, partitionCount, post } = this.partitionConfig;
    const owner =
      partitionCount === 1 ? id : ownerOf(this.batch[offset]! & this.ownershipMask, partitionCount);
    if (owner !== id) {
      post!(owner, this.batch, offset);
      this.postedCount++;
    } else if (++this.batchSize === BATCH_STATES) this.flush();
  }

  /** Adds a state that was received from another partition to the batch of pending insertions. */
  receive(keys: Uint32Array, offset: number): void {
    const target = this.batchSize * this.words;
    for (let word = 0; word < this.words; word++) this.batch[target + word] = keys[offset + word]!;
    if (++this.batchSize === BATCH_STATES) this.flush();
  }

  /**
   * Inserts the batch of pending successor states into the visited set. Then checks the properties
   * of the new states and queues those states.
   */
  flush(): void {
    const { table, batch, newIndices, words, checkedOffsets, checkedEntries } = this;
    const { layout, blocks, inputs } = this.space;
    const addedCount = table.addAll(batch, this.batchSize, this.level + 2, newIndices);
    this.batchSize = 0;
    for (let i = 0; i < addedCount; i++) {
      const offset = newIndices[i]! * words;
      this.levels.push(batch, offset);
      const sentMessages = unpackState(layout, batch, offset, checkedOffsets);
      offsetsToEntries(
        blocks,
        blockOf(blocks, sentMessages >>> inputs.ballots),
        checkedOffsets,
        checkedEntries,
      );
      this.checkedKeyOffset = offset;
      this.monitor.checkState(sentMessages, checkedEntries, this.level + 1, this.checkedState);
    }
  }
}
