/**
 * Selects the trimmed slots in which a promise may hide a vote, so that a promise need not be
 * checked in every trimmed slot. A promise is wrong in a slot where its acceptor voted if it either
 * covers the slot without reporting a vote that a leader may need,
 * or puts its floor above the slot although nothing is chosen there.
 */

import type { AcceptorSet } from '../../../../../model/quorum.js';
import type { PromiseEvent } from '../../../../trace/wire/wire.js';
import { lastSlotOf, namedSlotsOf } from '../slots/projection.js';
import type { TrimmedSlotStore } from './trimmed-slot-store.js';

export class HiddenVoteSlots {
  /** For each acceptor, the highest trimmed slot in which it voted. */
  private readonly lastVotedSlots: number[];
  /** The voters of each slot that was trimmed before a value was chosen in it. */
  private readonly unchosenSlots = new Map<number, AcceptorSet>();
  /** Votes may be forgotten in every trimmed slot below this one. */
  private firstNeededSlot = 0;

  constructor(
    private readonly acceptors: readonly string[],
    private readonly store: TrimmedSlotStore,
  ) {
    this.lastVotedSlots = acceptors.map(() => -1);
  }

  recordTrimmed(slot: number, voters: AcceptorSet, isUnchosen: boolean): void {
    const { lastVotedSlots } = this;
    for (let acceptor = 0; acceptor < lastVotedSlots.length; acceptor++)
      if (((voters >> acceptor) & 1) === 1 && slot > lastVotedSlots[acceptor]!)
        lastVotedSlots[acceptor] = slot;
    this.firstNeededSlot = Math.min(this.firstNeededSlot, slot);
    if (isUnchosen && voters !== 0) this.unchosenSlots.set(slot, voters);
  }

  /** Returns the trimmed slots in which the promise must be checked. */
  slotsFor(event: PromiseEvent, mayForget: (slot: number) => boolean): number[] {
    const acceptor = this.acceptors.indexOf(event.at);
    const hasVoted = (voters: AcceptorSet): boolean => ((voters >> acceptor) & 1) === 1;
    const [from, floor] = [Number(event.from ?? 0), Number(event.floor ?? 0)];
    const upto = lastSlotOf(event);
    const slots: number[] = [];
    for (const [slot, voters] of this.unchosenSlots)
      if (slot >= from && slot <= upto && slot < floor && hasVoted(voters)) {
        slots.push(slot);
        this.unchosenSlots.delete(slot);
      }
    const firstCoveredSlot = Math.max(from, floor);
    const lastVotedSlot = this.lastVotedSlots[acceptor] ?? -1;
    if (event.votes === undefined || lastVotedSlot < firstCoveredSlot) return slots;
    this.firstNeededSlot =
      this.store.findSlot(this.firstNeededSlot, (slot) => !mayForget(slot)) ??
      Math.max(...this.lastVotedSlots) + 1;
    // The lowest omitted vote usually has the lowest ballot, and the highest one is the least likely
    // to be excused by the start of the trace.
    const reportedSlots = new Set(namedSlotsOf(event));
    const firstOmittedSlot = this.store.findSlot(
      Math.max(firstCoveredSlot, this.firstNeededSlot),
      (slot, { voters }) => hasVoted(voters) && !reportedSlots.has(slot) && !mayForget(slot),
    );
    if (firstOmittedSlot === undefined || firstOmittedSlot > upto) return slots;
    return [...slots, firstOmittedSlot, Math.min(lastVotedSlot, upto)];
  }
}
