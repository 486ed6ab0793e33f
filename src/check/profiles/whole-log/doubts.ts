/**
 * Tracks why the checker's picture of a whole-log run may be a guess.
 *
 * Events do not list entries, so each replicated log and configuration is reconstructed from all
 * earlier events. A *doubt* is a blind spot that may have falsified the result. While there is one,
 * no finding that rests on the reconstruction is definite, and no impact is searched.
 */

import { membersOf } from '../../../../model/quorum.js';
import { isLogPrefixOf } from '../../../../model/whole-log/whole-log.js';
import type { AcceptedEvent, AcceptEvent, TraceEvent } from '../../../trace/wire/wire.js';
import type { BlindSpot } from '../../evidence/types.js';
import type { BallotState } from './ballot-states.js';
import type { Boundary } from './boundary.js';
import type { RunState } from './run-state.js';
import { toComparableLogs } from './shared-log.js';

/** An unlogged configuration changes which votes suffice, but not which entries a node holds. */
export const mayHideEntries = (spot: BlindSpot): boolean =>
  spot.kind !== 'inferred-events' || spot.eventKinds.some((kind) => kind !== 'configure');

export class Doubts {
  /** True once there was a doubt. The ballots of the entries from that time stay unreliable. */
  hasArisen = false;
  /** True once all voters have voted for new entries of one leader, which determines their logs. */
  wereLogsDetermined = false;
  /** The doubts that have arisen since the voters' logs were last determined. */
  private readonly pending = new Map<string, BlindSpot>();
  /** Earlier doubts that remain for the other nodes. One that was removed may never vote again. */
  private readonly pendingAtLearners = new Map<string, BlindSpot[]>();
  /** The nodes that may hold unknown entries, until they vote for a leader's whole log. */
  private readonly nodesAfterGap = new Set<string>();
  private readonly firstGapLines = new Map<string, number>();
  private readonly firstProposedLengths = new Map<BallotState, number>();
  /** The line of the first vote for entries that no logged `accept` proposes. */
  private unproposedVoteLine = Infinity;

  constructor(
    private readonly state: RunState,
    private readonly boundary: Boundary,
  ) {}

  /** Notes that these blind spots make the reconstructed logs one of several possibilities. */
  add(blindSpots: readonly BlindSpot[]): void {
    for (const spot of blindSpots)
      this.pending.set('node' in spot ? `${spot.kind} ${spot.node}` : JSON.stringify(spot), spot);
    this.hasArisen ||= blindSpots.length > 0;
  }

  /** True if there is a doubt at the current line. */
  get exist(): boolean {
    return this.aboutLogs().length > 0 || this.aboutMembers(this.state.line).length > 0;
  }

  /** Returns the current doubts about the logs of the voters, and of `node`. */
  aboutLogs(node = ''): BlindSpot[] {
    if (this.state.blindSpots.isLossy) return [{ kind: 'lossy' }];
    return [
      ...(this.boundary.isPassed ? [] : this.aboutStarts()),
      ...this.pending.values(),
      ...(this.pendingAtLearners.get(node) ?? []),
    ];
  }

  /** Returns the blind spots before a line that may hide a membership change. They never lapse. */
  aboutMembers(line: number, blindSpots = this.state.blindSpots): BlindSpot[] {
    const { membership } = this.state;
    if (!membership.mayChange || !blindSpots.mayLackEvents) return [];
    // Only a leader makes changes, so a silent node matters only if it may have led.
    const hasUnseenLeader = this.unproposedVoteLine < line;
    const spots = blindSpots.describe([]).filter((spot) => {
      switch (spot.kind) {
        case 'absent-member':
          return hasUnseenLeader;
        case 'open-end':
          return (
            this.endsBefore(spot.node, line) &&
            (hasUnseenLeader || membership.ledBallots.has(spot.node))
          );
        case 'gap':
          return (this.firstGapLines.get(spot.node) ?? Infinity) < line;
        case 'open-start':
          // Where changes may be unlogged anyway, a start that declares its log hides nothing more.
          return (
            !this.state.nodes.get(spot.node)?.initialLog.length ||
            this.state.symbols.isComplete('configure')
          );
        default:
          return spot.kind === 'lossy';
      }
    });
    if (spots.length > 0 || blindSpots.since === 0) return spots;
    // A cut before the first election shows only in the lack of an initial configuration.
    // With `since: 1`, so does a leader whose file begins after its own promise.
    const cutLeaders = [...blindSpots.survey.nodes].flatMap(([node, { start }]) =>
      blindSpots.since === 1 && start.firstKind === 'accept' ? node : [],
    );
    return [...new Set([...membership.unconfiguredLeaders, ...cutLeaders])].map((node) =>
      blindSpots.describeOpenStart(node),
    );
  }

