/**
 * Base classes for test nodes whose acceptor stores a single vote, as in single-decree Paxos and
 * replicated registers.
 */

import type { StateStore } from '../../../src/drive/adapter/module/model-acceptor.js';
import type { InitCommand } from '../../../src/trace/wire/wire.js';
import { BaseNode } from './base.js';

export interface NodeVote {
  readonly ballot: number;
  readonly value: unknown;
}

/** The messages of phase 1, and the nack of either phase. */
export type Phase1Message<Vote extends NodeVote> =
  | { readonly kind: 'prepare'; readonly ballot: number }
  | { readonly kind: 'promise'; readonly ballot: number; readonly vote: Vote | null }
  | { readonly kind: 'nack'; readonly ballot: number; readonly promised: number };

interface DecideMessage {
  readonly kind: 'decide';
  readonly value: unknown;
}

/** The messages that all single-decree nodes use. */
export type CommonMessage<Vote extends NodeVote> = Phase1Message<Vote> | DecideMessage;

/** The state that survives a crash. */
export interface SingleDecreeDisk<Vote extends NodeVote> {
  promised: number;
  vote: Vote | null;
  /** The highest ballot that this node has started as leader. */
  opened: number;
}

/** A node that holds one promise and one vote. `ExtraMessage` is the type of the subclass's messages. */
export abstract class OneVoteNode<ExtraMessage, Vote extends NodeVote = NodeVote> extends BaseNode<
  ExtraMessage | Phase1Message<Vote>,
  SingleDecreeDisk<Vote>
> {
  protected readonly isRestart: boolean;
  protected readonly disk: SingleDecreeDisk<Vote>;
  protected highestSeenBallot = 0;

  constructor(init: InitCommand, store: StateStore) {
    super(init, store);
    const savedState = this.loadSavedState();
    this.isRestart = savedState !== undefined;
    this.disk = { promised: 0, vote: null, opened: 0, ...savedState };
  }

  protected onPrepare(ballot: number, from: string): void {
    if (ballot < this.disk.promised) {
      this.refuse(ballot, 'prepare', from);
      return;
    }
    const vote = this.voteToReport();
    this.disk.promised = ballot;
    this.logEvent({
      kind: 'promise',
      ballot,
      votes: vote === null ? [] : [{ ballot: vote.ballot, value: vote.value }],
    });
    this.send(from, { kind: 'promise', ballot, vote });
  }

  /** Returns the vote that the next promise reports. */
  protected voteToReport(): Vote | null {
    return this.disk.vote;
  }

  /** Logs and broadcasts the prepare of a new ballot, and sets the retry timer. */
  protected sendPrepare(ballot: number): void {
    this.logEvent({ kind: 'prepare', ballot });
    this.broadcast({ kind: 'prepare', ballot });
    this.retryAfter();
  }

  protected sendsNacks(): boolean {
    return true;
  }

  protected refuse(ballot: number, requestKind: 'prepare' | 'accept', requester: string): void {
    this.logEvent({ kind: 'nack', ballot, of: requestKind, promised: this.disk.promised });
    if (this.sendsNacks())
      this.send(requester, { kind: 'nack', ballot, promised: this.disk.promised });
  }
}

/** A single-decree Paxos node, which learns at most one decided value. */
export abstract class SingleDecreeNode<
  ExtraMessage,
  Vote extends NodeVote = NodeVote,
> extends OneVoteNode<ExtraMessage | DecideMessage, Vote> {
  protected decided: { readonly value: unknown } | null = null;

  protected learn(value: unknown): void {
    if (this.decided !== null) return;
    this.decided = { value };
    this.logEvent({ kind: 'decided', value });
  }
}
