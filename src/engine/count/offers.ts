/**
 * What the leader of a ballot may propose, by how many acceptors say what to it; and whether that is fit for counting. It is if a proposal
 * that could be made once could still be made after more promises, and if each proposal is safe: a quorum leaves no other value a chance
 * in lower ballots. Both are found on the way, for what is really said; `Uncountable` is thrown where it fails.
 */
import { inQuorum } from '../invariants/masks.js';
import type { Common } from '../invariants/masks.js';
import type { MachineTable } from '../space/acceptor-table.js';
import type { Space } from '../space/space.js';

/** The space is to be swept, or searched. */
export class Uncountable extends Error {
  override readonly name = 'Uncountable';
}

/** For each thing that can be heard how many acceptors say it. */
export type Heard = Int32Array;

export class Offers {
  /** Row -> what is heard from it, counted from 0. */
  readonly heardFrom: Int32Array;
  /** How many things can be heard. */
  readonly things: number;
  /** For each thing a row that says it, and what all rows that say it have settled. */
  private readonly examples: number[] = [];
  private readonly settled: number[] = [];
  /** What is heard after the prepare, and before: [after, before]. */
  private readonly replaces: (readonly [number, number])[];
  private readonly known = new Map<number, number>();
  private readonly safe = new Set<number>();
  private readonly settledIn: Common;

  constructor(
    private readonly space: Space,
    private readonly ballot: number,
  ) {
    const table = space.tables[0]!;
    const ids = new Map<number, number>();
    this.heardFrom = Int32Array.from(table.rows, (_, row) => {
      const heard = space.leader.heard(ballot, 0, row);
      if (!ids.has(heard)) {
        ids.set(heard, this.examples.length);
        this.examples.push(row);
        this.settled.push(-1);
      }
      this.settled[ids.get(heard)!]! &= table.settled[row]!;
      return ids.get(heard)!;
    });
    this.things = this.examples.length;
    this.replaces = this.stepsHeard(table);
    this.settledIn = inQuorum(space.protocol.quorums.phase1, space.tables.length);
    if (this.things * Math.log2(space.tables.length + 1) > 48) throw new Uncountable();
  }

  private stepsHeard({ rows, changes, next }: MachineTable): (readonly [number, number])[] {
    const { actions } = this.space.inputs;
    const prepare = this.ballot - 1;
    const pairs = new Map<string, readonly [number, number]>();
    for (const row of rows.keys()) {
      if (((changes[row]! >>> prepare) & 1) === 0) continue;
      const pair = [
        this.heardFrom[next[row * actions.length + prepare]!]!,
        this.heardFrom[row]!,
      ] as const;
      pairs.set(pair.join(), pair);
    }
    return [...pairs.values()];
  }

  private keyOf(heard: Heard): number {
    return heard.reduce((key, count) => key * (this.space.tables.length + 1) + count, 0);
  }

  /** By acceptor, as many as there are of each thing. */
  private byAcceptor(heard: Heard, of: readonly number[]): Int32Array {
    return Int32Array.from(
      [...heard].flatMap((count, thing) => new Array<number>(count).fill(of[thing]!)),
    );
  }

  /** The values that may be proposed after the prepare, as a mask, if none was yet. */
  at(heard: Heard): number {
    const key = this.keyOf(heard);
    const known = this.known.get(key);
    if (known !== undefined) return known;
    const values = this.space.leader.allowed(
      this.ballot,
      1 << (this.ballot - 1),
      this.byAcceptor(heard, this.examples),
    );
    for (const [after, before] of this.replaces) {
      if (heard[after] === 0 || after === before) continue;
      const less = heard.slice();
      less[after]!--;
      less[before]!++;
      if ((this.at(less) & ~values) !== 0) throw new Uncountable();
    }
    this.known.set(key, values);
    return values;
  }

  /** Throws if some other value may still be chosen in a lower ballot; `proposals`: those of lower ballots, as a mask. */
  expectSafe(heard: Heard, value: number, proposals: number): void {
    const { values } = this.space.inputs;
    const key = (this.keyOf(heard) * values + value) * 2 ** ((this.ballot - 1) * values);
    if (key + proposals > Number.MAX_SAFE_INTEGER) throw new Uncountable();
    if (this.safe.has(key + proposals)) return;
    let open = 0;
    // A proposal of the same value answers for all below it.
    for (let lower = this.ballot - 2; lower >= 0; lower--) {
      const bit = 1 << (lower * values + value);
      open |= bit;
      if ((proposals & bit) !== 0) break;
    }
    if ((open & ~this.settledIn(this.byAcceptor(heard, this.settled))) !== 0)
      throw new Uncountable();
    this.safe.add(key + proposals);
  }
}
