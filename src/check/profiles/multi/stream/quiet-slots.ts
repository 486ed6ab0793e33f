/**
 * Most slots are over when events come that are of many slots: prepares, promises that begin later, restarts. What they can put to the test there is
 * known of all of them together, so that a slot need not be told of each. log.test.ts compares that with telling them all.
 */
import type { Ballot } from '../../../../../model/words.js';
import type { PrepareEvent, TraceEvent } from '../../../../trace/wire/wire.js';
import type { ToldLater } from '../../../rules/leader.js';
import { isNone } from '../../../rules/terms.js';
import type { LiveTerms } from '../slots/live-terms.js';
import { ballotOf } from '../slots/own-ballots.js';
import type { Broad } from '../slots/slots.js';
import type { Standing } from '../slots/slot-states.js';

/** Who opened which ballot. */
export class Openings {
  private readonly first = new Map<Ballot, { readonly leader: string; readonly from: number }>();
  /** Ballots that were opened in single slots. */
  private readonly inSlots = new Set<Ballot>();

  inSlot(ballot: Ballot): void {
    this.inSlots.add(ballot);
  }

  of(
    { at, leader = at, ballot: token }: PrepareEvent & ToldLater,
    ballot: Ballot,
    from: number,
  ): Broad['opening'] {
    const hasName = Array.isArray(token);
    const known = this.first.get(ballot);
    if (known === undefined) this.first.set(ballot, { leader, from });
    if (this.inSlots.has(ballot) || (hasName && token[1] !== at)) return 'open';
    if (known === undefined) return hasName ? 'owned' : 'new';
    return known.leader === leader && known.from <= from ? 'owned' : 'open';
  }
}

/** How many of these begin at or before a slot. */
class Counts {
  private readonly sums: Int32Array;

  constructor(private readonly begins: readonly number[]) {
    this.sums = new Int32Array(begins.length + 1);
  }

  add(from: number): void {
    for (let at = this.placeOf(from); at < this.sums.length; at += at & -at) this.sums[at]! += 1;
  }

  upTo(slot: number): number {
    let sum = 0;
    for (let at = this.placeOf(slot); at > 0; at -= at & -at) sum += this.sums[at]!;
    return sum;
  }

  /** How many begin no later than here. */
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

/** What an acceptor said of all slots. */
interface Said {
  /** Promises that leave slots out. */
  readonly promises: Counts;
  /** How often it said what it had promised, and the lowest of that. */
  claims: number;
  lowest: Ballot;
}

export type Tests = readonly (readonly [rule: string, times: number])[];

/** The events from some place on that are of many slots: they are added from the last one back. */
export class LaterEvents {
  private readonly owned: Counts;
  private readonly said: ReadonlyMap<string, Said>;
  private readonly opened = new Set<Ballot>();
  private lowest: Ballot = Infinity;
  /** From this slot on they say something that must be looked at. */
  private open = Infinity;

  /** `events`: those that may be added. `isLast`: the slots are not told of them afterwards; else what a stop may swallow is judged by what was complete then. */
  constructor(
    private readonly terms: LiveTerms,
    private readonly knowsVotes: boolean,
    private readonly isLast: boolean,
    events: readonly Broad[],
  ) {
    const begins = [...new Set(events.map(({ from }) => from))].sort((one, other) => one - other);
    this.owned = new Counts(begins);
    this.said = new Map(
      terms.acceptors.map((id) => [
        id,
        { promises: new Counts(begins), claims: 0, lowest: Infinity },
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
    const said = this.said.get(event.at);
    if (said === undefined) return;
    const isForgetful = event.kind === 'restart' && this.terms.header.durable === 'none';
    if (event.votes !== undefined || isForgetful) this.open = 0;
    if (event.promised === undefined) return;
    said.claims += 1;
    said.lowest = Math.min(said.lowest, isNone(event.promised) ? 0 : ballots[0]!);
  }

  /** How often they put rules to the test in this slot, which none of them names; null if something may be wrong. */
  testsIn(slot: number, { shape: { state, assumed }, own: { known } }: Standing): Tests | null {
    if (
      slot >= this.open ||
      known.some((ballot) => this.opened.has(ballot)) ||
      this.lowest < ballotOf(known, assumed)
    )
      return null;
    let [covered, remembered] = [0, 0];
    for (const [
      acceptor,
      {
        history: { promises, votes },
      },
    ] of state.acceptors.entries()) {
      const said = this.said.get(this.terms.acceptors[acceptor]!)!;
      const hasVoted = votes.length > 0;
      if (hasVoted && this.knowsVotes) covered += said.promises.upTo(slot);
      if (said.claims === 0) continue;
      const needed =
        state.foundations.length > 0
          ? known.at(-1)!
          : ballotOf(known, promises.at(-1)?.ballot ?? 0);
      if (said.lowest < needed) return null;
      if (hasVoted || promises.length > 0) remembered += said.claims;
    }
    if (covered > 0 && state.chosen.length === 0) return null;
    return [
      ['ballot-owned', this.owned.upTo(slot)],
      ['promise-covers-slots', covered],
      ['restart-remembers', remembered],
    ];
  }
}
