/**
 * Memoizes the leader's guard, the condition under which it may propose a value. Within one ballot,
 * the guard sees only the promises that each acceptor sent to the leader, so acceptor states with
 * the same promises form a "promise class". The model's guard is evaluated once per combination of
 * classes. With symmetric quorums, the order of the acceptors is ignored.
 */

import { allows } from '../../../../model/guard.js';
import type { History } from '../../../../model/history.js';
import type { ProposalContext } from '../../../../model/leader.js';
import { inSlot } from '../../../../model/slots.js';
import type { Synod } from '../../../../model/synod.js';
import type { PromiseMessage } from '../../../../model/types.js';
import { LimitError } from '../../../base/base.js';
import { memoizeByKey } from '../../../base/memoize.js';
import type { MachineTable } from './acceptor-table.js';
import { type Blocks, entryRange } from './blocks.js';
import { evaluateWithoutPromises, valuesInMask } from './partial-guard.js';
import { type QuorumsInForce, createQuorumsInForce } from './quorums-in-force.js';
import { type SlotGuardCache, createSlotGuardCache } from './slot-guard.js';

export type GuardQuery = Omit<ProposalContext, 'value'>;

/**
 * A protocol with a hook that observes every evaluation of the leader's guard (see
 * leader-acceptor-symmetry.ts).
 */
export interface ObservedProtocol extends Synod {
  readonly onGuardQuery?: (query: GuardQuery) => void;
}

/**
 * If there are more combinations of promises than this, guard results are cached in a Map instead
 * of an array.
 */
const MAX_ARRAY_COMBINATIONS = 1 << 22;
const MAX_MAP_ENTRIES = 1 << 22;
const UNKNOWN = 255;

/**
 * Encodes the promises that a leader has received as one cache key. Acceptors that sent the same
 * promises form a class. The key has either one digit per acceptor (its class) or one digit per
 * class (its number of acceptors).
 */
interface ClassEncoding {
  readonly weightOf: (acceptor: number, classId: number) => number;
  readonly count: number;
}

function chooseEncoding(acceptors: number, classes: number, isSymmetric: boolean): ClassEncoding {
  const encodingByAcceptor: ClassEncoding = {
    weightOf: (acceptor, classId) => classId * classes ** acceptor,
    count: classes ** acceptors,
  };
  const encodingByClass: ClassEncoding = {
    weightOf: (_, classId) => (classId === 0 ? 0 : (acceptors + 1) ** (classId - 1)),
    count: (acceptors + 1) ** (classes - 1),
  };
  return isSymmetric && encodingByClass.count < encodingByAcceptor.count * 64
    ? encodingByClass
    : encodingByAcceptor;
}

function weightsByRow(classOf: Int32Array, weights: readonly number[]): Float64Array {
  const result = new Float64Array(classOf.length);
  for (let row = 0; row < result.length; row++) result[row] = weights[classOf[row]!]!;
  return result;
}

class BallotGuardCache {
  /**
   * The amount that each acceptor's local state adds to the cache key for the leader's decision.
   * `cacheKeyWeights` is indexed like the arrays of `Blocks`, and `cacheKeyWeightsByRow` like the
   * acceptor's transition table.
   */
  readonly cacheKeyWeights: Float64Array[];
  readonly cacheKeyWeightsByRow: Float64Array[];
  /**
   * The bit mask of the values that the leader has not proposed and might still propose, given
   * suitable promises. Indexed by the messages already sent in the ballot (see `ballotStatus`).
   */
  readonly candidateValues: Uint32Array;
  private readonly distinctPromiseLists: (readonly PromiseMessage[])[] = [];
  /**
   * For each acceptor, maps each local state to its promise class. States that show the leader the
   * same promises share a class.
   */
  private readonly promiseClassIds: readonly Int32Array[];
  private readonly denseCache: Uint8Array | null;
  private readonly sparseCache = new Map<number, number>();
  private readonly promiseKeyOf = memoizeByKey((promise: PromiseMessage) =>
    JSON.stringify(promise),
  );
  private readonly ballotStatusCount: number;
  /** Replaces the caches above if the guard can be memoized slot by slot. */
  private readonly slotCache: SlotGuardCache | null;
  private readonly scratchRows: Int32Array;

