/**
 * One pass over a state bitset in index order: the sweep's hot loop. It handles a line at a time
 * (see line.ts). A step at any position but the first maps each state of the line to the same
 * offset in another line, so one OR moves 32 states. Leader messages likewise map the line into a
 * later bitset.
 */
import { ONE, numbersIn, setBits } from './bits.js';
import { Counter } from './run-counter.js';
import { isSorted, rowsBefore } from './stripes.js';
import { bitsIn, lowestBit } from '../space/inputs.js';
import { pack } from '../space/layout.js';
import { Line } from './line.js';
import { Offers } from './offers.js';
import type { PassMeans, RowFacts, Leap } from './pass-tables.js';
import { factsOf, waysFrom } from './pass-tables.js';
import type { Shape } from './line-shapes.js';
import { Shapes } from './line-shapes.js';
import type { Sheet } from './sheet.js';
import type { Seen } from '../invariants/watch.js';

/** The most words, and states, to process between two checks for interruption. */
const SLICE_WORDS = 1 << 18;
const SLICE_STATES = 1 << 14;

/** The base-2 logarithm of the number of bits in a 4 KiB memory page. */
const PAGE_SHIFT = 15;

export class Pass {
  /** The row table of each position. */
  private readonly facts: readonly RowFacts[];
  private readonly prepares: readonly Leap[];
  private readonly offers: Offers | null;
  private readonly shapes: Shapes;
  private readonly line: Line;
  private readonly counter: Counter;
  /** The number of leader messages, minus the number of messages in the start state. */
  private readonly sent: number;
  /** The range of state indices that remains to be processed. */
  private at = 0;
  private end = 0;
  /** No other thread writes to the words strictly between these two. */
  private own = { after: -1, before: 0 };
  /**
   * A scratch bitset of first-position rows after a leader message. `targetRows` has one row per
   * position.
   */
  private readonly moved: Uint32Array;
  private readonly there: Int32Array;
  private page = -1;
  private pages = 0;
  private readonly seen: Seen = { key: () => this.key() };

  constructor(
    private readonly means: PassMeans,
    private readonly sheet: Sheet,
    startLength: number,
  ) {
    const {
      space,
      sheets: sweepLayout,
      tally: {
        states: { length },
      },
    } = means;
    const tableByMachine = factsOf(means, sheet, length);
    this.facts = Array.from(sweepLayout.seats.kind, (machineId) => tableByMachine[machineId]!);
    const { prepares, proposals } = waysFrom(means, sheet);
    this.prepares = prepares;
    this.offers =
      proposals.length === 0
        ? null
        : new Offers(space, sweepLayout.seats, sheet, this.facts, proposals);
    this.shapes = new Shapes(this.facts[0]!, length);
    this.line = new Line(sheet, sweepLayout.seats, this.facts, this.offers);
    this.sent = bitsIn(sheet.sent) - startLength;
    this.counter = new Counter(means, this.facts, this.offers, prepares.length, this.sent);
    this.moved = new Uint32Array((sweepLayout.widest >>> 5) + 1);
    this.there = new Int32Array(this.facts.length);
  }

  /** Starts a pass over the whole bitset, which no other thread processes. */
  enterAll(): void {
    [this.at, this.end] = [0, this.sheet.size];
    this.own = { after: -1, before: this.sheet.words };
  }

  /**
   * Returns the stripes that each stripe depends on. A stripe is the set of states with the same
   * row at the last position.
   */
  stripesBefore(): number[][] {
    return rowsBefore(this.facts.at(-1)!);
  }

  /** Returns the number of rows that the second-to-last position can have in this stripe. */
  widthOf(stripe: number): number {
    return isSorted(this.means.sheets.seats) ? stripe + 1 : this.facts.at(-2)!.entry.length;
  }

  /** Starts on the states of the stripe whose second-to-last row is in [`firstRow`, `endRow`). */
  enter(stripe: number, firstRow: number, endRow: number): void {
    const { terms, widest, size } = this.sheet;
    const lastPosition = this.facts.length - 1;
    const startOf = (lastRow: number, secondLastRow: number): number =>
      terms[lastPosition * widest + lastRow]! + terms[(lastPosition - 1) * widest + secondLastRow]!;
    const stripeEnd =
      stripe + 1 === this.facts[lastPosition]!.entry.length ? size : startOf(stripe + 1, 0);
    [this.at, this.end] = [
      startOf(stripe, firstRow),
      endRow === this.widthOf(stripe) ? stripeEnd : startOf(stripe, endRow),
    ];
    // Other threads may write to the boundary words.
    this.own = { after: this.at >>> 5, before: (this.end - 1) >>> 5 };
  }

