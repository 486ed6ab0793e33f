/**
 * Decides when an event of a per-node whole-log trace may be merged. Such traces have no order
 * between nodes, and the checker reports an event that comes before the messages that it uses. So
 * the merge (order.ts) holds each event back until its prerequisites have been merged.
 *
 * A *prerequisite* is an event of another node without which this event cannot happen:
 *
 *   promise          the `prepare` of the candidate that it answers
 *   first accept     promises from a quorum; this event marks the leader's election
 *   accepted         an `accept` of its ballot with at least as many entries
 *   chosen           `accepted` events from a quorum, with at least as many entries
 *   decided          a `chosen`, or a quorum's `accepted` events, with at least as many entries
 *
 * A *head* is a node's next unmerged event. Two summaries answer the questions about it:
 * `sentMessages` covers the events merged so far, and `allMessages` covers the whole run, so it also
 * tells what is still to come. For example, n1 leads ballot 1 among three nodes, and these are left:
 *
 *   n1   accept upto 2, then chosen upto 2
 *   n2   accepted upto 2, then decided upto 2
 *   n3   accepted upto 5
 *
 * Only n1's `accept` is ready. It enables n2's `accepted`, which forms a quorum with the leader and
 * enables `chosen`, and that enables `decided`. n3's event stays blocked. `areAnywhere` is false for
 * it, because no `accept` of the run has five entries. The merge finally takes it anyway, and the
 * checker reports it.
 *
 * Prerequisites alone allow orders in which the checker would reconstruct the wrong replicated log
 * for a node. `awaitsProposal`, `awaitsConflict` and `mayFollowLaterEvent` therefore delay an event
 * further. They are only preferences: if every node is blocked, such an event is merged anyway.
 */

import { type AcceptorSet, type Quorums, includesQuorum } from '../../../../../model/quorum.js';
import type { Ballot } from '../../../../../model/types.js';
import {
  type LogEnd,
  commonPrefixLength,
  compareEnds,
} from '../../../../../model/whole-log/whole-log.js';
import type { PartEvent } from '../../../../trace/node-cursor.js';
import type { AcceptEvent, PromiseEvent, TraceEvent } from '../../../../trace/wire/wire.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';
import type { BallotState } from '../ballot-states.js';
import { isConfigureReady } from '../membership/changes.js';
import { hasConflictingTail } from '../reconstruction/dropped-tail.js';
import { needsLeaderEntries } from '../reconstruction/logs.js';
import { endOfSharedLog, toComparableLogs } from '../shared-log.js';
import type { WholeLogCheckerState } from '../state.js';
import type { SentMessages } from './sent-messages.js';

/** A node's next event. */
export interface Head {
  readonly partEvent: PartEvent;
  /** The logged event, or a `decided` in place of a snapshot, read or reply, which waits like one. */
  readonly event: TraceEvent;
  readonly ballot: Ballot | undefined;
  /** The length of the replicated log that the event refers to. */
  readonly upto: number;
}

/** Returns the length of the node's replicated log, if the event states it. */
function statedLengthOf(event: TraceEvent): number | undefined {
  if (event.kind === 'promise') return event.last && Number(event.last[1]);
  if (event.kind === 'restart') return event.log && Number(event.log.at(-1)?.[1] ?? 0);
  return event.kind === 'accepted' && event.last !== undefined ? Number(event.last) : undefined;
}

export class Prerequisites {
  private readonly hasConfigurations: boolean;

  /** `sentMessages` and `checkerState` describe the events that are merged so far. */
  constructor(
    private readonly sentMessages: SentMessages,
    private readonly allMessages: SentMessages,
    private readonly checkerState: WholeLogCheckerState,
    private readonly blindSpots: BlindSpots,
  ) {
    this.hasConfigurations =
      allMessages.kinds.has('configure') || allMessages.symbols.header.configuration !== undefined;
  }

