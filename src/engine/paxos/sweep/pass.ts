/**
 * One pass over a state bitset in index order: the sweep's hot loop. It handles one line at a time,
 * that is, a run of states that differ only in the first acceptor (see line.ts). A step of any
 * other acceptor maps each state of the line to the same offset in another line, so one OR moves 32
 * states. A leader message likewise maps the line into a later bitset.
 */

import { sizeOf } from '../../../../model/quorum.js';
import type { CurrentState } from '../invariants/property-monitor.js';
import { lowestBit } from '../space/inputs.js';
import { packState } from '../space/layout.js';
import { SINGLE_BIT, setBitIndices, setBits } from './bits.js';
import { EnabledProposalCache } from './enabled-proposals.js';
import { LevelCounter } from './level-counter.js';
import { type LinePattern, LinePatterns } from './line-patterns.js';
import { LineCursor } from './line.js';
import {
  type PassContext,
  type RowTable,
  type LeaderMove,
  buildRowTables,
  buildLeaderMoves,
} from './pass-tables.js';
import type { StateBitset } from './state-bitset.js';
import { areLastTwoInterchangeable, predecessorRows } from './stripes.js';

/**
 * The maximum numbers of bitset words and of states to process between two checks for interruption.
 */
const SLICE_WORDS = 1 << 18;
const SLICE_STATES = 1 << 14;

/** The base-2 logarithm of the number of bits in a 4 KiB memory page. */
const PAGE_SHIFT = 15;

export class BitsetPass {
  /**
   * For each acceptor, in the order in which the bitset indexes acceptors, the table of its local
   * states and steps.
   */
  private readonly rowTables: readonly RowTable[];
  private readonly prepareMoves: readonly LeaderMove[];
  private readonly proposalCache: EnabledProposalCache | null;
  private readonly patterns: LinePatterns;
  private readonly line: LineCursor;
  private readonly counter: LevelCounter;
  /**
   * The number of leader messages sent in this bitset's states, minus the number of messages in the
   * start state.
   */
  private readonly baseRunLength: number;
  /** The range of state indices that remains to be processed. */
  private cursor = 0;
  private end = 0;
  /** The range of bitset words that only this thread writes to. Both bounds are exclusive. */
  private exclusiveWordRange = { after: -1, before: 0 };
  /**
   * A scratch bitset of the first acceptor's local states after a leader message. `targetRows` is
   * scratch space for one local state per acceptor.
   */
  private readonly mappedStateBits: Uint32Array;
  private readonly targetRows: Int32Array;
  private lastMemoryPage = -1;
  private pageCount = 0;
  private readonly currentState: CurrentState = { key: () => this.key() };

  constructor(
    private readonly context: PassContext,
    private readonly bitset: StateBitset,
    startLength: number,
  ) {
    const {
      space,
      sweepLayout,
      tally: {
        states: { length },
      },
    } = context;
    const tableByMachine = buildRowTables(context, bitset, length);
    this.rowTables = Array.from(
      sweepLayout.positions.machineId,
      (machineId) => tableByMachine[machineId]!,
    );
    const { prepares, proposals } = buildLeaderMoves(context, bitset);
    this.prepareMoves = prepares;
    this.proposalCache =
      proposals.length === 0
        ? null
        : new EnabledProposalCache(space, sweepLayout.positions, bitset, this.rowTables, proposals);
    this.patterns = new LinePatterns(this.rowTables[0]!, length);
    this.line = new LineCursor(bitset, sweepLayout.positions, this.rowTables, this.proposalCache);
    this.baseRunLength = sizeOf(bitset.sentMessages) - startLength;
    this.counter = new LevelCounter(
      context,
      this.rowTables,
      this.proposalCache,
      prepares.length,
      this.baseRunLength,
    );
    this.mappedStateBits = new Uint32Array((sweepLayout.maxRows >>> 5) + 1);
    this.targetRows = new Int32Array(this.rowTables.length);
  }

  /** Starts a pass over the whole bitset. No other thread may process the same bitset. */
  startFullPass(): void {
    [this.cursor, this.end] = [0, this.bitset.size];
    this.exclusiveWordRange = { after: -1, before: this.bitset.wordCount };
  }

