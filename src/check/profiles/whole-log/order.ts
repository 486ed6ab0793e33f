/**
 * Merges the per-node traces of a whole-log protocol into one order. No search is needed, because a
 * sent message stays sent: an event waits for the messages that it uses, and is taken as soon as
 * they exist. If every node is blocked, `pickForcedQueue` chooses the event that is taken anyway.
 */
import type { AcceptorSet } from '../../../../model/quorum.js';
import { includesQuorum, setOf } from '../../../../model/quorum.js';
import type { Ballot } from '../../../../model/types.js';
import type { PartEvent, JoinedParts } from '../../../trace/parts.js';
import type { Trace } from '../../../trace/trace.js';
import type { AcceptEvent, BallotToken, PromiseEvent } from '../../../trace/wire/wire.js';
import type { BlindSpots } from '../../evidence/blind-spots.js';
import { resolveFinding } from '../../evidence/resolution.js';
import { describeMissingEvents, VoteProgress } from './missing.js';
import { WholeLogSymbols } from './symbols.js';
import type { LogEnd } from '../../../../model/whole-log/whole-log.js';
import { compareEnds } from '../../../../model/whole-log/whole-log.js';

/** The messages that a set of events has sent. */
class SentMessages {
  readonly kinds = new Set<string>();
  readonly prepareKeys = new Set<string>();
  readonly promises = new Map<Ballot, PromiseEvent[]>();
  readonly proposedLengthByBallot = new Map<Ballot, number>();
  readonly leaders = new Map<Ballot, string>();
  private readonly votes = new Map<Ballot, Map<string, number>>();
  decidedLength = 0;
  lowestBallot = Infinity;

  constructor(private readonly symbols: WholeLogSymbols) {}

  acceptorSetOf(nodes: readonly string[]): AcceptorSet {
    return setOf(
      nodes.map((node) => this.symbols.acceptors.indexOf(node)).filter((index) => index >= 0),
    );
  }

  votersOf(ballot: Ballot, upto: number): AcceptorSet {
    return this.acceptorSetOf(
      [...(this.votes.get(ballot) ?? [])]
        .filter(([, length]) => length >= upto)
        .map(([node]) => node),
    );
  }

  add({ event, ballot = 0, upto }: QueuedEvent): void {
    this.kinds.add(event.kind);
    if (ballot > 0) this.lowestBallot = Math.min(this.lowestBallot, ballot);
    if (event.kind === 'prepare') this.prepareKeys.add(`${ballot} ${event.at}`);
    if (event.kind === 'promise')
      this.promises.set(ballot, [...(this.promises.get(ballot) ?? []), event]);
    if (event.kind === 'chosen') this.decidedLength = Math.max(this.decidedLength, upto);
    if (event.kind === 'accept') {
      this.proposedLengthByBallot.set(
        ballot,
        Math.max(this.proposedLengthByBallot.get(ballot) ?? 0, upto),
      );
      if (!this.leaders.has(ballot)) this.leaders.set(ballot, event.at);
    }
    if (event.kind !== 'accepted') return;
    const votes = this.votes.get(ballot) ?? new Map<string, number>();
    this.votes.set(ballot, votes.set(event.at, Math.max(votes.get(event.at) ?? 0, upto)));
    if (
      upto > this.decidedLength &&
      includesQuorum(this.symbols.quorums.phase2, this.votersOf(ballot, upto))
    )
      this.decidedLength = upto;
  }
}

interface QueuedEvent extends PartEvent {
  readonly ballot: Ballot | undefined;
  readonly upto: number;
}

interface NodeQueue {
  readonly events: readonly QueuedEvent[];
  next: number;
}

const headOf = ({ events, next }: NodeQueue): QueuedEvent => events[next]!;

/** The causal order of event kinds within one ballot and log length. */
const KIND_ORDER = ['prepare', 'promise', 'accept', 'accepted', 'chosen', 'decided'];

/** Orders events by their likely causal order. */
const compareCausally = (a: QueuedEvent, b: QueuedEvent): number =>
  (a.ballot !== undefined && b.ballot !== undefined ? a.ballot - b.ballot : 0) ||
  a.upto - b.upto ||
  KIND_ORDER.indexOf(a.event.kind) - KIND_ORDER.indexOf(b.event.kind);

class WholeLogMerger {
  private readonly symbols: WholeLogSymbols;
  private readonly queues: NodeQueue[];
  private readonly sentMessages: SentMessages;
  private readonly allMessages: SentMessages;
  private readonly voteProgress = new VoteProgress();

