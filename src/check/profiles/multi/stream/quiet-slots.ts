/**
 * Lets finished slots skip later multi-slot events: prepares, promises for later slots, and
 * restarts. These events are summarized once, and the summary shows for each slot whether they can
 * cause a violation and which rules they exercise. streaming-checker.test.ts compares this with
 * applying every event to every slot.
 */
import type { Ballot } from '../../../../../model/words.js';
import type { PrepareEvent, TraceEvent } from '../../../../trace/wire/wire.js';
import type { ToldLater } from '../../../rules/leader.js';
import { isNone } from '../../../rules/terms.js';
import type { LiveTerms } from '../slots/live-terms.js';
import { ballotOf } from '../slots/own-ballots.js';
import type { Broad } from '../slots/slots.js';
import type { Standing } from '../slots/slot-states.js';

/** Records which leader opened each ballot. */
export class Openings {
  private readonly first = new Map<Ballot, { readonly leader: string; readonly from: number }>();
  /** The ballots that were opened for a single slot. */
  private readonly inSlots = new Set<Ballot>();

  inSlot(ballot: Ballot): void {
    this.inSlots.add(ballot);
  }

  of(
    { at, leader = at, ballot: token }: PrepareEvent & ToldLater,
    ballot: Ballot,
    from: number,
  ): Broad['opening'] {
    const namesOwner = Array.isArray(token);
    const firstPrepare = this.first.get(ballot);
    if (firstPrepare === undefined) this.first.set(ballot, { leader, from });
    if (this.inSlots.has(ballot) || (namesOwner && token[1] !== at)) return 'open';
    if (firstPrepare === undefined) return namesOwner ? 'owned' : 'new';
    return firstPrepare.leader === leader && firstPrepare.from <= from ? 'owned' : 'open';
  }
}

/** A Fenwick tree that counts the events whose slot range starts at or before a slot. */
class RangeStartCounts {
  private readonly sums: Int32Array;

  constructor(private readonly begins: readonly number[]) {
    this.sums = new Int32Array(begins.length + 1);
  }

  add(from: number): void {
    for (let index = this.placeOf(from); index < this.sums.length; index += index & -index)
      this.sums[index]! += 1;
  }

  upTo(slot: number): number {
    let sum = 0;
    for (let index = this.placeOf(slot); index > 0; index -= index & -index)
      sum += this.sums[index]!;
    return sum;
  }

  /** Returns the number of range starts at or before `slot`. */
  private placeOf(slot: number): number {
    let [low, high] = [0, this.begins.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.begins[middle]! <= slot) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** A summary of one acceptor's multi-slot events. */
interface AcceptorSummary {
  /** The promises whose floor leaves out some slots. */
  readonly promises: RangeStartCounts;
  /**
   * How many restart and state events reported a promised ballot, and the lowest ballot that they
   * reported.
   */
  claims: number;
  lowest: Ballot;
}

export type Tests = readonly (readonly [rule: string, times: number])[];

/** Summarizes a suffix of the multi-slot events. Events are added from the last one backwards. */
export class LaterEvents {
  private readonly owned: RangeStartCounts;
  private readonly said: ReadonlyMap<string, AcceptorSummary>;
  private readonly opened = new Set<Ballot>();
  private lowest: Ballot = Infinity;
  /** Slots from this one on cannot skip the events. */
  private open = Infinity;

  /**
   * `events` are all events that may be added. `isLast` is true if the slots will not receive them
   * later. Otherwise crashes and restarts cannot be skipped, because the votes that they may hide
   * depend on what was complete at the time.
   */
  constructor(
    private readonly terms: LiveTerms,
    private readonly knowsVotes: boolean,
    private readonly isLast: boolean,
    events: readonly Broad[],
  ) {
    const startSlots = [...new Set(events.map(({ from }) => from))].sort((a, b) => a - b);
    this.owned = new RangeStartCounts(startSlots);
    this.said = new Map(
      terms.acceptors.map((id): [string, AcceptorSummary] => [
        id,
        { promises: new RangeStartCounts(startSlots), claims: 0, lowest: Infinity },
      ]),
    );
  }

  add({ event, from, floor, opening }: Broad): void {
    const ballots = this.terms.ballotsOf(event);
    for (const ballot of ballots) this.lowest = Math.min(this.lowest, ballot);
    switch (event.kind) {
      case 'crash':
        if (!this.isLast) this.open = 0;
        return;
      case 'prepare':
        this.opened.add(ballots[0]!);
        if (opening === 'owned') this.owned.add(from);
        if (opening === 'open') this.open = Math.min(this.open, from);
        return;
      case 'promise':
        this.open = Math.min(this.open, Math.max(from, floor));
        if (from < floor) this.said.get(event.at)!.promises.add(from);
        return;
      case 'restart':
      case 'state':
        if (!this.isLast) this.open = 0;
        this.claim(event, ballots);
        return;
      default:
        this.open = 0;
    }
  }

  private claim(
    event: TraceEvent & { readonly kind: 'restart' | 'state' },
    ballots: readonly Ballot[],
  ): void {
    const summary = this.said.get(event.at);
    if (summary === undefined) return;
    const losesState = event.kind === 'restart' && this.terms.header.durable === 'none';
    if (event.votes !== undefined || losesState) this.open = 0;
    if (event.promised === undefined) return;
    summary.claims += 1;
    summary.lowest = Math.min(summary.lowest, isNone(event.promised) ? 0 : ballots[0]!);
  }

  /**
   * Returns the rule coverage that the events add in a slot that they do not name, or null if they
   * may cause a violation there.
   */
  testsIn(slot: number, { shape: { state, assumed }, own: { known } }: Standing): Tests | null {
    if (
      slot >= this.open ||
      known.some((ballot) => this.opened.has(ballot)) ||
      this.lowest < ballotOf(known, assumed)
    )
      return null;
    let [coversSlotsCount, restartCount] = [0, 0];
    for (const [
      acceptor,
      {
        history: { promises, votes },
      },
    ] of state.acceptors.entries()) {
      const summary = this.said.get(this.terms.acceptors[acceptor]!)!;
      const hasVoted = votes.length > 0;
      if (hasVoted && this.knowsVotes) coversSlotsCount += summary.promises.upTo(slot);
      if (summary.claims === 0) continue;
      const requiredBallot =
        state.foundations.length > 0
          ? known.at(-1)!
          : ballotOf(known, promises.at(-1)?.ballot ?? 0);
      if (summary.lowest < requiredBallot) return null;
      if (hasVoted || promises.length > 0) restartCount += summary.claims;
    }
    if (coversSlotsCount > 0 && state.chosen.length === 0) return null;
    return [
      ['ballot-owned', this.owned.upTo(slot)],
      ['promise-covers-slots', coversSlotsCount],
      ['restart-remembers', restartCount],
    ];
  }
}
