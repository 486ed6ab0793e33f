/**
 * Determines from a log file's first events whether the file starts at the beginning of the run or
 * in mid-run.
 */
import type { BallotToken, TraceEvent } from '../../trace/wire/wire.js';

/** The fields with which events of any profile show how far the replicated log has advanced. */
interface ProgressFields {
  readonly ballot?: BallotToken;
  readonly slot?: number | string;
  readonly upto?: number | string;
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
function slotOf(event: TraceEvent): number | undefined {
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

export class LogStart {
  firstSlot: number | undefined;
  firstBallot: BallotToken | undefined;
  /** The ballot of the first promise or vote. */
  firstAcceptorBallot: BallotToken | undefined;
  /**
   * The last slot that may have been in progress when the log file started. A pipelining leader
   * proposes ahead of its decisions, so the slots of the first vote and the first proposal are
   * considered as well as decided slots.
   */
  lastInProgressSlot: number | undefined;
  private hasVote = false;
  private hasProposal = false;

  constructor(private readonly compare: (a: BallotToken, b: BallotToken) => number) {}

  /**
   * True once a vote and a proposal have both been seen, after which further events cannot change
   * the estimated starting point.
   */
  get isEstimateFinal(): boolean {
    return this.hasVote && this.hasProposal;
  }

  recordEvent(event: TraceEvent): void {
    const { kind } = event;
    const { ballot } = event as ProgressFields;
    this.firstBallot ??= ballot;
    if (kind === 'promise' || kind === 'accepted') this.firstAcceptorBallot ??= ballot;

    const isFirstVote = kind === 'accepted' && !this.hasVote;
    const isFirstProposal = kind === 'accept' && !this.hasProposal;
    this.hasVote ||= isFirstVote;
    this.hasProposal ||= isFirstProposal;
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
