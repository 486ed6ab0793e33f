/**
 * Memoizes the guard of the reconfiguring leader, slot by slot. That leader receives every vote, so
 * it rarely sees the same messages twice. But its conditions read only the quorums, promises and
 * proposals of one slot, and those have few combinations. quorums-in-force.test.ts compares the
 * results with the model.
 */

import { allows } from '../../../../model/guard.js';
import type { History } from '../../../../model/history.js';
import { promisesForBallot } from '../../../../model/leader.js';
import { readsOnlyItsSlot } from '../../../../model/reconfiguration.js';
import { inSlot, promisesIn, slotsOf, valuesInSlot } from '../../../../model/slots.js';
import type { Synod } from '../../../../model/synod.js';
import { memoizeByKey } from '../../../base/memoize.js';
import type { MachineTable } from './acceptor-table.js';
import { valuesInMask } from './partial-guard.js';
import type { QuorumsInForce } from './quorums-in-force.js';

/** Numbers the distinct promises that acceptors can have sent for one ballot and slot. */
interface SlotPromises {
  readonly classCount: number;
  /** The class of each acceptor's local states. */
  readonly classByRow: readonly Int32Array[];
}

function classifyPromises(
  protocol: Synod,
  tables: readonly MachineTable[],
  ballot: number,
  slot: number,
): SlotPromises {
  const classIds = new Map<string, number>();
  const classOf = memoizeByKey((history: History) => {
    const json = JSON.stringify(promisesIn(protocol, promisesForBallot(history, ballot), slot));
    if (!classIds.has(json)) classIds.set(json, classIds.size);
    return classIds.get(json)!;
  });
  const classByRow = tables.map(
    memoizeByKey(({ rows }) => new Int32Array(rows.map(({ history }) => classOf(history)))),
  );
  return { classCount: classIds.size, classByRow };
}

export class SlotGuardCache {
  /** For each slot and quorum id, maps the slot's promises and proposals to the allowed values. */
  private readonly caches: Map<number, number>[][];
  private readonly votes: Int32Array;
  private readonly valuesPerSlot: number;

  constructor(
    private readonly protocol: Synod,
    private readonly tables: readonly MachineTable[],
    private readonly ballot: number,
    private readonly quorumsInForce: QuorumsInForce,
    private readonly promisesBySlot: readonly SlotPromises[],
  ) {
    this.caches = promisesBySlot.map(() => []);
    this.votes = new Int32Array(tables.length);
    this.valuesPerSlot = valuesInSlot(protocol);
  }

  /**
   * Returns the bit mask of the values that may be proposed, given each acceptor's local state. Bit
   * 0 of `status` tells whether the prepare was sent, and the higher bits which values were proposed.
   */
  allowedByRows(rows: Int32Array, status: number): number {
    const { tables, votes, valuesPerSlot } = this;
    const proposed = status >>> 1;
    for (let acceptor = 0; acceptor < rows.length; acceptor++)
      votes[acceptor] = tables[acceptor]!.votes[rows[acceptor]!]!;
    let allowedMask = 0;
    for (let slot = 0; slot < this.caches.length; slot++) {
      const { classCount, classByRow } = this.promisesBySlot[slot]!;
      const proposedInSlot = (proposed >>> (slot * valuesPerSlot)) & ((1 << valuesPerSlot) - 1);
      let key = 2 * proposedInSlot + (status & 1);
      for (let acceptor = 0; acceptor < rows.length; acceptor++)
        key = key * classCount + classByRow[acceptor]![rows[acceptor]!]!;
      // The leader knows only the proposals of its own ballot.
      const { id } = this.quorumsInForce.inSlot(slot, proposed, votes);
      const cache = (this.caches[slot]![id] ??= new Map());
      let slotMask = cache.get(key);
      if (slotMask === undefined) cache.set(key, (slotMask = this.evaluate(rows, status, slot)));
      allowedMask |= slotMask;
    }
    return allowedMask;
  }

  private evaluate(rows: Int32Array, status: number, slot: number): number {
    const { protocol, tables, ballot, valuesPerSlot } = this;
    const { leader, quorums, values } = protocol;
    const context = {
      ballot,
      quorums,
      opened: (status & 1) === 1,
      proposed: valuesInMask(status >>> 1, values),
      heard: tables.map((table, acceptor) =>
        leader.hears(table.rows[rows[acceptor]!]!.history, ballot),
      ),
    };
    let mask = 0;
    for (let value = slot * valuesPerSlot; value < (slot + 1) * valuesPerSlot; value++)
      if (allows(leader.mayAccept, inSlot(protocol, { ...context, value }))) mask |= 1 << value;
    return mask;
  }
}

/** Returns null if the leader's guard may read more than one slot, or if keys would be inexact. */
export function createSlotGuardCache(
  protocol: Synod,
  tables: readonly MachineTable[],
  ballot: number,
  quorumsInForce: QuorumsInForce | null,
): SlotGuardCache | null {
  if (quorumsInForce === null || !readsOnlyItsSlot(protocol.leader)) return null;
  const promisesBySlot = slotsOf(protocol).map((slot) =>
    classifyPromises(protocol, tables, ballot, slot),
  );
  const areKeysExact = promisesBySlot.every(({ classCount }) =>
    Number.isSafeInteger(classCount ** tables.length * 2 ** (valuesInSlot(protocol) + 1)),
  );
  return areKeysExact
    ? new SlotGuardCache(protocol, tables, ballot, quorumsInForce, promisesBySlot)
    : null;
}