  /** Returns true if the event has its prerequisites, and no reason to wait longer. */
  isReady(head: Head): boolean {
    return (
      this.areMerged(head) &&
      !this.mayFollowLaterEvent(head) &&
      !this.awaitsProposal(head) &&
      !this.awaitsConflict(head)
    );
  }

  /** Returns true if the event's prerequisites have been merged. */
  areMerged(head: Head): boolean {
    return this.areIn(head, this.sentMessages);
  }

  /** Returns false if the event needs a message that no trace of the run has. */
  areAnywhere(head: Head): boolean {
    return this.areIn(head, this.allMessages);
  }

  /** Returns the quorums of the configuration that is in force for an election or a commit. */
  quorumsOf({ event }: Head): Quorums {
    const { membership, symbols } = this.checkerState;
    if (!this.hasConfigurations) return symbols.quorums;
    const ballotState = event.kind === 'chosen' ? this.ballotStateOf(event) : undefined;
    return ballotState === undefined
      ? membership.quorumsAt(event.at)
      : membership.quorumsOf(ballotState);
  }

  /**
   * Returns the acceptors whose promises or votes count toward the event's quorum. The leader that
   * logged the event is included.
   */
  countedAcceptors({ event, ballot = 0, upto }: Head, messages: SentMessages): AcceptorSet {
    const supporters =
      event.kind === 'accept'
        ? this.promisingAcceptors(event, ballot, messages)
        : messages.votersOf(ballot, upto);
    const namedQuorum = 'quorum' in event ? messages.acceptorSetOf(event.quorum) : -1;
    return (supporters | messages.acceptorSetOf([event.at])) & namedQuorum;
  }

  /**
   * Returns true if `messages` contain every message that the event depends on. A message kind that
   * never occurs in the trace is not required.
   */
  private areIn(head: Head, messages: SentMessages): boolean {
    const { event, ballot = 0, upto } = head;
    const { allMessages } = this;
    switch (event.kind) {
      case 'promise':
        return (
          event.to === undefined ||
          messages.inBallot(ballot).candidates.includes(event.to) ||
          !allMessages.inBallot(ballot).candidates.includes(event.to)
        );
      case 'accept':
        // Only a ballot's first `accept` needs promises, and the lowest ballot may have none.
        return (
          this.isLed(ballot) ||
          !allMessages.kinds.has('promise') ||
          (ballot === allMessages.lowestBallot &&
            allMessages.inBallot(ballot).promises.length === 0) ||
          includesQuorum(this.quorumsOf(head).phase1, this.countedAcceptors(head, messages))
        );
      case 'accepted':
        return !allMessages.kinds.has('accept') || messages.inBallot(ballot).proposedLength >= upto;
      case 'chosen':
        return (
          head.ballot === undefined ||
          !allMessages.kinds.has('accepted') ||
          includesQuorum(this.quorumsOf(head).phase2, this.countedAcceptors(head, messages)) ||
          // The entries may have been chosen under the leader's previous configuration.
          (this.hasConfigurations &&
            event.quorum === undefined &&
            this.checkerState.membership.wasChosenBeforeChange(this.ballotStateOf(event)!, upto))
        );
      case 'decided':
        return this.isDecidedIn(head, messages);
      case 'configure':
        // Only the checker's state shows whether a change may come next, so assume that it can later.
        return messages === allMessages || isConfigureReady(this.checkerState, event);
      default:
        return true;
    }
  }

  /** Returns true if `messages` choose the decided entries, or if the run shows no choice at all. */
  private isDecidedIn(head: Head, messages: SentMessages): boolean {
    const { allMessages } = this;
    if (this.isKnownChosen(head)) return true;
    if (!this.hasConfigurations)
      return messages.decidedLength >= head.upto || allMessages.decidedLength === 0;
    // Only the checker knows the quorums of merged votes, and nobody knows those of later votes.
    const reachableLength = Math.max(allMessages.claimedLength, allMessages.longestVotedLength);
    if (reachableLength === 0) return true;
    return (messages === allMessages ? reachableLength : messages.claimedLength) >= head.upto;
  }