  /**
   * Returns, for each stripe, the stripes that must be processed before it. A stripe is the set of
   * cluster states in which the last acceptor has the same local state.
   */
  stripeDependencies(): number[][] {
    return predecessorRows(this.rowTables.at(-1)!);
  }

  /**
   * Returns the number of local states that the second-to-last acceptor can have when the last
   * acceptor is in local state `stripe`.
   */
  stripeWidthOf(stripe: number): number {
    return areLastTwoInterchangeable(this.context.sweepLayout.positions)
      ? stripe + 1
      : this.rowTables.at(-2)!.acceptorTableIndices.length;
  }

  /**
   * Starts a pass over the states in which the last acceptor is in local state `stripe` and the
   * second-to-last acceptor's state is in [`firstRow`, `endRow`).
   */
  startStripePass(stripe: number, firstRow: number, endRow: number): void {
    const { rankTerms, maxRows, size } = this.bitset;
    const lastPosition = this.rowTables.length - 1;
    const startOf = (lastRow: number, secondLastRow: number): number =>
      rankTerms[lastPosition * maxRows + lastRow]! +
      rankTerms[(lastPosition - 1) * maxRows + secondLastRow]!;
    const stripeEnd =
      stripe + 1 === this.rowTables[lastPosition]!.acceptorTableIndices.length
        ? size
        : startOf(stripe + 1, 0);
    [this.cursor, this.end] = [
      startOf(stripe, firstRow),
      endRow === this.stripeWidthOf(stripe) ? stripeEnd : startOf(stripe, endRow),
    ];
    // The first and last words of the range are not exclusive, because other threads may also write
    // to them.
    this.exclusiveWordRange = { after: this.cursor >>> 5, before: (this.end - 1) >>> 5 };
  }

  /** The fraction of the bitset that has been processed, from 0 to 1. */
  get doneFraction(): number {
    return this.cursor / this.bitset.size;
  }

  /** Whether all states in the current range of bitset indices have been processed. */
  get isFinished(): boolean {
    return this.cursor >= this.end;
  }

  /**
   * The size, in bytes, of the memory pages that hold a reached state. The operating system does
   * not allocate pages that are never written.
   */
  get bytes(): number {
    return this.pageCount << (PAGE_SHIFT - 3);
  }

  /**
   * Processes a limited number of states from the current index range. Skips groups of states that
   * are all more than `maxLength` actions from the start. Returns the number of states visited.
   */
  processSlice(maxLength: number): number {
    const { line, bitset } = this;
    const bits = bitset.bits!;
    const lastWord = Math.min((this.end - 1) >>> 5, (this.cursor >>> 5) + SLICE_WORDS);
    let states = 0;
    while (this.cursor < this.end && states < SLICE_STATES) {
      let word = this.cursor >>> 5;
      let wordBits = bits[word]! & (-1 << (this.cursor & 31));
      while (wordBits === 0 && word < lastWord) wordBits = bits[++word]!;
      this.cursor = wordBits === 0 ? (word + 1) * 32 : word * 32 + lowestBit(wordBits);
      if (wordBits === 0 || this.cursor >= this.end) break;
      line.moveTo(this.cursor);
      this.countPages();
      states += this.processLine(
        this.patterns.patternAt(
          bits,
          line.start,
          line.end - line.start,
          (this.cursor - line.start) & -32,
        ),
        maxLength,
      );
      this.cursor = line.end;
    }
    return states;
  }

  /**
   * Checks and counts the reached states at the cursor, which differ only in the first acceptor,
   * and marks their successors as reached. Returns the number of states.
   */
  private processLine(pattern: LinePattern, maxLength: number): number {
    const { line, proposalCache, prepareMoves } = this;
    const { rows, firstRow, overflowRows } = pattern;
    if (this.baseRunLength + line.messageCount + pattern.minMessages > maxLength) return 0;
    const enabledProposals =
      proposalCache === null
        ? null
        : proposalCache.findEnabledProposals(line.promiseKey, line.acceptorTableIndices);
    this.checkLine(pattern);
    this.counter.count(line, pattern, enabledProposals);
    if (rows !== pattern.reachedRows) this.markReached(line.start + firstRow, rows);
    this.stepOtherPositions(pattern);
    for (let i = 0; i < overflowRows.length; i++)
      this.markReached(line.successorIndex(0, overflowRows[i]!), SINGLE_BIT);
    for (let moveIndex = 0; moveIndex < prepareMoves.length; moveIndex++)
      this.applyLeaderMessage(prepareMoves[moveIndex]!, pattern, null);
    if (enabledProposals !== null)
      for (let i = 0; i < enabledProposals.moves.length; i++)
        this.applyLeaderMessage(
          enabledProposals.moves[i]!.move,
          pattern,
          enabledProposals.moves[i]!.rows,
        );
    return pattern.size;
  }

