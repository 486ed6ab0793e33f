/** The first events of one node, or of a totally ordered trace. */

import type { BallotToken, PromiseEvent, RestartEvent, TraceEvent } from '../../trace/wire/wire.js';
import { type OpeningRules, HIGHEST_INITIAL_NUMBER, Opening } from './opening.js';

/** The fields with which events of any profile show how far the replicated log has advanced. */
export interface ProgressFields {
  readonly ballot?: BallotToken;
  readonly slot?: number | string;
  readonly upto?: number | string;
  readonly from?: number | string;
  readonly floor?: number | string;
  readonly votes?: readonly { readonly slot?: number | string; readonly ballot?: BallotToken }[];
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
  if (slot !== undefined) return Number(slot);
  // A promise's `upto` ends a page of its report, and shows no progress.
  if (upto !== undefined && event.kind !== 'promise') return Number(upto);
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

const KINDS_AFTER_DECISION = new Set(['chosen', 'decided', 'applied', 'snapshot', 'trim']);

/** Bounds the memory for a trace that never completes a round. */
const MAX_FIRST_ELECTIONS = 100;

interface BallotRules {
  readonly compareBallots: (a: BallotToken, b: BallotToken) => number;
  readonly isInitialBallot: (ballot: BallotToken) => boolean;
}

export class LogStart {
  readonly opening: Opening;
  firstSlot: number | undefined;
  firstProposedSlot: number | undefined;
  firstBallot: BallotToken | undefined;
  /** The kind of the first event that names a ballot. */
  firstKind: string | undefined;
  /** The ballot of the first prepare or proposal. */
  firstLedBallot: BallotToken | undefined;
  /** True if a ballot that was reached from the start has a proposal before any prepare. */
  beginsAsLeader = false;
  /** The ballot of the first promise or vote. */
  firstAcceptorBallot: BallotToken | undefined;
  /** The last slot in progress, as far as the first slot, vote and proposal show it. */
  lastInProgressSlot: number | undefined;
  /** True if the first reply, or a restart before it, shows that the first slot had no vote. */
  isFresh = false;
  /** True if the first reply is a promise that reports no vote in any slot. */
  hadNeverVoted = false;
  /** The kind of the first event, if it belongs to phase 1 of the run's first ballot. */
  initialKind: string | undefined;
  highestOpeningBallot: BallotToken | undefined;
  /** The nodes that start up, with at most an initial entry, before any event names a ballot. */
  readonly newNodes = new Set<string>();
  /** True if the node begins outside the initial configuration, and then receives its entries. */
  joinsLater = false;
  /** For each ballot that was promised before any prepare, the node that did so, or null for several. */
  private readonly earlyPromisers = new Map<string, string | null>();
  private readonly preparedBallots = new Set<string>();
  private isOutsider = false;
  private knowsDecision = false;
  private hasVote = false;
  private hasProposal = false;

  constructor(
    private readonly ballots: BallotRules,
    openingRules: OpeningRules,
  ) {
    this.opening = new Opening(openingRules);
  }

  /** False for events that name no slot and no ballot, such as a client's. */
  get hasStartingPoint(): boolean {
    return this.firstSlot !== undefined || this.firstBallot !== undefined;
  }

  /** True if a promise before the first decision answers a prepare that is not among these events. */
  get lacksPrepare(): boolean {
    return this.earlyPromisers.size > 0;
  }

  recordEvent(event: TraceEvent): void {
    if (!this.opening.isOver) {
      const slot = slotOf(event) ?? highestDecidedSlotOf(event);
      const { ballot } = event as ProgressFields;
      const highest = this.highestOpeningBallot;
      if (ballot !== undefined && this.ballots.compareBallots(ballot, highest ?? ballot) >= 0)
        this.highestOpeningBallot = ballot;
      if (this.opening.lastSlotOfFirstRound < 0) this.recordPhase1(event);
      // An empty whole log has no slot.
      if (slot !== undefined && (slot > 0 || 'slot' in event))
        this.opening.recordEvent(event, slot);
    }
    // After the first vote and the first proposal, no event changes the starting point.
    if (this.hasVote && this.hasProposal) return;
    if (this.firstAcceptorBallot === undefined) this.recordFirstElection(event);
    if (this.firstSlot === undefined) this.recordJoining(event);
    this.updateStartingPoint(event);
  }

