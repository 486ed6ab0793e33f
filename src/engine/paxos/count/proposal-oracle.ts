/**
 * Computes the values that a ballot's leader may propose, from the number of acceptors in each
 * promise class (the acceptor states that show the leader the same promises). Also verifies the two
 * conditions that counting needs. First, more promises never disable a proposal. Second, each
 * proposal is safe, because a quorum rules out every other value in lower ballots. Both conditions
 * are checked only for combinations of promises that occur, and a failure throws UncountableError.
 */

import { bitsInQuorum, type MaskCombiner } from '../invariants/masks.js';
import type { MachineTable } from '../space/acceptor-table.js';
import type { StateSpace } from '../space/space.js';

/**
 * Signals that the states cannot be counted combinatorially, so the engine must enumerate them by a
 * bitset sweep or by breadth-first search.
 */
export class UncountableError extends Error {
  override readonly name = 'Uncountable';
}

/**
 * The number of acceptors in each promise class. A promise class is a set of acceptor states that
 * show the leader the same promises.
 */
export type PromiseClassCounts = Int32Array;

export class ProposalOracle {
  /**
   * Maps each acceptor state (transition-table row) to its promise class. States that show the
   * leader the same promises share a class. Classes are numbered from 0.
   */
  readonly promiseClassByRow: Int32Array;
  /**
   * The number of promise classes, that is, of distinct sets of promises that one acceptor can show
   * the leader.
   */
  readonly classCount: number;
  /**
   * One representative for each group of acceptor states that have sent the leader the same
   * promises. For each group, `settledProposalsByClass` holds the proposals that the acceptor has
   * voted for, or can no longer vote on, in every state of the group.
   */
  private readonly representativeRows: number[] = [];
  private readonly settledProposalsByClass: number[] = [];
  /**
   * The ways in which this ballot's prepare message can change the promises that an acceptor has
   * sent. Each pair is [new id, old id], where an id identifies one set of promises.
   */
  private readonly promiseClassTransitions: (readonly [number, number])[];
  private readonly allowedValuesCache = new Map<number, number>();
  private readonly safeProposalKeys = new Set<number>();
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
        this.settledProposalsByClass.push(-1);
      }
      this.settledProposalsByClass[classIds.get(promiseKey)!]! &= table.settled[row]!;
      return classIds.get(promiseKey)!;
    });
    this.classCount = this.representativeRows.length;
    this.promiseClassTransitions = this.findClassChanges(table);
    this.settledByQuorum = bitsInQuorum(space.protocol.quorums.phase1, space.tables.length);
    if (this.classCount * Math.log2(space.tables.length + 1) > 48) throw new UncountableError();
  }

  private findClassChanges({
    rows,
    stateChangingInputs,
    transitionTargets,
  }: MachineTable): (readonly [number, number])[] {
    const { actions } = this.space.inputs;
    const prepare = this.ballot - 1;
    const pairs = new Map<string, readonly [number, number]>();
    for (const row of rows.keys()) {
      if (((stateChangingInputs[row]! >>> prepare) & 1) === 0) continue;
      const pair = [
        this.promiseClassByRow[transitionTargets[row * actions.length + prepare]!]!,
        this.promiseClassByRow[row]!,
      ] as const;
      pairs.set(pair.join(), pair);
    }
    return [...pairs.values()];
  }

  private keyOf(promiseCounts: PromiseClassCounts): number {
    return promiseCounts.reduce((key, count) => key * (this.space.tables.length + 1) + count, 0);
  }

  /**
   * Converts an array with one element per distinct set of promises (`valueByClass`) to an array
   * with one element per acceptor. Each element is repeated once for every acceptor that has sent
   * those promises.
   */
  private expandPerAcceptor(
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
   * Returns the bit mask of the values that the leader may propose, when it has sent its prepare
   * message and has not proposed anything yet.
   */
  allowedValues(promiseCounts: PromiseClassCounts): number {
    const key = this.keyOf(promiseCounts);
    const cachedValues = this.allowedValuesCache.get(key);
    if (cachedValues !== undefined) return cachedValues;
    const values = this.space.leader.allowedValues(
      this.ballot,
      1 << (this.ballot - 1),
      this.expandPerAcceptor(promiseCounts, this.representativeRows),
    );
    for (const [classAfter, classBefore] of this.promiseClassTransitions) {
      if (promiseCounts[classAfter] === 0 || classAfter === classBefore) continue;
      const earlierCounts = promiseCounts.slice();
      earlierCounts[classAfter]!--;
      earlierCounts[classBefore]!++;
      if ((this.allowedValues(earlierCounts) & ~values) !== 0) throw new UncountableError();
    }
    this.allowedValuesCache.set(key, values);
    return values;
  }

  /**
   * Checks that proposing `value` is safe. Throws UncountableError if a different value may still
   * be chosen in a lower ballot. `proposals` is the bit mask of the proposals made in lower
   * ballots.
   */
  assertSafe(promiseCounts: PromiseClassCounts, value: number, proposals: number): void {
    const { values } = this.space.inputs;
    const key = (this.keyOf(promiseCounts) * values + value) * 2 ** ((this.ballot - 1) * values);
    if (key + proposals > Number.MAX_SAFE_INTEGER) throw new UncountableError();
    if (this.safeProposalKeys.has(key + proposals)) return;
    let requiredSettledMask = 0;
    // Stop at a lower ballot that proposed the same value: that proposal was already checked
    // against all ballots below it.
    for (let lowerBallot = this.ballot - 2; lowerBallot >= 0; lowerBallot--) {
      const bit = 1 << (lowerBallot * values + value);
      requiredSettledMask |= bit;
      if ((proposals & bit) !== 0) break;
    }
    if (
      (requiredSettledMask &
        ~this.settledByQuorum(
          this.expandPerAcceptor(promiseCounts, this.settledProposalsByClass),
        )) !==
      0
    )
      throw new UncountableError();
    this.safeProposalKeys.add(key + proposals);
  }
}