  /** Returns true if the checker already counts the entries as chosen, or the node began with them. */
  private isKnownChosen({ event, upto }: Head): boolean {
    const { chosen, nodes } = this.checkerState;
    return upto <= chosen.log.length || upto <= (nodes.get(event.at)?.initialLog.length ?? 0);
  }

  /** Returns true if the event reports entries whose proposal is not merged yet. */
  awaitsProposal({ event, ballot = 0 }: Head): boolean {
    switch (event.kind) {
      case 'promise':
        return this.holdsLaterProposal(event.at, event.last);
      case 'accepted':
        return (
          event.last !== undefined &&
          this.isProposedLater(ballot, Number(event.last)) &&
          needsLeaderEntries(this.checkerState, event)
        );
      case 'restart':
        return this.holdsLaterProposal(event.at, event.log?.at(-1));
      default:
        return false;
    }
  }

  /** Returns true if the node has lost its last entries, which no merged proposal contradicts yet. */
  awaitsConflict({ event, upto }: Head): boolean {
    const { checkerState } = this;
    if (checkerState.symbols.stamp !== 'entry') return false;
    const length = statedLengthOf(event);
    const node = checkerState.nodes.get(event.at);
    if (length === undefined || node === undefined || length >= node.log.length) return false;
    if (event.kind === 'accepted') {
      const leaderLog = this.ballotStateOf(event)?.log ?? node.log;
      const isOverwrite = commonPrefixLength(...toComparableLogs(node.log, leaderLog)) < upto;
      if (isOverwrite) return false;
    }
    const mayLoseUnstored = event.kind === 'restart' || node.sentEntries?.mayBeLost === true;
    return (
      (!mayLoseUnstored || length < node.votedPrefix.length) &&
      !hasConflictingTail(checkerState, node, length)
    );
  }

  /** Returns true if the event has its prerequisites, but may belong after an event that is not merged. */
  private mayFollowLaterEvent(head: Head): boolean {
    const { event, ballot = 0, upto } = head;
    switch (event.kind) {
      case 'promise':
        return !this.isLed(ballot) && this.isUnusedByLeader(event, ballot);
      case 'chosen':
        return this.isElectedLater(ballot);
      case 'accept':
        return !this.isLed(ballot) && this.mayUseLaterPromise(head, event);
      case 'decided':
        // Acknowledgements from a quorum do not choose the entries of an older ballot.
        return (
          !this.isKnownChosen(head) &&
          this.sentMessages.claimedLength < upto &&
          this.allMessages.decidedLength > 0
        );
      default:
        return false;
    }
  }

  /**
   * Returns true if a promise's log is beyond the one that its leader adopted. Such a promise arrived
   * after the election, unless the leader has no quorum without it.
   */
  private isUnusedByLeader({ at, to }: PromiseEvent, ballot: Ballot): boolean {
    const { symbols } = this.allMessages;
    const { leader, initialLength, adoptedLogEnd } = this.allMessages.inBallot(ballot);
    const log = this.checkerState.nodes.get(at)?.log;
    if (leader === undefined || leader === at || leader !== (to ?? leader) || log === undefined)
      return false;
    const knownEnd = adoptedLogEnd ?? this.ownReportOf(leader, ballot);
    if (knownEnd === undefined) return symbols.stamp === 'history' && log.length > initialLength;
    // The checker's ranks differ from the summary's for ballots of more than 31 bits.
    const end = endOfSharedLog(log, symbols.stamp);
    const token = this.checkerState.symbols.tokenOf(end.ballot);
    return token !== undefined && compareEnds(symbols.endOf([token, end.length]), knownEnd) > 0;
  }

