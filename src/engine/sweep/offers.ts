/**
 * Caches the proposals that are enabled in the states of a line (see line.ts). They depend only on
 * each acceptor's promises, and many rows have the same promises. So the leaders' guards are
 * evaluated once per combination of promises at the other positions.
 */
import { setBits } from './bits.js';
import { lowestBit } from '../space/inputs.js';
import type { Proposals, RowFacts, Leap } from './pass-tables.js';
import type { Seats, Sheet } from './sheet.js';
import type { Space } from '../space/space.js';
import { classes } from '../space/symmetry.js';

export interface Offer {
  /** The bitset of the first-position rows in which any proposal is enabled. */
  readonly rows: Uint32Array;
  /** For each proposal, the bitset of the first-position rows in which it is enabled. */
  readonly leaps: readonly { readonly move: Leap; readonly rows: Uint32Array }[];
  /** The number of enabled proposals, by the first position's promise class. */
  readonly proposals: Uint8Array;
}

export class Offers {
  /** The results by the other positions' promise key. Null means that no proposal is enabled. */
  private readonly known = new Map<number, Offer | null>();
  /** The promise class of each row at the first position. */
  readonly fromFirst: Int32Array;
  /**
   * The promise class of each position and row, weighted so that the sum over the other positions
   * is a unique key.
   */
  readonly heard: readonly Float64Array[];
  /**
   * The bitset of first-position rows in each promise class. `representativeRows` has one row of
   * each.
   */
  private readonly rows: Uint32Array[] = [];
  private readonly examples: number[] = [];
  private readonly first: number;
  /** False if there are so many acceptors that the keys lose precision. Nothing is cached then. */
  private readonly isExact: boolean;

  constructor(
    private readonly space: Space,
    positions: Seats,
    private readonly sheet: Sheet,
    private readonly facts: readonly RowFacts[],
    private readonly proposals: readonly Proposals[],
  ) {
    const classesByTable = new Map<RowFacts, Int32Array>();
    const promiseClasses = facts.map((rows, position) => {
      if (!classesByTable.has(rows))
        classesByTable.set(rows, this.heardFrom(positions.acceptor[position]!, rows));
      return classesByTable.get(rows)!;
    });
    this.fromFirst = promiseClasses[0]!;
    let weight = 1;
    this.heard = promiseClasses.map((rowClasses, position) => {
      const weighted = Float64Array.from(rowClasses, (classId) => classId * weight);
      if (position > 0) weight *= Math.max(...rowClasses) + 1;
      return weighted;
    });
    this.isExact = weight <= Number.MAX_SAFE_INTEGER;
    this.first = positions.acceptor[0]!;
    for (const [row, classId] of this.fromFirst.entries()) {
      if (classId === this.rows.length) {
        this.rows.push(this.noRows());
        this.examples.push(row);
      }
      this.rows[classId]![row >>> 5]! |= 1 << (row & 31);
    }
  }

  private noRows(): Uint32Array {
    return new Uint32Array((this.facts[0]!.entry.length + 31) >>> 5);
  }

  /** Numbers the acceptor's rows from 0, so that rows with the same promises share a number. */
  private heardFrom(acceptor: number, { entry }: RowFacts): Int32Array {
    const { leader, blocks } = this.space;
    return classes(
      Array.from(entry, (blockEntry) =>
        this.proposals.map(({ ballot }) => leader.heard(ballot, acceptor, blocks.row[blockEntry]!)),
      ),
    );
  }

  /**
   * Returns the enabled proposals, given the promise key and the entries of the other positions.
   */
  at(promiseKey: number, entries: Int32Array): Offer | null {
    const cached = this.known.get(promiseKey);
    if (cached !== undefined) return cached;
    const enabled = this.ask(entries);
    if (this.isExact) this.known.set(promiseKey, enabled);
    return enabled;
  }

  private ask(entries: Int32Array): Offer | null {
    const rowsByMove = new Map<Leap, Uint32Array>();
    const proposals = new Uint8Array(this.examples.length);
    const anyEnabledRows = this.noRows();
    for (let classId = 0; classId < proposals.length; classId++) {
      entries[this.first] = this.facts[0]!.entry[this.examples[classId]!]!;
      for (const { ballot, ways } of this.proposals) {
        for (
          let values = this.space.leader.fresh(ballot, this.sheet.sent, entries);
          values !== 0;
          values &= values - 1
        ) {
          const move = ways[lowestBit(values)]!;
          if (!rowsByMove.has(move)) rowsByMove.set(move, this.noRows());
          setBits(rowsByMove.get(move)!, 0, this.rows[classId]!, anyEnabledRows.length);
          if (proposals[classId]!++ === 0)
            setBits(anyEnabledRows, 0, this.rows[classId]!, anyEnabledRows.length);
        }
      }
    }
    return rowsByMove.size === 0
      ? null
      : {
          rows: anyEnabledRows,
          leaps: [...rowsByMove].map(([move, rows]) => ({ move, rows })),
          proposals,
        };
  }
}
