/** Resolves cumulative votes (`accepted` with `upto`) into the slots that each one newly covers. */
import type { Ballot } from '../../../../../model/words.js';

/** Consecutive slots, with both ends included. */
interface ProposedRange {
  first: number;
  last: number;
}

interface BallotProposals {
  /** The proposed slots in proposal order. Adjacent slots are merged into ranges. */
  readonly stretches: ProposedRange[];
  /** True while the ballot has proposed in slot order, so that the ranges ascend. */
  isAscending: boolean;
  /** The highest `upto` of each acceptor. */
  readonly voted: Map<string, number>;
  /**
   * For each acceptor, the slots at or below its highest `upto` that were proposed after that vote.
   */
  readonly late: Map<string, number[]>;
}

export class VotesUpTo {
  private readonly byBallot = new Map<Ballot, BallotProposals>();

  /** Records that the ballot proposed a value in this slot. */
  propose(ballot: Ballot, slot: number): void {
    let proposals = this.byBallot.get(ballot);
    if (proposals === undefined)
      this.byBallot.set(
        ballot,
        (proposals = { stretches: [], isAscending: true, voted: new Map(), late: new Map() }),
      );
    const last = proposals.stretches.at(-1);
    if (last !== undefined && slot >= last.first && slot <= last.last + 1)
      last.last = Math.max(last.last, slot);
    else {
      if (last !== undefined && slot < last.first) proposals.isAscending = false;
      proposals.stretches.push({ first: slot, last: slot });
    }
    for (const [acceptor, votedUpTo] of proposals.voted)
      if (slot <= votedUpTo)
        proposals.late.set(acceptor, [...(proposals.late.get(acceptor) ?? []), slot]);
  }

  /** Returns true if the ballot has proposed in this slot or a later one. */
  reaches(ballot: Ballot, slot: number): boolean {
    return this.byBallot.get(ballot)?.stretches.some(({ last }) => last >= slot) ?? false;
  }

  /**
   * Returns true if the ballot has proposed in slot order so far. The slots that a cumulative vote
   * covers then do not depend on its timing.
   */
  isAscending(ballot: Ballot): boolean {
    return this.byBallot.get(ballot)?.isAscending ?? true;
  }

  /** Yields the slots that an acceptor's cumulative vote newly covers. */
  *vote(acceptor: string, ballot: Ballot, upto: number): Generator<number> {
    const proposals = this.byBallot.get(ballot);
    if (proposals === undefined) return;
    const previousUpto = proposals.voted.get(acceptor) ?? -1;
    const lateSlots = proposals.late.get(acceptor) ?? [];
    proposals.voted.set(acceptor, Math.max(previousUpto, upto));
    proposals.late.set(
      acceptor,
      lateSlots.filter((slot) => slot > upto),
    );
    yield* lateSlots.filter((slot) => slot <= upto);
    for (
      let index = proposals.isAscending
        ? firstRangeEndingAfter(proposals.stretches, previousUpto)
        : 0;
      index < proposals.stretches.length;
      index++
    ) {
      const { first, last } = proposals.stretches[index]!;
      if (proposals.isAscending && first > upto) return;
      for (let slot = Math.max(first, previousUpto + 1); slot <= Math.min(last, upto); slot++)
        yield slot;
    }
  }

  /** Drops the ranges that end at or below `upto`, in which no further votes are checked. */
  forget(upto: number): void {
    for (const proposals of this.byBallot.values()) {
      const remainingRanges = proposals.stretches.filter(({ last }) => last > upto);
      proposals.stretches.splice(0, proposals.stretches.length, ...remainingRanges);
    }
  }
}

/** Returns the index of the first sorted range ending after `slot`, or `ranges.length`. */
function firstRangeEndingAfter(ranges: readonly ProposedRange[], slot: number): number {
  let [low, high] = [0, ranges.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (ranges[middle]!.last <= slot) low = middle + 1;
    else high = middle;
  }
  return low;
}
