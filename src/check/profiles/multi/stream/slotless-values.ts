/** Tracks the values of a replicated log that belong to no slot: client proposals and the no-op. */
import { LimitError } from '../../../../base/base.js';
import type { TraceHeader } from '../../../../trace/wire/wire.js';
import { keyOfValue } from '../slots/streaming-symbols.js';
import { SPLIT_TRACE_HINT, LOG_LIMITS } from '../slots/limits.js';
import type { SlotPages } from '../slots/slot-pages.js';
import type { SlotStateCache } from '../slots/state-cache.js';

/**
 * The maximum number of skipped slots that `areNoOps` scans when votes are not logged completely.
 */
const MAX_SCANNED_SLOTS = 100_000;

export class ProposedValues {
  /** The key of the no-op value, if the header names one. */
  readonly noop: string | undefined;
  private readonly proposed = new Set<string>();

  constructor({ noop }: Pick<TraceHeader, 'noop'>) {
    this.noop = noop === undefined ? undefined : keyOfValue(noop);
  }

  /**
   * Returns true if a client proposed the value, or if it is the no-op, which needs no proposal.
   */
  readonly wasProposed = (key: string): boolean => key === this.noop || this.proposed.has(key);

  /**
   * Returns true if every slot in [from, to) decided a no-op. If `areVotesComplete` is false, a
   * slot with no known decision counts as a no-op too. Dropped slots and slots with unknown values
   * are ignored.
   */
  areNoOps(
    from: number,
    to: number,
    droppedUpTo: number,
    areVotesComplete: boolean,
    settledValuesIn: (slot: number) => readonly string[] | null,
  ): boolean {
    const { noop } = this;
    if (noop === undefined) return false;
    const end = areVotesComplete ? to : Math.min(to, from + MAX_SCANNED_SLOTS);
    for (let slot = Math.max(from, droppedUpTo + 1); slot < end; slot++) {
      const settledValues = settledValuesIn(slot);
      if (
        settledValues !== null &&
        (settledValues.length === 0 ? areVotesComplete : !settledValues.includes(noop))
      )
        return false;
    }
    return true;
  }

  /** Records a client's proposal. Throws LimitError if there are too many. */
  propose(value: unknown): void {
    this.proposed.add(keyOfValue(value));
    if (this.proposed.size > LOG_LIMITS.proposedValues)
      throw new LimitError(
        'TOO_MANY_PROPOSED',
        `more than ${LOG_LIMITS.proposedValues} different values proposed`,
        `give "propose" the slot, or ${SPLIT_TRACE_HINT}`,
      );
  }
}

/**
 * Yields the slots in which a leader proposed a value that no client proposed. Chosen and decided
 * values are skipped, because they were already checked when they were chosen or decided.
 */
export function* slotsWithUnproposedValues(
  pages: SlotPages,
  stateCache: SlotStateCache,
  { wasProposed }: ProposedValues,
): Generator<number> {
  for (const slot of pages.slots()) {
    const stateId = pages.stateOf(slot);
    if (stateId <= 0) continue;
    const { accepts, chosenOrDecided, proposed } = stateCache.byId(stateId - 1).state;
    if (
      !accepts.every(
        ({ value }) =>
          chosenOrDecided.includes(value) ||
          proposed.includes(value) ||
          wasProposed(pages.valuesOf(slot)[value]!),
      )
    )
      yield slot;
  }
}