  constructor(
    { header, eventsByNode }: JoinedParts,
    private readonly blindSpots: BlindSpots,
  ) {
    const symbolTable = (this.symbols = new WholeLogSymbols(header));
    const toQueuedEvent = (partEvent: PartEvent): QueuedEvent => {
      const { ballot, upto = 0 } = partEvent.event as {
        ballot?: BallotToken;
        upto?: number | string;
      };
      return {
        event: partEvent.event,
        file: partEvent.file,
        line: partEvent.line,
        ballot: ballot === undefined ? undefined : symbolTable.rankOf(ballot),
        upto: Number(upto),
      };
    };
    this.queues = [...eventsByNode.values()].map((events) => ({
      events: events.map(toQueuedEvent),
      next: 0,
    }));
    this.sentMessages = new SentMessages(symbolTable);
    this.allMessages = new SentMessages(symbolTable);
    for (const { events } of this.queues) for (const entry of events) this.allMessages.add(entry);
  }

  *events(): Generator<PartEvent> {
    for (;;) {
      const pendingQueues = this.queues.filter(({ events, next }) => next < events.length);
      if (pendingQueues.length === 0) return;
      // Merge events of lower ballots first, so that a leader whose promises are not logged is not
      // placed before the events of earlier ballots.
      pendingQueues.sort((a, b) => (headOf(a).ballot ?? 0) - (headOf(b).ballot ?? 0));
      const queue =
        pendingQueues.find((entry) => this.isReady(headOf(entry))) ??
        this.pickForcedQueue(pendingQueues);
      const head = headOf(queue);
      queue.next += 1;
      this.sentMessages.add(head);
      this.voteProgress.record(head.event);
      yield head;
    }
  }

  /**
   * Returns the acceptors whose promises or votes count toward the event's quorum. The leader that
   * logged the event is included.
   */
  private countedAcceptors(
    { event, ballot = 0, upto }: QueuedEvent,
    messages: SentMessages,
  ): AcceptorSet {
    const supporters =
      event.kind === 'accept'
        ? this.promisingAcceptors(event, ballot, messages)
        : messages.votersOf(ballot, upto);
    const namedQuorum = 'quorum' in event ? messages.acceptorSetOf(event.quorum) : -1;
    return (supporters | messages.acceptorSetOf([event.at])) & namedQuorum;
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
    const isAhead = ({ last }: PromiseEvent): boolean =>
      adoptedLogEnd !== undefined &&
      last !== undefined &&
      compareEnds(this.symbols.endOf(last), adoptedLogEnd) > 0;
    const promises = (messages.promises.get(ballot) ?? []).filter(
      (promise) => (promise.to ?? accept.at) === accept.at && !isAhead(promise),
    );
    return messages.acceptorSetOf(promises.map(({ at }) => at));
  }

  /**
   * Returns the end of the log that the leader adopted, if an event states it. In Raft that is the
   * leader's own log.
   */
  private adoptedLogEndOf({ at, last }: AcceptEvent, ballot: Ballot): LogEnd | undefined {
    const ownReport = this.allMessages.promises
      .get(ballot)
      ?.find((promise) => promise.at === at)?.last;
    const end = last ?? (this.symbols.stamp === 'entry' ? ownReport : undefined);
    return end && this.symbols.endOf(end);
  }

  /**
   * Returns true if `messages` contain every message that the event depends on. A message kind that
   * never occurs in the trace is not required.
   */
  private hasPrerequisites(head: QueuedEvent, messages: SentMessages): boolean {
    const { event, ballot = 0, upto } = head;
    const { allMessages, symbols } = this;
    switch (event.kind) {
      case 'promise':
        return (
          messages.prepareKeys.has(`${ballot} ${event.to}`) ||
          !allMessages.prepareKeys.has(`${ballot} ${event.to}`)
        );
      case 'accept': {
        const needsNoPromises =
          !allMessages.kinds.has('promise') ||
          (ballot === allMessages.lowestBallot && !allMessages.promises.has(ballot));
        return (
          needsNoPromises ||
          this.sentMessages.proposedLengthByBallot.has(ballot) ||
          includesQuorum(symbols.quorums.phase1, this.countedAcceptors(head, messages))
        );
      }
      case 'accepted':
        return (
          !allMessages.kinds.has('accept') ||
          (messages.proposedLengthByBallot.get(ballot) ?? -1) >= upto
        );
      case 'chosen':
        return (
          head.ballot === undefined ||
          !allMessages.kinds.has('accepted') ||
          includesQuorum(symbols.quorums.phase2, this.countedAcceptors(head, messages))
        );
      case 'decided':
        return messages.decidedLength >= upto || allMessages.decidedLength === 0;
      default:
        return true;
    }
  }

