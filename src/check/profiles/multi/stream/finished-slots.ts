/**
 * Avoids applying later prepares, promises and restarts to every slot that is already finished.
 * These events, which cover many slots, are summarized once. The summary shows for each slot
 * whether they can cause a violation there, and which rules they exercise.
 * streaming-checker.test.ts compares this with applying every event to every slot.
 */
import type { Ballot } from '../../../../../model/types.js';
import type { PrepareEvent, TraceEvent } from '../../../../trace/wire/wire.js';
import type { ReplayedPrepare } from '../../../rules/leader.js';
import { isNoBallot } from '../../../rules/symbol-table.js';
import type { StreamingSymbols } from '../slots/streaming-symbols.js';
import { ballotOfLocalNumber } from '../slots/slot-ballots.js';
import type { MultiSlotEvent } from '../slots/projection.js';
import type { SlotState } from '../slots/state-cache.js';

/** Records which leader opened each ballot. */
export class BallotOwners {
  private readonly firstPrepares = new Map<
    Ballot,
    { readonly leader: string; readonly from: number }
  >();
  /** The ballots that were opened for a single slot. */
  private readonly singleSlotBallots = new Set<Ballot>();

  recordSingleSlotPrepare(ballot: Ballot): void {
    this.singleSlotBallots.add(ballot);
  }

  ownershipOf(
    { at, leader = at, ballot: token }: PrepareEvent & ReplayedPrepare,
    ballot: Ballot,
    from: number,
  ): MultiSlotEvent['ownership'] {
    const namesOwner = Array.isArray(token);
    const firstPrepare = this.firstPrepares.get(ballot);
    if (firstPrepare === undefined) this.firstPrepares.set(ballot, { leader, from });
    if (this.singleSlotBallots.has(ballot) || (namesOwner && token[1] !== at)) return 'open';
    if (firstPrepare === undefined) return namesOwner ? 'owned' : 'new';
    return firstPrepare.leader === leader && firstPrepare.from <= from ? 'owned' : 'open';
  }
}

/** A Fenwick tree that counts the events whose slot range starts at or before a slot. */
class RangeStartCounts {
  private readonly sums: Int32Array;

  constructor(private readonly startSlots: readonly number[]) {
    this.sums = new Int32Array(startSlots.length + 1);
  }

  add(from: number): void {
    for (let index = this.countStartsUpTo(from); index < this.sums.length; index += index & -index)
      this.sums[index]! += 1;
  }

  countUpTo(slot: number): number {
    let sum = 0;
    for (let index = this.countStartsUpTo(slot); index > 0; index -= index & -index)
      sum += this.sums[index]!;
    return sum;
  }

