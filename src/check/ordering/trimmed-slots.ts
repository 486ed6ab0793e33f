/**
 * Decides when a promise that omits trimmed (compacted) slots can be added to the merged trace. If
 * the acceptor voted in such a slot, a value must be chosen there before the promise.
 */

import { allows } from '../../../model/guard.js';
import { highestVote } from '../../../model/history.js';
import { trimmedIsChosen } from '../../../model/rules/log-rules.js';
import type { PromiseEvent } from '../../trace/wire/wire.js';
import type { CheckState } from '../rules/state.js';

/** Returns true if, given the events so far, the acceptor may omit this slot from a promise. */
export const mayOmitSlot = ({ acceptors, chosen }: CheckState, acceptor: number): boolean =>
  allows(trimmedIsChosen, { hasVoted: highestVote(acceptors[acceptor]!.history) !== null, chosen });

interface WaitingPromise {
  readonly event: PromiseEvent;
  readonly slots: Iterator<number>;
  /**
   * The next slot to check, or undefined if none is left. The promise is already known to be
   * allowed to omit every earlier slot.
   */
  slot: number | undefined;
}

export class TrimmedPromiseGate {
  /**
   * For each node, the promise that is waiting to be merged. Each trimmed slot is checked only once
   * per promise: the node cannot vote while its promise waits, so a slot that may be omitted stays
   * omittable.
   */
  private readonly waitingByNode = new Map<string, WaitingPromise>();

  /** `slotsUpTo` iterates over the known slots up to the given one. */
  constructor(
    private readonly slotsUpTo: (slot: number) => Iterator<number>,
    private readonly acceptors: readonly string[],
  ) {}

  /**
   * Returns true if the events merged so far allow the promise to omit all of its trimmed slots.
   */
  isReady(event: PromiseEvent, stateOf: (slot: number) => CheckState | undefined): boolean {
    const { at, floor = 0, from = 0, upto = Infinity } = event;
    if (Number(floor) === 0) return true;
    const previousWaitingPromise = this.waitingByNode.get(at);
    const waitingPromise =
      previousWaitingPromise?.event === event
        ? previousWaitingPromise
        : this.startWaiting(event, this.slotsUpTo(Math.min(Number(floor) - 1, Number(upto))));
    const acceptor = this.acceptors.indexOf(at);
    for (
      ;
      waitingPromise.slot !== undefined;
      waitingPromise.slot = nextSlot(waitingPromise.slots)
    ) {
      const state = waitingPromise.slot < Number(from) ? undefined : stateOf(waitingPromise.slot);
      if (state !== undefined && !mayOmitSlot(state, acceptor)) return false;
    }
    return true;
  }

  private startWaiting(event: PromiseEvent, slots: Iterator<number>): WaitingPromise {
    const waitingPromise = { event, slots, slot: nextSlot(slots) };
    this.waitingByNode.set(event.at, waitingPromise);
    return waitingPromise;
  }
}

function nextSlot(slots: Iterator<number>): number | undefined {
  const result = slots.next();
  return result.done === true ? undefined : result.value;
}
