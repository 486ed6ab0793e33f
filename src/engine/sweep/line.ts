/**
 * A *line* of a sheet is all states in which only the acceptor of the first seat differs. They follow each other, in the
 * order of its rows. Here is what the other seats say about a line; line-shapes.ts has what its states say.
 */
import type { Offers } from './offers.js';
import type { RowFacts } from './pass-tables.js';
import type { Seats, Sheet } from './sheet.js';

export class Line {
  /** The numbers of its states. */
  start = 0;
  end = 0;
  /** For each seat its row; the first seat has that of the state that is looked at. */
  readonly row: Int32Array;
  /** For each acceptor its entry (see blocks.ts), the first seat's as above. */
  readonly entries: Int32Array;
  /** But for the first seat: the messages that were said, the steps out, what leaders hear (see Offers), and whether a step breaks a step invariant. */
  said = 0;
  steps = 0;
  heard = 0;
  isBroken = false;

  constructor(
    private readonly sheet: Sheet,
    private readonly seats: Seats,
    private readonly facts: readonly RowFacts[],
    private readonly offers: Offers | null,
  ) {
    [this.row, this.entries] = [new Int32Array(facts.length), new Int32Array(facts.length)];
  }

  /** Goes to the line of this state. */
  goTo(state: number): void {
    const {
      row,
      facts,
      seats,
      offers,
      entries,
      sheet: { terms, widest },
    } = this;
    this.said = 0;
    this.steps = 0;
    this.heard = 0;
    this.isBroken = false;
    let rest = state;
    for (let seat = row.length - 1; seat > 0; seat--) {
      const { entry, said, from, broken } = facts[seat]!;
      const here = lastUpTo(rest, terms, seat * widest, entry.length, row[seat]!);
      rest -= terms[seat * widest + here]!;
      row[seat] = here;
      entries[seats.acceptor[seat]!] = entry[here]!;
      this.said += said[here]!;
      this.steps += from[here + 1]! - from[here]!;
      if (offers !== null) this.heard += offers.heard[seat]![here]!;
      this.isBroken ||= broken[here] !== 0;
    }
    this.start = state - rest;
    this.end = this.start + (seats.last[0] === 1 ? facts[0]!.entry.length : row[1]! + 1);
  }

  /** The line, or the state, that this one becomes when the seat has row `next`: the number of its first state. The first seat had row zero. */
  after(seat: number, next: number): number {
    const {
      row,
      seats,
      sheet: { terms, widest },
    } = this;
    let number = seat === 0 ? this.start : this.start - terms[seat * widest + row[seat]!]!;
    // Those that may be exchanged are in order: the rows between move down by one seat.
    for (; seats.last[seat] === 0 && row[seat + 1]! < next; seat++)
      number +=
        terms[seat * widest + row[seat + 1]!]! - terms[(seat + 1) * widest + row[seat + 1]!]!;
    return number + terms[seat * widest + next]!;
  }

  /** Puts the first seat into this row. */
  look(row: number): void {
    this.row[0] = row;
    this.entries[this.seats.acceptor[0]!] = this.facts[0]!.entry[row]!;
  }
}

/** The last of the terms from `first` on that is not above the number; they ascend. Most often it is that of row `guess`. */
function lastUpTo(
  number: number,
  terms: Int32Array,
  first: number,
  rows: number,
  guess: number,
): number {
  let low = 0;
  let high = rows;
  if (terms[first + guess]! <= number) low = guess;
  else high = guess;
  for (let step = 1; low + step < high; step *= 2) {
    if (terms[first + low + step]! > number) {
      high = low + step;
      break;
    }
  }
  while (high - low > 1) {
    const middle = (low + high) >>> 1;
    if (terms[first + middle]! <= number) low = middle;
    else high = middle;
  }
  return low;
}
