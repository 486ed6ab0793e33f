/**
 * Bit-mask helpers for generating models that pack many flags into one integer. They are exact up
 * to 53 bits.
 */
import { range } from '../../../../model/util/lists.js';
import type { Workload } from './workloads.js';

/** Returns the mask with these distinct bit positions set. */
export const maskOfBits = (positions: readonly number[]): number =>
  positions.reduce((sum, position) => sum + 2 ** position, 0);

/**
 * The bit layout of a cluster's state. Each acceptor has a bit field (its "column") with two bits
 * per ballot: one for a promise and one for a vote.
 */
export class ColumnLayout {
  readonly bitsPerAcceptor: number;
  readonly acceptors: readonly number[];
  readonly ballots: readonly number[];
  readonly values: readonly number[];
  readonly majoritySize: number;
  /**
   * Whether symmetry reduction is on: the acceptors' bit fields are kept sorted, and values are
   * numbered in order of first use.
   */
  readonly hasFullSymmetry: boolean;

  /** Acceptors and ballots count from 0. Values count from 1, and 0 means none. */
  constructor({ acceptors, ballots, values, symmetry }: Workload) {
    this.hasFullSymmetry = symmetry === 'full';
    this.bitsPerAcceptor = 2 * ballots;
    this.acceptors = range(0, acceptors - 1);
    this.ballots = range(0, ballots - 1);
    this.values = range(1, values);
    this.majoritySize = Math.floor(acceptors / 2) + 1;
  }

  start = (acceptor: number): number => acceptor * this.bitsPerAcceptor;
  promiseBitPosition = (acceptor: number, ballot: number): number =>
    this.start(acceptor) + 2 * ballot;
  vote = (acceptor: number, ballot: number): number =>
    this.promiseBitPosition(acceptor, ballot) + 1;
  /** Returns the mask of the acceptor's bit field from this bit position upwards. */
  maskFromPosition = (acceptor: number, position: number): number =>
    maskOfBits(range(position, this.start(acceptor + 1) - 1));

  /**
   * Returns the mask and expected bits for "the acceptor promised `ballot` and reports no vote in
   * `lowestBallot` or above".
   */
  reportsNoneFrom = (
    acceptor: number,
    ballot: number,
    lowestBallot: number,
  ): readonly [mask: number, bits: number] => {
    const promise = maskOfBits([this.promiseBitPosition(acceptor, ballot)]);
    return [
      promise +
        maskOfBits(
          range(lowestBallot, ballot - 1).map((votedBallot) => this.vote(acceptor, votedBallot)),
        ),
      promise,
    ];
  };

  /**
   * Returns the mask and expected bits for "the acceptor promised `ballot` and reports its vote in
   * `votedBallot`".
   */
  reportedVotePattern = (
    acceptor: number,
    ballot: number,
    votedBallot: number,
  ): readonly [mask: number, bits: number] => {
    const [mask, promise] = this.reportsNoneFrom(acceptor, ballot, votedBallot + 1);
    const vote = maskOfBits([this.vote(acceptor, votedBallot)]);
    return [mask + vote, promise + vote];
  };
}