  private isReady(head: QueuedEvent): boolean {
    return this.hasPrerequisites(head, this.sentMessages) && !this.awaitsPromise(head);
  }

  /**
   * Returns true if a leader has a quorum but may have used further promises that are not merged
   * yet.
   */
  private awaitsPromise(head: QueuedEvent): boolean {
    const { event, ballot = 0 } = head;
    if (event.kind !== 'accept' || this.sentMessages.proposedLengthByBallot.has(ballot))
      return false;
    const isAmbiguous =
      this.symbols.stamp === 'entry' && this.adoptedLogEndOf(event, ballot) === undefined;
    return (
      (event.quorum !== undefined || isAmbiguous) &&
      this.countedAcceptors(head, this.sentMessages) !==
        this.countedAcceptors(head, this.allMessages)
    );
  }

  /**
   * Chooses which node's next event to merge when all nodes are blocked. It prefers an event whose
   * missing prerequisites may be in lost log lines, because merging that event may unblock the
   * other nodes without a violation. If the events wait for each other in a cycle, it chooses the
   * event with the longest replicated log, which is then reported as a violation.
   */
  private pickForcedQueue(pendingQueues: readonly NodeQueue[]): NodeQueue {
    const sortedQueues = [...pendingQueues].sort((a, b) => compareCausally(headOf(a), headOf(b)));
    const unsatisfiableQueues = sortedQueues.filter(
      (queue) => !this.hasPrerequisites(headOf(queue), this.allMessages),
    );
    const isUnresolved = (queue: NodeQueue): boolean =>
      this.mayHaveUnloggedPrerequisite(headOf(queue), pendingQueues);
    const isVote = (queue: NodeQueue): boolean => headOf(queue).event.kind === 'accepted';
    // Promises and votes are replies to other messages, so one of them is reported as the violation
    // only if no other kind of event is blocked.
    const suspectQueues = sortedQueues.filter(
      (queue) => !isVote(queue) && headOf(queue).event.kind !== 'promise',
    );
    return (
      unsatisfiableQueues.find(isUnresolved) ??
      sortedQueues.find((queue) => this.hasPrerequisites(headOf(queue), this.sentMessages)) ??
      sortedQueues.find((queue) => !isVote(queue) && isUnresolved(queue)) ??
      unsatisfiableQueues[0] ??
      sortedQueues.find(isUnresolved) ??
      (suspectQueues.length > 0 ? suspectQueues : sortedQueues).reduce((longestLogQueue, queue) =>
        headOf(queue).upto > headOf(longestLogQueue).upto ? queue : longestLogQueue,
      )
    );
  }

  private mayHaveUnloggedPrerequisite(
    head: QueuedEvent,
    pendingQueues: readonly NodeQueue[],
  ): boolean {
    const { ballot = 0 } = head;
    const missingEvents = describeMissingEvents(head, this.symbols, {
      counted: this.countedAcceptors(head, this.sentMessages),
      promised: new Set(
        (this.allMessages.promises.get(ballot) ?? [])
          .filter(({ to }) => to === undefined || to === head.event.at)
          .map(({ at }) => at),
      ),
      leader: this.allMessages.leaders.get(ballot),
      hasLed: this.sentMessages.proposedLengthByBallot.has(ballot),
      caughtUp: this.voteProgress.caughtUpNodes(),
      fitsAfterEnd: (node) => !pendingQueues.some((queue) => headOf(queue).event.at === node),
    });
    return resolveFinding(missingEvents, this.blindSpots) !== undefined;
  }
}

export function mergeWholeLogTraces(parts: JoinedParts, blindSpots: BlindSpots): Trace {
  const { header, firstHeaderPosition, warnings } = parts;
  const orderedEvents = [...new WholeLogMerger(parts, blindSpots).events()];
  return {
    file: firstHeaderPosition.file,
    header: { ...header, order: 'total', linearized: true },
    headerLine: 0,
    events: orderedEvents.map(({ event }, index) => ({ event, line: index + 1 })),
    warnings,
    places: [firstHeaderPosition, ...orderedEvents.map(({ file, line }) => ({ file, line }))],
  };
}
