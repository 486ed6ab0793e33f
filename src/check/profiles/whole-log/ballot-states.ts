/** Tracks the state of each ballot of a whole-log protocol, and the longest chosen logs. */

import { type Ballot, NO_BALLOT } from '../../../../model/types.js';
import { findFirstIndex } from '../../../../model/util/lists.js';
import {
  type LogEnd,
  commonPrefixLength as modelCommonPrefixLength,
} from '../../../../model/whole-log/whole-log.js';
import type { TracedEvent } from '../../../trace/trace.js';
import { type SharedLog, logPrefix, toComparableLogs } from './shared-log.js';

/** A promise with the log that it reported. */
export interface ReceivedPromise {
  readonly node: string;
  /** The leader that received the promise. The empty string means any leader. */
  readonly to: string;
  readonly last: LogEnd;
  readonly log: SharedLog;
  /** False if the event omits `last`, so that the report is the checker's reconstruction. */
  readonly isStated: boolean;
}

export interface BallotState {
  readonly ballot: Ballot;
  /** The last promise of each node to each leader. */
  readonly promises: Map<string, ReceivedPromise>;
  /** The ballot's first `prepare`. */
  prepare?: TracedEvent;
  leader?: string;
  log?: SharedLog;
  /** The line of the leader's first logged `accept`. Without it, `leader` and `log` are inferred. */
  firstAcceptLine?: number;
  /** The most entries that an `accept` of the leader states. */
  statedLength: number;
  /** The end of the log that the leader adopted, if an event states it. */
  statedAdoption?: LogEnd | undefined;
  readonly votes: Map<string, number>;
  /** The number of entries that a quorum has voted for. */
  chosenLength: number;
  /** The log of a second leader in the same ballot. It exists only after a violation. */
  secondLeaderLog?: SharedLog;
  /**
   * These three fields cache the comparison of this ballot's log with the logs of higher ballots'
   * leaders. `comparedLeaderCount` counts the leaders considered so far. `mostDivergentLog` is the
   * log that shares the fewest entries with this ballot's log, and `commonPrefixLength` is that
   * number of entries.
   */
  comparedLeaderCount: number;
  commonPrefixLength: number;
  mostDivergentLog?: SharedLog;
}

/**
 * A replicated log that is chosen, or that a node claims is chosen, with the trace line that shows
 * this.
 */
export interface ChosenLog {
  readonly log: SharedLog;
  readonly line: number;
}

/**
 * The number of later elections after which a ballot's promises to its leader are freed. They stay
 * that long for a leader whose first `accept` is logged after its followers' votes.
 */
const ELECTIONS_WITH_PROMISES = 64;

/** Frees the promises of a ballot with a leader, unless another candidate may still use some. */
function forgetUsedPromises({ promises, leader }: BallotState): void {
  if ([...promises.values()].every(({ to }) => to === '' || to === leader)) promises.clear();
}

export class BallotStates {
  /** The highest ballot that has a leader. */
  highestLedBallot = NO_BALLOT;
  private readonly stateByBallot = new Map<Ballot, BallotState>();
  /** The ballots that have a leader, in the order of their first `accept`. */
  private readonly ballotsWithLeader: BallotState[] = [];
  /** The longest chosen logs, sorted by ballot. Each is longer than those of all lower ballots. */
  private readonly longestChosenLogs: (ChosenLog & { readonly ballot: Ballot })[] = [];

  stateOf(ballot: Ballot): BallotState {
    const ballotState = this.stateByBallot.get(ballot) ?? {
      ballot,
      promises: new Map<string, ReceivedPromise>(),
      votes: new Map<string, number>(),
      statedLength: 0,
      chosenLength: 0,
      comparedLeaderCount: 0,
      commonPrefixLength: Infinity,
    };
    this.stateByBallot.set(ballot, ballotState);
    return ballotState;
  }

  get all(): IterableIterator<BallotState> {
    return this.stateByBallot.values();
  }

  /** Records a ballot's leader and initial log. `leader` is undefined if it is unknown. */
  startLeader(ballotState: BallotState, leader: string | undefined, log: SharedLog): void {
    ballotState.log = log;
    if (leader !== undefined) ballotState.leader = leader;
    this.ballotsWithLeader.push(ballotState);
    const oldBallotState = this.ballotsWithLeader.at(-1 - ELECTIONS_WITH_PROMISES);
    if (oldBallotState !== undefined) forgetUsedPromises(oldBallotState);
    // If this ballot is the highest so far, no earlier leader has a higher ballot, so none needs to
    // be compared with it.
    if (ballotState.ballot > this.highestLedBallot)
      ballotState.comparedLeaderCount = this.ballotsWithLeader.length;
    this.highestLedBallot = Math.max(this.highestLedBallot, ballotState.ballot);
  }

  /**
   * Returns the longest log chosen in a ballot below `ballot`. If the chosen logs agree, the
   * longest contains all the others, so a new leader's log needs only this one comparison. If they
   * disagree, a violation has already been reported.
   */
  longestChosenLogBelow(ballot: Ballot): ChosenLog | undefined {
    return this.longestChosenLogs[this.countChosenBelow(ballot) - 1];
  }

  /** Returns the number of entries in `longestChosenLogs` whose ballot is below `ballot`. */
  private countChosenBelow(ballot: Ballot): number {
    return findFirstIndex(this.longestChosenLogs, (entry) => entry.ballot >= ballot);
  }

  recordChosenLog(ballotState: BallotState, length: number, line: number): SharedLog {
    ballotState.chosenLength = length;
    const log = logPrefix(ballotState.log!, length);
    const index = this.countChosenBelow(ballotState.ballot);
    if ((this.longestChosenLogs[index - 1]?.log.length ?? 0) >= length) return log;
    let end = index;
    while (end < this.longestChosenLogs.length && this.longestChosenLogs[end]!.log.length <= length)
      end++;
    this.longestChosenLogs.splice(index, end - index, { ballot: ballotState.ballot, log, line });
    return log;
  }

  /**
   * Returns the log of a higher ballot's leader that lacks entries chosen in this ballot. Each
   * leader's log is compared only once per ballot, so a vote that arrives late is no slower to
   * check than any other.
   */
  findLeaderLackingChosen(ballotState: BallotState): SharedLog | undefined {
    if (ballotState.ballot >= this.highestLedBallot) return undefined;
    const unboundedLog = { last: ballotState.log!.last, length: Infinity };
    for (
      ;
      ballotState.comparedLeaderCount < this.ballotsWithLeader.length;
      ballotState.comparedLeaderCount++
    ) {
      const { ballot, log } = this.ballotsWithLeader[ballotState.comparedLeaderCount]!;
      const commonPrefixLength =
        ballot > ballotState.ballot
          ? modelCommonPrefixLength(...toComparableLogs(unboundedLog, log!))
          : Infinity;
      if (commonPrefixLength < ballotState.commonPrefixLength) {
        ballotState.commonPrefixLength = commonPrefixLength;
        ballotState.mostDivergentLog = log!;
      }
    }
    return ballotState.chosenLength > ballotState.commonPrefixLength
      ? ballotState.mostDivergentLog
      : undefined;
  }
}
