/**
 * Tracks where a `configure` event may be missing from the trace. The checker would then count the
 * wrong quorums, so it could reject a valid election or commit, or take the wrong entries for chosen.
 */
import type { TracedEvent } from '../../../../trace/trace.js';
import type { AcceptedEvent, TraceEvent } from '../../../../trace/wire/wire.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';
import type { BlindSpot } from '../../../evidence/types.js';
import type { BallotState } from '../ballot-states.js';
import type { WholeLogCheckerState } from '../state.js';
import type { ActiveConfiguration } from './membership.js';

/** Blind spots, at most one of each kind per node. */
class BlindSpotSet extends Map<string, BlindSpot> {
  addAll(blindSpots: readonly BlindSpot[]): void {
    for (const spot of blindSpots)
      this.set(`${spot.kind} ${'node' in spot ? spot.node : ''}`, spot);
  }
}

export class UnseenChanges {
  /** True once a node has voted for entries whose leader, and so whose changes, the trace lacks. */
  hasVotesWithoutLeader = false;
  /** The line of each node's last gap. */
  private readonly gapLines = new Map<string, number>();
  /** The nodes that have had a gap since their last `accept`. */
  private readonly leadersAfterGap = new Set<string>();
  /** The nodes that have logged an `accept`, or a vote for a logged one. */
  private readonly activeNodes = new Set<string>();
  /**
   * A node takes on the changes in an installed snapshot, and under `append` in any entry, without
   * logging them. The entries up to this position may hold a change that was logged in one of
   * `hidingBlindSpots`.
   */
  private hiddenLength = 0;
  private readonly hidingBlindSpots = new BlindSpotSet();
  /** The blind spots that may have made the checker count votes under the wrong configuration. */
  private readonly countingBlindSpots = new BlindSpotSet();
  /** The entries that each ballot had when its configuration was last unknown, and the reasons. */
  private readonly doubtfulEntries = new WeakMap<
    BallotState,
    { readonly length: number; readonly doubts: readonly BlindSpot[] }
  >();

  constructor(
    private readonly checkerState: WholeLogCheckerState,
    private readonly blindSpots: BlindSpots,
  ) {}

  /** True if the checker may have counted votes under the wrong configuration. */
  get hasCountedVotes(): boolean {
    return this.countingBlindSpots.size > 0;
  }

  /** Returns true if the ballot's votes may count under a configuration that the trace lacks. */
  isInDoubt(ballotState: BallotState): boolean {
    return this.doubtsAboutBallot(ballotState).length > 0;
  }

  /** Returns the blind spots that may hide a change which matters to an event's findings. */
  blindSpotsOf(event: TraceEvent, ballotState: BallotState | undefined): BlindSpot[] {
    const { membership } = this.checkerState;
    this.recordAccept(event);
    const spots = new BlindSpotSet(this.countingBlindSpots);
    const ledBallot = event.kind === 'configure' ? membership.ledBallots.get(event.at) : undefined;
    const countingBallot = ballotState ?? ledBallot;
    if (event.kind === 'accept')
      spots.addAll(this.doubtsAbout(event.at, membership.configurationAt(event.at)));
    if (countingBallot?.log !== undefined) spots.addAll(this.doubtsAboutBallot(countingBallot));
    return [...spots.values()];
  }

  /** Notes that the entries which an event mentions may have been written in a blind spot. */
  hideEntriesOf(event: TraceEvent, blindSpots: readonly BlindSpot[]): void {
    if (event.kind === 'promise') this.hideEntries(Number(event.last?.[1] ?? 0), blindSpots);
    else if (event.kind === 'configure') this.hideEntries(Number(event.from ?? 0) + 1, blindSpots);
    else if ('upto' in event) this.hideEntries(Number(event.upto), blindSpots);
  }

  /**
   * Call it after each event has been checked. `countingBallot` is the ballot whose votes the event
   * made the checker count, and `isLast` is true for the last event of a node.
   */
  afterEvent(
    { event, line }: TracedEvent,
    countingBallot: BallotState | undefined,
    isLast: boolean,
  ): void {
    const { blindSpots, checkerState } = this;
    const { at } = event;
    const ledBallot = checkerState.membership.ledBallots.get(at);
    const ledLength = ledBallot?.log?.length ?? 0;
    this.recordAccept(event);
    if (event.kind === 'lost') {
      this.gapLines.set(at, line);
      this.leadersAfterGap.add(at);
      if (ledLength > 0) this.hideEntries(ledLength, blindSpots.describeGaps(at));
    }
    if (event.kind === 'accepted') this.recordVote(event, countingBallot!);
    if (event.kind === 'restart' && !this.activeNodes.has(at))
      this.hideEntriesBeforeStart(at, checkerState.node(at).log.length);
    // A leader's file may end between an entry and the `configure` event that describes it.
    if (isLast && ledLength > 0 && blindSpots.hasOpenEnd(at))
      this.hideEntries(ledLength, [{ kind: 'open-end', node: at }]);
    const ballotState = countingBallot ?? ledBallot;
    if (ballotState === undefined) return;
    const doubts = this.doubtsAboutLeader(ballotState);
    if (doubts.length > 0 && ballotState.log !== undefined)
      this.doubtfulEntries.set(ballotState, { length: ballotState.log.length, doubts });
    if (countingBallot !== undefined)
      this.countingBlindSpots.addAll([...doubts, ...this.earlierDoubtsAbout(ballotState)]);
  }

