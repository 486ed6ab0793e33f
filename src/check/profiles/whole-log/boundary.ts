/**
 * Finds the boundary of a whole-log trace that starts in mid-run: the last entry whose proposal or
 * votes may precede the trace. The checker can only guess the entries up to it. Each later entry has
 * a logged proposal, which identifies it, so a wrong guess does not affect the findings about it.
 */

import type { Ballot } from '../../../../model/types.js';
import { commonPrefixLength } from '../../../../model/whole-log/whole-log.js';
import type {
  AcceptEvent,
  BallotToken,
  PromiseEvent,
  TraceEvent,
} from '../../../trace/wire/wire.js';
import type { BlindSpots } from '../../evidence/blind-spots.js';
import type { RunState } from './run-state.js';
import { coveredLengthOf } from './service/covered-length.js';
import { isInstalled } from './service/installed.js';
import { type SharedLog, toComparableLogs } from './shared-log.js';
import { statedAdoptionOf } from './stated/adoption.js';

/** An acknowledgement of a duplicated message may cover this many entries fewer than its node has. */
const MAX_ACKNOWLEDGEMENT_LAG_ENTRIES = 16;

function reportedEndOf(event: TraceEvent): PromiseEvent['last'] {
  if (event.kind === 'restart') return event.log && (event.log.at(-1) ?? [0, 0]);
  return event.kind === 'promise' ? event.last : undefined;
}

/** Returns the length of the node's whole replicated log, if the event states it. */
function statedLengthOf(event: TraceEvent): number | undefined {
  if (event.kind === 'accept') return Number(event.upto);
  const length =
    event.kind === 'accepted' || event.kind === 'snapshot' ? event.last : reportedEndOf(event)?.[1];
  return length === undefined ? undefined : Number(length);
}

export class Boundary {
  /** The last entry that is not checked in full. It grows only as far as the events require. */
  lastEntry: number;
  /** The number of entries up to the boundary that the trace shows in progress. A batch counts once. */
  excusedCount = 0;
  private appendCount = 0;
  private longestLength = 0;
  private readonly isDeclared: boolean;
  /** The first ballot to choose an entry beyond the boundary. No higher one had a leader earlier. */
  private firstWholeBallot = Infinity;
  private readonly firstBallots = new Map<string, Ballot>();
  private readonly firstVotedLengths = new Map<string, number>();
  private readonly firstStatedLengths = new Map<string, number>();

  constructor(
    private readonly checkerState: RunState,
    private readonly blindSpots: BlindSpots,
  ) {
    this.isDeclared = blindSpots.header.since !== undefined;
    this.lastEntry = Math.max(0, Number(blindSpots.header.since ?? 0) - 1);
  }

  /** True once an entry beyond the boundary counts as chosen, which settles all earlier entries. */
  get isPassed(): boolean {
    const { chosen, claimedChosenLog } = this.checkerState;
    return Math.max(chosen.log.length, claimedChosenLog.log.length) > this.lastEntry;
  }

  /** Returns the last entry that the node seems to have had before its own trace starts. */
  lastEntryAt(node: string): number {
    if (!this.startsSeparately(node)) return this.lastEntry;
    const length = this.firstVotedLengths.get(node) ?? this.firstStatedLengths.get(node);
    return Math.max(this.lastEntry, length ?? Infinity);
  }

  /** Like `lastEntryAt`, but allows for a first vote that understates the node's replicated log. */
  mayHaveHeld(node: string, entry: number): boolean {
    if (entry <= this.lastEntryAt(node)) return true;
    if (!this.startsSeparately(node)) return false;
    const isNearFirstVote =
      entry <= (this.firstVotedLengths.get(node) ?? 0) + MAX_ACKNOWLEDGEMENT_LAG_ENTRIES;
    const isWithinStatedLog = entry <= (this.firstStatedLengths.get(node) ?? Infinity);
    return isNearFirstVote && isWithinStatedLog;
  }

  /** Returns false if the node's trace begins in a lower ballot. */
  mayHaveReached(node: string, ballot: BallotToken): boolean {
    return this.checkerState.symbols.rankOf(ballot) <= (this.firstBallots.get(node) ?? Infinity);
  }

  /** Returns the possible leaders, except those whose trace begins in a lower ballot. */
  earlyLeadersOf(ballot: Ballot): string[] {
    return this.checkerState.symbols.header.nodes
      .filter(({ roles }) => roles.includes('leader'))
      .map(({ id }) => id)
      .filter((id) => ballot <= (this.firstBallots.get(id) ?? Infinity));
  }

  extendTo(entry: number): void {
    if (entry <= this.lastEntry) return;
    const count = Math.min(this.appendCount, this.excusedCount + entry - this.lastEntry);
    this.excusedCount = Math.max(1, count);
    this.lastEntry = entry;
  }

  /** Call it before each event is checked. */
  record(event: TraceEvent): void {
    const { chosen, symbols } = this.checkerState;
    if (this.firstWholeBallot === Infinity && chosen.log.length > this.lastEntry)
      this.firstWholeBallot = chosen.log.last.ballot;
    this.recordProgress(event);
    const end = reportedEndOf(event);
    if (end !== undefined) {
      const { ballot, length } = symbols.endOf(end);
      if (this.mayLackProposals(ballot)) this.extendTo(length);
    } else this.extendTo(this.earlierLengthShownBy(event));
  }

