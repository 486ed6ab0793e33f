/** Summarizes the messages that a set of events has sent, in a few numbers for each ballot. */

import { type AcceptorSet, includesQuorum } from '../../../../../model/quorum.js';
import type { Ballot } from '../../../../../model/types.js';
import type { LogEnd } from '../../../../../model/whole-log/whole-log.js';
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import { WholeLogSymbols } from '../symbols.js';

interface SentPromise {
  readonly at: string;
  readonly to: string | undefined;
  readonly last: LogEnd | undefined;
}

/** The messages of one ballot. */
interface BallotMessages {
  /** The nodes that sent a `prepare`. */
  candidates: readonly string[];
  promises: readonly SentPromise[];
  leader: string | undefined;
  /** The length that the leader's first `accept` states, and the adopted log if it states that. */
  initialLength: number;
  adoptedLogEnd: LogEnd | undefined;
  /** The longest log that the leader proposed, or -1 before its first `accept`. */
  proposedLength: number;
  /** The longest log that each acceptor voted for, by acceptor index; -1 without a vote. */
  readonly votedLengths: number[];
}

const MESSAGE_KINDS: ReadonlySet<string> = new Set([
  'prepare',
  'promise',
  'accept',
  'accepted',
  'chosen',
  'configure',
]);

const NONE: readonly never[] = [];

export class SentMessages {
  readonly kinds = new Set<string>();
  /** The longest log that a leader declared chosen. */
  claimedLength = 0;
  /** The longest log that was declared chosen, or that one of the header's quorums voted for. */
  decidedLength = 0;
  longestVotedLength = 0;
  lowestBallot = Infinity;
  private readonly ballots = new Map<Ballot, BallotMessages>();
  private readonly noMessages: BallotMessages;

  constructor(readonly symbols: WholeLogSymbols) {
    this.noMessages = this.createBallotMessages();
  }

  inBallot(ballot: Ballot): Readonly<BallotMessages> {
    return this.ballots.get(ballot) ?? this.noMessages;
  }

  acceptorSetOf(nodes: readonly string[]): AcceptorSet {
    let acceptors = 0;
    for (const node of nodes) {
      const index = this.symbols.acceptors.indexOf(node);
      if (index >= 0) acceptors |= 1 << index;
    }
    return acceptors;
  }

  votersOf(ballot: Ballot, upto: number): AcceptorSet {
    const { votedLengths } = this.inBallot(ballot);
    let voters = 0;
    for (let index = 0; index < votedLengths.length; index++)
      if (votedLengths[index]! >= upto) voters |= 1 << index;
    return voters;
  }

  add(event: TraceEvent): void {
    this.kinds.add(event.kind);
    if (event.kind === 'chosen') {
      this.claimedLength = Math.max(this.claimedLength, Number(event.upto));
      this.decidedLength = Math.max(this.decidedLength, this.claimedLength);
    }
    // The ballot of a snapshot describes an old entry, not a message.
    if (!('ballot' in event) || event.kind === 'snapshot') return;
    const ballot = this.symbols.rankOf(event.ballot);
    if (ballot > 0) this.lowestBallot = Math.min(this.lowestBallot, ballot);
    let messages = this.ballots.get(ballot);
    if (messages === undefined) this.ballots.set(ballot, (messages = this.createBallotMessages()));
    const { at } = event;
    switch (event.kind) {
      case 'prepare':
        if (!messages.candidates.includes(at)) messages.candidates = messages.candidates.concat(at);
        break;
      case 'promise':
        this.addPromise(messages, {
          at,
          to: event.to,
          last: event.last && this.symbols.endOf(event.last),
        });
        break;
      case 'accept':
        messages.proposedLength = Math.max(messages.proposedLength, Number(event.upto));
        if (messages.leader !== undefined) break;
        messages.leader = at;
        messages.initialLength = Number(event.upto);
        messages.adoptedLogEnd = event.last && this.symbols.endOf(event.last);
        break;
      case 'accepted':
        this.addVote(messages, ballot, at, Number(event.upto));
        break;
      default:
    }
  }

  /** Frees the promises of a ballot, which only its leader's first `accept` waits for. */
  forgetPromises(ballot: Ballot): void {
    const messages = this.ballots.get(ballot);
    if (messages !== undefined) messages.promises = NONE;
  }

  private addPromise(messages: BallotMessages, promise: SentPromise): void {
    const { at, to, last } = promise;
    const isRepeated = messages.promises.some(
      (earlier) =>
        earlier.at === at &&
        earlier.to === to &&
        earlier.last?.ballot === last?.ballot &&
        // A repeated promise that reports a longer log enables no further leader.
        (earlier.last?.length ?? 0) <= (last?.length ?? 0),
    );
    if (!isRepeated) messages.promises = messages.promises.concat(promise);
  }

  private addVote(
    { votedLengths }: BallotMessages,
    ballot: Ballot,
    at: string,
    upto: number,
  ): void {
    const index = this.symbols.acceptors.indexOf(at);
    votedLengths[index] = Math.max(votedLengths[index]!, upto);
    this.longestVotedLength = Math.max(this.longestVotedLength, upto);
    const { phase2 } = this.symbols.quorums;
    // Votes arrive in any order, so a long vote may complete a quorum for a shorter log.
    for (const length of votedLengths)
      if (length > this.decidedLength && includesQuorum(phase2, this.votersOf(ballot, length)))
        this.decidedLength = length;
  }

  private createBallotMessages(): BallotMessages {
    return {
      candidates: NONE,
      promises: NONE,
      leader: undefined,
      initialLength: 0,
      adoptedLogEnd: undefined,
      proposedLength: -1,
      votedLengths: this.symbols.acceptors.map(() => -1),
    };
  }
}

/** The messages of a whole run. Each node's events must be added in that node's order. */
export class RunSummary extends SentMessages {
  /** The index of each node's last event, not counting `lost` events. */
  readonly lastIndexByNode = new Map<string, number>();
  /** The nodes that send a message for which other nodes may wait. */
  readonly senders = new Set<string>();

  constructor(header: TraceHeader) {
    super(new WholeLogSymbols(header));
  }

  override add(event: TraceEvent): void {
    super.add(event);
    if (MESSAGE_KINDS.has(event.kind)) this.senders.add(event.at);
    if (event.kind !== 'lost') this.lastIndexByNode.set(event.at, Number(event.i));
  }
}