  private recordPhase1(event: TraceEvent): void {
    if (event.kind !== 'prepare' && event.kind !== 'promise') return;
    const { preparedBallots, earlyPromisers } = this;
    const ballot = String(event.ballot);
    if (
      preparedBallots.has(ballot) ||
      preparedBallots.size + earlyPromisers.size > MAX_FIRST_ELECTIONS
    )
      return;
    if (event.kind === 'promise') {
      // A whole-log promise never opens a ballot.
      const mayBeOwn = !earlyPromisers.has(ballot) && !('last' in event);
      earlyPromisers.set(ballot, mayBeOwn ? event.at : null);
      return;
    }
    preparedBallots.add(ballot);
    if (earlyPromisers.get(ballot) !== event.at) return;
    // The leader's own promise was the beginning of its election.
    earlyPromisers.delete(ballot);
    if (this.firstKind !== 'promise' || String(this.firstBallot) !== ballot) return;
    this.firstKind = 'prepare';
    this.initialKind &&= 'prepare';
  }

  private recordJoining(event: TraceEvent): void {
    if (event.kind === 'configure')
      this.isOutsider = Number(event.from) === 0 && event.members?.includes(event.at) === false;
    const isReceipt =
      event.kind === 'accepted' || (event.kind === 'snapshot' && event.installed === true);
    this.joinsLater = this.isOutsider && (isReceipt || slotOf(event) === undefined);
  }

  private recordFirstElection(event: TraceEvent): void {
    this.knowsDecision ||= KINDS_AFTER_DECISION.has(event.kind);
    if (event.kind === 'promise') this.recordFirstPromise(event);
    else if (event.kind === 'restart') this.recordFirstRestart(event);
    const isPhase1 = event.kind === 'prepare' || event.kind === 'promise';
    if (isPhase1 && (this.firstSlot ?? 0) === 0 && this.ballots.isInitialBallot(event.ballot))
      this.initialKind ??= event.kind;
  }

  private recordFirstRestart(event: RestartEvent): void {
    const length = slotOf(event) ?? 0;
    const hasState = 'promised' in event || 'votes' in event || length > HIGHEST_INITIAL_NUMBER;
    const isNew = !hasState && this.firstBallot === undefined;
    if (isNew) this.newNodes.add(event.at);
    // Only a whole-log restart lists all that the node has. In Multi-Paxos it omits trimmed slots.
    this.isFresh ||= 'log' in event && (length === 0 || isNew);
  }

  private recordFirstPromise(event: PromiseEvent): void {
    const { ballot, votes, last, slot, from, floor } = event;
    if ([slot, from, floor].some((bound = 0) => Number(bound) > HIGHEST_INITIAL_NUMBER)) return;
    // A node that knows a decision may have trimmed its votes silently.
    if (this.knowsDecision && votes !== undefined && this.firstSlot !== undefined) return;
    const report = last === undefined ? votes?.length : Number(last[1]);
    this.isFresh ||= report === 0 || (report === undefined && this.ballots.isInitialBallot(ballot));
    this.hadNeverVoted = votes?.length === 0 && slot === undefined && !('upto' in event);
  }

  private updateStartingPoint(event: TraceEvent): void {
    const { kind } = event;
    const { ballot } = event as ProgressFields;
    if (ballot !== undefined) this.firstKind ??= kind;
    // A refused ballot is an old one, and says nothing about the node's own progress.
    if (kind !== 'nack') this.firstBallot ??= ballot;
    if (kind === 'accept' && this.firstLedBallot === undefined)
      this.beginsAsLeader = this.ballots.compareBallots(ballot!, this.firstBallot!) <= 0;
    if (kind === 'prepare' || kind === 'accept') this.firstLedBallot ??= ballot;
    if (kind === 'promise' || kind === 'accepted') this.firstAcceptorBallot ??= ballot;

    const isFirstVote = kind === 'accepted' && !this.hasVote;
    const isFirstProposal = kind === 'accept' && !this.hasProposal;
    this.hasVote ||= isFirstVote;
    this.hasProposal ||= isFirstProposal;
    // A whole-log leader with an empty log may begin with a batch of any length.
    if (isFirstProposal)
      this.firstProposedSlot = 'upto' in event && this.isFresh ? 0 : slotOf(event);
    const wasInProgress =
      (isFirstVote || isFirstProposal) &&
      this.ballots.compareBallots(ballot!, this.firstBallot!) <= 0;
    if (this.firstSlot !== undefined && !wasInProgress) return;

    const slot = slotOf(event);
    if (slot === undefined) return;
    this.firstSlot ??= slot;
    // A proposal opens its slot, so only earlier slots can have been in progress.
    const lastSlot = isFirstProposal ? slot - 1 : slot;
    this.lastInProgressSlot = Math.max(this.lastInProgressSlot ?? this.firstSlot, lastSlot);
  }
}