  /** Lists the nodes that may have had entries before their files, and do not declare them. */
  withUnknownLog(spots = this.state.blindSpots): string[] {
    const { nodes, symbols } = this.state;
    return symbols.acceptors.filter(
      (id) => !nodes.get(id)?.initialLog.length && spots.startOf(id).firstEvents,
    );
  }

  aboutStarts(spots = this.state.blindSpots): BlindSpot[] {
    return this.withUnknownLog(spots).map((node) => spots.describeOpenStart(node));
  }

  private endsBefore(node: string, line: number): boolean {
    const { blindSpots, lastLines } = this.state;
    return (lastLines?.get(node) ?? Infinity) < line && blindSpots.hasOpenEnd(node);
  }

  afterEvent(event: TraceEvent): void {
    const { at, kind } = event;
    if (kind === 'accept') this.afterAccept(event);
    else if (kind === 'accepted') this.afterVote(event);
    else if (kind === 'lost') {
      if (!this.firstGapLines.has(at)) this.firstGapLines.set(at, this.state.line);
      this.add(this.state.blindSpots.describeGaps(at));
      this.nodesAfterGap.add(at);
    } else if (kind === 'snapshot' && event.installed === true) {
      if (this.state.node(at).log.length < Number(event.upto)) this.nodesAfterGap.add(at);
    }
  }

  private afterAccept(event: AcceptEvent): void {
    const { ballots, blindSpots, lastLines, line, symbols } = this.state;
    const ballotState = ballots.stateOf(symbols.rankOf(event.ballot));
    if (this.firstProposedLengths.has(ballotState)) return;
    this.firstProposedLengths.set(ballotState, Number(event.upto));
    this.hasArisen ||= this.nodesAfterGap.has(event.at);
    if (symbols.stamp === 'entry' || 'last' in event || !blindSpots.mayLackEvents) return;
    // The event does not say which log the leader adopted, and an unlogged promise may have
    // reported a more up-to-date one than the logged promises did.
    const promisers = new Set([...ballotState.promises.values()].map(({ node }) => node));
    for (const node of symbols.acceptors.filter((id) => id !== event.at && !promisers.has(id))) {
      if (lastLines !== undefined && blindSpots.isAbsent(node))
        this.add([{ kind: 'absent-member', node }]);
      else if (this.endsBefore(node, line)) this.add([{ kind: 'open-end', node }]);
    }
  }

  private afterVote({ at, ballot, upto }: AcceptedEvent): void {
    const { ballots, line, symbols } = this.state;
    const ballotState = ballots.stateOf(symbols.rankOf(ballot));
    if (Number(upto) > ballotState.statedLength)
      this.unproposedVoteLine = Math.min(this.unproposedVoteLine, line);
    const isSettled = this.wereLogsDetermined && this.pending.size === 0;
    if (isSettled && !this.pendingAtLearners.has(at)) return;
    if (Number(upto) >= (ballotState.log?.length ?? 0)) this.nodesAfterGap.delete(at);
    if (this.hasVotedForNewEntries(at, ballotState)) this.pendingAtLearners.delete(at);
    if (isSettled || !this.determinesVoterLogs(ballotState)) return;
    for (const node of symbols.acceptors)
      if (this.pending.size > 0 && !this.hasVotedForNewEntries(node, ballotState))
        this.pendingAtLearners.set(node, [...this.pending.values()]);
    this.wereLogsDetermined = true;
    this.pending.clear();
  }

  private hasVotedForNewEntries(node: string, ballotState: BallotState): boolean {
    return (
      !this.nodesAfterGap.has(node) &&
      this.state.nodes.get(node)?.followedBallot === ballotState.ballot &&
      (ballotState.votes.get(node) ?? 0) > (this.firstProposedLengths.get(ballotState) ?? Infinity)
    );
  }

  private determinesVoterLogs(ballotState: BallotState): boolean {
    const { ballots, symbols, membership, chosen, claimedChosenLog, line } = this.state;
    const { leader, log: leaderLog } = ballotState;
    if (leader === undefined || leaderLog === undefined) return false;
    // Late votes in an old ballot do not show what a later leader holds.
    if (ballotState.ballot < ballots.highestLedBallot) return false;
    // The leader may have appended further entries after the end of its file.
    if (this.endsBefore(leader, line)) return false;
    const { members, outgoing = 0 } = membership.configurationOf(ballotState).voters;
    const voters = membership.isUsed
      ? membersOf(members | outgoing).map(symbols.names.acceptor)
      : symbols.acceptors;
    return (
      voters.every((node) => this.hasVotedForNewEntries(node, ballotState)) &&
      [chosen, claimedChosenLog].every(({ log }) =>
        isLogPrefixOf(...toComparableLogs(log, leaderLog)),
      )
    );
  }
}
