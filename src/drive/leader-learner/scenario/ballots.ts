/**
 * Converts the ballots of several leaders between the model's consecutive numbers (ranks) and the
 * implementation's wire format.
 */

import type { Ballot } from '../../../../model/types.js';
import type { DriveBallot } from '../../../trace/wire/wire.js';
import { DriverError } from '../../adapter/error.js';
import type { Terms } from '../../terms.js';

export type BallotKind = 'integer' | 'pair';

/**
 * The ids of the three leaders in the simulated cluster. The implementation under test is usually
 * p1, so that a competing leader owns a ballot below its first ballot.
 */
export const LEADER_IDS = ['p0', 'p1', 'p2'] as const;

/** The leaders' ids if each leader is also one of the first three acceptors. */
export const COLOCATED_LEADER_IDS = ['a1', 'a2', 'a3'] as const;

/**
 * The distance between a leader's first and second ballots in tests of ballot truncation. It makes
 * the two ballots equal when they are truncated to fewer than 28 bits or reduced modulo common
 * table sizes.
 */
const LARGE_RANK_GAP = LEADER_IDS.length * (2 ** 28 - 1);

const FIRST_TWO_DIGIT_BALLOT = 10;

/**
 * Numbers the (counter, leader) ballots consecutively, starting with rank 1 for [0, p0]. For
 * implementations with integer ballots, ballot 1 corresponds to [1, p0].
 */
export class BallotNumbering {
  /**
   * The second parameter is the largest ballot number or counter that the implementation supports.
   * The last is the number of ballots skipped after each leader's first ballot.
   */
  constructor(
    readonly kind: BallotKind,
    readonly maxCounter = Infinity,
    readonly leaderIds: readonly [string, string, string] = LEADER_IDS,
    private readonly skippedBallotCount = 0,
    private readonly terms?: Terms,
  ) {}

  /**
   * Returns a numbering in which each leader's second ballot is far above its first, or null if the
   * implementation does not support such high ballots.
   */
  withLargeGap(): BallotNumbering | null {
    return this.maxCounter < 2 * LARGE_RANK_GAP
      ? null
      : new BallotNumbering(this.kind, this.maxCounter, this.leaderIds, LARGE_RANK_GAP, this.terms);
  }

  /**
   * Returns a numbering in which a leader's first ballots are 1 and 10, which share a text prefix,
   * or null if the implementation does not support such high ballots.
   */
  withBallotsOneAndTen(): BallotNumbering | null {
    return this.maxCounter < 2 * FIRST_TWO_DIGIT_BALLOT
      ? null
      : new BallotNumbering(
          this.kind,
          this.maxCounter,
          this.leaderIds,
          this.kind === 'pair'
            ? LEADER_IDS.length * (FIRST_TWO_DIGIT_BALLOT - 2)
            : FIRST_TWO_DIGIT_BALLOT - 1 - LEADER_IDS.length,
          this.terms,
        );
  }

  private get secondRoundRank(): Ballot {
    return this.firstRivalRank + LEADER_IDS.length;
  }

  private positionOf(rank: Ballot): number {
    return rank < this.secondRoundRank ? rank : rank + this.skippedBallotCount;
  }

  private counterOf(rank: Ballot): number {
    return Math.floor((this.positionOf(rank) - 1) / LEADER_IDS.length);
  }

  /** The lowest model ballot that the implementation's wire format can express. */
  get lowestRank(): Ballot {
    return this.kind === 'pair' ? 1 : LEADER_IDS.length + 1;
  }

  /**
   * The model's number for ballot [1, p0], at which competing leaders normally start.
   */
  get firstRivalRank(): Ballot {
    return LEADER_IDS.length + 1;
  }

  ownerOf(rank: Ballot): string {
    return this.leaderIds[(rank - 1) % LEADER_IDS.length]!;
  }

  /**
   * Returns the ballot as a (counter, owner) pair for traces, whatever kind the implementation
   * uses.
   */
  toPair(rank: Ballot): [number | string, string] {
    return [encodeTraceCounter(this.counterOf(rank)), this.ownerOf(rank)];
  }

  /** Returns the ballot as the implementation expects it on the wire. */
  toWireBallot(rank: Ballot): DriveBallot {
    return this.kind === 'pair'
      ? [this.counterOf(rank), this.ownerOf(rank)]
      : this.positionOf(rank) - LEADER_IDS.length;
  }

  /**
   * Converts a ballot from the wire format to the model's ballot number. Throws DriverError if it
   * is not a valid ballot of the kind that the adapter declared.
   */
  rankOf(token: DriveBallot): Ballot {
    const [counter, ownerIndex] = Array.isArray(token)
      ? [Number(token[0]), this.leaderIds.indexOf(token[1])]
      : [Number(token), -1];
    const isWellFormed =
      Array.isArray(token) === (this.kind === 'pair') &&
      Number.isSafeInteger(counter * LEADER_IDS.length * 2) &&
      counter >= 0;
    if (!isWellFormed || (this.kind === 'pair' && ownerIndex < 0)) {
      const expectedKind =
        this.kind === 'pair'
          ? `[counter, owner], where owner is one of ${this.leaderIds.join(', ')}`
          : 'an integer';
      throw new DriverError(
        'ADAPTER_INVALID_ANSWER',
        `The implementation sent the ballot ${JSON.stringify(token)}; expected ${expectedKind}`,
        {},
        `Declare the ballot format in ${this.terms?.place ?? '"ballots"'}, and convert ballots to that format.`,
      );
    }
    return this.rankAtPosition(
      this.kind === 'pair'
        ? counter * LEADER_IDS.length + ownerIndex + 1
        : counter + LEADER_IDS.length,
    );
  }

  /**
   * Converts the position of a (counter, owner) ballot in the order of all such ballots to the
   * model's ballot number. The two differ if this numbering skips ballots after each leader's first
   * ballot.
   */
  private rankAtPosition(position: number): Ballot {
    return position < this.secondRoundRank ? position : position - this.skippedBallotCount;
  }

  /** The inverse of `toPair`. */
  rankOfPair([counter, owner]: readonly [number | string, string]): Ballot {
    return this.rankAtPosition(
      Number(counter) * LEADER_IDS.length + this.leaderIds.indexOf(owner) + 1,
    );
  }

  /** Formats a ballot for reports as it appears on the wire. */
  format(rank: Ballot): string {
    const token = this.toWireBallot(rank);
    return Array.isArray(token) ? `[${token[0]},${token[1]}]` : String(token);
  }
}

/** Encodes a counter for traces: a string if it exceeds 31 bits, otherwise a number. */
const encodeTraceCounter = (counter: number): number | string =>
  counter < 2 ** 31 ? counter : String(counter);