  /**
   * Returns true if the leader may have used a promise that is not merged yet. That matters if it
   * names its quorum, or if only the promises show which log it adopted.
   */
  private mayUseLaterPromise(head: Head, accept: AcceptEvent): boolean {
    const isAmbiguous =
      this.allMessages.symbols.stamp === 'entry' &&
      this.adoptedLogEndOf(accept, head.ballot ?? 0) === undefined;
    return (
      (accept.quorum !== undefined || isAmbiguous) &&
      this.countedAcceptors(head, this.sentMessages) !==
        this.countedAcceptors(head, this.allMessages)
    );
  }

  /**
   * Returns true if a node reports entries that their leader is yet to propose in the merged order.
   * The node may have stored them without acknowledging them.
   */
  private holdsLaterProposal(at: string, lastEnd: PromiseEvent['last']): boolean {
    if (lastEnd === undefined || Number(lastEnd[1]) === 0) return false;
    const { ballot, length } = this.allMessages.symbols.endOf(lastEnd);
    if (this.allMessages.inBallot(ballot).leader === at) return false;
    // The leader may have proposed them after the end of its file, so its other events go first.
    const isBeyondFile =
      this.allMessages.symbols.isComplete('accept') &&
      this.blindSpots.hasOpenEnd(this.allMessages.inBallot(ballot).leader ?? '') &&
      this.allMessages.inBallot(ballot).proposedLength < length;
    return this.isElectedLater(ballot) || this.isProposedLater(ballot, length) || isBeyondFile;
  }

  /** Returns true if the run has an `accept` in the ballot, but none is merged yet. */
  private isElectedLater(ballot: Ballot): boolean {
    return !this.isLed(ballot) && this.allMessages.inBallot(ballot).leader !== undefined;
  }

  /** Returns true if only an unmerged `accept` of the ballot has `length` entries. */
  private isProposedLater(ballot: Ballot, length: number): boolean {
    return (
      this.allMessages.inBallot(ballot).proposedLength >= length &&
      this.sentMessages.inBallot(ballot).proposedLength < length
    );
  }

  /** Returns true if the ballot's first `accept` has been merged. */
  private isLed(ballot: Ballot): boolean {
    return this.sentMessages.inBallot(ballot).leader !== undefined;
  }

  private ballotStateOf({ ballot }: Partial<Pick<AcceptEvent, 'ballot'>>): BallotState | undefined {
    const { ballots, symbols } = this.checkerState;
    return ballot === undefined ? undefined : ballots.stateOf(symbols.rankOf(ballot));
  }

  /**
   * Returns the acceptors that promised this leader and did not report a more up-to-date log than
   * the one that the leader adopted.
   */
  private promisingAcceptors(
    accept: AcceptEvent,
    ballot: Ballot,
    messages: SentMessages,
  ): AcceptorSet {
    const adoptedLogEnd = this.adoptedLogEndOf(accept, ballot);
    const isAhead = (last: LogEnd | undefined): boolean =>
      adoptedLogEnd !== undefined && last !== undefined && compareEnds(last, adoptedLogEnd) > 0;
    const promises = messages
      .inBallot(ballot)
      .promises.filter(({ to = accept.at, last }) => to === accept.at && !isAhead(last));
    return messages.acceptorSetOf(promises.map(({ at }) => at));
  }

  /**
   * Returns the end of the log that the leader adopted, if an event states it. In Raft that is the
   * leader's own log.
   */
  private adoptedLogEndOf({ at, last }: AcceptEvent, ballot: Ballot): LogEnd | undefined {
    return last === undefined ? this.ownReportOf(at, ballot) : this.allMessages.symbols.endOf(last);
  }

  /** Returns the end of the leader's own log, as its promise to itself reports it. */
  private ownReportOf(leader: string, ballot: Ballot): LogEnd | undefined {
    if (this.allMessages.symbols.stamp !== 'entry') return undefined;
    return this.allMessages.inBallot(ballot).promises.find(({ at }) => at === leader)?.last;
  }
}
