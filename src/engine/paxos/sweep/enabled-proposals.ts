/**
 * Caches the proposals that are enabled in a line, which is a run of states that differ only in the
 * first acceptor's local state (see line.ts). Enabled proposals depend only on each acceptor's
 * promises, and many local states have the same promises. So the leaders' guards are evaluated once
 * per combination of the other acceptors' promises.
 */

import { lowestBit } from '../space/inputs.js';
import type { StateSpace } from '../space/space.js';
import { classifyByJson } from '../space/symmetry.js';
import { setBits } from './bits.js';
import type { BallotMoves, RowTable, LeaderMove } from './pass-tables.js';
import type { AcceptorPositions, StateBitset } from './state-bitset.js';

export interface EnabledProposals {
  /** The bitset of the first acceptor's local states in which at least one proposal is enabled. */
  readonly rows: Uint32Array;
  /**
   * For each proposal, the bitset of the first acceptor's local states in which the proposal is
   * enabled.
   */
  readonly moves: readonly { readonly move: LeaderMove; readonly rows: Uint32Array }[];
  /**
   * The number of enabled proposals for each distinct set of promises that the first acceptor may
   * have sent.
   */
  readonly enabledProposalCounts: Uint8Array;
}

export class EnabledProposalCache {
  /**
   * The enabled proposals, keyed by the promises of all acceptors except the first. Null means that
   * no proposal is enabled.
   */
  private readonly cache = new Map<number, EnabledProposals | null>();
  /**
   * The promise class of each local state of the first acceptor. States with the same promises
   * share a class.
   */
  readonly firstPromiseClass: Int32Array;
  /**
   * For each acceptor and local state, a weighted id of the promises that it has sent. The sum of
   * these numbers over all acceptors except the first is a unique cache key.
   */
  readonly promiseWeights: readonly Float64Array[];
  /**
   * The first acceptor's local states, grouped by the promises sent, with one bitset per group.
   * `representativeRows` holds one state of each group.
   */
  private readonly rowsByClass: Uint32Array[] = [];
  private readonly representativeRows: number[] = [];
  private readonly firstAcceptor: number;
  /**
   * Whether the numeric cache keys are exact integers. With too many acceptors they are not, and
   * nothing is cached.
   */
  private readonly areCacheKeysExact: boolean;

  constructor(
    private readonly space: StateSpace,
    positions: AcceptorPositions,
    private readonly bitset: StateBitset,
    private readonly rowTables: readonly RowTable[],
    private readonly proposals: readonly BallotMoves[],
  ) {
    const classesByTable = new Map<RowTable, Int32Array>();
    const promiseClasses = rowTables.map((rows, position) => {
      if (!classesByTable.has(rows))
        classesByTable.set(rows, this.classifyRows(positions.acceptor[position]!, rows));
      return classesByTable.get(rows)!;
    });
    this.firstPromiseClass = promiseClasses[0]!;
    let weight = 1;
    this.promiseWeights = promiseClasses.map((rowClasses, position) => {
      const weightedClasses = Float64Array.from(rowClasses, (classId) => classId * weight);
      if (position > 0) weight *= Math.max(...rowClasses) + 1;
      return weightedClasses;
    });
    this.areCacheKeysExact = weight <= Number.MAX_SAFE_INTEGER;
    this.firstAcceptor = positions.acceptor[0]!;
    for (const [row, classId] of this.firstPromiseClass.entries()) {
      if (classId === this.rowsByClass.length) {
        this.rowsByClass.push(this.emptyRowSet());
        this.representativeRows.push(row);
      }
      this.rowsByClass[classId]![row >>> 5]! |= 1 << (row & 31);
    }
  }

  private emptyRowSet(): Uint32Array {
    return new Uint32Array((this.rowTables[0]!.acceptorTableIndices.length + 31) >>> 5);
  }

  /**
   * Assigns a class number to each local state of the acceptor, so that states with the same
   * promises share a number.
   */
  private classifyRows(acceptor: number, { acceptorTableIndices }: RowTable): Int32Array {
    const { leader, blocks } = this.space;
    return classifyByJson(
      Array.from(acceptorTableIndices, (blockEntry) =>
        this.proposals.map(({ ballot }) =>
          leader.promiseClassOf(ballot, acceptor, blocks.originalStateIndices[blockEntry]!),
        ),
      ),
    );
  }

  /**
   * Returns the enabled proposals, given the combined promises (`promiseKey`) and the local states
   * (`entries`) of all acceptors except the first.
   */
  findEnabledProposals(promiseKey: number, entries: Int32Array): EnabledProposals | null {
    const cachedProposals = this.cache.get(promiseKey);
    if (cachedProposals !== undefined) return cachedProposals;
    const enabledProposals = this.evaluateGuards(entries);
    if (this.areCacheKeysExact) this.cache.set(promiseKey, enabledProposals);
    return enabledProposals;
  }

  private evaluateGuards(entries: Int32Array): EnabledProposals | null {
    const rowsByMove = new Map<LeaderMove, Uint32Array>();
    const enabledProposalCounts = new Uint8Array(this.representativeRows.length);
    const anyEnabledRows = this.emptyRowSet();
    for (let classId = 0; classId < enabledProposalCounts.length; classId++) {
      entries[this.firstAcceptor] =
        this.rowTables[0]!.acceptorTableIndices[this.representativeRows[classId]!]!;
      for (const { ballot, moveByValue } of this.proposals) {
        for (
          let values = this.space.leader.newProposableValues(
            ballot,
            this.bitset.sentMessages,
            entries,
          );
          values !== 0;
          values &= values - 1
        ) {
          const move = moveByValue[lowestBit(values)]!;
          if (!rowsByMove.has(move)) rowsByMove.set(move, this.emptyRowSet());
          setBits(rowsByMove.get(move)!, 0, this.rowsByClass[classId]!, anyEnabledRows.length);
          if (enabledProposalCounts[classId]!++ === 0)
            setBits(anyEnabledRows, 0, this.rowsByClass[classId]!, anyEnabledRows.length);
        }
      }
    }
    return rowsByMove.size === 0
      ? null
      : {
          rows: anyEnabledRows,
          moves: [...rowsByMove].map(([move, rows]) => ({ move, rows })),
          enabledProposalCounts,
        };
  }
}
