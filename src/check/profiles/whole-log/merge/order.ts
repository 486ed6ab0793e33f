/**
 * The policy by which the per-node traces of a whole-log protocol are merged. An event is ready when
 * its prerequisites (prerequisites.ts) have been merged.
 */

import type { NodeCursor, PartEvent } from '../../../../trace/node-cursor.js';
import type { BallotToken, TraceEvent } from '../../../../trace/wire/wire.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';
import { resolveFinding } from '../../../evidence/resolution.js';
import { type MergePolicy, sortCursors } from '../../../ordering/merge.js';
import type { Boundary } from '../boundary.js';
import { describeMissingEvents } from '../missing.js';
import { coveredLengthOf } from '../service/covered-length.js';
import type { WholeLogCheckerState } from '../state.js';
import { type Head, Prerequisites } from './prerequisites.js';
import { type RunSummary, SentMessages } from './sent-messages.js';

/** The causal order of event kinds within one ballot and log length. */
const KIND_ORDER = ['prepare', 'promise', 'accept', 'accepted', 'chosen', 'decided', 'configure'];

/** Orders events by their likely causal order. */
const compareCausally = (a: Head, b: Head): number =>
  (a.ballot !== undefined && b.ballot !== undefined ? a.ballot - b.ballot : 0) ||
  a.upto - b.upto ||
  KIND_ORDER.indexOf(a.event.kind) - KIND_ORDER.indexOf(b.event.kind);

export class WholeLogMergePolicy implements MergePolicy {
  /** Caches the description of each node's next event. */
  private readonly heads = new Map<string, Head>();
  /** The ballot of each node's latest `accept`. */
  private readonly ledBallots = new Map<string, BallotToken>();
  private readonly sentMessages: SentMessages;
  private readonly prerequisites: Prerequisites;
  private readonly hasConfigurations: boolean;

  /** The caller must check each event in `checkerState` before it takes the next. */
  constructor(
    private readonly cursors: readonly NodeCursor[],
    private readonly allMessages: RunSummary,
    private readonly checkerState: WholeLogCheckerState,
    private readonly blindSpots: BlindSpots,
    private readonly boundary: Boundary,
  ) {
    this.sentMessages = new SentMessages(allMessages.symbols);
    this.prerequisites = new Prerequisites(
      this.sentMessages,
      allMessages,
      checkerState,
      blindSpots,
    );
    this.hasConfigurations = allMessages.kinds.has('configure');
  }

  /** Returns the event whose prerequisites a logged event has. */
  private waitingEventOf(event: TraceEvent): TraceEvent {
    const { at, i = 0 } = event;
    if (event.kind === 'chosen' && event.ballot === undefined) {
      const ballot = this.ledBallots.get(at);
      return ballot === undefined
        ? { at, i, kind: 'decided', upto: event.upto! }
        : { ...event, ballot };
    }
    const upto = coveredLengthOf(event);
    return upto === undefined ? event : { at, i, kind: 'decided', upto };
  }

  private headOf({ node, head }: NodeCursor): Head {
    let described = this.heads.get(node);
    if (described === undefined || described.partEvent !== head)
      this.heads.set(node, (described = this.toHead(head!)));
    return described;
  }

  private toHead(partEvent: PartEvent): Head {
    const event = this.waitingEventOf(partEvent.event);
    const { ballot, upto, from } = event as {
      ballot?: BallotToken;
      upto?: number | string;
      from?: number | string;
    };
    return {
      partEvent,
      event,
      ballot: ballot === undefined ? undefined : this.allMessages.symbols.rankOf(ballot),
      upto: Number(upto ?? from ?? 0),
    };
  }

  /** Call it for each event that the merge takes. */
  record(partEvent: PartEvent): void {
    const { event } = partEvent;
    this.sentMessages.add(event);
    if (event.kind === 'accept') {
      this.sentMessages.forgetPromises(this.allMessages.symbols.rankOf(event.ballot));
      this.ledBallots.set(event.at, event.ballot);
    }
  }

  isReady(cursor: NodeCursor): boolean {
    const head = this.headOf(cursor);
    return this.prerequisites.isReady(head) || this.answersEarlierEvents(head);
  }

  /** Returns true if waiting is futile, because the event's prerequisites precede the traces. */
  private answersEarlierEvents({ event, ballot = 0, upto }: Head): boolean {
    const { leader } = this.allMessages.inBallot(ballot);
    const isEarly = upto <= this.boundary.lastEntry;
    const precedesOwnAccept =
      leader === event.at && this.sentMessages.inBallot(ballot).leader === undefined;
    const mayBeLedEarlier = (token: BallotToken): boolean =>
      leader === undefined &&
      this.boundary.earlyLeadersOf(this.checkerState.symbols.rankOf(token)).length > 0;
    const isFutile =
      event.kind === 'accepted' || event.kind === 'chosen'
        ? precedesOwnAccept || (isEarly && mayBeLedEarlier(event.ballot!))
        : event.kind === 'decided' && isEarly;
    return isFutile && this.blindSpots.startOf(event.at).kind === 'cut';
  }

  prioritize(cursors: NodeCursor[]): NodeCursor[] {
    return sortCursors(cursors, this.goesBefore);
  }

