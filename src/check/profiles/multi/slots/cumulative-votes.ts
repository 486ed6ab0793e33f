/**
 * Works out which slots a cumulative vote newly covers. A cumulative vote is an `accepted` event
 * that votes for all of a ballot's proposals up to slot `upto`.
 */

import type { Ballot } from '../../../../../model/types.js';
import { findFirstIndex } from '../../../../../model/util/lists.js';

/** Consecutive slots, with both ends included. */
interface ProposedRange {
  firstSlot: number;
  lastSlot: number;
}

interface BallotProposals {
  /** The proposed slots in proposal order. Adjacent slots are merged into ranges. */
  readonly ranges: ProposedRange[];
  /** True while the ballot has proposed in slot order, so that the ranges ascend. */
  isAscending: boolean;
  /** For each acceptor, the highest slot that its cumulative votes in this ballot reach. */
  readonly votedUpTo: Map<string, number>;
  /**
   * For each acceptor, the slots that the leader proposed only after the acceptor had sent a
   * cumulative vote reaching past them. That vote does not cover these slots.
   */
  readonly slotsProposedAfterVote: Map<string, number[]>;
}

export class CumulativeVotes {
  private readonly proposalsByBallot = new Map<Ballot, BallotProposals>();

  /** Records that the ballot proposed a value in this slot. */
  propose(ballot: Ballot, slot: number): void {
    let proposals = this.proposalsByBallot.get(ballot);
    if (proposals === undefined)
      this.proposalsByBallot.set(
        ballot,
        (proposals = {
          ranges: [],
          isAscending: true,
          votedUpTo: new Map(),
          slotsProposedAfterVote: new Map(),
        }),
      );
    const lastRange = proposals.ranges.at(-1);
    if (lastRange !== undefined && slot >= lastRange.firstSlot && slot <= lastRange.lastSlot + 1)
      lastRange.lastSlot = Math.max(lastRange.lastSlot, slot);
    else {
      if (lastRange !== undefined && slot < lastRange.firstSlot) proposals.isAscending = false;
      proposals.ranges.push({ firstSlot: slot, lastSlot: slot });
    }
    for (const [acceptor, votedUpTo] of proposals.votedUpTo)
      if (slot <= votedUpTo)
        proposals.slotsProposedAfterVote.set(acceptor, [
          ...(proposals.slotsProposedAfterVote.get(acceptor) ?? []),
          slot,
        ]);
  }

  /** Returns true if the ballot has proposed in this slot or a later one. */
  hasProposalAtOrAbove(ballot: Ballot, slot: number): boolean {
    return (
      this.proposalsByBallot.get(ballot)?.ranges.some(({ lastSlot }) => lastSlot >= slot) ?? false
    );
  }

  /**
   * Returns true if the ballot has proposed in slot order so far. The slots that a cumulative vote
   * covers then do not depend on its timing.
   */
  isAscending(ballot: Ballot): boolean {
    return this.proposalsByBallot.get(ballot)?.isAscending ?? true;
  }

  /** Yields the slots that an acceptor's cumulative vote newly covers. */
  *vote(acceptor: string, ballot: Ballot, upto: number): Generator<number> {
    const proposals = this.proposalsByBallot.get(ballot);
    if (proposals === undefined) return;
    const previousUpto = proposals.votedUpTo.get(acceptor) ?? -1;
    const lateSlots = proposals.slotsProposedAfterVote.get(acceptor) ?? [];
    proposals.votedUpTo.set(acceptor, Math.max(previousUpto, upto));
    proposals.slotsProposedAfterVote.set(
      acceptor,
      lateSlots.filter((slot) => slot > upto),
    );
    yield* lateSlots.filter((slot) => slot <= upto);
    for (
      let index = proposals.isAscending ? firstRangeEndingAfter(proposals.ranges, previousUpto) : 0;
      index < proposals.ranges.length;
      index++
    ) {
      const { firstSlot, lastSlot } = proposals.ranges[index]!;
      if (proposals.isAscending && firstSlot > upto) return;
      for (
        let slot = Math.max(firstSlot, previousUpto + 1);
        slot <= Math.min(lastSlot, upto);
        slot++
      )
        yield slot;
    }
  }

  /**
   * Drops the ranges of proposed slots that end at or below `upto`. Later cumulative votes cover
   * those slots only if they are proposed again.
   */
  dropSlotsUpTo(upto: number): void {
    for (const proposals of this.proposalsByBallot.values()) {
      const remainingRanges = proposals.ranges.filter(({ lastSlot }) => lastSlot > upto);
      proposals.ranges.splice(0, proposals.ranges.length, ...remainingRanges);
    }
  }
}

/** Returns the index of the first sorted range ending after `slot`, or `ranges.length`. */
function firstRangeEndingAfter(ranges: readonly ProposedRange[], slot: number): number {
  return findFirstIndex(ranges, (range) => range.lastSlot > slot);
}
