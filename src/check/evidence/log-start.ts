/**
 * Determines from a log file's first events whether the file starts at the beginning of the run or
 * in mid-run.
 */
import type { BallotToken, TraceEvent } from '../../trace/wire/wire.js';
import type { OpeningRules } from './opening.js';
import { Opening } from './opening.js';

/** The fields with which events of any profile show how far the replicated log has advanced. */
interface ProgressFields {
  readonly ballot?: BallotToken;
  readonly slot?: number | string;
  readonly upto?: number | string;
  readonly from?: number | string;
  readonly floor?: number | string;
  readonly votes?: readonly { readonly slot?: number | string }[];
  /** In the whole-log profile, a promise's `[ballot, length]`. */
  readonly last?: unknown;
  /**
   * In the whole-log profile, the replicated log that a restarted node recovered, as one `[ballot,
   * length]` pair per ballot.
   */
  readonly log?: readonly (readonly [BallotToken, number | string])[];
}

/** Returns the highest slot or log length that the event names. */
export function slotOf(event: TraceEvent): number | undefined {
  const { slot, upto, votes = [], last, log } = event as ProgressFields;
  if (slot !== undefined || upto !== undefined) return Number(slot ?? upto);
  if (Array.isArray(last)) return Number(last[1]);
  if (log !== undefined) return Number(log.at(-1)?.[1] ?? 0);
  return votes.reduce<number | undefined>(
    (highestSlot, vote) =>
      vote.slot === undefined ? highestSlot : Math.max(highestSlot ?? 0, Number(vote.slot)),
    undefined,
  );
}

/** Returns the highest slot that a prepare or promise leaves out because it is decided. */
function highestDecidedSlotOf(event: TraceEvent): number | undefined {
  if (event.kind !== 'prepare' && event.kind !== 'promise') return undefined;
  const { from = 0, floor = 0 } = event as ProgressFields;
  const slot = Math.max(Number(from), Number(floor)) - 1;
  return slot > 0 ? slot : undefined;
}

export class LogStart {
  readonly opening: Opening;
  firstSlot: number | undefined;
  firstBallot: BallotToken | undefined;
  /** The ballot of the first prepare or proposal. */
  firstLedBallot: BallotToken | undefined;
  /** The ballot of the first promise or vote. */
  firstAcceptorBallot: BallotToken | undefined;
  /**
   * The last slot that may have been in progress when the log file started. A pipelining leader
   * proposes ahead of its decisions, so the slots of the first vote and the first proposal are
   * considered as well as decided slots.
   */
  lastInProgressSlot: number | undefined;
  /** The higher of the slots of the first vote and the first proposal, in any ballot. */
  firstActiveSlot = 0;
  private hasVote = false;
  private hasProposal = false;

  constructor(
    private readonly compare: (a: BallotToken, b: BallotToken) => number,
    openingRules: OpeningRules,
  ) {
    this.opening = new Opening(compare, openingRules);
  }

  recordEvent(event: TraceEvent): void {
    if (!this.opening.isOver)
      this.opening.recordEvent(event, slotOf(event) ?? highestDecidedSlotOf(event));
    // After the first vote and the first proposal, no event changes the starting point.
    if (!this.hasVote || !this.hasProposal) this.updateStartingPoint(event);
  }

  private updateStartingPoint(event: TraceEvent): void {
    const { kind } = event;
    const { ballot } = event as ProgressFields;
    // A refused ballot is an old one, and says nothing about the node's own progress.
    if (kind !== 'nack') this.firstBallot ??= ballot;
    if (kind === 'prepare' || kind === 'accept') this.firstLedBallot ??= ballot;
    if (kind === 'promise' || kind === 'accepted') this.firstAcceptorBallot ??= ballot;

    const isFirstVote = kind === 'accepted' && !this.hasVote;
    const isFirstProposal = kind === 'accept' && !this.hasProposal;
    this.hasVote ||= isFirstVote;
    this.hasProposal ||= isFirstProposal;
    if (isFirstVote || isFirstProposal)
      this.firstActiveSlot = Math.max(this.firstActiveSlot, slotOf(event) ?? 0);
    const wasInProgress =
      (isFirstVote || isFirstProposal) && this.compare(ballot!, this.firstBallot!) <= 0;
    if (this.firstSlot !== undefined && !wasInProgress) return;

    const slot = slotOf(event);
    if (slot === undefined) return;
    this.firstSlot ??= slot;
    // A proposal opens its slot, so only earlier slots can have been in progress when the log file
    // started.
    const lastSlotInProgress = isFirstProposal ? slot - 1 : slot;
    this.lastInProgressSlot = Math.max(
      this.lastInProgressSlot ?? this.firstSlot,
      lastSlotInProgress,
    );
  }
}
