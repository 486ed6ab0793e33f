/** Tracks the state of each ballot of a whole-log protocol, and the longest chosen logs. */
import type { LogEnd } from '../../../../model/whole-log/whole.js';
import { inCommon } from '../../../../model/whole-log/whole.js';
import type { Ballot } from '../../../../model/words.js';
import { NO_BALLOT } from '../../../../model/words.js';
import type { SharedLog } from './shared-log.js';
import { cut, parting } from './shared-log.js';

/** A promise with the log that it reported. */
export interface Heard {
  readonly node: string;
  /** The leader that received the promise. The empty string means any leader. */
  readonly to: string;
  readonly last: LogEnd;
  readonly log: SharedLog;
}

export interface Reign {
  readonly ballot: Ballot;
  /** The last promise of each node to each leader. */
  readonly promises: Map<string, Heard>;
  leader?: string;
  log?: SharedLog;
  readonly votes: Map<string, number>;
  /** The number of entries that a quorum has voted for. */
  chosen: number;
  /** A second log that is led in this ballot. It exists only after a violation. */
  twin?: SharedLog;
  /**
   * The number of leaders compared with this one so far. All higher ones share `commonPrefixLength`
   * entries with its log, and `mostDivergentLog` shares the fewest.
   */
  compared: number;
  room: number;
  narrowest?: SharedLog;
}

/** A log that is chosen or claimed to be, and the line that shows it. */
export interface Known {
  readonly log: SharedLog;
  readonly line: number;
}

export class Reigns {
  /** The highest ballot that has a leader. */
  highest = NO_BALLOT;
  private readonly known = new Map<Ballot, Reign>();
  /** The ballots that have a leader, in the order of their first `accept`. */
  private readonly led: Reign[] = [];
  /** The longest chosen logs, sorted by ballot. Each is longer than those of all lower ballots. */
  private readonly longest: (Known & { readonly ballot: Ballot })[] = [];

  of(ballot: Ballot): Reign {
    const ballotState = this.known.get(ballot) ?? {
      ballot,
      promises: new Map<string, Heard>(),
      votes: new Map<string, number>(),
      chosen: 0,
      compared: 0,
      room: Infinity,
    };
    this.known.set(ballot, ballotState);
    return ballotState;
  }

  get all(): IterableIterator<Reign> {
    return this.known.values();
  }

  /** Records a ballot's leader and initial log. `leader` is undefined if it is unknown. */
  begin(ballotState: Reign, leader: string | undefined, log: SharedLog): void {
    ballotState.log = log;
    if (leader !== undefined) ballotState.leader = leader;
    this.led.push(ballotState);
    // If this is the highest ballot, all earlier leaders are lower and need no comparison.
    if (ballotState.ballot > this.highest) ballotState.compared = this.led.length;
    this.highest = Math.max(this.highest, ballotState.ballot);
  }

  /**
   * Returns the longest log chosen below a ballot. If chosen logs agree, it contains all the
   * others, so a new leader needs only this one comparison. If they disagree, that has already been
   * reported.
   */
  chosenBelow(ballot: Ballot): Known | undefined {
    return this.longest[this.placeOf(ballot) - 1];
  }

  /** Returns the number of entries in `longestChosen` with a lower ballot. */
  private placeOf(ballot: Ballot): number {
    let [low, high] = [0, this.longest.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.longest[middle]!.ballot < ballot) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  choose(ballotState: Reign, length: number, line: number): SharedLog {
    ballotState.chosen = length;
    const log = cut(ballotState.log!, length);
    const index = this.placeOf(ballotState.ballot);
    if ((this.longest[index - 1]?.log.length ?? 0) >= length) return log;
    let end = index;
    while (end < this.longest.length && this.longest[end]!.log.length <= length) end++;
    this.longest.splice(index, end - index, { ballot: ballotState.ballot, log, line });
    return log;
  }

  /**
   * Returns the log of a higher leader that lacks entries chosen in this ballot. Each leader is
   * compared once, so late votes cost no more than others.
   */
  lackingLater(ballotState: Reign): SharedLog | undefined {
    if (ballotState.ballot >= this.highest) return undefined;
    const unboundedLog = { last: ballotState.log!.last, length: Infinity };
    for (; ballotState.compared < this.led.length; ballotState.compared++) {
      const { ballot, log } = this.led[ballotState.compared]!;
      const commonPrefixLength =
        ballot > ballotState.ballot ? inCommon(...parting(unboundedLog, log!)) : Infinity;
      if (commonPrefixLength < ballotState.room) {
        ballotState.room = commonPrefixLength;
        ballotState.narrowest = log!;
      }
    }
    return ballotState.chosen > ballotState.room ? ballotState.narrowest : undefined;
  }
}