  constructor(
    private readonly protocol: ObservedProtocol,
    private readonly ballot: number,
    tables: readonly MachineTable[],
    private readonly blocks: Blocks,
    quorumsInForce: QuorumsInForce | null,
  ) {
    this.slotCache =
      protocol.onGuardQuery === undefined
        ? createSlotGuardCache(protocol, tables, ballot, quorumsInForce)
        : null;
    this.scratchRows = new Int32Array(tables.length);
    const classIds = new Map<string, number>();
    this.classIdOf(classIds, []);
    const promiseClassOfHistory = memoizeByKey((history: History) =>
      this.classIdOf(classIds, protocol.leader.hears(history, ballot)),
    );
    const classesByTable = new Map(
      [...new Set(tables)].map((table) => [
        table,
        new Int32Array(table.rows.map(({ history }) => promiseClassOfHistory(history))),
      ]),
    );
    this.promiseClassIds = tables.map((table) => classesByTable.get(table)!);
    const encoding = chooseEncoding(
      tables.length,
      this.distinctPromiseLists.length,
      protocol.quorums.symmetric,
    );
    this.ballotStatusCount = 2 << protocol.values;
    const combinations = encoding.count * this.ballotStatusCount;
    if (combinations > Number.MAX_SAFE_INTEGER)
      throw new LimitError(
        'BOUNDS_TOO_LARGE',
        `${tables.length} acceptors have too many combinations of promises for the model checker.`,
        'Use fewer acceptors, ballots or values.',
      );
    this.cacheKeyWeightsByRow = this.promiseClassIds.map((classIds, acceptor) =>
      weightsByRow(
        classIds,
        this.distinctPromiseLists.map((_, classId) => encoding.weightOf(acceptor, classId)),
      ),
    );
    this.cacheKeyWeights = this.cacheKeyWeightsByRow.map((weights, acceptor) =>
      this.weightsByEntry(weights, acceptor),
    );
    this.denseCache =
      this.slotCache === null && combinations <= MAX_ARRAY_COMBINATIONS && protocol.values < 8
        ? new Uint8Array(combinations).fill(UNKNOWN)
        : null;
    this.candidateValues = Uint32Array.from({ length: this.ballotStatusCount }, (_, key) =>
      this.candidateValuesIn(key),
    );
  }

  private weightsByEntry(weights: Float64Array, acceptor: number): Float64Array {
    const { count, originalStateIndices } = this.blocks;
    const result = new Float64Array(originalStateIndices.length);
    for (let block = 0; block < count; block++) {
      const { first, end } = entryRange(this.blocks, acceptor, block);
      for (let entry = first; entry < end; entry++)
        result[entry] = weights[originalStateIndices[entry]!]!;
    }
    return result;
  }

  private classIdOf(classIds: Map<string, number>, promises: readonly PromiseMessage[]): number {
    const key = promises.map(this.promiseKeyOf).join();
    if (!classIds.has(key)) {
      classIds.set(key, this.distinctPromiseLists.length);
      this.distinctPromiseLists.push(promises);
    }
    return classIds.get(key)!;
  }

  /**
   * Returns the bit mask of the values that may be proposed. `entries` gives each acceptor's local
   * state as an index into the arrays of `Blocks`.
   */
  allowedByEntries(entries: Int32Array, status: number): number {
    let key = 0;
    for (let acceptor = 0; acceptor < entries.length; acceptor++)
      key += this.cacheKeyWeights[acceptor]![entries[acceptor]!]!;
    const cachedMask =
      this.denseCache === null ? UNKNOWN : this.denseCache[key * this.ballotStatusCount + status]!;
    if (cachedMask !== UNKNOWN) return cachedMask;
    for (let acceptor = 0; acceptor < entries.length; acceptor++)
      this.scratchRows[acceptor] = this.blocks.originalStateIndices[entries[acceptor]!]!;
    return this.allowedByRows(this.scratchRows, status);
  }

  /** Returns the bit mask of the values that may be proposed, given each acceptor's local state. */
  allowedByRows(rows: Int32Array, status: number): number {
    if (this.slotCache !== null) return this.slotCache.allowedByRows(rows, status);
    const key =
      rows.reduce((sum, row, acceptor) => sum + this.cacheKeyWeightsByRow[acceptor]![row]!, 0) *
        this.ballotStatusCount +
      status;
    const cachedMask = this.denseCache === null ? this.sparseCache.get(key) : this.denseCache[key];
    if (cachedMask !== undefined && cachedMask !== UNKNOWN) return cachedMask;
    const sortedRows = this.sortedByClass(rows);
    const mask =
      sortedRows === null
        ? this.evaluateGuard(rows, status)
        : this.allowedByRows(sortedRows, status);
    if (this.denseCache !== null) this.denseCache[key] = mask;
    else {
      if (this.sparseCache.size >= MAX_MAP_ENTRIES) this.sparseCache.clear();
      this.sparseCache.set(key, mask);
    }
    return mask;
  }

