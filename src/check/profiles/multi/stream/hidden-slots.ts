/**
 * The slots of a log in which hidden steps are searched for, as in logs of one decision (explain.ts): each slot by itself, for a run of
 * the log is a run in each of its slots.
 */
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';

/** In logs of more events, or more slots, none is searched: `hidden` where the log leaves kinds of event out, `stopped` where only a stop may have swallowed a vote. */
export const SEARCHED_LOGS = {
  hidden: { events: 200_000, slots: 20_000 },
  stopped: { events: 20_000, slots: 50 },
};

export class HiddenSlots {
  /** What the log leaves out is more than its lines show: no judge of single lines sees all of it (`isVague` in explain.ts). */
  leavesOut: boolean;

  private hasStops = false;
  private readonly hidesPromises: boolean;
  /** Slots below were trimmed by somebody: what was promised in them is not known. */
  private below = 0;

  /** `known`: the slots of which something is known. */
  constructor(
    { complete, order, linearized, since = 0 }: TraceHeader,
    private readonly known: () => Iterable<number>,
  ) {
    this.below = Number(since);
    this.hidesPromises = !complete.includes('promise');
    this.leavesOut =
      !complete.includes('accepted') ||
      (this.hidesPromises && (order !== 'total' || linearized === true));
  }

  see(event: TraceEvent): void {
    switch (event.kind) {
      case 'accept':
        if (event.quorum !== undefined && this.hidesPromises) this.leavesOut = true;
        break;
      case 'crash':
      case 'restart':
        this.hasStops = true;
        break;
      case 'trim':
        this.below = Math.max(this.below, Number(event.upto) + 1);
        break;
      case 'promise':
        this.below = Math.max(this.below, Number(event.floor ?? 0));
        break;
      case 'configure':
        // Which quorums count in a slot may come to light after it was used.
        this.below = Infinity;
        break;
      default:
        break;
    }
  }

  private get mayHide(): boolean {
    return this.leavesOut || this.hasStops;
  }

  private get limits(): { readonly events: number; readonly slots: number } {
    return this.leavesOut ? SEARCHED_LOGS.hidden : SEARCHED_LOGS.stopped;
  }

  /** Of so many slots of the log, how many may leave steps out, and are not among those that are searched. */
  besides(searched: number, slots: number): number {
    return this.mayHide ? slots - searched : 0;
  }

  /** Of a log of so many events; none if they are too many. */
  slotsAmong(events: number): readonly number[] {
    if (!this.mayHide || events > this.limits.events) return [];
    const found: number[] = [];
    for (const slot of this.known()) {
      if (slot < this.below) continue;
      if (found.push(slot) > this.limits.slots) return [];
    }
    return found;
  }
}
