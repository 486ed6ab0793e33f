/**
 * Computes the values that a ballot's leader may propose, from the number of acceptors in each
 * promise class. It also verifies the two conditions that counting needs: more promises never
 * disable a proposal, and each proposal is safe, because a quorum rules out every other value in
 * lower ballots. Both are checked only for promise combinations that occur, and a failure throws
 * UncountableError.
 */
import { bitsInQuorum } from '../invariants/masks.js';
import type { MaskCombiner } from '../invariants/masks.js';
import type { MachineTable } from '../space/acceptor-table.js';
import type { StateSpace } from '../space/space.js';

/** Signals that the space cannot be counted, and must be swept or searched. */
export class UncountableError extends Error {
  override readonly name = 'Uncountable';
}

/** The number of acceptors in each promise class. */
export type PromiseClassCounts = Int32Array;

export class ProposalOracle {
  /** Maps each row to its promise class, numbered from 0. */
  readonly promiseClassByRow: Int32Array;
  /** The number of promise classes. */
  readonly classCount: number;
  /**
   * A representative row of each class. `settled` has the proposals that all rows of the class have
   * settled.
   */
  private readonly representativeRows: number[] = [];
  private readonly settled: number[] = [];
  /** The class changes that this ballot's prepare causes, as [after, before]. */
  private readonly classChanges: (readonly [number, number])[];
  private readonly allowedCache = new Map<number, number>();
  private readonly safeKeys = new Set<number>();
  private readonly settledByQuorum: MaskCombiner;

  constructor(
    private readonly space: StateSpace,
    private readonly ballot: number,
  ) {
    const table = space.tables[0]!;
    const classIds = new Map<number, number>();
    this.promiseClassByRow = Int32Array.from(table.rows, (_, row) => {
      const promiseKey = space.leader.promiseClassOf(ballot, 0, row);
      if (!classIds.has(promiseKey)) {
        classIds.set(promiseKey, this.representativeRows.length);
        this.representativeRows.push(row);
        this.settled.push(-1);
      }
      this.settled[classIds.get(promiseKey)!]! &= table.settled[row]!;
      return classIds.get(promiseKey)!;
    });
    this.classCount = this.representativeRows.length;
    this.classChanges = this.findClassChanges(table);
    this.settledByQuorum = bitsInQuorum(space.protocol.quorums.phase1, space.tables.length);
    if (this.classCount * Math.log2(space.tables.length + 1) > 48) throw new UncountableError();
  }

  private findClassChanges({ rows, changes, next }: MachineTable): (readonly [number, number])[] {
    const { actions } = this.space.inputs;
    const prepare = this.ballot - 1;
    const pairs = new Map<string, readonly [number, number]>();
    for (const row of rows.keys()) {
      if (((changes[row]! >>> prepare) & 1) === 0) continue;
      const pair = [
        this.promiseClassByRow[next[row * actions.length + prepare]!]!,
        this.promiseClassByRow[row]!,
      ] as const;
      pairs.set(pair.join(), pair);
    }
    return [...pairs.values()];
  }

  private keyOf(promiseCounts: PromiseClassCounts): number {
    return promiseCounts.reduce((key, count) => key * (this.space.tables.length + 1) + count, 0);
  }

  /** Expands the class counts to one element of `valueByClass` per acceptor. */
  private byAcceptor(
    promiseCounts: PromiseClassCounts,
    valueByClass: readonly number[],
  ): Int32Array {
    return Int32Array.from(
      [...promiseCounts].flatMap((count, classId) =>
        new Array<number>(count).fill(valueByClass[classId]!),
      ),
    );
  }

  /**
   * Returns the mask of the values that the leader may propose first, once it has sent its prepare.
   */
  allowedValues(promiseCounts: PromiseClassCounts): number {
    const key = this.keyOf(promiseCounts);
    const cached = this.allowedCache.get(key);
    if (cached !== undefined) return cached;
    const values = this.space.leader.allowedValues(
      this.ballot,
      1 << (this.ballot - 1),
      this.byAcceptor(promiseCounts, this.representativeRows),
    );
    for (const [after, before] of this.classChanges) {
      if (promiseCounts[after] === 0 || after === before) continue;
      const earlierCounts = promiseCounts.slice();
      earlierCounts[after]!--;
      earlierCounts[before]!++;
      if ((this.allowedValues(earlierCounts) & ~values) !== 0) throw new UncountableError();
    }
    this.allowedCache.set(key, values);
    return values;
  }

  /**
   * Throws UncountableError if another value may still be chosen in a lower ballot. `proposals` is
   * the mask of the proposals of lower ballots.
   */
  assertSafe(promiseCounts: PromiseClassCounts, value: number, proposals: number): void {
    const { values } = this.space.inputs;
    const key = (this.keyOf(promiseCounts) * values + value) * 2 ** ((this.ballot - 1) * values);
    if (key + proposals > Number.MAX_SAFE_INTEGER) throw new UncountableError();
    if (this.safeKeys.has(key + proposals)) return;
    let mustBeSettled = 0;
    // An earlier proposal of the same value was safe, which covers all ballots below it.
    for (let lowerBallot = this.ballot - 2; lowerBallot >= 0; lowerBallot--) {
      const bit = 1 << (lowerBallot * values + value);
      mustBeSettled |= bit;
      if ((proposals & bit) !== 0) break;
    }
    if ((mustBeSettled & ~this.settledByQuorum(this.byAcceptor(promiseCounts, this.settled))) !== 0)
      throw new UncountableError();
    this.safeKeys.add(key + proposals);
  }
}
