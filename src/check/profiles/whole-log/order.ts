/**
 * Merges per-node whole logs into one order. No search is needed, because a message that was sent
 * stays sent: an event waits for the messages that it uses, and may come as soon as they are there.
 * If every node is blocked, `forced` picks the event that comes anyway.
 */
import type { AcceptorSet } from '../../../../model/quorum.js';
import { includesQuorum, setOf } from '../../../../model/quorum.js';
import type { Ballot } from '../../../../model/words.js';
import type { PartEvent, Parts } from '../../../trace/parts.js';
import type { Trace } from '../../../trace/trace.js';
import type { AcceptEvent, BallotToken, PromiseEvent } from '../../../trace/wire/wire.js';
import type { BlindSpots } from '../../evidence/blind-spots.js';
import { resolve } from '../../evidence/resolution.js';
import { missingFor, VoteProgress } from './missing.js';
import { WholeTerms } from './terms.js';
import type { LogEnd } from '../../../../model/whole-log/whole.js';
import { compareEnds } from '../../../../model/whole-log/whole.js';

/** The messages that a set of events has sent. */
class Messages {
  readonly kinds = new Set<string>();
  readonly prepared = new Set<string>();
  readonly promises = new Map<Ballot, PromiseEvent[]>();
  readonly lengths = new Map<Ballot, number>();
  readonly leaders = new Map<Ballot, string>();
  private readonly votes = new Map<Ballot, Map<string, number>>();
  decided = 0;
  lowestBallot = Infinity;

  constructor(private readonly terms: WholeTerms) {}

  setOf(nodes: readonly string[]): AcceptorSet {
    return setOf(
      nodes.map((node) => this.terms.acceptors.indexOf(node)).filter((index) => index >= 0),
    );
  }

  votersOf(ballot: Ballot, upto: number): AcceptorSet {
    return this.setOf(
      [...(this.votes.get(ballot) ?? [])]
        .filter(([, length]) => length >= upto)
        .map(([node]) => node),
    );
  }

  add({ event, ballot = 0, upto }: Queued): void {
    this.kinds.add(event.kind);
    if (ballot > 0) this.lowestBallot = Math.min(this.lowestBallot, ballot);
    if (event.kind === 'prepare') this.prepared.add(`${ballot} ${event.at}`);
    if (event.kind === 'promise')
      this.promises.set(ballot, [...(this.promises.get(ballot) ?? []), event]);
    if (event.kind === 'chosen') this.decided = Math.max(this.decided, upto);
    if (event.kind === 'accept') {
      this.lengths.set(ballot, Math.max(this.lengths.get(ballot) ?? 0, upto));
      if (!this.leaders.has(ballot)) this.leaders.set(ballot, event.at);
    }
    if (event.kind !== 'accepted') return;
    const votes = this.votes.get(ballot) ?? new Map<string, number>();
    this.votes.set(ballot, votes.set(event.at, Math.max(votes.get(event.at) ?? 0, upto)));
    if (
      upto > this.decided &&
      includesQuorum(this.terms.quorums.phase2, this.votersOf(ballot, upto))
    )
      this.decided = upto;
  }
}

interface Queued extends PartEvent {
  readonly ballot: Ballot | undefined;
  readonly upto: number;
}

interface Queue {
  readonly events: readonly Queued[];
  next: number;
}

const headOf = ({ events, next }: Queue): Queued => events[next]!;

/** Within one ballot and log length, each of these comes after the ones before it. */
const STAGES = ['prepare', 'promise', 'accept', 'accepted', 'chosen', 'decided'];

/** Orders events by their likely causal order. */
const earlierFirst = (one: Queued, other: Queued): number =>
  (one.ballot !== undefined && other.ballot !== undefined ? one.ballot - other.ballot : 0) ||
  one.upto - other.upto ||
  STAGES.indexOf(one.event.kind) - STAGES.indexOf(other.event.kind);

class Merge {
  private readonly terms: WholeTerms;
  private readonly queues: Queue[];
  private readonly sent: Messages;
  private readonly all: Messages;
  private readonly progress = new VoteProgress();

  constructor(
    { header, byNode }: Parts,
    private readonly spots: BlindSpots,
  ) {
    const terms = (this.terms = new WholeTerms(header));
    const queued = (part: PartEvent): Queued => {
      const { ballot, upto = 0 } = part.event as { ballot?: BallotToken; upto?: number | string };
      return {
        event: part.event,
        file: part.file,
        line: part.line,
        ballot: ballot === undefined ? undefined : terms.rankOf(ballot),
        upto: Number(upto),
      };
    };
    this.queues = [...byNode.values()].map((events) => ({ events: events.map(queued), next: 0 }));
    this.sent = new Messages(terms);
    this.all = new Messages(terms);
    for (const { events } of this.queues) for (const each of events) this.all.add(each);
  }

  *events(): Generator<PartEvent> {
    for (;;) {
      const open = this.queues.filter(({ events, next }) => next < events.length);
      if (open.length === 0) return;
      // Low ballots first: a leader without logged promises must not overtake earlier ballots.
      open.sort((one, other) => (headOf(one).ballot ?? 0) - (headOf(other).ballot ?? 0));
      const queue = open.find((each) => this.isReady(headOf(each))) ?? this.forced(open);
      const head = headOf(queue);
      queue.next += 1;
      this.sent.add(head);
      this.progress.see(head.event);
      yield head;
    }
  }