  /**
   * Checks the properties for all reached states at the cursor at once. If that check is
   * inconclusive, checks the states one by one.
   */
  private checkLine(pattern: LinePattern): void {
    const {
      line,
      bitset,
      context: { monitor, sweepLayout },
    } = this;
    const otherMessageCount = this.baseRunLength + line.messageCount;
    const hasViolatingStep = line.hasViolatingStep || pattern.hasViolatingStep;
    const canSkip = monitor.canSkipGroup(
      bitset.sentMessages,
      line.acceptorTableIndices,
      sweepLayout.positions.acceptor[0]!,
      pattern.votes,
      pattern.settledProposals,
      otherMessageCount + pattern.minMessages,
    );
    if (canSkip && !hasViolatingStep) return;
    for (const bit of setBitIndices(pattern.rows)) {
      line.selectRow(pattern.firstRow + bit);
      const length = otherMessageCount + this.rowTables[0]!.messageCounts[pattern.firstRow + bit]!;
      if (!canSkip)
        monitor.checkState(
          bitset.sentMessages,
          line.acceptorTableIndices,
          length,
          this.currentState,
        );
      if (hasViolatingStep) this.checkSteps(length + 1);
    }
  }

  /**
   * Records the violations of step invariants by steps from the current state. `length` is the run
   * length including the violating step.
   */
  private checkSteps(length: number): void {
    const {
      line,
      rowTables,
      context: { space, sweepLayout, monitor },
    } = this;
    for (const [position, { violatingInputs, acceptorTableIndices }] of rowTables.entries()) {
      const row = line.acceptorStateIndices[position]!;
      if (violatingInputs[row] !== 0)
        monitor.checkSteps(
          sweepLayout.positions.acceptor[position]!,
          space.blocks.originalStateIndices[acceptorTableIndices[row]!]!,
          violatingInputs[row]!,
          length,
          this.currentState,
        );
    }
  }

  /**
   * Marks the successors reached by a step of any acceptor except the first. Each such step maps
   * all states at the cursor to another contiguous range of the bitset.
   */
  private stepOtherPositions({ rows, firstRow }: LinePattern): void {
    const { line, rowTables } = this;
    const { isLastInGroup } = this.context.sweepLayout.positions;
    for (let position = 1; position < rowTables.length; position++) {
      const row = line.acceptorStateIndices[position]!;
      // If several interchangeable acceptors are in the same local state, their steps are
      // symmetric, so only the last of them takes a step.
      if (isLastInGroup[position] === 0 && line.acceptorStateIndices[position + 1] === row)
        continue;
      const { firstStep, stepTarget } = rowTables[position]!;
      for (let step = firstStep[row]!; step < firstStep[row + 1]!; step++)
        this.markReached(line.successorIndex(position, stepTarget[step]!) + firstRow, rows);
    }
  }

  /**
   * Marks states of this bitset as reached. Avoids atomic operations if no other thread can write
   * to the same words.
   */
  private markReached(firstState: number, states: Uint32Array): void {
    const { bitset, exclusiveWordRange, context } = this;
    const word = firstState >>> 5;
    if (word > exclusiveWordRange.after && word + states.length < exclusiveWordRange.before)
      setBits(bitset.bits!, firstState, states, states.length);
    else context.markReached(bitset, firstState, states, states.length);
  }

