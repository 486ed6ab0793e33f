/** Ends a failing run once its nodes disagree. The checker still decides the verdict. */

import { isSameJson } from '../../../base/objects.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';

export class DecisionConflicts {
  private readonly valuesBySlot = new Map<unknown, unknown>();
  private readEventCount = 0;
  private hasConflict = false;

  /** Returns true if a slot has two decided values. `events` may only grow between calls. */
  occurIn(events: readonly TraceEvent[]): boolean {
    while (!this.hasConflict && this.readEventCount < events.length) {
      const event = events[this.readEventCount++]!;
      if (event.kind !== 'decided' && event.kind !== 'chosen' && event.kind !== 'applied') continue;
      if (event.value === undefined) continue;
      const earlier = this.valuesBySlot.get(event.slot);
      if (earlier === undefined) this.valuesBySlot.set(event.slot, event.value);
      else this.hasConflict = !isSameJson(earlier, event.value);
    }
    return this.hasConflict;
  }
}
