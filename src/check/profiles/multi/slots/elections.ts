/**
 * What a log says of many slots at once, in prepares and promises that name none: each slot hears of every election. In most of them nothing was
 * proposed there: its acceptors promised, and had nothing to report. Of elections that went the same way, with nothing else between them that is of
 * the slot, it is told of the first and the last: the last promise of an acceptor forbids all that those before it forbade, and what is wrong with one
 * is wrong with the first. So what it costs to look at a slot does not grow with the elections; elections.test.ts compares that with telling all.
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

/** Of so few all is told. */
const FEW_ELECTIONS = 100;

/** Where an event stands: `order` is ascending on each line of time, of which a log without an order between nodes has one for each. */
interface Moment {
  readonly time: string;
  readonly order: number;
}

/** What a slot hears; `place`: of the line. */
export interface Heard<Place> extends Moment {
  readonly event: TraceEvent;
  readonly place: Place;
}

interface Said<Place> extends Heard<Place> {
  readonly given: TraceEvent;
  readonly from: number;
  readonly floor: number;
  /** The slots that hear something else of it. */
  readonly named: readonly number[];
}

interface Election<Place> {
  readonly ballot: number;
  readonly said: Said<Place>[];
  /** Who said what, in which order. */
  course: string;
}

/** True for events of which all slots that they do not name hear the same. */
export const isOfElection = (event: TraceEvent): event is PrepareEvent | PromiseEvent =>
  (event.kind === 'prepare' || event.kind === 'promise') && event.slot === undefined;

export class Elections<Place> {
  private readonly byBallot = new Map<number, Election<Place>>();
  private readonly ranks: Ranks;
  private readonly promised = new Map<string, number>();
  /** Elections with a promise that came out of turn, or before such a one. */
  private readonly odd = new Set<number>();
  private runs: readonly (readonly Election<Place>[])[] | undefined;

  constructor(
    header: TraceHeader,
    private readonly few = FEW_ELECTIONS,
  ) {
    this.ranks = new Ranks(header);
  }

  /** Takes an event that `isOfElection`; events of a node come in its order. */
  add(event: PrepareEvent | PromiseEvent, place: Place, moment: Moment): void {
    const ballot = this.ranks.of(event.ballot);
    const { from = 0, floor = 0 } = event as ReachFields;
    let election = this.byBallot.get(ballot);
    if (election === undefined)
      this.byBallot.set(ballot, (election = { ballot, said: [], course: '' }));
    election.said.push({
      ...moment,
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

  /** What this slot is told, besides its own events; `header`: as it is for the slot. */
  heardIn(slot: number, { complete }: TraceHeader, own: readonly Heard<Place>[]): Heard<Place>[] {
    // Otherwise there may have been votes in any ballot.
    const areAllNeeded =
      this.byBallot.size <= this.few ||
      !complete.includes('accept') ||
      !complete.includes('accepted') ||
      own.some(({ event }) => isUnknownVotes(event));
    const told = areAllNeeded ? this.byBallot.values() : this.toldIn(slot, own);
    const heard: Heard<Place>[] = [];
    for (const { said } of told) {
      for (const each of said) {
        if (slot < each.from || each.named.includes(slot)) continue;
        heard.push(slot < each.floor ? { ...each, event: eventIn(each.given, slot)! } : each);
      }
    }
    return heard;
  }

  private toldIn(slot: number, own: readonly Heard<Place>[]): ReadonlySet<Election<Place>> {
    const told = new Set<Election<Place>>();
    const tell = (ballot: number): void => {
      const election = this.byBallot.get(ballot);
      if (election !== undefined) told.add(election);
    };
    this.odd.forEach(tell);
    for (const { event } of own) for (const token of ballotsIn(event)) tell(this.ranks.of(token));
    this.runs ??= runsOf([...this.byBallot.values()]);
    for (const run of this.runs) {
      const cuts = new Set([run.length]);
      for (const at of run[0]!.said.keys()) {
        cuts
          .add(firstIn(run, ({ said }) => said[at]!.from > slot))
          .add(firstIn(run, ({ said }) => said[at]!.floor > slot));
        for (const { time, order } of own)
          if (time === run[0]!.said[at]!.time)
            cuts.add(firstIn(run, ({ said }) => said[at]!.order > order));
      }
      let first = 0;
      for (const cut of [...cuts].sort((one, other) => one - other)) {
        if (cut > first) told.add(run[first]!).add(run[cut - 1]!);
        first = cut;
      }
    }
    return told;
  }
}

/** Elections that went the same way, each after the one before wherever it was told, and of no lower slots. */
function runsOf<Place>(elections: readonly Election<Place>[]): Election<Place>[][] {
  const runs: Election<Place>[][] = [];
  const open = new Map<string, Election<Place>[]>();
  for (const election of [...elections].sort((one, other) => one.ballot - other.ballot)) {
    const run = open.get(election.course);
    const last = run?.at(-1);
    if (
      last?.said.every(
        ({ order, from, floor }, at) =>
          order < election.said[at]!.order &&
          from <= election.said[at]!.from &&
          floor <= election.said[at]!.floor,
      ) === true
    )
      run!.push(election);
    else {
      const begun = [election];
      open.set(election.course, begun);
      runs.push(begun);
    }
  }
  return runs;
}

/** The place of the first for which it holds, as it does for all after that. */
function firstIn<Item>(items: readonly Item[], holds: (item: Item) => boolean): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (holds(items[middle]!)) high = middle;
    else low = middle + 1;
  }
  return low;
}
