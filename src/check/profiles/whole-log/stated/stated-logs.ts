/**
 * Compares replicated logs using only what events state, and nothing that the checker reconstructs.
 * A conflict that is found here is therefore definite, whatever events are missing.
 *
 * A ballot and a length identify a log. A leader writes every entry beyond its initial log itself,
 * so those entries differ from the entries of all lower ballots.
 */

import { type Ballot, NO_BALLOT } from '../../../../../model/types.js';

/** A length with the line that states it. */
export interface StatedLength {
  readonly length: number;
  readonly line: number;
}

/** What events state about the replicated log of one ballot's leader. */
export interface StatedLog {
  readonly ballot: Ballot;
  /** The leader's initial log is no longer than this. */
  start: StatedLength;
  /** The initial length of a second leader of the ballot. It exists only after a violation. */
  rivalStart: StatedLength;
  /** The ballot of the log that the leader adopted. */
  adoptedBallot: Ballot | undefined;
  /** These entries are chosen, possibly by a higher ballot. */
  chosen: StatedLength;
  /** These entries are chosen in this ballot or a lower one, so all later leaders have them. */
  settled: StatedLength;
  /** True if the log lacks entries that are chosen in the log of a lower ballot. */
  hasDiverged: boolean;
}

/** The log of `higher` shares at most `sharedLength` of the chosen entries of `lower`. */
export interface Conflict {
  readonly lower: StatedLog;
  readonly higher: StatedLog;
  readonly sharedLength: number;
}

/** Older ballots are forgotten. Their chosen entries are also chosen in the later ones. */
const MAX_BALLOTS = 32;

const NO_ENTRIES: StatedLength = { length: 0, line: 0 };
const UNKNOWN_START: StatedLength = { length: Infinity, line: 0 };

export class StatedLogs {
  /** The conflicts that the latest statement revealed. The caller empties the list. */
  readonly conflicts: Conflict[] = [];
  /** Sorted by ballot. */
  private readonly logs: StatedLog[] = [];

  find(ballot: Ballot): Readonly<StatedLog> | undefined {
    const count = this.countUpTo(ballot);
    return count > 0 && this.logs[count - 1]!.ballot === ballot ? this.logs[count - 1] : undefined;
  }

  /** Records that the ballot's leader started with at most this many entries. */
  limitStart(ballot: Ballot, length: number, line: number, adoptedBallot?: Ballot): void {
    const log = this.logOf(ballot);
    if (length >= log.start.length && adoptedBallot === undefined) return;
    if (length < log.start.length) log.start = { length, line };
    if (adoptedBallot !== undefined && adoptedBallot < ballot) log.adoptedBallot ??= adoptedBallot;
    this.compareWithLower(log);
    this.compareWithHigher(log);
  }

  /** Records that entries of the ballot's log are chosen; see `StatedLog.settled`. */
  addChosen(ballot: Ballot, length: number, line: number, isSettled: boolean): void {
    if (ballot === NO_BALLOT) return;
    const log = this.logOf(ballot);
    if (length <= (isSettled ? log.settled : log.chosen).length) return;
    const stated = { length, line };
    if (isSettled) log.settled = stated;
    if (length > log.chosen.length) log.chosen = stated;
    this.compareWithRival(log);
    if (log.hasDiverged) this.compareWithLower(log);
    this.compareWithHigher(log);
  }

  /** Records that a second leader of the ballot had this many entries. */
  addRival(ballot: Ballot, length: number, line: number): void {
    const log = this.logOf(ballot);
    if (length < log.rivalStart.length) log.rivalStart = { length, line };
    this.compareWithRival(log);
  }

  /** Each leader of a ballot lacks the entries that the other one wrote. */
  private compareWithRival(log: StatedLog): void {
    const start = log.start.length > log.rivalStart.length ? log.start : log.rivalStart;
    if (log.chosen.length <= start.length) return;
    this.conflicts.push({
      lower: { ...log, settled: log.chosen },
      higher: { ...log, start, chosen: NO_ENTRIES },
      sharedLength: start.length,
    });
  }

  /** Returns the number of recorded logs whose ballot is at most `ballot`. */
  private countUpTo(ballot: Ballot): number {
    let count = this.logs.length;
    while (count > 0 && this.logs[count - 1]!.ballot > ballot) count--;
    return count;
  }

  private logOf(ballot: Ballot): StatedLog {
    const index = this.countUpTo(ballot);
    if (index > 0 && this.logs[index - 1]!.ballot === ballot) return this.logs[index - 1]!;
    const log: StatedLog = {
      ballot,
      start: UNKNOWN_START,
      rivalStart: UNKNOWN_START,
      adoptedBallot: undefined,
      chosen: NO_ENTRIES,
      settled: NO_ENTRIES,
      hasDiverged: false,
    };
    this.logs.splice(index, 0, log);
    if (this.logs.length > MAX_BALLOTS) this.forgetOneLog();
    return log;
  }

  /** Many elections may pass without a commit, so the longest settled log is always kept. */
  private forgetOneLog(): void {
    const [oldest, ...others] = this.logs;
    const isSuperseded = others.some(({ settled }) => settled.length >= oldest!.settled.length);
    this.logs.splice(isSuperseded ? 0 : 1, 1);
  }

  private compareWithLower(higher: StatedLog): void {
    for (let index = this.countUpTo(higher.ballot) - 1; index >= 0; index--)
      this.compare(this.logs[index]!, higher);
  }

  private compareWithHigher(lower: StatedLog): void {
    for (let index = this.countUpTo(lower.ballot); index < this.logs.length; index++)
      this.compare(lower, this.logs[index]!);
  }

  private compare(lower: StatedLog, higher: StatedLog): void {
    if (lower === higher) return;
    const sharedLength = this.maxSharedLength(lower, higher);
    if (sharedLength >= lower.chosen.length) return;
    higher.hasDiverged = true;
    this.conflicts.push({ lower, higher, sharedLength });
  }

  /** Follows the adopted logs from `higher` down, as far as events state them. */
  private maxSharedLength(lower: StatedLog, higher: StatedLog): number {
    let length = higher.start.length;
    let ballot = higher.adoptedBallot;
    while (ballot !== undefined && ballot > lower.ballot) {
      const log = this.find(ballot);
      length = Math.min(length, log?.start.length ?? Infinity);
      ballot = log?.adoptedBallot;
    }
    const skipsLower = ballot !== undefined && ballot < lower.ballot;
    return skipsLower ? Math.min(length, lower.start.length) : length;
  }
}