  /** The acceptors whose promises or votes the event can count. A leader counts itself. */
  private counted({ event, ballot = 0, upto }: Queued, messages: Messages): AcceptorSet {
    const others =
      event.kind === 'accept'
        ? this.supporters(event, ballot, messages)
        : messages.votersOf(ballot, upto);
    const named = 'quorum' in event ? messages.setOf(event.quorum) : -1;
    return (others | messages.setOf([event.at])) & named;
  }

  /** Returns the acceptors that promised this leader, and did not report a better log than it adopted. */
  private supporters(accept: AcceptEvent, ballot: Ballot, messages: Messages): AcceptorSet {
    const adopted = this.adoptedBy(accept, ballot);
    const isAhead = ({ last }: PromiseEvent): boolean =>
      adopted !== undefined &&
      last !== undefined &&
      compareEnds(this.terms.endOf(last), adopted) > 0;
    const promises = (messages.promises.get(ballot) ?? []).filter(
      (promise) => (promise.to ?? accept.at) === accept.at && !isAhead(promise),
    );
    return messages.setOf(promises.map(({ at }) => at));
  }

  /** Returns the end of the log that the leader goes on from, if an event states it. In Raft that is the leader's own. */
  private adoptedBy({ at, last }: AcceptEvent, ballot: Ballot): LogEnd | undefined {
    const own = this.all.promises.get(ballot)?.find((promise) => promise.at === at)?.last;
    const end = last ?? (this.terms.stamp === 'entry' ? own : undefined);
    return end && this.terms.endOf(end);
  }

  /** True if the event needs no more messages than these. Kinds that never occur are inferred. */
  private isSatisfied(head: Queued, messages: Messages): boolean {
    const { event, ballot = 0, upto } = head;
    const { all, terms } = this;
    switch (event.kind) {
      case 'promise':
        return (
          messages.prepared.has(`${ballot} ${event.to}`) ||
          !all.prepared.has(`${ballot} ${event.to}`)
        );
      case 'accept': {
        const needsNoPromises =
          !all.kinds.has('promise') || (ballot === all.lowestBallot && !all.promises.has(ballot));
        return (
          needsNoPromises ||
          this.sent.lengths.has(ballot) ||
          includesQuorum(terms.quorums.phase1, this.counted(head, messages))
        );
      }
      case 'accepted':
        return !all.kinds.has('accept') || (messages.lengths.get(ballot) ?? -1) >= upto;
      case 'chosen':
        return (
          head.ballot === undefined ||
          !all.kinds.has('accepted') ||
          includesQuorum(terms.quorums.phase2, this.counted(head, messages))
        );
      case 'decided':
        return messages.decided >= upto || all.decided === 0;
      default:
        return true;
    }
  }

  private isReady(head: Queued): boolean {
    return this.isSatisfied(head, this.sent) && !this.awaitsPromise(head);
  }

  /** True if a leader has a quorum, but further promises may be the ones that it used. */
  private awaitsPromise(head: Queued): boolean {
    const { event, ballot = 0 } = head;
    if (event.kind !== 'accept' || this.sent.lengths.has(ballot)) return false;
    const isAmbiguous = this.terms.stamp === 'entry' && this.adoptedBy(event, ballot) === undefined;
    return (
      (event.quorum !== undefined || isAmbiguous) &&
      this.counted(head, this.sent) !== this.counted(head, this.all)
    );
  }

  /**
   * An event that a blind spot may explain comes before one that gets the blame, because it may let
   * other logs run to their ends. On a cycle, the event that is furthest ahead of its time is to blame.
   */
  private forced(open: readonly Queue[]): Queue {
    const sorted = [...open].sort((one, other) => earlierFirst(headOf(one), headOf(other)));
    const hopeless = sorted.filter((queue) => !this.isSatisfied(headOf(queue), this.all));
    const isUnresolved = (queue: Queue): boolean => this.isUnresolved(headOf(queue), open);
    const isVote = (queue: Queue): boolean => headOf(queue).event.kind === 'accepted';
    // No node can answer a message before it is sent.
    const suspects = sorted.filter(
      (queue) => !isVote(queue) && headOf(queue).event.kind !== 'promise',
    );
    return (
      hopeless.find(isUnresolved) ??
      sorted.find((queue) => this.isSatisfied(headOf(queue), this.sent)) ??
      sorted.find((queue) => !isVote(queue) && isUnresolved(queue)) ??
      hopeless[0] ??
      sorted.find(isUnresolved) ??
      (suspects.length > 0 ? suspects : sorted).reduce((furthest, queue) =>
        headOf(queue).upto > headOf(furthest).upto ? queue : furthest,
      )
    );
  }

  private isUnresolved(head: Queued, open: readonly Queue[]): boolean {
    const { ballot = 0 } = head;
    const missing = missingFor(head, this.terms, {
      counted: this.counted(head, this.sent),
      promised: new Set(
        (this.all.promises.get(ballot) ?? [])
          .filter(({ to }) => to === undefined || to === head.event.at)
          .map(({ at }) => at),
      ),
      leader: this.all.leaders.get(ballot),
      hasLed: this.sent.lengths.has(ballot),
      caughtUp: this.progress.caughtUp(),
      fitsAfterEnd: (node) => !open.some((queue) => headOf(queue).event.at === node),
    });
    return resolve(missing, this.spots) !== undefined;
  }
}

export function inOrder(parts: Parts, spots: BlindSpots): Trace {
  const { header, first, warnings } = parts;
  const ordered = [...new Merge(parts, spots).events()];
  return {
    file: first.file,
    header: { ...header, order: 'total', linearized: true },
    headerLine: 0,
    events: ordered.map(({ event }, index) => ({ event, line: index + 1 })),
    warnings,
    places: [first, ...ordered.map(({ file, line }) => ({ file, line }))],
  };
}