  /**
   * Marks the successors that a leader message produces from the states at the cursor. If
   * `enabledRows` is given, only those local states of the first acceptor are considered.
   */
  private applyLeaderMessage(
    move: LeaderMove,
    { rows, firstRow }: LinePattern,
    enabledRows: Uint32Array | null,
  ): void {
    const {
      line: { acceptorStateIndices },
      mappedStateBits,
      bitset: { maxRows },
    } = this;
    const rowMap = move.rows[0]!;
    let lastTargetRow = -1;
    for (let word = 0; word < rows.length; word++) {
      for (
        let remainingBits =
          enabledRows === null ? rows[word]! : rows[word]! & enabledRows[(firstRow >>> 5) + word]!;
        remainingBits !== 0;
        remainingBits &= remainingBits - 1
      ) {
        const sourceRow = firstRow + word * 32 + lowestBit(remainingBits);
        if (rowMap[sourceRow]! < 0) throw unmappedRowError(sourceRow, move.targetBitset);
        if (move.targetIndexTerms === null) this.applyMoveAndSort(move, sourceRow);
        else {
          lastTargetRow = rowMap[sourceRow]!;
          mappedStateBits[lastTargetRow >>> 5]! |= 1 << (lastTargetRow & 31);
        }
      }
    }
    if (lastTargetRow < 0) return;
    let base = 0;
    for (let position = 1; position < acceptorStateIndices.length; position++) {
      const term = move.targetIndexTerms![position * maxRows + acceptorStateIndices[position]!]!;
      if (term < 0) throw unmappedRowError(acceptorStateIndices[position]!, move.targetBitset);
      base += term;
    }
    this.context.markReached(move.targetBitset, base, mappedStateBits, (lastTargetRow >>> 5) + 1);
    mappedStateBits.fill(0, 0, (lastTargetRow >>> 5) + 1);
  }

  /**
   * Marks the single successor that a leader message produces when the first acceptor is in local
   * state `firstRow`. Interchangeable acceptors are sorted again afterwards.
   */
  private applyMoveAndSort({ targetBitset, rows }: LeaderMove, firstRow: number): void {
    const {
      line: { acceptorStateIndices },
      targetRows,
      context,
    } = this;
    const { rankInSymmetryGroup } = context.sweepLayout.positions;
    acceptorStateIndices[0] = firstRow;
    for (let position = 0; position < acceptorStateIndices.length; position++) {
      const targetRow = rows[position]![acceptorStateIndices[position]!]!;
      if (targetRow < 0) throw unmappedRowError(acceptorStateIndices[position]!, targetBitset);
      let insertionIndex = position;
      for (
        let remainingPeers = rankInSymmetryGroup[position]!;
        remainingPeers > 1 && targetRows[insertionIndex - 1]! > targetRow;
        remainingPeers--, insertionIndex--
      )
        targetRows[insertionIndex] = targetRows[insertionIndex - 1]!;
      targetRows[insertionIndex] = targetRow;
    }
    let stateIndex = 0;
    for (let position = 0; position < targetRows.length; position++)
      stateIndex +=
        targetBitset.rankTerms[position * targetBitset.maxRows + targetRows[position]!]!;
    context.markReached(targetBitset, stateIndex, SINGLE_BIT, 1);
  }

  private countPages(): void {
    const { start, end } = this.line;
    const endPage = (end - 1) >>> PAGE_SHIFT;
    this.pageCount += endPage - Math.max(this.lastMemoryPage, (start >>> PAGE_SHIFT) - 1);
    this.lastMemoryPage = endPage;
  }

  /**
   * Adds this bitset's state and step counts to the totals of the exploration. Call it once, at the
   * end of the pass.
   */
  finish(): void {
    this.counter.finish(this.patterns.allPatterns());
  }

  /** Returns the current state, packed as in the breadth-first search. */
  private key(): Uint32Array {
    const {
      space,
      sweepLayout: { positions },
    } = this.context;
    const rowOffsets = new Int32Array(this.rowTables.length);
    for (let position = 0; position < rowOffsets.length; position++)
      rowOffsets[positions.acceptor[position]!] =
        this.bitset.rowOffsets[positions.machineId[position]!]![
          this.line.acceptorStateIndices[position]!
        ]!;
    space.canonicalizer.sort(rowOffsets);
    const key = new Uint32Array(space.layout.words);
    packState(space.layout, this.bitset.sentMessages, rowOffsets, key);
    return key;
  }
}

/**
 * Creates the internal error for an acceptor state that is reachable but missing from the planned
 * bitset.
 */
const unmappedRowError = (row: number, { sentMessages }: StateBitset): Error =>
  new Error(`row ${row} leads to no state in which ${sentMessages} was sent`);
