/**
 * Selects the multi-slot prepares and promises that a slot's trace needs.
 *
 * Every slot sees every election, but in most of them nothing is proposed in that slot. Of a run of
 * identical elections with none of the slot's own events between them, only the first and the last
 * are kept: an acceptor's last promise forbids everything that its earlier ones did, and a
 * violation in any of them also occurs in the first. The size of a slot's trace therefore does not
 * grow with the number of such elections. elections.test.ts compares this with keeping every
 * election.
 */
import type {
  PrepareEvent,
  PromiseEvent,
  TraceEvent,
  TraceHeader,
} from '../../../../trace/wire/wire.js';
import { ballotsIn } from '../../../rules/compile.js';
import { Ranks } from './ranks.js';
import type { ReachFields } from './slots.js';
import { eventIn, slotBeyond, slotsNamed } from './slots.js';
import { isUnknownVotes } from '../../../rules/hidden-votes.js';

/** Up to this many elections, all are kept. */
const MAX_UNFILTERED_ELECTIONS = 100;

/**
 * The position of an event. `order` ascends within each `timeline`; per-node traces have one
 * timeline per node.
 */
export interface EventPosition {
  readonly time: string;
  readonly order: number;
}

/** An event as one slot sees it, with the location of its line. */
export interface Heard<Place> extends EventPosition {
  readonly event: TraceEvent;
  readonly place: Place;
}

interface ElectionEvent<Place> extends Heard<Place> {
  readonly given: TraceEvent;
  readonly from: number;
  readonly floor: number;
  /** The slots that the event names. They see a different projection of it. */
  readonly named: readonly number[];
}

interface Election<Place> {
  readonly ballot: number;
  readonly said: ElectionEvent<Place>[];
  /** The sequence of senders and event kinds. It is equal for elections that went the same way. */
  course: string;
}

/** Returns true for a multi-slot prepare or promise. */
export const isOfElection = (event: TraceEvent): event is PrepareEvent | PromiseEvent =>
  (event.kind === 'prepare' || event.kind === 'promise') && event.slot === undefined;

export class Elections<Place> {
  private readonly byBallot = new Map<number, Election<Place>>();
  private readonly ranks: Ranks;
  private readonly promised = new Map<string, number>();
  /**
   * The ballots of out-of-order promises, and of the promises that they follow. Their elections are
   * always kept.
   */
  private readonly odd = new Set<number>();
  private runs: readonly (readonly Election<Place>[])[] | undefined;

  constructor(
    header: TraceHeader,
    private readonly few = MAX_UNFILTERED_ELECTIONS,
  ) {
    this.ranks = new Ranks(header);
  }

  /**
   * Records a multi-slot prepare or promise. Each node's events must arrive in that node's order.
   */
  add(event: PrepareEvent | PromiseEvent, place: Place, position: EventPosition): void {
    const ballot = this.ranks.of(event.ballot);
    const { from = 0, floor = 0 } = event as ReachFields;
    let election = this.byBallot.get(ballot);
    if (election === undefined)
      this.byBallot.set(ballot, (election = { ballot, said: [], course: '' }));
    election.said.push({
      ...position,
      given: event,
      event: eventIn(event, slotBeyond(event, 0))!,
      place,
      from: Number(from),
      floor: Number(floor),
      named: slotsNamed(event),
    });
    const owner =
      Array.isArray(event.ballot) && event.ballot[1] !== event.at ? event.ballot[1] : '';
    election.course += `${event.kind} ${event.at} ${owner} ${event.kind === 'promise' && event.votes === undefined}\n`;

    this.runs = undefined;
    if (event.kind === 'prepare') return;
    const highest = this.promised.get(event.at) ?? 0;
    if (ballot <= highest) this.odd.add(ballot).add(highest);
    this.promised.set(event.at, Math.max(ballot, highest));
  }

  /**
   * Returns the election events that a slot needs besides its own events. The header must be the
   * one in force in the slot.
   */
  heardIn(
    slot: number,
    { complete }: TraceHeader,
    slotEvents: readonly Heard<Place>[],
  ): Heard<Place>[] {
    // With incomplete proposals or votes, any ballot may hold an unlogged vote.
    const areAllNeeded =
      this.byBallot.size <= this.few ||
      !complete.includes('accept') ||
      !complete.includes('accepted') ||
      slotEvents.some(({ event }) => isUnknownVotes(event));
    const selected = areAllNeeded ? this.byBallot.values() : this.toldIn(slot, slotEvents);
    const electionEvents: Heard<Place>[] = [];
    for (const { said } of selected) {
      for (const entry of said) {
        if (slot < entry.from || entry.named.includes(slot)) continue;
        electionEvents.push(
          slot < entry.floor ? { ...entry, event: eventIn(entry.given, slot)! } : entry,
        );
      }
    }
    return electionEvents;
  }

  private toldIn(slot: number, slotEvents: readonly Heard<Place>[]): ReadonlySet<Election<Place>> {
    const selected = new Set<Election<Place>>();
    const select = (ballot: number): void => {
      const election = this.byBallot.get(ballot);
      if (election !== undefined) selected.add(election);
    };
    this.odd.forEach(select);
    for (const { event } of slotEvents)
      for (const token of ballotsIn(event)) select(this.ranks.of(token));
    this.runs ??= groupIntoRuns([...this.byBallot.values()]);
    for (const run of this.runs) {
      const boundaries = new Set([run.length]);
      for (const index of run[0]!.said.keys()) {
        boundaries
          .add(findFirstIndex(run, ({ said }) => said[index]!.from > slot))
          .add(findFirstIndex(run, ({ said }) => said[index]!.floor > slot));
        for (const { time, order } of slotEvents)
          if (time === run[0]!.said[index]!.time)
            boundaries.add(findFirstIndex(run, ({ said }) => said[index]!.order > order));
      }
      let first = 0;
      for (const boundary of [...boundaries].sort((a, b) => a - b)) {
        if (boundary > first) selected.add(run[first]!).add(run[boundary - 1]!);
        first = boundary;
      }
    }
    return selected;
  }
}

/**
 * Groups identical elections into runs in which positions ascend and the first slot and floor never
 * decrease.
 */
function groupIntoRuns<Place>(elections: readonly Election<Place>[]): Election<Place>[][] {
  const runs: Election<Place>[][] = [];
  const openRuns = new Map<string, Election<Place>[]>();
  for (const election of [...elections].sort((a, b) => a.ballot - b.ballot)) {
    const run = openRuns.get(election.course);
    const last = run?.at(-1);
    if (
      last?.said.every(
        ({ order, from, floor }, index) =>
          order < election.said[index]!.order &&
          from <= election.said[index]!.from &&
          floor <= election.said[index]!.floor,
      ) === true
    )
      run!.push(election);
    else {
      const newRun = [election];
      openRuns.set(election.course, newRun);
      runs.push(newRun);
    }
  }
  return runs;
}

/** Returns the index of the first item that satisfies a monotone predicate, or `items.length`. */
function findFirstIndex<Item>(items: readonly Item[], predicate: (item: Item) => boolean): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (predicate(items[middle]!)) high = middle;
    else low = middle + 1;
  }
  return low;
}