  /** The fraction of the bitset that has been processed, from 0 to 1. */
  get done(): number {
    return this.at / this.sheet.size;
  }

  /** Whether the current range is finished. */
  get isThrough(): boolean {
    return this.at >= this.end;
  }

  /**
   * The size of the pages that hold a reached state. The operating system does not allocate pages
   * that are never written.
   */
  get bytes(): number {
    return this.pages << (PAGE_SHIFT - 3);
  }

  /**
   * Processes one slice of the range, skipping lines beyond run length `maxLength`. Returns the
   * number of states visited.
   */
  goOn(maxLength: number): number {
    const { line, sheet: bitset } = this;
    const bits = bitset.bits!;
    const lastWord = Math.min((this.end - 1) >>> 5, (this.at >>> 5) + SLICE_WORDS);
    let states = 0;
    while (this.at < this.end && states < SLICE_STATES) {
      let word = this.at >>> 5;
      let wordBits = bits[word]! & (-1 << (this.at & 31));
      while (wordBits === 0 && word < lastWord) wordBits = bits[++word]!;
      this.at = wordBits === 0 ? (word + 1) * 32 : word * 32 + lowestBit(wordBits);
      if (wordBits === 0 || this.at >= this.end) break;
      line.goTo(this.at);
      this.countPages();
      states += this.goOver(
        this.shapes.at(bits, line.start, line.end - line.start, (this.at - line.start) & -32),
        maxLength,
      );
      this.at = line.end;
    }
    return states;
  }

  /**
   * Checks and counts the states of the current line and marks their successors. Returns the number
   * of states.
   */
  private goOver(pattern: Shape, maxLength: number): number {
    const { line, offers: proposalCache, prepares } = this;
    const { rows, first, beyond } = pattern;
    if (this.sent + line.said + pattern.said > maxLength) return 0;
    const enabledProposals =
      proposalCache === null ? null : proposalCache.at(line.heard, line.entries);
    this.look(pattern);
    this.counter.count(line, pattern, enabledProposals);
    if (rows !== pattern.found) this.reach(line.start + first, rows);
    this.stepOthers(pattern);
    for (let i = 0; i < beyond.length; i++) this.reach(line.after(0, beyond[i]!), ONE);
    for (let moveIndex = 0; moveIndex < prepares.length; moveIndex++)
      this.leap(prepares[moveIndex]!, pattern, null);
    if (enabledProposals !== null)
      for (let i = 0; i < enabledProposals.leaps.length; i++)
        this.leap(enabledProposals.leaps[i]!.move, pattern, enabledProposals.leaps[i]!.rows);
    return pattern.size;
  }

  /**
   * Checks the properties for the whole line at once, or state by state if that is not conclusive.
   */
  private look(pattern: Shape): void {
    const {
      line,
      sheet: bitset,
      means: { watch: monitor, sheets: sweepLayout },
    } = this;
    const otherMessages = this.sent + line.said;
    const hasViolatingStep = line.isBroken || pattern.isBroken;
    const canSkip = monitor.isFine(
      bitset.sent,
      line.entries,
      sweepLayout.seats.acceptor[0]!,
      pattern.votes,
      pattern.settled,
      otherMessages + pattern.said,
    );
    if (canSkip && !hasViolatingStep) return;
    for (const bit of numbersIn(pattern.rows)) {
      line.look(pattern.first + bit);
      const length = otherMessages + this.facts[0]!.said[pattern.first + bit]!;
      if (!canSkip) monitor.look(bitset.sent, line.entries, length, this.seen);
      if (hasViolatingStep) this.lookAtSteps(length + 1);
    }
  }

  /** Records the step invariant violations out of the current state. `length` includes the step. */
  private lookAtSteps(length: number): void {
    const {
      line,
      facts: rowTables,
      means: { space, sheets: sweepLayout, watch: monitor },
    } = this;
    for (const [position, { broken, entry }] of rowTables.entries()) {
      const row = line.row[position]!;
      if (broken[row] !== 0)
        monitor.lookAtSteps(
          sweepLayout.seats.acceptor[position]!,
          space.blocks.row[entry[row]!]!,
          broken[row]!,
          length,
          this.seen,
        );
    }
  }

