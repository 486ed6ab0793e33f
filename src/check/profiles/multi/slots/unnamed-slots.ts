/** Slots of which no event has spoken by name: between two boundaries all of them have heard the same. */
import { NO_BALLOTS } from './own-ballots.js';
import type { OwnBallots } from './own-ballots.js';
import type { Shape, Standing, Step } from './slot-states.js';

/** The slots from this one on, up to the next stretch. */
export interface Stretch extends Standing {
  readonly from: number;
  /** The state of a slot that has heard the first `seen` of the events that are of many. */
  shape: Shape;
  own: OwnBallots;
  seen: number;
}

export class UnnamedSlots {
  private readonly all: Stretch[];

  constructor(start: Shape) {
    this.all = [{ from: 0, shape: start, own: NO_BALLOTS, seen: 0 }];
  }

  /** The one without an end. */
  get last(): Stretch {
    return this.all.at(-1)!;
  }

  private of(slot: number): Stretch {
    return this.all[this.placeOf(slot)]!;
  }

  /** That of this slot, when it has heard so many events; but what is wrong in its slots each finds for itself. `heard`: undefined for an event that is of others. */
  upToDate(
    slot: number,
    events: number,
    heard: (
      stretch: Stretch,
      at: number,
    ) => { readonly step: Step; readonly own: OwnBallots } | undefined,
  ): Stretch {
    const stretch = this.of(slot);
    for (; stretch.seen < events; stretch.seen++) {
      const next = heard(stretch, stretch.seen);
      if (next === undefined) continue;
      if (next.step.suspects.length > 0) break;
      stretch.shape = next.step.to;
      stretch.own = next.own;
    }
    return stretch;
  }

  /** Lets one begin here: what comes next is not of both sides, or not the same to them. */
  cut(at: number): void {
    const place = this.placeOf(at);
    const { from, shape, own, seen } = this.all[place]!;
    if (from !== at) this.all.splice(place + 1, 0, { from: at, shape, own, seen });
  }

  *shapes(): Generator<Shape> {
    for (const { shape } of this.all) yield shape;
  }

  private placeOf(slot: number): number {
    let [low, high] = [0, this.all.length - 1];
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (this.all[middle]!.from <= slot) low = middle;
      else high = middle - 1;
    }
    return low;
  }
}
