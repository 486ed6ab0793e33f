/**
 * Follows the opening of a trace, which is its first events, to tell whether the run had a history
 * before them. A first line about slot 1 does not settle this: a restarted node replays its
 * replicated log, a delayed message arrives, or a new leader proposes old slots again.
 */
import type { BallotToken, PromiseEvent, TraceEvent } from '../../trace/wire/wire.js';

/** Implementations number their slots and ballots from 0 or from 1. */
export const HIGHEST_INITIAL_NUMBER = 1;

/** The opening ends after this many events about slots. Message loss explains later jumps. */
const MAX_OPENING_EVENTS = 16;

/** How the opening of one node's events, or of a totally ordered trace, is read. */
export interface OpeningRules {
  /** The kinds of event with which a slot can first appear if no event is missing. */
  readonly slotOpeningKinds: readonly string[];
  /** The number of acceptors that must show the start of the run. */
  readonly witnessCount: number;
  readonly isInitialBallot: (ballot: BallotToken) => boolean;
}

export class Opening {
  /** True if a slot after the first appears before the events that lead up to it. */
  skipsAhead = false;
  /**
   * True if a ballot above the initial one proposes in a later slot before any promise or decision,
   * as a new leader does with the votes that its quorum reported.
   */
  resumesSeveralSlots = false;
  /** The highest slot that the opening names. */
  highestSlot = 0;
  /** The acceptors whose first reply is a promise that reports no vote in any slot. */
  readonly acceptorsWithoutVotes = new Set<string>();
  private readonly repliers = new Set<string>();
  /** The acceptors that show, by a first promise or a restart, that the first slot has no vote. */
  private readonly freshAcceptors = new Set<string>();
  /** The acceptors whose first reply is a vote in the initial ballot, which needs no phase 1. */
  private readonly initialVoters = new Set<string>();
  /** In a whole-log trace, the ballot in which each leader has shown the length of its log. */
  private readonly ledBallots = new Map<string, BallotToken>();
  private hasInitialPrepare = false;
  private hasPromiseOrDecision = false;
  private slotEventCount = 0;

  constructor(
    private readonly compare: (a: BallotToken, b: BallotToken) => number,
    private readonly rules: OpeningRules,
  ) {}

  /** True if enough acceptors show that they had never voted, so nothing was chosen earlier. */
  get showsRunStart(): boolean {
    return !this.skipsAhead && this.freshAcceptors.size >= this.rules.witnessCount;
  }

  get isOver(): boolean {
    // One vote in the initial ballot may answer a delayed message.
    const hasInitialQuorum = this.initialVoters.size >= Math.max(2, this.rules.witnessCount);
    return (
      this.slotEventCount >= MAX_OPENING_EVENTS ||
      this.showsRunStart ||
      ((hasInitialQuorum || this.hasInitialPrepare) && !this.skipsAhead)
    );
  }

  /** `slot` is the highest slot that the event names. */
  recordEvent(event: TraceEvent, slot: number | undefined): void {
    if ((event.kind === 'promise' || event.kind === 'accepted') && !this.repliers.has(event.at)) {
      this.repliers.add(event.at);
      if (event.kind === 'promise') this.recordFirstPromise(event);
      else if (this.rules.isInitialBallot(event.ballot)) this.initialVoters.add(event.at);
    }
    // Only a whole-log restart lists all that the node has. In Multi-Paxos it omits trimmed slots.
    if (event.kind === 'restart' && event.log !== undefined && slot === 0)
      this.freshAcceptors.add(event.at);
    if (event.kind === 'prepare' && this.slotEventCount === 0)
      this.hasInitialPrepare ||= this.rules.isInitialBallot(event.ballot);
    this.hasPromiseOrDecision ||= ['promise', 'chosen', 'decided'].includes(event.kind);
    if (slot === undefined) return;
    if (event.kind === 'accept' && slot > HIGHEST_INITIAL_NUMBER && !this.hasPromiseOrDecision)
      this.resumesSeveralSlots ||= !this.rules.isInitialBallot(event.ballot);
    this.slotEventCount += 1;
    const opensSlot = this.rules.slotOpeningKinds.includes(event.kind);
    const highestExpectedSlot = opensSlot ? this.highestSlot + 1 : this.highestSlot;
    if (slot > Math.max(HIGHEST_INITIAL_NUMBER, highestExpectedSlot) && !this.isBatch(event))
      this.skipsAhead = true;
    this.highestSlot = Math.max(this.highestSlot, slot);
    // The leader of the initial ballot has no other log to adopt than the one in its own promise.
    const showsLeaderLength =
      event.kind === 'promise'
        ? event.last !== undefined && this.rules.isInitialBallot(event.ballot)
        : event.kind === 'accept' && event.upto !== undefined;
    if (showsLeaderLength && 'ballot' in event) this.ledBallots.set(event.at, event.ballot);
  }

  /** Returns true if a whole-log leader appends to a log of known length, by any number of entries. */
  private isBatch(event: TraceEvent): boolean {
    const ledBallot = this.ledBallots.get(event.at);
    return (
      event.kind === 'accept' &&
      ledBallot !== undefined &&
      this.compare(ledBallot, event.ballot) === 0
    );
  }

  private recordFirstPromise({ at, ballot, votes, last, slot, from, floor }: PromiseEvent): void {
    if ([slot, from, floor].some((bound = 0) => Number(bound) > HIGHEST_INITIAL_NUMBER)) return;
    const report = last === undefined ? votes?.length : Number(last[1]);
    if (report === 0 || (report === undefined && this.rules.isInitialBallot(ballot)))
      this.freshAcceptors.add(at);
    if (votes?.length === 0 && slot === undefined) this.acceptorsWithoutVotes.add(at);
  }
}