  private recordProgress(event: TraceEvent): void {
    const { at, kind } = event;
    const isReplication = kind === 'accept' || kind === 'accepted';
    if (isReplication && Number(event.upto) > this.longestLength) {
      this.longestLength = Number(event.upto);
      this.appendCount++;
    }
    if ((isReplication || kind === 'promise') && !this.firstBallots.has(at))
      this.firstBallots.set(at, this.checkerState.symbols.rankOf(event.ballot));
    if (this.firstStatedLengths.has(at)) return;
    const length = statedLengthOf(event);
    if (length !== undefined) this.firstStatedLengths.set(at, length);
    else if (kind === 'accepted' && !this.firstVotedLengths.has(at))
      this.firstVotedLengths.set(at, Number(event.upto));
  }

  /** Returns the number of entries that the event shows to depend on events before the trace. */
  private earlierLengthShownBy(event: TraceEvent): number {
    const { ballots, chosen, symbols } = this.checkerState;
    if (event.kind === 'accept') return this.mayResumeBallot(event) ? Number(event.upto) : 0;
    const isDecision = event.kind === 'chosen' || event.kind === 'decided';
    const upto = isDecision || event.kind === 'accepted' ? event.upto : coveredLengthOf(event);
    if (upto === undefined) return 0;
    const length = Number(upto);
    if ((event.kind === 'accepted' || event.kind === 'chosen') && event.ballot !== undefined) {
      const { ballot, log = chosen.log } = ballots.stateOf(symbols.rankOf(event.ballot));
      if (length <= this.lastEntry)
        return event.kind === 'accepted' ? this.doubtfulTailOf(event.at, log) : 0;
      const mayBeProposedEarlier = !this.isDeclared && this.mayLackProposals(ballot);
      return mayBeProposedEarlier ? length : 0;
    }
    const isReceived = event.kind === 'snapshot' && isInstalled(event, symbols.header) !== false;
    if (length <= this.lastEntry) return isReceived ? this.doubtfulTailOf(event.at, chosen.log) : 0;
    const mayLackChoices =
      this.firstWholeBallot === Infinity && !this.isDeclared && this.blindSpots.isTotalOrder;
    if (!mayLackChoices) return 0;
    const mayBeChosenEarlier = isReceived || this.logOf(event.at).length <= this.lastEntry;
    return mayBeChosenEarlier ? length : 0;
  }

  /**
   * A node that receives only guessed entries of `source` may keep or truncate its later ones.
   * Returns the length of its log, unless an entry beyond the boundary shows that the logs agree.
   */
  private doubtfulTailOf(node: string, source: SharedLog): number {
    const log = this.logOf(node);
    const sharedLength = commonPrefixLength(...toComparableLogs(log, source));
    const sharesOnlyGuesses = this.lastEntry !== 0 && sharedLength <= this.lastEntry;
    return sharesOnlyGuesses ? log.length : 0;
  }

  /** Returns true for a leader's first logged `accept`, if the trace does not show its earlier log. */
  private mayResumeBallot(event: AcceptEvent): boolean {
    const { ballots, membership, symbols } = this.checkerState;
    const ballotState = ballots.stateOf(symbols.rankOf(event.ballot));
    if (ballotState.firstAcceptLine !== undefined || this.isDeclared) return false;
    const adoptedEnd = statedAdoptionOf(this.checkerState, event, ballotState);
    const showsElection = ballotState.promises.has(`${event.at} ${event.at}`);
    if (adoptedEnd !== undefined && showsElection) {
      const adoptsBeyondBoundary = adoptedEnd.length > this.lastEntry;
      return adoptsBeyondBoundary && this.mayLackProposals(adoptedEnd.ballot);
    }
    // A member that joins a fresh instance reports no log, but its entries all have logged proposals.
    const isLoggedFromStart = this.lastEntry === 0 && this.blindSpots.start.ofTrace.kind !== 'cut';
    const mayJoinFreshInstance =
      showsElection && isLoggedFromStart && membership.activation === 'stop-sign';
    if (mayJoinFreshInstance) return false;
    const hasOnlyEarlierEntries = this.logOf(event.at).length <= this.lastEntryAt(event.at);
    return (
      hasOnlyEarlierEntries &&
      (this.startsSeparately(event.at) || this.mayLackProposals(ballotState.ballot))
    );
  }

  /** Returns true if the ballot has no logged `accept`, and may have had some before the trace. */
  private mayLackProposals(ballot: Ballot): boolean {
    const { ballots } = this.checkerState;
    if (ballots.stateOf(ballot).firstAcceptLine !== undefined) return false;
    if (this.blindSpots.isTotalOrder) return ballot < this.firstWholeBallot;
    return this.earlyLeadersOf(ballot).some(
      (id) => this.blindSpots.startOf(id).firstEvents !== undefined,
    );
  }

  /** Per-node traces may start at different times. */
  private startsSeparately(node: string): boolean {
    const { blindSpots, isDeclared } = this;
    return (
      !isDeclared && !blindSpots.isTotalOrder && blindSpots.startOf(node).firstEvents !== undefined
    );
  }

  private logOf(node: string): SharedLog {
    return this.checkerState.nodes.get(node)?.log ?? this.checkerState.logs.emptyLog;
  }
}
