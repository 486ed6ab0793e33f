/**
 * One thread's partition of the breadth-first search: the states whose hashes it owns. It expands
 * those states, inserts the successors that it owns, and posts the others to their owners.
 *
 * This is the search's hot loop. All data lives in typed arrays, and each successor is derived from
 * its predecessor's packed words. space/successors.ts is the simple version; search.slow.test.ts
 * compares the search with the reference implementation.
 */

import type { CurrentState, PropertyMonitor } from '../invariants/property-monitor.js';
import { BlockTransitions } from '../space/block-transitions.js';
import { blockOf, offsetsToEntries, rowOffsetInBlock } from '../space/blocks.js';
import { deliverableInputs, lowestBit } from '../space/inputs.js';
import { LEVEL_SHIFT, STATE_MASK, packState, unpackState } from '../space/layout.js';
import { enabledLearnInputs } from '../space/learning.js';
import type { StateSpace } from '../space/space.js';
import { LevelQueue, filterStatesInLevel } from './level-queue.js';
import { type PartitionConfig, ownerOf, ownershipMaskOf } from './ownership.js';
import { RecentStateCache } from './recent-cache.js';
import { StateTable } from './visited.js';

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
  private forwardedStateCount = 0;
  private restoredStateCount = 0;
  readonly wordsPerState: number;
  private readonly packedAcceptorStates: Int32Array;
  private readonly successorAcceptorStates: Int32Array;
  private readonly acceptorTableIndices: Int32Array;
  private readonly rows: Int32Array;
  /**
   * Buffers for checking the properties of a new state. They are separate from the buffers for
   * generating successors, because new states can be inserted and checked while another state is
   * still being expanded.
   */
  private readonly checkedAcceptorStates: Int32Array;
  private readonly checkedTableIndices: Int32Array;
  private readonly recentCache: RecentStateCache;
  private readonly blockTransitions: BlockTransitions;
  private readonly previousSymmetricAcceptor: Int32Array;
  private readonly nextSymmetricAcceptor: Int32Array;
  private readonly hasAcceptorSymmetry: boolean;
  private readonly scratchKey: Uint32Array;
  private readonly batch: Uint32Array;
  private readonly newStateIndices = new Int32Array(BATCH_STATES);
  private readonly ownershipMask: number;
  private batchSize = 0;
  private checkedKeyOffset = 0;
  /** Gives the property monitor access to the packed form of the state that is being checked. */
  private readonly checkedState: CurrentState = {
    key: () => this.batch.slice(this.checkedKeyOffset, this.checkedKeyOffset + this.wordsPerState),
  };

  constructor(
    private readonly space: StateSpace,
    private readonly monitor: PropertyMonitor,
    private readonly partitionConfig: PartitionConfig = { id: 0, partitionCount: 1 },
  ) {
    const acceptorCount = space.tables.length;
    this.wordsPerState = space.layout.words;
    this.ownershipMask = ownershipMaskOf(space.layout, partitionConfig.partitionCount);
    this.table = new StateTable(
      this.wordsPerState,
      space.addsOneMessagePerStep,
      partitionConfig.allocate,
    );
    this.levels = new LevelQueue(
      this.wordsPerState,
      space.addsOneMessagePerStep,
      partitionConfig.allocate,
    );
    this.counts = new Float64Array(space.inputs.actions.length + 2);
    [
      this.packedAcceptorStates,
      this.successorAcceptorStates,
      this.acceptorTableIndices,
      this.rows,
    ] = [
      new Int32Array(acceptorCount),
      new Int32Array(acceptorCount),
      new Int32Array(acceptorCount),
      new Int32Array(acceptorCount),
    ];
    [this.checkedAcceptorStates, this.checkedTableIndices] = [
      new Int32Array(acceptorCount),
      new Int32Array(acceptorCount),
    ];
    this.recentCache = new RecentStateCache(this.wordsPerState);
    this.blockTransitions = new BlockTransitions(space.blocks, space.canonicalizer);
    ({ previousPeer: this.previousSymmetricAcceptor, nextPeer: this.nextSymmetricAcceptor } =
      space.canonicalizer.linkSymmetricAcceptors());
    this.hasAcceptorSymmetry = this.previousSymmetricAcceptor.some((acceptor) => acceptor >= 0);
    this.scratchKey = new Uint32Array(this.wordsPerState);
    this.batch = new Uint32Array(this.wordsPerState * BATCH_STATES);
  }

  get bytes(): number {
    return this.table.bytes + this.levels.bytes;
  }

  /** Queues the start state if this partition owns it. */
  enqueueStartState(key: Uint32Array): void {
    if (
      ownerOf(key[0]! & this.ownershipMask, this.partitionConfig.partitionCount) ===
      this.partitionConfig.id
    )
      this.receive(key, 0);
    this.flush();
  }

  /** The number of states found so far. */
  get storedCount(): number {
    return this.table.size + this.restoredStateCount;
  }

  get isFirstPartition(): boolean {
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
        visit(keys, offset, keys[offset + this.wordsPerState - 1]! >>> LEVEL_SHIFT),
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
    const level = (keys[offset + this.wordsPerState - 1]! >>> LEVEL_SHIFT) - 1;
    for (let word = 0; word < this.wordsPerState; word++)
      this.scratchKey[word] = keys[offset + word]!;
    this.scratchKey[this.wordsPerState - 1]! &= STATE_MASK;
    if (this.levels.retainsLevels) this.restoredStateCount++;
    else this.table.addAll(this.scratchKey, 1, level + 1, this.newStateIndices);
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
  expandStates(maxStates: number): number {
    const { chunk, from, count } = this.levels.dequeue(maxStates);
    this.forwardedStateCount = 0;
    for (let i = 0; i < count; i++) this.expand(chunk, (from + i) * this.wordsPerState);
    this.flush();
    return this.forwardedStateCount;
  }

  private expand(keys: Uint32Array, offset: number): void {
    const {
      space,
      packedAcceptorStates,
      acceptorTableIndices,
      previousSymmetricAcceptor,
      nextSymmetricAcceptor,
      counts,
    } = this;
    const { blocks, inputs, leader } = space;
    const { ballots, values, spontaneousInputMask, learnInputMask } = inputs;
    const { transitionTargets, stateChangingInputs, violatingInputs } = blocks;
    const inputCount = inputs.actions.length;
    const sentMessages = unpackState(space.layout, keys, offset, packedAcceptorStates);
    offsetsToEntries(
      blocks,
      blockOf(blocks, sentMessages >>> ballots),
      packedAcceptorStates,
      acceptorTableIndices,
    );
    let degree = 0;
    for (
      let unsentPrepares = ~sentMessages & inputs.prepareMask;
      unsentPrepares !== 0;
      unsentPrepares &= unsentPrepares - 1
    ) {
      degree++;
      counts[inputCount]!++;
      this.emitPrepare(keys, offset, unsentPrepares & -unsentPrepares);
    }
    for (let ballot = 1; ballot <= ballots; ballot++) {
      for (
        let enabledValues = leader.newProposableValues(ballot, sentMessages, acceptorTableIndices);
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
      spontaneousInputMask;
    const learnInputs =
      learnInputMask === 0
        ? null
        : enabledLearnInputs(
            inputs,
            space.protocol,
            Array.from(acceptorTableIndices, (entry) => blocks.votes[entry]!),
          );
    const keepsValueNames = space.canonicalizer.keepsValueNames(sentMessages >>> ballots);
    for (let acceptor = 0; acceptor < acceptorTableIndices.length; acceptor++) {
      const entry = acceptorTableIndices[acceptor]!;
      if (
        previousSymmetricAcceptor[acceptor]! >= 0 &&
        acceptorTableIndices[previousSymmetricAcceptor[acceptor]!] === entry
      )
        continue;
      // Interchangeable acceptors in the same local state have symmetric steps, so only the first
      // such acceptor is expanded.
      let multiplicity = 1;
      for (
        let peer = nextSymmetricAcceptor[acceptor]!;
        peer >= 0 && acceptorTableIndices[peer] === entry;
        peer = nextSymmetricAcceptor[peer]!
      )
        multiplicity++;
      if ((violatingInputs[entry]! & availableInputs) !== 0)
        this.monitor.checkSteps(
          acceptor,
          blocks.originalStateIndices[entry]!,
          violatingInputs[entry]! & availableInputs,
          this.level + 1,
          {
            key: () => keys.slice(offset, offset + this.wordsPerState),
          },
        );
      for (
        let pendingInputs =
          stateChangingInputs[entry]! &
          (learnInputs === null
            ? availableInputs
            : (availableInputs & ~learnInputMask) | learnInputs[acceptor]!);
        pendingInputs !== 0;
        pendingInputs &= pendingInputs - 1
      ) {
        const input = lowestBit(pendingInputs);
        const rowOffset = transitionTargets[entry * inputCount + input]!;
        degree += multiplicity;
        counts[input]! += multiplicity;
        if (!keepsValueNames)
          this.emitCanonicalSuccessor(
            sentMessages,
            acceptor,
            blocks.originalStateIndices[entry - packedAcceptorStates[acceptor]! + rowOffset]!,
          );
        else if (this.hasAcceptorSymmetry) this.emitSortedStep(sentMessages, acceptor, rowOffset);
        else this.emitAcceptorStep(keys, offset, acceptor, rowOffset);
      }
    }
    this.degrees[Math.min(degree, MAX_DEGREE)]!++;
  }

  /** Emits the successor in which one more prepare has been sent. */
  private emitPrepare(keys: Uint32Array, offset: number, bit: number): void {
    const { batch, wordsPerState } = this;
    const target = this.batchSize * wordsPerState;
    batch[target] = keys[offset]! | (bit << 1);
    for (let word = 1; word < wordsPerState; word++) batch[target + word] = keys[offset + word]!;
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
    const { batch, wordsPerState } = this;
    const { word, shift } = this.space.layout;
    const target = this.batchSize * wordsPerState;
    for (let wordIndex = 0; wordIndex < wordsPerState; wordIndex++)
      batch[target + wordIndex] = keys[offset + wordIndex]!;
    batch[target + word[acceptor]!]! ^=
      (rowOffset ^ this.packedAcceptorStates[acceptor]!) << shift[acceptor]!;
    this.commitSuccessor();
  }

  /**
   * Emits the successor state in which one acceptor has changed its local state, and re-sorts
   * interchangeable acceptors into canonical order.
   */
  private emitSortedStep(sentMessages: number, acceptor: number, rowOffset: number): void {
    const {
      packedAcceptorStates,
      successorAcceptorStates,
      previousSymmetricAcceptor,
      nextSymmetricAcceptor,
    } = this;
    for (let acceptorIndex = 0; acceptorIndex < packedAcceptorStates.length; acceptorIndex++)
      successorAcceptorStates[acceptorIndex] = packedAcceptorStates[acceptorIndex]!;
    let target = acceptor;
    for (
      let peer = nextSymmetricAcceptor[target]!;
      peer >= 0 && packedAcceptorStates[peer]! < rowOffset;
      peer = nextSymmetricAcceptor[target]!
    ) {
      successorAcceptorStates[target] = packedAcceptorStates[peer]!;
      target = peer;
    }
    for (
      let peer = previousSymmetricAcceptor[target]!;
      peer >= 0 && packedAcceptorStates[peer]! > rowOffset;
      peer = previousSymmetricAcceptor[target]!
    ) {
      successorAcceptorStates[target] = packedAcceptorStates[peer]!;
      target = peer;
    }
    successorAcceptorStates[target] = rowOffset;
    packState(
      this.space.layout,
      sentMessages,
      successorAcceptorStates,
      this.batch,
      this.batchSize * this.wordsPerState,
    );
    this.commitSuccessor();
  }

  /** Emits the successor in which one more value has been proposed. */
  private emitProposal(sentMessages: number, bit: number): void {
    const { ballots, prepareMask } = this.space.inputs;
    const transition = this.blockTransitions.get(sentMessages >>> ballots, bit);
    if (transition === null) {
      this.emitCanonicalSuccessor(sentMessages | (1 << (ballots + bit)), -1, 0);
      return;
    }
    const { packedAcceptorStates, successorAcceptorStates, previousSymmetricAcceptor } = this;
    for (let acceptor = 0; acceptor < packedAcceptorStates.length; acceptor++) {
      const rowOffset = transition.rowOffsets[acceptor]![packedAcceptorStates[acceptor]!]!;
      let target = acceptor;
      for (
        let peer = previousSymmetricAcceptor[acceptor]!;
        peer >= 0 && successorAcceptorStates[peer]! > rowOffset;
        peer = previousSymmetricAcceptor[peer]!
      ) {
        successorAcceptorStates[target] = successorAcceptorStates[peer]!;
        target = peer;
      }
      successorAcceptorStates[target] = rowOffset;
    }
    packState(
      this.space.layout,
      (sentMessages & prepareMask) | (transition.canonicalProposals << ballots),
      successorAcceptorStates,
      this.batch,
      this.batchSize * this.wordsPerState,
    );
    this.commitSuccessor();
  }

  /**
   * Emits a successor state through full canonicalization, which is slow but always valid. A
   * negative `acceptor` means that no acceptor changes its local state.
   */
  private emitCanonicalSuccessor(sentMessages: number, acceptor: number, row: number): void {
    const { space, acceptorTableIndices, rows, successorAcceptorStates } = this;
    const { blocks, canonicalizer, inputs, layout } = space;
    for (let acceptorIndex = 0; acceptorIndex < rows.length; acceptorIndex++)
      rows[acceptorIndex] = blocks.originalStateIndices[acceptorTableIndices[acceptorIndex]!]!;
    if (acceptor >= 0) rows[acceptor] = row;
    const canonicalMessages = canonicalizer.canonicalize(sentMessages, rows);
    const block = blockOf(blocks, canonicalMessages >>> inputs.ballots);
    for (let acceptorIndex = 0; acceptorIndex < rows.length; acceptorIndex++)
      successorAcceptorStates[acceptorIndex] = rowOffsetInBlock(
        blocks,
        acceptorIndex,
        block,
        rows[acceptorIndex]!,
      );
    packState(
      layout,
      canonicalMessages,
      successorAcceptorStates,
      this.batch,
      this.batchSize * this.wordsPerState,
    );
    this.commitSuccessor();
  }

  /**
   * Handles the successor state that was just appended to the batch of pending insertions. The
   * state stays in the batch if this partition owns it, and is otherwise sent to its owner.
   */
  private commitSuccessor(): void {
    const offset = this.batchSize * this.wordsPerState;
    // A state in the recent-state cache is a duplicate: it is already in the visited set or the
    // batch, or was sent to the partition that owns it.
    if (this.recentCache.testAndSet(this.batch, offset)) return;
    const { id, partitionCount, post } = this.partitionConfig;
    const owner =
      partitionCount === 1 ? id : ownerOf(this.batch[offset]! & this.ownershipMask, partitionCount);
    if (owner !== id) {
      post!(owner, this.batch, offset);
      this.forwardedStateCount++;
    } else if (++this.batchSize === BATCH_STATES) this.flush();
  }

  /** Adds a state that was received from another partition to the batch of pending insertions. */
  receive(keys: Uint32Array, offset: number): void {
    const target = this.batchSize * this.wordsPerState;
    for (let word = 0; word < this.wordsPerState; word++)
      this.batch[target + word] = keys[offset + word]!;
    if (++this.batchSize === BATCH_STATES) this.flush();
  }

  /**
   * Inserts the batch of pending successor states into the visited set. Then checks the properties
   * of the new states and queues those states.
   */
  flush(): void {
    const {
      table,
      batch,
      newStateIndices,
      wordsPerState,
      checkedAcceptorStates,
      checkedTableIndices,
    } = this;
    const { layout, blocks, inputs } = this.space;
    const addedCount = table.addAll(batch, this.batchSize, this.level + 2, newStateIndices);
    this.batchSize = 0;
    for (let i = 0; i < addedCount; i++) {
      const offset = newStateIndices[i]! * wordsPerState;
      this.levels.push(batch, offset);
      const sentMessages = unpackState(layout, batch, offset, checkedAcceptorStates);
      offsetsToEntries(
        blocks,
        blockOf(blocks, sentMessages >>> inputs.ballots),
        checkedAcceptorStates,
        checkedTableIndices,
      );
      this.checkedKeyOffset = offset;
      this.monitor.checkState(sentMessages, checkedTableIndices, this.level + 1, this.checkedState);
    }
  }
}