  /**
   * Returns the acceptors' local states, sorted by the promises that they have sent. Returns null
   * if they are already sorted, or if the acceptors are not interchangeable.
   */
  private sortedByClass(rows: Int32Array): Int32Array | null {
    const classOf = this.promiseClassIds[0]!;
    if (
      !this.protocol.quorums.symmetric ||
      this.promiseClassIds.some((rightRow) => rightRow !== classOf)
    )
      return null;
    return rows.every(
      (row, acceptor) => acceptor === 0 || classOf[rows[acceptor - 1]!]! <= classOf[row]!,
    )
      ? null
      : rows.slice().sort((leftRow, rightRow) => classOf[leftRow]! - classOf[rightRow]!);
  }

  private proposalContextOf(status: number): Omit<ProposalContext, 'value' | 'heard'> {
    const { protocol, ballot } = this;
    return {
      ballot,
      opened: (status & 1) === 1,
      proposed: valuesInMask(status >>> 1, protocol.values),
      quorums: protocol.quorums,
    };
  }

  private evaluateGuard(rows: Int32Array, status: number): number {
    const context = {
      ...this.proposalContextOf(status),
      heard: Array.from(
        rows,
        (row, acceptor) => this.distinctPromiseLists[this.promiseClassIds[acceptor]![row]!]!,
      ),
    };
    this.protocol.onGuardQuery?.(context);
    return this.maskOf((value) =>
      allows(this.protocol.leader.mayAccept, inSlot(this.protocol, { ...context, value })),
    );
  }

  /**
   * Returns the mask of the values that have not been proposed and that the guard might allow,
   * depending on the promises.
   */
  private candidateValuesIn(status: number): number {
    const { ballot, opened, proposed } = this.proposalContextOf(status);
    const isRuledOut = (value: number): boolean =>
      evaluateWithoutPromises(this.protocol, ballot, value, proposed, opened) === 'never';
    return this.maskOf((value) => !isRuledOut(value)) & ~(status >>> 1);
  }

  private maskOf(isAllowed: (value: number) => boolean): number {
    let mask = 0;
    for (let value = 0; value < this.protocol.values; value++)
      if (isAllowed(value)) mask |= 1 << value;
    return mask;
  }
}

/** Tells which values the leader of each ballot may propose. */
export class LeaderTable {
  readonly ballots: readonly BallotGuardCache[];
  /** The quorums of each slot, or null if they are fixed or only the model can evaluate them. */
  readonly quorumsInForce: QuorumsInForce | null;
  private readonly valueMask: number;

  constructor(
    private readonly protocol: Synod,
    tables: readonly MachineTable[],
    blocks: Blocks,
  ) {
    this.quorumsInForce = createQuorumsInForce(protocol, tables);
    this.ballots = Array.from(
      { length: protocol.ballots },
      (_, index) => new BallotGuardCache(protocol, index + 1, tables, blocks, this.quorumsInForce),
    );
    this.valueMask = (1 << protocol.values) - 1;
  }

  /**
   * Returns the mask of the values that the guard allows in this ballot, which may include values
   * already proposed.
   */
  allowedValues(ballot: number, sentMessages: number, rows: Int32Array): number {
    return this.ballots[ballot - 1]!.allowedByRows(rows, this.ballotStatus(ballot, sentMessages));
  }

  /**
   * Returns the mask of the values that have not been proposed in this ballot and that the guard
   * might allow, depending on the promises.
   */
  candidateValuesIn(ballot: number, sentMessages: number): number {
    return this.ballots[ballot - 1]!.candidateValues[this.ballotStatus(ballot, sentMessages)]!;
  }

  /**
   * Returns the bit mask of the values that may be proposed now and have not been proposed yet.
   * This version is for the search's hot loop, so it takes the acceptors' states as indices into
   * the arrays of `Blocks`.
   */
  newProposableValues(ballot: number, sentMessages: number, entries: Int32Array): number {
    const guardCache = this.ballots[ballot - 1]!;
    /**
     * Bit 0 of `status` tells whether the ballot's prepare was sent. The higher bits tell which
     * values were proposed in the ballot.
     */
    const status = this.ballotStatus(ballot, sentMessages);
    return guardCache.candidateValues[status] === 0
      ? 0
      : guardCache.allowedByEntries(entries, status) & ~(status >>> 1);
  }

  /**
   * Returns a number that identifies the promises that the ballot's leader receives from this
   * acceptor in local state `row`.
   */
  promiseClassOf(ballot: number, acceptor: number, row: number): number {
    return this.ballots[ballot - 1]!.cacheKeyWeightsByRow[acceptor]![row]!;
  }

  private ballotStatus(ballot: number, sentMessages: number): number {
    const { ballots, values } = this.protocol;
    return (
      ((sentMessages >>> (ballot - 1)) & 1) |
      (((sentMessages >>> (ballots + (ballot - 1) * values)) & this.valueMask) << 1)
    );
  }
}
