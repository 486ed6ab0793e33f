/**
 * Tracks what the entries of a whole-log trace hold. Events identify an entry by its ballot and
 * position, so its content is known only if its leader logged the request with `slot`, if some
 * event lists its `ops`, or if a replica applied it.
 */

import type { Ballot } from '../../../../../model/types.js';
import type { TracedEvent } from '../../../../trace/trace.js';
import { RecentMap } from '../../../clients/recent-map.js';
import type { Request } from '../../../clients/requests.js';
import type { CommandList } from '../../../clients/slot-contents.js';
import { type SharedLog, endOfSharedLog, logPrefix } from '../shared-log.js';

/** A leader's statement that one of its entries holds a request. */
interface Placement {
  readonly source: TracedEvent;
  readonly valueKey: string;
  readonly entry: ProposedEntry;
}

interface ProposedEntry {
  readonly slot: number;
  readonly ballot: Ballot;
  placements: Placement[];
  commands: CommandList | undefined;
  /** The line at which another entry was chosen in this slot, if that has happened. */
  overwrittenAt: number | undefined;
}

/** A request's older placements are forgotten, so that endless retries take no memory. */
const MAX_PLACEMENTS = 16;

export const ballotOfEntryIn = (log: SharedLog, slot: number): Ballot =>
  endOfSharedLog(logPrefix(log, slot), 'entry').ballot;

export class ProposedEntries {
  private readonly unchosenEntries: RecentMap<number, ProposedEntry[]>;
  private readonly placementsByRequest = new WeakMap<Request, Placement[]>();
  /** No entry in a higher slot is described. */
  private highestSlot = 0;
  private settledLength = 0;

  constructor(window: number) {
    this.unchosenEntries = new RecentMap(window);
  }

  /** Returns the record of an entry, or undefined if its slot is already chosen. */
  entryAt(slot: number, ballot: Ballot): ProposedEntry | undefined {
    if (slot <= this.settledLength) return undefined;
    this.highestSlot = Math.max(this.highestSlot, slot);
    const entries = this.unchosenEntries.get(slot) ?? this.unchosenEntries.set(slot, []);
    if (entries.every((entry) => entry.ballot !== ballot))
      entries.push({ slot, ballot, placements: [], commands: undefined, overwrittenAt: undefined });
    return entries.find((entry) => entry.ballot === ballot);
  }

  place(placement: Placement, request: Request | undefined): void {
    const { placements } = placement.entry;
    if (placements.length < MAX_PLACEMENTS) placements.push(placement);
    if (request !== undefined)
      this.placementsByRequest.set(request, [
        ...this.placementsOf(request).slice(1 - MAX_PLACEMENTS),
        placement,
      ]);
  }

  placementsOf(request: Request): readonly Placement[] {
    return this.placementsByRequest.get(request) ?? [];
  }

  /** Takes note that the request may now be in an entry that the trace does not name. */
  forgetPlacements(request: Request): void {
    this.placementsByRequest.delete(request);
  }

  /** Removes the request from the entries that their leader has not appended. */
  withdraw(request: Request, isAppended: (entry: ProposedEntry) => boolean): void {
    for (const placement of this.placementsOf(request)) {
      const { entry } = placement;
      if (!isAppended(entry))
        entry.placements = entry.placements.filter((other) => other !== placement);
    }
  }

  /** Removes and returns the described entries in the slots up to `length`, by ascending slot. */
  takeUpTo(length: number): ProposedEntry[] {
    const { unchosenEntries, settledLength } = this;
    if (length <= settledLength) return [];
    this.settledLength = length;
    const slotCount = Math.min(length, this.highestSlot) - settledLength;
    // One vote can choose any number of entries.
    const slots =
      slotCount <= unchosenEntries.size
        ? Array.from({ length: Math.max(0, slotCount) }, (_, index) => settledLength + index + 1)
        : unchosenEntries
            .values()
            .map((entries) => entries[0]!.slot)
            .filter((slot) => slot <= length)
            .sort((a, b) => a - b);
    return slots.flatMap((slot) => unchosenEntries.take(slot) ?? []);
  }
}
