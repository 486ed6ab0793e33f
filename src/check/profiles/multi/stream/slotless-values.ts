/** Values that a log knows of without a slot: what was proposed for whichever, and what does nothing. */
import { LimitError } from '../../../../base/base.js';
import type { TraceHeader } from '../../../../trace/wire/wire.js';
import { keyOfValue } from '../slots/live-terms.js';
import { CUT_HINT, LOG_LIMITS } from '../slots/limits.js';
import type { SlotPages } from '../slots/slot-pages.js';
import type { Shapes } from '../slots/slot-states.js';

/** Slots of which nothing may be known. */
const MAX_LOOKED = 100_000;

export class LogValues {
  /** The key of the value that does nothing, if there is one. */
  readonly noop: string | undefined;
  private readonly proposed = new Set<string>();

  constructor({ noop }: Pick<TraceHeader, 'noop'>) {
    this.noop = noop === undefined ? undefined : keyOfValue(noop);
  }

  /** Somebody proposed it, or nobody has to. */
  readonly wasProposed = (key: string): boolean => key === this.noop || this.proposed.has(key);

  /**
   * True if what is decided in all these slots is to do nothing, or may be: not all that is chosen need be in the log. Slots up to
   * `forgotten` are passed over, and those of which nothing can be told (null).
   */
  isNothing(
    from: number,
    to: number,
    forgotten: number,
    knowsAll: boolean,
    settledIn: (slot: number) => readonly string[] | null,
  ): boolean {
    const { noop } = this;
    if (noop === undefined) return false;
    const end = knowsAll ? to : Math.min(to, from + MAX_LOOKED);
    for (let slot = Math.max(from, forgotten + 1); slot < end; slot++) {
      const settled = settledIn(slot);
      if (settled !== null && (settled.length === 0 ? knowsAll : !settled.includes(noop)))
        return false;
    }
    return true;
  }

  /** Throws LimitError if there are too many. */
  propose(value: unknown): void {
    this.proposed.add(keyOfValue(value));
    if (this.proposed.size > LOG_LIMITS.proposed)
      throw new LimitError(
        'TOO_MANY_PROPOSED',
        `more than ${LOG_LIMITS.proposed} different values proposed`,
        `give "propose" the slot, or ${CUT_HINT}`,
      );
  }
}

/** The slots in which something was proposed that nobody put forward, and is not settled: when it was, that was judged. */
export function* madeUpIn(
  pages: SlotPages,
  shapes: Shapes,
  { wasProposed }: LogValues,
): Generator<number> {
  for (const slot of pages.slots()) {
    const id = pages.stateOf(slot);
    if (id <= 0) continue;
    const { accepts, settled, proposed } = shapes.of(id - 1).state;
    if (
      !accepts.every(
        ({ value }) =>
          settled.includes(value) ||
          proposed.includes(value) ||
          wasProposed(pages.valuesOf(slot)[value]!),
      )
    )
      yield slot;
  }
}

/** How far the acceptors have trimmed. */
export class Trims {
  private readonly byNode = new Map<string, number>();

  /** Where the order between nodes is one of several: up to this slot all of them have dropped what they had. */
  goneUpTo = -1;

  constructor(private readonly acceptors: readonly string[]) {}

  /** What the node says of the slot it says after all had dropped it, in some order that the log allows. */
  isGone(at: string, slot: number): boolean {
    return slot <= this.goneUpTo && slot <= (this.byNode.get(at) ?? -1);
  }

  /** The last slot that all of them have dropped, now that this one dropped all up to `upto`; -1 if there is none. */
  trim(at: string, upto: number): number {
    this.byNode.set(at, Math.max(upto, this.byNode.get(at) ?? -1));
    return Math.min(...this.acceptors.map((acceptor) => this.byNode.get(acceptor) ?? -1));
  }
}
