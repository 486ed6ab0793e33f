/** Applies `survivesTrim` to the votes that one acceptor casts and reports. */

import {
  type DroppedVote,
  type LateVote,
  survivesTrim,
} from '../../../../../model/trimming/guard.js';

/** The slots in which a promise must report the acceptor's votes, and those that it names. */
export interface Coverage {
  readonly first: number;
  readonly last: number;
  readonly named: ReadonlySet<number>;
}

export class TrimmedPrefix {
  /** The last slot that the node has trimmed or decided, and so may have trimmed. */
  private settledSlot = -1;
  /** Only votes in settled slots can follow a trim, so the others need no memory. */
  private readonly lateVotes = new Map<number, LateVote>();
  /** These stay in `lateVotes`, because later passes assume no trim and must find the same holes. */
  private readonly droppedLateVotes = new WeakSet<LateVote>();
  /** The late cumulative votes that no later one covers, latest first. */
  private cumulativeVotes: (LateVote & { readonly upto: number })[] = [];
  private latestVote: LateVote = { time: 0, settledSlot: -1 };
  /** The latest vote that may be missing from the trace, in any slot that was settled by then. */
  private unseenVote = this.latestVote;
  /** The highest vote that the node is assumed to have trimmed. */
  assumed: DroppedVote = { slot: -1, time: 0 };

  constructor(private readonly logsAllVotes: boolean) {}

  settle(slot: number): void {
    if (slot > this.settledSlot) this.settledSlot = slot;
  }

  vote(slot: number, isCumulative: boolean): void {
    const { settledSlot, latestVote, assumed } = this;
    // A slow acceptor votes in every slot just after deciding it, which alone affects no trim.
    if (slot > Math.max(settledSlot - 1, latestVote.settledSlot, assumed.slot)) return;
    this.latestVote = { time: latestVote.time + 1, settledSlot };
    if (isCumulative)
      this.cumulativeVotes = [
        { ...this.latestVote, upto: slot },
        ...this.cumulativeVotes.filter(({ upto }) => upto > slot),
      ];
    else this.lateVotes.set(slot, this.latestVote);
    if (!this.logsAllVotes) this.missVotes();
  }

  missVotes(): void {
    this.latestVote = { time: this.latestVote.time + 1, settledSlot: this.settledSlot };
    this.unseenVote = this.latestVote;
  }

  trim(first: number, last: number): void {
    for (const slot of this.lateSlotsBetween(first, last)) this.lateVotes.delete(slot);
  }

  /** Notes the votes that a promise omits within the assumed trim. */
  drop({ first, last, named }: Coverage): void {
    for (const slot of this.lateSlotsBetween(first, Math.min(last, this.assumed.slot)))
      if (!named.has(slot)) this.droppedLateVotes.add(this.lateVotes.get(slot)!);
  }

  assume(slot: number): void {
    this.assumed = this.voteIn(slot);
    this.settle(slot);
  }

  /** Returns true if the assumed trim would have removed the vote in this slot. */
  excludes(slot: number): boolean {
    const vote = this.keptVoteIn(slot);
    if (vote !== undefined && this.droppedLateVotes.has(vote)) return true;
    return slot <= this.assumed.slot && !survivesTrim(vote, this.assumed);
  }

  /** Returns the last slot up to which trims explain all the votes that a promise omits. */
  lastTrimmableSlot(reportedSlots: readonly number[], { first, last, named }: Coverage): number {
    const slots = [...reportedSlots].sort((a, b) => a - b);
    // If the oldest of the earlier votes survives a trim, all of them do.
    let oldest: LateVote | undefined;
    for (const [index, slot] of slots.entries()) {
      const vote = this.keptVoteIn(slot);
      if (vote === undefined) return slot;
      if (oldest === undefined || vote.time < oldest.time) oldest = vote;
      const next = slots[index + 1] ?? Infinity;
      const end = Math.min(next - 1, oldest.settledSlot, last);
      const start = Math.max(first, slot + 1);
      // A cumulative vote that reaches any of the omitted slots reaches the first.
      for (const omitted of start > end ? [] : [start, ...this.lateSlotsBetween(start + 1, end)])
        if (!named.has(omitted) && !survivesTrim(oldest, this.voteIn(omitted))) return omitted - 1;
      if (oldest.settledSlot < next) return oldest.settledSlot;
    }
    return Infinity;
  }

  private keptVoteIn(slot: number): LateVote | undefined {
    const { unseenVote } = this;
    const vote = this.loggedVoteIn(slot);
    return slot <= unseenVote.settledSlot && unseenVote.time > (vote?.time ?? 0)
      ? unseenVote
      : vote;
  }

  private loggedVoteIn(slot: number): LateVote | undefined {
    const single = this.lateVotes.get(slot);
    const cumulative = this.cumulativeVotes.find(({ upto }) => upto >= slot);
    return (cumulative?.time ?? 0) > (single?.time ?? 0) ? cumulative : single;
  }

  private voteIn(slot: number): DroppedVote {
    return { slot, time: this.loggedVoteIn(slot)?.time ?? 0 };
  }

  /** Either the range or the number of late votes can be huge, so this goes through the smaller. */
  private lateSlotsBetween(first: number, last: number): number[] {
    const { lateVotes } = this;
    const length = last - first + 1;
    const slots =
      length < lateVotes.size
        ? Array.from({ length }, (_, index) => first + index)
        : [...lateVotes.keys()].sort((a, b) => a - b);
    return slots.filter((slot) => slot >= first && slot <= last && lateVotes.has(slot));
  }
}