  /** Takes the steps of all positions but the first. Each maps the whole line to another line. */
  private stepOthers({ rows, first }: Shape): void {
    const { line, facts: rowTables } = this;
    const { last } = this.means.sheets.seats;
    for (let position = 1; position < rowTables.length; position++) {
      const row = line.row[position]!;
      // Of interchangeable acceptors in the same row, only the last one steps.
      if (last[position] === 0 && line.row[position + 1] === row) continue;
      const { from, to } = rowTables[position]!;
      for (let step = from[row]!; step < from[row + 1]!; step++)
        this.reach(line.after(position, to[step]!) + first, rows);
    }
  }

  /**
   * Marks states of this bitset as reached, without atomics if no other thread can write to them.
   */
  private reach(firstState: number, states: Uint32Array): void {
    const { sheet: bitset, own, means: context } = this;
    const word = firstState >>> 5;
    if (word > own.after && word + states.length < own.before)
      setBits(bitset.bits!, firstState, states, states.length);
    else context.reach(bitset, firstState, states, states.length);
  }

  /**
   * Marks the states that a leader message leads to from this line, limited to `enabledRows` if
   * given.
   */
  private leap(move: Leap, { rows, first }: Shape, enabledRows: Uint32Array | null): void {
    const {
      line: { row },
      moved,
      sheet: { widest },
    } = this;
    const rowMap = move.rows[0]!;
    let lastTargetRow = -1;
    for (let word = 0; word < rows.length; word++) {
      for (
        let remainingBits =
          enabledRows === null ? rows[word]! : rows[word]! & enabledRows[(first >>> 5) + word]!;
        remainingBits !== 0;
        remainingBits &= remainingBits - 1
      ) {
        const sourceRow = first + word * 32 + lowestBit(remainingBits);
        if (rowMap[sourceRow]! < 0) throw unmappedRowError(sourceRow, move.sheet);
        if (move.terms === null) this.leapInOrder(move, sourceRow);
        else {
          lastTargetRow = rowMap[sourceRow]!;
          moved[lastTargetRow >>> 5]! |= 1 << (lastTargetRow & 31);
        }
      }
    }
    if (lastTargetRow < 0) return;
    let base = 0;
    for (let position = 1; position < row.length; position++) {
      const term = move.terms![position * widest + row[position]!]!;
      if (term < 0) throw unmappedRowError(row[position]!, move.sheet);
      base += term;
    }
    this.means.reach(move.sheet, base, moved, (lastTargetRow >>> 5) + 1);
    moved.fill(0, 0, (lastTargetRow >>> 5) + 1);
  }

  /**
   * Marks the single state that the message leads to from first-position row `firstRow`, re-sorting
   * the rows.
   */
  private leapInOrder({ sheet: bitset, rows }: Leap, firstRow: number): void {
    const {
      line: { row },
      there,
      means: context,
    } = this;
    const { rank } = context.sheets.seats;
    row[0] = firstRow;
    for (let position = 0; position < row.length; position++) {
      const targetRow = rows[position]![row[position]!]!;
      if (targetRow < 0) throw unmappedRowError(row[position]!, bitset);
      let insertAt = position;
      for (
        let remainingPeers = rank[position]!;
        remainingPeers > 1 && there[insertAt - 1]! > targetRow;
        remainingPeers--, insertAt--
      )
        there[insertAt] = there[insertAt - 1]!;
      there[insertAt] = targetRow;
    }
    let stateIndex = 0;
    for (let position = 0; position < there.length; position++)
      stateIndex += bitset.terms[position * bitset.widest + there[position]!]!;
    context.reach(bitset, stateIndex, ONE, 1);
  }

  private countPages(): void {
    const { start, end } = this.line;
    const endPage = (end - 1) >>> PAGE_SHIFT;
    this.pages += endPage - Math.max(this.page, (start >>> PAGE_SHIFT) - 1);
    this.page = endPage;
  }

  /** Adds the pass's counts to the sweep's tally. Call it once, at the end. */
  finish(): void {
    this.counter.end(this.shapes.all());
  }

  /** Returns the current state, packed as in the breadth-first search. */
  private key(): Uint32Array {
    const {
      space,
      sheets: { seats: positions },
    } = this.means;
    const rowOffsets = new Int32Array(this.facts.length);
    for (let position = 0; position < rowOffsets.length; position++)
      rowOffsets[positions.acceptor[position]!] =
        this.sheet.places[positions.kind[position]!]![this.line.row[position]!]!;
    space.canonical.sort(rowOffsets);
    const key = new Uint32Array(space.layout.words);
    pack(space.layout, this.sheet.sent, rowOffsets, key);
    return key;
  }
}

/** Creates the internal error for a row that the layout planner missed. */
const unmappedRowError = (row: number, { sent: sentMessages }: Sheet): Error =>
  new Error(`row ${row} leads to no state in which ${sentMessages} was sent`);
