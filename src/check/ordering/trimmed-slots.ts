/** Promises that leave out slots which were trimmed: in these a value was chosen before, if the acceptor voted in them. */
import { trimmedIsChosen } from '../../../model/rules/log-rules.js';
import { allows } from '../../../model/guard.js';
import { highestVote } from '../../../model/history.js';
import type { PromiseEvent } from '../../trace/wire/wire.js';
import type { CheckState } from '../rules/state.js';

/** True if the acceptor may leave the slot out, as far as is known. */
export const mayLeaveOut = ({ acceptors, chosen }: CheckState, acceptor: number): boolean =>
  allows(trimmedIsChosen, { voted: highestVote(acceptors[acceptor]!.history) !== null, chosen });

interface Waiting {
  readonly event: PromiseEvent;
  readonly slots: Iterator<number>;
  /** All before it may be left out; undefined if there is no other. */
  slot: number | undefined;
}

export class Floors {
  /** By node. What may be left out once may always be, and while its promise waits the node does not vote: no slot is looked at again. */
  private readonly byNode = new Map<string, Waiting>();

  /** `slotsUpTo`: those of which something is known. */
  constructor(
    private readonly slotsUpTo: (slot: number) => Iterator<number>,
    private readonly acceptors: readonly string[],
    private readonly stateOf: (slot: number) => CheckState | undefined,
  ) {}

  /** True if what the promise leaves out may be left out by now. */
  isReady(event: PromiseEvent): boolean {
    const { at, floor = 0, from = 0 } = event;
    if (Number(floor) === 0) return true;
    const known = this.byNode.get(at);
    const waiting =
      known?.event === event ? known : this.begin(event, this.slotsUpTo(Number(floor) - 1));
    const acceptor = this.acceptors.indexOf(at);
    for (; waiting.slot !== undefined; waiting.slot = next(waiting.slots)) {
      const state = waiting.slot < Number(from) ? undefined : this.stateOf(waiting.slot);
      if (state !== undefined && !mayLeaveOut(state, acceptor)) return false;
    }
    return true;
  }

  private begin(event: PromiseEvent, slots: Iterator<number>): Waiting {
    const waiting = { event, slots, slot: next(slots) };
    this.byNode.set(event.at, waiting);
    return waiting;
  }
}

function next(slots: Iterator<number>): number | undefined {
  const result = slots.next();
  return result.done === true ? undefined : result.value;
}
