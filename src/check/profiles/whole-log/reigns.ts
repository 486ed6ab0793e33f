/** What happened in each ballot of logs that are adopted as a whole, and what is chosen. */
import type { LogEnd } from '../../../../model/whole-log/whole.js';
import { inCommon } from '../../../../model/whole-log/whole.js';
import type { Ballot } from '../../../../model/words.js';
import { NO_BALLOT } from '../../../../model/words.js';
import type { SharedLog } from './shared-log.js';
import { cut, parting } from './shared-log.js';

/** A promise, with what it reported. */
export interface Heard {
  readonly node: string;
  /** The leader that it was given to; empty: any. */
  readonly to: string;
  readonly last: LogEnd;
  readonly log: SharedLog;
}

export interface Reign {
  readonly ballot: Ballot;
  /** The last one of each node to each leader. */
  readonly promises: Map<string, Heard>;
  leader?: string;
  log?: SharedLog;
  readonly votes: Map<string, number>;
  /** So many entries a quorum voted for. */
  chosen: number;
  /** Another log that somebody leads in this ballot: there is one only where a rule is broken. */
  twin?: SharedLog;
  /** So many leaders were compared with this one, and all of them have so much of its log. */
  compared: number;
  room: number;
  narrowest?: SharedLog;
}

/** Something that is known to be chosen, or is said to be, and by which line. */
export interface Known {
  readonly log: SharedLog;
  readonly line: number;
}

export class Reigns {
  /** The highest ballot that somebody leads. */
  highest = NO_BALLOT;
  private readonly known = new Map<Ballot, Reign>();
  /** In the order in which they began. */
  private readonly led: Reign[] = [];
  /** The longest chosen logs, by ballot: each is longer than those of all lower ones. */
  private readonly longest: (Known & { readonly ballot: Ballot })[] = [];

  of(ballot: Ballot): Reign {
    const known = this.known.get(ballot) ?? {
      ballot,
      promises: new Map<string, Heard>(),
      votes: new Map<string, number>(),
      chosen: 0,
      compared: 0,
      room: Infinity,
    };
    this.known.set(ballot, known);
    return known;
  }

  get all(): IterableIterator<Reign> {
    return this.known.values();
  }

  /** `leader`: undefined if that is not known. */
  begin(reign: Reign, leader: string | undefined, log: SharedLog): void {
    Object.assign(reign, { log, ...(leader !== undefined && { leader }) });
    this.led.push(reign);
    // Those that began before it are lower, but for a leader that is late.
    if (reign.ballot > this.highest) reign.compared = this.led.length;
    this.highest = Math.max(this.highest, reign.ballot);
  }

  /**
   * The longest log chosen below this ballot. Where chosen logs agree it has all others, so that a leader need not be compared with each of them; where they do
   * not, that has been told.
   */
  chosenBelow(ballot: Ballot): Known | undefined {
    return this.longest[this.placeOf(ballot) - 1];
  }

  /** How many of the longest are of lower ballots. */
  private placeOf(ballot: Ballot): number {
    let [low, high] = [0, this.longest.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.longest[middle]!.ballot < ballot) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  choose(reign: Reign, length: number, line: number): SharedLog {
    reign.chosen = length;
    const log = cut(reign.log!, length);
    const place = this.placeOf(reign.ballot);
    if ((this.longest[place - 1]?.log.length ?? 0) >= length) return log;
    let end = place;
    while (end < this.longest.length && this.longest[end]!.log.length <= length) end++;
    this.longest.splice(place, end - place, { ballot: reign.ballot, log, line });
    return log;
  }

  /** The log of a higher leader that lacks some of what is chosen in this ballot. Each is looked at once, so that late votes cost no more than others. */
  lackingLater(reign: Reign): SharedLog | undefined {
    if (reign.ballot >= this.highest) return undefined;
    const own = { last: reign.log!.last, length: Infinity };
    for (; reign.compared < this.led.length; reign.compared++) {
      const { ballot, log } = this.led[reign.compared]!;
      const room = ballot > reign.ballot ? inCommon(...parting(own, log!)) : Infinity;
      if (room < reign.room) Object.assign(reign, { room, narrowest: log });
    }
    return reign.chosen > reign.room ? reign.narrowest : undefined;
  }
}
