/**
 * One pass over a sheet, from its lowest state to its highest: the only loop of a sweep. It takes a line at a time (see
 * line.ts): a step of any seat but the first leads from all its states to another line, from each to its counterpart
 * there, which is one "or" for 32 states. So do the messages of leaders, to lines of later sheets.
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

/** Words of bits, and states, between two chances to be interrupted. */
const SLICE_WORDS = 1 << 18;
const SLICE_STATES = 1 << 14;

/** Bits of a page of memory, as most systems have it. */
const PAGE_SHIFT = 15;

export class Pass {
  /** For each seat what its rows do. */
  private readonly facts: readonly RowFacts[];
  private readonly prepares: readonly Leap[];
  private readonly offers: Offers | null;
  private readonly shapes: Shapes;
  private readonly line: Line;
  private readonly counter: Counter;
  /** Messages of leaders, but for those in the first state. */
  private readonly sent: number;
  /** What is left of the stretch that was entered. */
  private at = 0;
  private end = 0;
  /** Between these words nobody else writes. */
  private own = { after: -1, before: 0 };
  /** For the rows of the first seat after a message of a leader, as bits; and for those of all seats. */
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
      sheets,
      tally: {
        states: { length },
      },
    } = means;
    const byKind = factsOf(means, sheet, length);
    this.facts = Array.from(sheets.seats.kind, (kind) => byKind[kind]!);
    const { prepares, proposals } = waysFrom(means, sheet);
    this.prepares = prepares;
    this.offers =
      proposals.length === 0 ? null : new Offers(space, sheets.seats, sheet, this.facts, proposals);
    this.shapes = new Shapes(this.facts[0]!, length);
    this.line = new Line(sheet, sheets.seats, this.facts, this.offers);
    this.sent = bitsIn(sheet.sent) - startLength;
    this.counter = new Counter(means, this.facts, this.offers, prepares.length, this.sent);
    this.moved = new Uint32Array((sheets.widest >>> 5) + 1);
    this.there = new Int32Array(this.facts.length);
  }

  /** Goes to the first state, to go over all; nobody else does. */
  enterAll(): void {
    [this.at, this.end] = [0, this.sheet.size];
    this.own = { after: -1, before: this.sheet.words };
  }

  /** For each stripe those that it waits for: a stripe is all states in which the last seat has the same row. */
  stripesBefore(): number[][] {
    return rowsBefore(this.facts.at(-1)!);
  }

  /** Rows that the seat before the last can have in this stripe. */
  widthOf(stripe: number): number {
    return isSorted(this.means.sheets.seats) ? stripe + 1 : this.facts.at(-2)!.entry.length;
  }

  /** Goes to the first state of the stripe in which the seat before the last has row `first`, to go over those up to row `end`, which is not among them. */
  enter(stripe: number, first: number, end: number): void {
    const { terms, widest, size } = this.sheet;
    const last = this.facts.length - 1;
    const startOf = (one: number, other: number): number =>
      terms[last * widest + one]! + terms[(last - 1) * widest + other]!;
    const next = stripe + 1 === this.facts[last]!.entry.length ? size : startOf(stripe + 1, 0);
    [this.at, this.end] = [
      startOf(stripe, first),
      end === this.widthOf(stripe) ? next : startOf(stripe, end),
    ];
    // Others write to what lies before and behind.
    this.own = { after: this.at >>> 5, before: (this.end - 1) >>> 5 };
  }

  /** Part of the sheet that was passed, from 0 to 1. */
  get done(): number {
    return this.at / this.sheet.size;
  }

  /** Nothing is left of the stretch that was entered. */
  get isThrough(): boolean {
    return this.at >= this.end;
  }

  /** Memory of the pages that hold a state: a system gives no memory to those that were never written. */
  get bytes(): number {
    return this.pages << (PAGE_SHIFT - 3);
  }

  /** Goes on for a while; `stopAt`: longer runs do not matter. Returns the states it has met. */
  goOn(stopAt: number): number {
    const { line, sheet } = this;
    const bits = sheet.bits!;
    const last = Math.min((this.end - 1) >>> 5, (this.at >>> 5) + SLICE_WORDS);
    let states = 0;
    while (this.at < this.end && states < SLICE_STATES) {
      let word = this.at >>> 5;
      let here = bits[word]! & (-1 << (this.at & 31));
      while (here === 0 && word < last) here = bits[++word]!;
      this.at = here === 0 ? (word + 1) * 32 : word * 32 + lowestBit(here);
      if (here === 0 || this.at >= this.end) break;
      line.goTo(this.at);
      this.countPages();
      states += this.goOver(
        this.shapes.at(bits, line.start, line.end - line.start, (this.at - line.start) & -32),
        stopAt,
      );
      this.at = line.end;
    }
    return states;
  }

  /** Looks at the states of the line, counts them, and reaches what they lead to; returns how many there are. */
  private goOver(shape: Shape, stopAt: number): number {
    const { line, offers, prepares } = this;
    const { rows, first, beyond } = shape;
    if (this.sent + line.said + shape.said > stopAt) return 0;
    const offer = offers === null ? null : offers.at(line.heard, line.entries);
    this.look(shape);
    this.counter.count(line, shape, offer);
    if (rows !== shape.found) this.reach(line.start + first, rows);
    this.stepOthers(shape);
    for (let each = 0; each < beyond.length; each++) this.reach(line.after(0, beyond[each]!), ONE);
    for (let way = 0; way < prepares.length; way++) this.leap(prepares[way]!, shape, null);
    if (offer !== null)
      for (let each = 0; each < offer.leaps.length; each++)
        this.leap(offer.leaps[each]!.way, shape, offer.leaps[each]!.rows);
    return shape.size;
  }

  /** Looks at the states of the line: at all together, if that is enough. */
  private look(shape: Shape): void {
    const {
      line,
      sheet,
      means: { watch, sheets },
    } = this;
    const said = this.sent + line.said;
    const isBroken = line.isBroken || shape.isBroken;
    const isFine = watch.isFine(
      sheet.sent,
      line.entries,
      sheets.seats.acceptor[0]!,
      shape.votes,
      shape.settled,
      said + shape.said,
    );
    if (isFine && !isBroken) return;
    for (const bit of numbersIn(shape.rows)) {
      line.look(shape.first + bit);
      const length = said + this.facts[0]!.said[shape.first + bit]!;
      if (!isFine) watch.look(sheet.sent, line.entries, length, this.seen);
      if (isBroken) this.lookAtSteps(length + 1);
    }
  }

  /** Looks at steps out of the state that break a step invariant, the last of runs of this length. */
  private lookAtSteps(length: number): void {
    const {
      line,
      facts,
      means: { space, sheets, watch },
    } = this;
    for (const [seat, { broken, entry }] of facts.entries()) {
      const row = line.row[seat]!;
      if (broken[row] !== 0)
        watch.lookAtSteps(
          sheets.seats.acceptor[seat]!,
          space.blocks.row[entry[row]!]!,
          broken[row]!,
          length,
          this.seen,
        );
    }
  }

  /** Takes the steps of all seats but the first: each leads from the whole line to another one. */
  private stepOthers({ rows, first }: Shape): void {
    const { line, facts } = this;
    const { last } = this.means.sheets.seats;
    for (let seat = 1; seat < facts.length; seat++) {
      const row = line.row[seat]!;
      // Of those that may be exchanged and are in the same row, the last one steps.
      if (last[seat] === 0 && line.row[seat + 1] === row) continue;
      const { from, to } = facts[seat]!;
      for (let step = from[row]!; step < from[row + 1]!; step++)
        this.reach(line.after(seat, to[step]!) + first, rows);
    }
  }

  /** Reaches states of this sheet: see PassMeans. */
  private reach(to: number, states: Uint32Array): void {
    const { sheet, own, means } = this;
    const word = to >>> 5;
    if (word > own.after && word + states.length < own.before)
      setBits(sheet.bits!, to, states, states.length);
    else means.reach(sheet, to, states, states.length);
  }

  /** Reaches the states to which a message of a leader leads from the line, if the first seat is in one of the rows `among`. */
  private leap(way: Leap, { rows, first }: Shape, among: Uint32Array | null): void {
    const {
      line: { row },
      moved,
      sheet: { widest },
    } = this;
    const map = way.rows[0]!;
    let last = -1;
    for (let word = 0; word < rows.length; word++) {
      for (
        let rest = among === null ? rows[word]! : rows[word]! & among[(first >>> 5) + word]!;
        rest !== 0;
        rest &= rest - 1
      ) {
        const here = first + word * 32 + lowestBit(rest);
        if (map[here]! < 0) throw nowhere(here, way.sheet);
        if (way.terms === null) this.leapInOrder(way, here);
        else {
          last = map[here]!;
          moved[last >>> 5]! |= 1 << (last & 31);
        }
      }
    }
    if (last < 0) return;
    let base = 0;
    for (let seat = 1; seat < row.length; seat++) {
      const term = way.terms![seat * widest + row[seat]!]!;
      if (term < 0) throw nowhere(row[seat]!, way.sheet);
      base += term;
    }
    this.means.reach(way.sheet, base, moved, (last >>> 5) + 1);
    moved.fill(0, 0, (last >>> 5) + 1);
  }

  /** Reaches the state to which the message leads if the first seat has this row, after putting the rows in order again. */
  private leapInOrder({ sheet, rows }: Leap, first: number): void {
    const {
      line: { row },
      there,
      means,
    } = this;
    const { rank } = means.sheets.seats;
    row[0] = first;
    for (let seat = 0; seat < row.length; seat++) {
      const value = rows[seat]![row[seat]!]!;
      if (value < 0) throw nowhere(row[seat]!, sheet);
      let place = seat;
      for (let left = rank[seat]!; left > 1 && there[place - 1]! > value; left--, place--)
        there[place] = there[place - 1]!;
      there[place] = value;
    }
    let number = 0;
    for (let seat = 0; seat < there.length; seat++)
      number += sheet.terms[seat * sheet.widest + there[seat]!]!;
    means.reach(sheet, number, ONE, 1);
  }

  private countPages(): void {
    const { start, end } = this.line;
    const last = (end - 1) >>> PAGE_SHIFT;
    this.pages += last - Math.max(this.page, (start >>> PAGE_SHIFT) - 1);
    this.page = last;
  }

  /** Adds up what was counted. To be called once, at the end. */
  finish(): void {
    this.counter.end(this.shapes.all());
  }

  /** The words of the state, as a search has them. */
  private key(): Uint32Array {
    const {
      space,
      sheets: { seats },
    } = this.means;
    const places = new Int32Array(this.facts.length);
    for (let seat = 0; seat < places.length; seat++)
      places[seats.acceptor[seat]!] = this.sheet.places[seats.kind[seat]!]![this.line.row[seat]!]!;
    space.canonical.sort(places);
    const key = new Uint32Array(space.layout.words);
    pack(space.layout, this.sheet.sent, places, key);
    return key;
  }
}

/** The survey of the rows was wrong. */
const nowhere = (row: number, { sent }: Sheet): Error =>
  new Error(`row ${row} leads to no state in which ${sent} was sent`);