  /** Returns the number of range starts at or before `slot`. */
  private countStartsUpTo(slot: number): number {
    let [low, high] = [0, this.startSlots.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.startSlots[middle]! <= slot) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** A summary of one acceptor's multi-slot events. */
interface AcceptorSummary {
  /**
   * Counts the acceptor's promises that cover slots which it has already trimmed (`floor` is above
   * `from`).
   */
  readonly promises: RangeStartCounts;
  /**
   * How many restart and state events reported a promised ballot, and the lowest ballot that they
   * reported.
   */
  promiseReportCount: number;
  lowestBallot: Ballot;
}

export type CoverageCounts = readonly (readonly [rule: string, times: number])[];

/**
 * Summarizes the most recent events that cover many slots, so that finished slots need not process
 * them one by one. Events are added in reverse order, starting with the latest.
 */
export class LaterEventSummary {
  private readonly preparesByBallotOwner: RangeStartCounts;
  private readonly acceptorSummaries: ReadonlyMap<string, AcceptorSummary>;
  private readonly openedBallots = new Set<Ballot>();
  private lowestBallot: Ballot = Infinity;
  /**
   * The summary is valid only for slots below this one. Higher slots must process the summarized
   * events one by one.
   */
  private firstUnskippableSlot = Infinity;

  /**
   * `events` lists all events that may be added to the summary. `isFinalCatchUp` is true if a slot
   * that skips these events will never receive them later. Crashes and restarts can be skipped only
   * in that case, because their effect depends on which event kinds were logged completely at the
   * time.
   */
  constructor(
    private readonly symbols: StreamingSymbols,
    private readonly areVotesComplete: boolean,
    private readonly isFinalCatchUp: boolean,
    events: readonly MultiSlotEvent[],
  ) {
    const startSlots = [...new Set(events.map(({ from }) => from))].sort((a, b) => a - b);
    this.preparesByBallotOwner = new RangeStartCounts(startSlots);
    this.acceptorSummaries = new Map(
      symbols.acceptors.map((id): [string, AcceptorSummary] => [
        id,
        {
          promises: new RangeStartCounts(startSlots),
          promiseReportCount: 0,
          lowestBallot: Infinity,
        },
      ]),
    );
  }

  add({ event, from, floor, ownership }: MultiSlotEvent): void {
    const ballots = this.symbols.ballotsOf(event);
    for (const ballot of ballots) this.lowestBallot = Math.min(this.lowestBallot, ballot);
    switch (event.kind) {
      case 'crash':
        if (!this.isFinalCatchUp) this.firstUnskippableSlot = 0;
        return;
      case 'prepare':
        this.openedBallots.add(ballots[0]!);
        if (ownership === 'owned') this.preparesByBallotOwner.add(from);
        if (ownership === 'open')
          this.firstUnskippableSlot = Math.min(this.firstUnskippableSlot, from);
        return;
      case 'promise':
        this.firstUnskippableSlot = Math.min(this.firstUnskippableSlot, Math.max(from, floor));
        if (from < floor) this.acceptorSummaries.get(event.at)!.promises.add(from);
        return;
      case 'restart':
      case 'state':
        if (!this.isFinalCatchUp) this.firstUnskippableSlot = 0;
        this.addRecoveredState(event, ballots);
        return;
      default:
        this.firstUnskippableSlot = 0;
    }
  }

  private addRecoveredState(
    event: TraceEvent & { readonly kind: 'restart' | 'state' },
    ballots: readonly Ballot[],
  ): void {
    const summary = this.acceptorSummaries.get(event.at);
    if (summary === undefined) return;
    const losesState = event.kind === 'restart' && this.symbols.header.durable === 'none';
    if (event.votes !== undefined || losesState) this.firstUnskippableSlot = 0;
    if (event.promised === undefined) return;
    summary.promiseReportCount += 1;
    summary.lowestBallot = Math.min(
      summary.lowestBallot,
      isNoBallot(event.promised) ? 0 : ballots[0]!,
    );
  }

  /**
   * Returns how often the summarized events exercise each rule in a slot that they cover but do not
   * mention explicitly. Returns null if they may cause a violation in that slot.
   */
  ruleCoverageInSlot(
    slot: number,
    { canonical: { state, assumedLowestBallot }, slotBallots: { active } }: SlotState,
  ): CoverageCounts | null {
    if (
      slot >= this.firstUnskippableSlot ||
      active.some((ballot) => this.openedBallots.has(ballot)) ||
      this.lowestBallot < ballotOfLocalNumber(active, assumedLowestBallot)
    )
      return null;
    let [coversSlotsCount, restartCount] = [0, 0];
    for (const [
      acceptor,
      {
        history: { promises, votes },
      },
    ] of state.acceptors.entries()) {
      const summary = this.acceptorSummaries.get(this.symbols.acceptors[acceptor]!)!;
      const hasVoted = votes.length > 0;
      if (hasVoted && this.areVotesComplete) coversSlotsCount += summary.promises.countUpTo(slot);
      if (summary.promiseReportCount === 0) continue;
      const requiredBallot =
        state.justifications.length > 0
          ? active.at(-1)!
          : ballotOfLocalNumber(active, promises.at(-1)?.ballot ?? 0);
      if (summary.lowestBallot < requiredBallot) return null;
      if (hasVoted || promises.length > 0) restartCount += summary.promiseReportCount;
    }
    if (coversSlotsCount > 0 && state.chosen.length === 0) return null;
    return [
      ['ballot-owned', this.preparesByBallotOwner.countUpTo(slot)],
      ['promise-covers-slots', coversSlotsCount],
      ['restart-remembers', restartCount],
    ];
  }
}
