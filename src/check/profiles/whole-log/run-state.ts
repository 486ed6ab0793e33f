/** The nodes, ballots and chosen entries of a whole-log run, as reconstructed at the current line. */

import { type AcceptorSet, setOf } from '../../../../model/quorum.js';
import { type Ballot, NO_BALLOT } from '../../../../model/types.js';
import { type LogEnd, compareEnds } from '../../../../model/whole-log/whole-log.js';
import type { RestartEvent, TraceHeader } from '../../../trace/wire/wire.js';
import { BlindSpots } from '../../evidence/blind-spots.js';
import { type BallotState, type ChosenLog, BallotStates } from './ballot-states.js';
import { Membership } from './membership/membership.js';
import { type SharedLog, logPrefix, endOfSharedLog, SharedLogFactory } from './shared-log.js';
import { type StatedLength, StatedLogs } from './stated/stated-logs.js';
import { WholeLogSymbols } from './symbols.js';

export interface NodeState {
  promisedBallot: Ballot;
  /** The node's last promise and the leader that received it. An empty `to` means any leader. */
  lastPromise: { readonly ballot: Ballot; readonly to: string };
  log: SharedLog;
  /**
   * The prefix of the node's log that the node has voted for, and that other nodes may have counted
   * toward a quorum.
   */
  votedPrefix: SharedLog;
  /** The ballot whose leader's log the node adopted last. */
  followedBallot: Ballot;
  /**
   * The node's log before its first event. The trace does not show whether those entries were
   * decided.
   */
  readonly initialLog: SharedLog;
  /** The longest vote that the node has logged in its highest ballot. */
  lastVote: LogEnd;
  /** The most entries that the node has decided or applied since its last restart. */
  decided: StatedLength;
  /** The kind of the event since which the node's exact length is not stated, if there is one. */
  lengthOmittedBy: 'accepted' | 'restart' | undefined;
  /** Set while the node's log may end in entries that it has sent as a leader, but not stored. */
  sentEntries: { readonly earlierLog: SharedLog; readonly mayBeLost: boolean } | undefined;
  /** The ballot whose entries the node last lost or dropped, and the length that it kept. */
  shortenedLog: { readonly ballot: Ballot; readonly length: number } | undefined;
}

export class RunState {
  readonly symbols: WholeLogSymbols;
  readonly membership: Membership;
  readonly seenKinds = new Set<string>();
  readonly logs = new SharedLogFactory();
  readonly ballots = new BallotStates();
  readonly nodes = new Map<string, NodeState>();
  /**
   * `chosen` is the longest log that a quorum has voted for. `claimedChosenLog` is the longest log
   * that some node considers chosen.
   */
  chosen: ChosenLog = { log: this.logs.emptyLog, line: 0 };
  claimedChosenLog: ChosenLog = this.chosen;
  readonly stated = new StatedLogs();
  lastRestart: RestartEvent | undefined;
  line = 0;
  /** The lowest ballot that some node prepared, promised or led. */
  lowestBallot = Infinity;
  /**
   * The ballot that all nodes start in without promising it, such as view 0 of Viewstamped
   * Replication.
   */
  initialBallot = NO_BALLOT;

  /**
   * By default, only the header's undeclared kinds can be missing. `lastLines` gives each node's last
   * line, if the full trace is known in advance.
   */
  constructor(
    header: TraceHeader,
    readonly blindSpots = new BlindSpots(header, 'harness', 'slot'),
    readonly lastLines?: ReadonlyMap<string, number>,
  ) {
    this.symbols = new WholeLogSymbols(header);
    this.membership = new Membership(
      this.symbols,
      (id) => this.nodes.get(id)?.log ?? this.logs.emptyLog,
    );
  }

  node(id: string, initialLog = this.logs.emptyLog): NodeState {
    const nodeState = this.nodes.get(id) ?? {
      promisedBallot: this.initialBallot,
      lastPromise: { ballot: NO_BALLOT, to: '' },
      log: initialLog,
      votedPrefix: this.logs.emptyLog,
      followedBallot: NO_BALLOT,
      initialLog,
      lastVote: { ballot: NO_BALLOT, length: 0 },
      decided: { length: 0, line: 0 },
      lengthOmittedBy: undefined,
      sentEntries: undefined,
      shortenedLog: undefined,
    };
    this.nodes.set(id, nodeState);
    return nodeState;
  }

  /** Returns the ballot that the node leads, unless it has since promised a higher one. */
  ballotLedBy(id: string): BallotState | undefined {
    const led = this.membership.ledBallots.get(id);
    return led !== undefined && this.node(id).promisedBallot <= led.ballot ? led : undefined;
  }

  /**
   * Returns the ballot by which an entry seems to be chosen if the node decides it now: the one that
   * it leads, or its current one if it has voted for the entry there. This is too weak for blame.
   */
  ballotDeciding(id: string, entry: number): Ballot | undefined {
    const node = this.nodes.get(id);
    if (node === undefined) return undefined;
    const { lastVote, promisedBallot } = node;
    const hasVoted = lastVote.ballot === promisedBallot && entry <= lastVote.length;
    return this.ballotLedBy(id)?.ballot ?? (hasVoted ? lastVote.ballot : undefined);
  }

  acceptorSetOf(ids: Iterable<string>): AcceptorSet {
    return setOf(
      [...new Set(ids)]
        .map((id) => this.symbols.acceptors.indexOf(id))
        .filter((index) => index >= 0),
    );
  }

  isAcceptor(id: string): boolean {
    return this.symbols.acceptors.includes(id);
  }

  readonly formatBallot = (ballot: Ballot): string => `ballot ${this.symbols.names.ballot(ballot)}`;

  /**
   * Returns the log that ends at `end`; a ballot and a length identify a log. If the ballot has no
   * known leader, the log is assumed to extend the longest log chosen before it.
   */
  logEndingAt(end: LogEnd, nodeLog: SharedLog): SharedLog {
    if (compareEnds(end, endOfSharedLog(nodeLog, this.symbols.stamp)) === 0) return nodeLog;
    if (end.ballot === NO_BALLOT) return logPrefix(nodeLog, end.length);
    const leaderLog = this.ballots.stateOf(end.ballot).log;
    if (leaderLog !== undefined) return logPrefix(leaderLog, end.length);
    const previouslyChosenLog =
      this.ballots.longestChosenLogBelow(end.ballot)?.log ?? this.logs.emptyLog;
    return {
      ...this.logs.createLeaderLog(end.ballot, logPrefix(previouslyChosenLog, end.length)),
      length: end.length,
    };
  }
}
