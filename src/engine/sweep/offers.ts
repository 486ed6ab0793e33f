/**
 * What leaders may propose in the states of a line (see line-shapes.ts). That depends on what they hear from each acceptor;
 * many rows sound the same, so the leaders are asked once for each way in which all others can sound.
 */
import { setBits } from './bits.js';
import { lowestBit } from '../space/inputs.js';
import type { Proposals, RowFacts, Leap } from './pass-tables.js';
import type { Seats, Sheet } from './sheet.js';
import type { Space } from '../space/space.js';
import { classes } from '../space/symmetry.js';

export interface Offer {
  /** The rows of the first seat in which something may be proposed, as bits. */
  readonly rows: Uint32Array;
  /** For each proposal the rows of the first seat in which it may be made, as bits. */
  readonly leaps: readonly { readonly way: Leap; readonly rows: Uint32Array }[];
  /** By what is heard from the first seat: how many proposals may be made. */
  readonly proposals: Uint8Array;
}

export class Offers {
  /** By what is heard from the others; null if nothing may be proposed. */
  private readonly known = new Map<number, Offer | null>();
  /** For each row of the first seat a number for what is heard from it. */
  readonly fromFirst: Int32Array;
  /** The same for every seat, but so that the numbers of all others add up to one for all that is heard from them. */
  readonly heard: readonly Float64Array[];
  /** For each thing that can be heard from the first seat the rows with it, and one of them. */
  private readonly rows: Uint32Array[] = [];
  private readonly examples: number[] = [];
  private readonly first: number;
  /** With very many acceptors the sums are not exact; then nothing is remembered. */
  private readonly isExact: boolean;

  constructor(
    private readonly space: Space,
    seats: Seats,
    private readonly sheet: Sheet,
    private readonly facts: readonly RowFacts[],
    private readonly proposals: readonly Proposals[],
  ) {
    const byKind = new Map<RowFacts, Int32Array>();
    const numbers = facts.map((rows, seat) => {
      if (!byKind.has(rows)) byKind.set(rows, this.heardFrom(seats.acceptor[seat]!, rows));
      return byKind.get(rows)!;
    });
    this.fromFirst = numbers[0]!;
    let weight = 1;
    this.heard = numbers.map((heard, seat) => {
      const weighted = Float64Array.from(heard, (number) => number * weight);
      if (seat > 0) weight *= Math.max(...heard) + 1;
      return weighted;
    });
    this.isExact = weight <= Number.MAX_SAFE_INTEGER;
    this.first = seats.acceptor[0]!;
    for (const [row, number] of this.fromFirst.entries()) {
      if (number === this.rows.length) {
        this.rows.push(this.noRows());
        this.examples.push(row);
      }
      this.rows[number]![row >>> 5]! |= 1 << (row & 31);
    }
  }

  private noRows(): Uint32Array {
    return new Uint32Array((this.facts[0]!.entry.length + 31) >>> 5);
  }

  /** For each row of the acceptor a number, from zero on: with the same one, these leaders hear the same. */
  private heardFrom(acceptor: number, { entry }: RowFacts): Int32Array {
    const { leader, blocks } = this.space;
    return classes(
      Array.from(entry, (at) =>
        this.proposals.map(({ ballot }) => leader.heard(ballot, acceptor, blocks.row[at]!)),
      ),
    );
  }

  /** What may be proposed where `heard` is heard from the others, whose entries these are. */
  at(heard: number, entries: Int32Array): Offer | null {
    const known = this.known.get(heard);
    if (known !== undefined) return known;
    const offer = this.ask(entries);
    if (this.isExact) this.known.set(heard, offer);
    return offer;
  }

  private ask(entries: Int32Array): Offer | null {
    const leaps = new Map<Leap, Uint32Array>();
    const proposals = new Uint8Array(this.examples.length);
    const any = this.noRows();
    for (let heard = 0; heard < proposals.length; heard++) {
      entries[this.first] = this.facts[0]!.entry[this.examples[heard]!]!;
      for (const { ballot, ways } of this.proposals) {
        for (
          let values = this.space.leader.fresh(ballot, this.sheet.sent, entries);
          values !== 0;
          values &= values - 1
        ) {
          const way = ways[lowestBit(values)]!;
          if (!leaps.has(way)) leaps.set(way, this.noRows());
          setBits(leaps.get(way)!, 0, this.rows[heard]!, any.length);
          if (proposals[heard]!++ === 0) setBits(any, 0, this.rows[heard]!, any.length);
        }
      }
    }
    return leaps.size === 0
      ? null
      : { rows: any, leaps: [...leaps].map(([way, rows]) => ({ way, rows })), proposals };
  }
}