  /**
   * Lower ballots go first, so that a leader whose promises are not logged is not placed before the
   * events of earlier ballots. Within a ballot the leader goes first if it may log a membership
   * change, because that change decides which votes count.
   */
  private readonly goesBefore = (cursor: NodeCursor, otherCursor: NodeCursor): boolean => {
    const { ballot = 0 } = this.headOf(cursor);
    const { ballot: otherBallot = 0 } = this.headOf(otherCursor);
    if (ballot !== otherBallot) return ballot < otherBallot;
    return this.hasConfigurations && this.sentMessages.inBallot(ballot).leader === cursor.node;
  };

  chooseWhenBlocked(cursors: NodeCursor[]): NodeCursor | undefined {
    const { at } = this.pickForcedHead(cursors.map((cursor) => this.headOf(cursor))).event;
    return cursors.find(({ node }) => node === at);
  }

  private hasNextEvent(node: string): boolean {
    return this.cursors.some((cursor) => cursor.node === node && cursor.size > 0);
  }

  /**
   * Chooses which node's next event to merge when all nodes are blocked. It prefers an event whose
   * missing prerequisites may be in lost log lines, because merging that event may unblock the
   * other nodes without a violation.
   */
  private pickForcedHead(blockedHeads: Head[]): Head {
    const { prerequisites } = this;
    const heads = blockedHeads
      .sort((a, b) => (a.ballot ?? 0) - (b.ballot ?? 0))
      .sort(compareCausally);
    const unsatisfiableHeads = heads.filter((head) => !prerequisites.areAnywhere(head));
    const isUnresolved = (head: Head): boolean => this.mayHaveUnloggedPrerequisite(head);
    // Taking a spectator's event unblocks no other node, and often it only waits for the real culprit.
    const participants = heads.filter((head) => !this.isSpectator(head));
    const candidates = participants.length > 0 ? participants : heads;
    const unsatisfiableCandidates = unsatisfiableHeads.filter((head) => candidates.includes(head));
    const mergeableHeads = heads.filter((head) => prerequisites.areMerged(head));
    // A leader that has no quorum without a promise of a newer log must be judged with that promise.
    const isOwedPromise = ({ event, ballot }: Head): boolean =>
      event.kind === 'promise' &&
      unsatisfiableHeads.some((head) => head.event.kind === 'accept' && head.ballot === ballot);
    const proposedHeads = mergeableHeads.filter((head) => !prerequisites.awaitsProposal(head));
    return (
      proposedHeads.find(isOwedPromise) ??
      unsatisfiableCandidates.find(isUnresolved) ??
      proposedHeads.find((head) => !prerequisites.awaitsConflict(head)) ??
      proposedHeads[0] ??
      candidates.find(
        (head) =>
          head.event.kind !== 'accepted' && !mergeableHeads.includes(head) && isUnresolved(head),
      ) ??
      mergeableHeads[0] ??
      unsatisfiableCandidates.find((head) => !this.mayFollowLeaderFile(head)) ??
      candidates.find(isUnresolved) ??
      pickCulpritInCycle(candidates)
    );
  }

  /** Returns true for a vote whose proposal may follow the leader's remaining events, unlogged. */
  private mayFollowLeaderFile({ event, ballot = 0 }: Head): boolean {
    const { leader = '' } = this.allMessages.inBallot(ballot);
    const isOtherNode = leader !== event.at && this.hasNextEvent(leader);
    return event.kind === 'accepted' && isOtherNode && this.blindSpots.hasOpenEnd(leader);
  }

  /** Returns true for an event of a node that only observes decisions, such as a client. */
  private isSpectator({ event }: Head): boolean {
    return !this.allMessages.senders.has(event.at);
  }

  private mayHaveUnloggedPrerequisite(head: Head): boolean {
    const { event, ballot = 0, partEvent } = head;
    const { promises, leader } = this.allMessages.inBallot(ballot);
    const missingEvents = describeMissingEvents(
      { event, line: partEvent.line },
      this.allMessages.symbols,
      {
        counted: this.prerequisites.countedAcceptors(head, this.sentMessages),
        quorums: this.prerequisites.quorumsOf(head),
        promised: new Set(
          promises.filter(({ to }) => to === undefined || to === event.at).map(({ at }) => at),
        ),
        leader,
        hasLed: this.sentMessages.inBallot(ballot).leader !== undefined,
        boundary: this.boundary,
        fitsAfterEnd: (node) => !this.hasNextEvent(node),
      },
    );
    const { isComplete } = this.allMessages.symbols;
    return (
      missingEvents.some(({ kind }) => !isComplete(kind)) ||
      (this.hasConfigurations && event.kind !== 'accepted' && !isComplete('configure')) ||
      resolveFinding(missingEvents, this.blindSpots) !== undefined
    );
  }
}

/**
 * Chooses among events that wait for each other the one that is reported as a violation: the event
 * with the longest replicated log. Promises, votes and installed snapshots answer other nodes'
 * messages and may be any distance ahead, so one of them is chosen only if nothing else is blocked.
 */
function pickCulpritInCycle(heads: readonly Head[]): Head {
  const isAnswer = ({ partEvent: { event } }: Head): boolean =>
    event.kind === 'accepted' ||
    event.kind === 'promise' ||
    (event.kind === 'snapshot' && event.installed === true);
  const suspects = heads.filter((head) => !isAnswer(head));
  return (suspects.length > 0 ? suspects : heads).reduce((longest, head) =>
    head.upto > longest.upto ? head : longest,
  );
}