  private recordAccept(event: TraceEvent): void {
    if (event.kind !== 'accept') return;
    const { at } = event;
    if (this.leadersAfterGap.delete(at))
      this.hideEntriesOf(event, this.blindSpots.describeGaps(at));
    if (!this.activeNodes.has(at)) this.hideEntriesBeforeStart(at, Number(event.upto));
    this.activeNodes.add(at);
  }

  private recordVote(event: AcceptedEvent, ballotState: BallotState): void {
    const { blindSpots, checkerState } = this;
    if (checkerState.membership.leadershipOf(ballotState) !== undefined) {
      this.activeNodes.add(event.at);
      return;
    }
    this.hasVotesWithoutLeader = true;
    // No leader has logged these entries, so any node may have written them in a blind spot.
    for (const node of checkerState.symbols.acceptors) {
      this.hideEntriesBeforeStart(node, Number(event.upto));
      if (!blindSpots.isTotalOrder && blindSpots.isAbsent(node))
        this.hideEntriesOf(event, [{ kind: 'absent-member', node }]);
    }
  }

  private hideEntriesBeforeStart(node: string, length: number): void {
    if (length > 0 && this.blindSpots.openStartOf(node) !== undefined)
      this.hideEntries(length, [this.blindSpots.describeOpenStart(node)]);
  }

  private hideEntries(length: number, blindSpots: readonly BlindSpot[]): void {
    this.hiddenLength = Math.max(this.hiddenLength, length);
    this.hidingBlindSpots.addAll(blindSpots);
  }

  /** Call it when the chosen entries are known again, whichever quorums chose them. */
  forgetCountedVotes(): void {
    this.countingBlindSpots.clear();
  }

  /**
   * A configuration can still choose the entries that were proposed under it after the leader has
   * left it. Doubts about it therefore last until a later entry is chosen.
   */
  private earlierDoubtsAbout(ballotState: BallotState): readonly BlindSpot[] {
    const { length = 0, doubts = [] } = this.doubtfulEntries.get(ballotState) ?? {};
    return ballotState.chosenLength > length ? [] : doubts;
  }

  private doubtsAboutBallot(ballotState: BallotState): BlindSpot[] {
    return [...this.doubtsAboutLeader(ballotState), ...this.earlierDoubtsAbout(ballotState)];
  }

  private doubtsAboutLeader(ballotState: BallotState): BlindSpot[] {
    const { membership } = this.checkerState;
    const { leader = '' } = ballotState;
    const doubts = this.doubtsAbout(leader, membership.configurationOf(ballotState));
    if (membership.leadershipOf(ballotState) !== undefined) return doubts;
    // The leader's `accept` events are missing, and its `configure` events may be too.
    return [...doubts, ...this.hidingBlindSpots.values()];
  }

  private doubtsAbout(node: string, configuration: ActiveConfiguration): BlindSpot[] {
    const { blindSpots, checkerState } = this;
    const { membership } = checkerState;
    if (blindSpots.isLossy) return [{ kind: 'lossy' }];
    const isAppended = membership.activation === 'append';
    const doubts: BlindSpot[] = [];
    const { appliedUpto, installedUpto = 0 } = membership.adoptionOf(node);
    const position = configuration.from || appliedUpto;
    const followsEntries = isAppended || installedUpto > appliedUpto;
    if (followsEntries && position < this.hiddenLength)
      doubts.push(...this.hidingBlindSpots.values());
    if (isAppended && configuration.from > 0) return doubts;
    if (configuration.line === 0 && blindSpots.openStartOf(node) !== undefined)
      doubts.push(blindSpots.describeOpenStart(node));
    if (configuration.line < (this.gapLines.get(node) ?? 0))
      doubts.push(...blindSpots.describeGaps(node));
    return doubts;
  }
}
