/** Tells which chosen slots hold a request, and whether one of unknown content may hold it too. */

import { RecentMap } from './recent-map.js';
import type { Request, RequestTable } from './requests.js';
import type { SlotContent } from './slot-contents.js';

/** A replica's execution of a request. */
export interface Execution {
  readonly slot: number;
  readonly line: number;
  readonly result?: string | undefined;
}

/** What the replicas' commands show. */
export interface CommandFacts {
  /** Returns the commands of a slot, if a replica has logged all of them. */
  loggedRequestsIn(slot: number): readonly string[] | undefined;
  executionSlotOf(op: string): number | undefined;
  executionOf(op: string): Execution | undefined;
}

export interface SlotFacts {
  readonly contentOf: (slot: number) => SlotContent | undefined;
  /** Returns the recent slots whose `ops` list the request, or in which it was executed. */
  readonly slotsListing: (op: string) => readonly number[];
  readonly commands: () => CommandFacts;
}

/** A recent value, and the lowest and the latest slot in which it was chosen. */
interface ValuePlaces {
  readonly firstRequest: Request;
  lowestSlot: number | undefined;
  latestSlot: number | undefined;
}

/** Slots that were chosen at one line, before their requests were known. */
interface UnknownRun {
  readonly first: number;
  last: number;
  readonly line: number;
}

/**
 * Returns how many recent requests are recognized by their value, for a `client-window`. With twice
 * the default, requests outlive V8's young heap, and a long trace takes a twentieth longer.
 */
export const recentRequestsIn = (window: number): number => Math.max(500, Math.ceil(window / 100));

const MAX_UNKNOWN_RUNS = 1024;

export class RequestPlaces {
  private readonly values: RecentMap<string, ValuePlaces>;
  /**
   * The chosen slots that may hold a request which `slotsOf` does not return, in the order of their
   * lines. A slot may have become known since; that is noticed only once it is the last one.
   * The only question asked of the list is at which line the latest unknown slot was chosen.
   */
  private unknownRuns: UnknownRun[] = [];

  constructor(
    private readonly requests: RequestTable,
    readonly facts: SlotFacts,
    window: number,
  ) {
    this.values = new RecentMap(recentRequestsIn(window));
  }

  /** Records the first request for a value. */
  recordValue(firstRequest: Request): void {
    const places = { firstRequest, lowestSlot: undefined, latestSlot: undefined };
    this.values.add(firstRequest.valueKey, places);
  }

  /** Records a chosen value, and returns the first request for it. */
  recordChoice(slot: number, valueKey: string | undefined, line: number): Request | undefined {
    const places = valueKey === undefined ? undefined : this.values.get(valueKey);
    if (places === undefined || this.requests.hasBatches) this.recordEntries(slot, slot, line);
    if (places === undefined) return undefined;
    places.lowestSlot = Math.min(slot, places.lowestSlot ?? slot);
    places.latestSlot = slot;
    return places.firstRequest;
  }

  /** Records chosen slots whose requests the trace may show later, or never. */
  recordEntries(first: number, last: number, line: number): void {
    if (this.unknownRuns.push({ first, last, line }) < 2 * MAX_UNKNOWN_RUNS) return;
    // Compacting preserves the line of the latest unknown slot. The newer half stays, in case that
    // slot becomes known, and so does the last unknown run of the older half. The runs before that
    // one are forgotten, so they count as known if all the later ones become known.
    const [older, latest] = [
      this.unknownRuns.slice(0, MAX_UNKNOWN_RUNS),
      this.unknownRuns.slice(MAX_UNKNOWN_RUNS),
    ];
    this.dropKnownEnd(older);
    this.unknownRuns = [...older.slice(-1), ...latest];
  }

  /** Returns true if a slot whose requests are unknown was chosen after this line. */
  hasUnknownSlotAfter(line: number): boolean {
    this.dropKnownEnd(this.unknownRuns);
    return (this.unknownRuns.at(-1)?.line ?? -1) > line;
  }

  private dropKnownEnd(runs: UnknownRun[]): void {
    for (let run = runs.at(-1); run !== undefined && this.isKnown(run.last); run = runs.at(-1)) {
      if (run.last === run.first) runs.pop();
      else run.last -= 1;
    }
  }

  private isKnown(slot: number): boolean {
    const valueKey = this.facts.contentOf(slot)?.valueKey;
    return (
      this.listsRequests(slot) ||
      (valueKey !== undefined && this.requests.isSingleRequest(valueKey))
    );
  }

  /** Returns true if `ops`, or a replica's commands, show all requests of the slot. */
  listsRequests(slot: number): boolean {
    const { contentOf, commands } = this.facts;
    return (
      contentOf(slot)?.commands?.chosen !== undefined ||
      commands().loggedRequestsIn(slot) !== undefined
    );
  }

  /**
   * Returns the first request for this one's value, of which it may be a retry. Returns undefined
   * once the request can no longer be recognized by its value.
   */
  originalOf({ valueKey }: Request): Request | undefined {
    return this.values.get(valueKey)?.firstRequest;
  }

  /** Returns true if a slot that `slotsOf` does not return may hold the request. */
  mayBeHidden(request: Request): boolean {
    const original = this.originalOf(request);
    return original === undefined || this.hasUnknownSlotAfter(original.line);
  }

  /** Returns slots that hold the request. Without `ops`, they may hold another with its value. */
  slotsOf({ event: { op }, valueKey }: Request): number[] {
    const { lowestSlot, latestSlot } = this.values.get(valueKey) ?? {};
    const slotsWithValue = lowestSlot === undefined ? [] : [lowestSlot, latestSlot!];
    if (op === undefined) return slotsWithValue;
    const unlistedSlots = slotsWithValue.filter((slot) => !this.listsRequests(slot));
    return [...this.facts.slotsListing(op), ...unlistedSlots];
  }

  /** Returns the slots that hold a reply's request, except those in which it was only skipped. */
  unskippedSlotsOf(request: Request | undefined, op: string | undefined): number[] {
    const slots = request === undefined ? this.facts.slotsListing(op ?? '') : this.slotsOf(request);
    return slots.filter((slot) => !this.isSkippedIn(slot, op));
  }

  /** Returns true if the slot was known to be chosen before this line. */
  isChosenBefore(slot: number, line: number): boolean {
    return (this.facts.contentOf(slot)?.source?.line ?? Infinity) < line;
  }

  /** Returns true if replicas skipped the request in the slot, and none executed it there. */
  private isSkippedIn(slot: number, op: string | undefined): boolean {
    return op !== undefined && this.facts.contentOf(slot)?.commands?.reached.get(op) === false;
  }
}
