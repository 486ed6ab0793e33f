/**
 * A complete Fast Paxos node (leader, acceptor and learner) with one optional known bug. Client
 * values go to all acceptors. A leader that sees no earlier vote opens a fast ballot, and after a
 * collision it proposes a value itself.
 */

import {
  type StateStore,
  createMemoryStore,
} from '../../../src/drive/adapter/module/model-acceptor.js';
import type { Effects, NodeModule } from '../../../src/drive/adapter/module/node.js';
import type { InitCommand } from '../../../src/trace/wire/wire.js';
import {
  type NodeVote,
  type CommonMessage,
  type SingleDecreeDisk,
  SingleDecreeNode,
} from '../nodes/single-decree.js';

interface FastVote extends NodeVote {
  /** True if the vote was cast in a fast ballot. */
  readonly fast: boolean;
}

type Message =
  | CommonMessage<FastVote>
  | { readonly kind: 'client'; readonly value: unknown }
  | { readonly kind: 'any'; readonly ballot: number }
  | { readonly kind: 'accept'; readonly ballot: number; readonly value: unknown }
  | ({ readonly kind: 'accepted' } & FastVote);

/** The selectable bugs, by their ids in docs/reference/bugs.md. `right` selects the correct node. */
export type FastNodeBug = 'right' | 'F1' | 'F2' | 'F3';

interface LeaderState {
  readonly ballot: number;
  readonly promises: Map<string, FastVote | null>;
  /** The voters for each value, keyed by the value's JSON. */
  readonly votes: Map<string, string[]>;
  hasProposed: boolean;
}

class FastNode extends SingleDecreeNode<Message, FastVote> {
  /**
   * The client values that this acceptor has received, oldest first. When a fast ballot opens, the
   * acceptor votes for the oldest.
   */
  private clientValues: unknown[] = [];
  /** The fast ballot in which this acceptor may vote for a client value, or 0. */
  private openFastBallot = 0;
  private leaderState: LeaderState | null = null;
  private readonly fastQuorumSize: number;

  constructor(
    init: InitCommand,
    store: StateStore,
    private readonly bug: FastNodeBug,
  ) {
    super(init, store);
    this.fastQuorumSize =
      init.fastQuorums?.kind === 'flexible' ? init.fastQuorums.phase2 : init.nodes.length;
  }

  state(): unknown {
    const { disk, clientValues, openFastBallot, leaderState, decided, highestSeenBallot } = this;
    return {
      disk,
      wanted: clientValues,
      free: openFastBallot,
      decided,
      highest: highestSeenBallot,
      lead: leaderState && {
        ...leaderState,
        promises: [...leaderState.promises].sort(),
        votes: [...leaderState.votes].sort(),
      },
    };
  }

  propose(value: unknown): Effects {
    return this.runStep(() => {
      if (this.decided !== null) return;
      this.broadcast({ kind: 'client', value });
      if (this.disk.promised === 0) this.startBallot();
      else this.retryAfter();
    });
  }

  fire(): Effects {
    return this.runStep(() => {
      if (this.decided === null) this.startBallot();
    });
  }

  protected durableState(): SingleDecreeDisk<FastVote> {
    return { ...this.disk };
  }

  protected receive(message: Message, from: string): void {
    switch (message.kind) {
      case 'client':
        if (!this.clientValues.includes(message.value)) this.clientValues.push(message.value);
        this.voteForClient(message.value);
        break;
      case 'prepare':
        this.onPrepare(message.ballot, from);
        break;
      case 'promise':
        this.onPromise(message.ballot, message.vote, from);
        break;
      case 'any':
        if (message.ballot < this.disk.promised) this.refuse(message.ballot, 'accept', from);
        else {
          this.disk.promised = this.openFastBallot = message.ballot;
          if (this.clientValues.length > 0) this.voteForClient(this.clientValues[0]);
        }
        break;
      case 'accept':
        if (message.ballot < this.disk.promised) this.refuse(message.ballot, 'accept', from);
        else this.vote({ ballot: message.ballot, value: message.value, fast: false });
        break;
      case 'accepted':
        this.onAccepted(message, from);
        break;
      case 'nack':
        this.highestSeenBallot = Math.max(this.highestSeenBallot, message.promised);
        break;
      case 'decide':
        this.learn(message.value);
    }
  }

  private startBallot(): void {
    const ballot = this.ballotAbove(this.highestSeenBallot, this.disk.opened, this.disk.promised);
    this.disk.opened = ballot;
    this.leaderState = { ballot, promises: new Map(), votes: new Map(), hasProposed: false };
    this.sendPrepare(ballot);
  }

  private onPromise(ballot: number, vote: FastVote | null, from: string): void {
    const { leaderState } = this;
    if (leaderState?.ballot !== ballot || leaderState.hasProposed) return;
    leaderState.promises.set(from, vote);
    if (leaderState.promises.size < this.majority) return;
    const voteToAdopt = this.findVoteToAdopt(
      [...leaderState.promises.values()].flatMap((reportedVote) => reportedVote ?? []),
      leaderState.promises.size,
    );
    // If no value must be adopted, either nobody has voted yet or earlier votes collided.
    const hasNoReports = [...leaderState.promises.values()].every(
      (reportedVote) => reportedVote === null,
    );
    const quorum = [...leaderState.promises.keys()];
    if (voteToAdopt === undefined && !hasNoReports && this.clientValues.length === 0) return;
    leaderState.hasProposed = true;
    if (voteToAdopt === undefined && hasNoReports) {
      this.logEvent({ kind: 'accept', ballot, any: true, quorum });
      this.broadcast({ kind: 'any', ballot });
      return;
    }
    const { value } = voteToAdopt ?? { value: this.clientValues[0] };
    this.logEvent({ kind: 'accept', ballot, value, quorum });
    this.broadcast({ kind: 'accept', ballot, value });
  }

  /**
   * Returns a vote for the value that may have been chosen in the highest reported ballot, if there
   * is one.
   */
  private findVoteToAdopt(
    reportedVotes: readonly FastVote[],
    promiseCount: number,
  ): FastVote | undefined {
    const highestVotes = reportedVotes.filter(
      ({ ballot }) => ballot === Math.max(...reportedVotes.map((vote) => vote.ballot)),
    );
    if (this.bug === 'F2' || highestVotes[0]?.fast !== true) return highestVotes[0];
    const silentAcceptorCount = this.init.nodes.length - promiseCount;
    return highestVotes.find(
      ({ value }) =>
        highestVotes.filter((vote) => vote.value === value).length + silentAcceptorCount >=
        this.fastQuorumSize,
    );
  }

  private voteForClient(value: unknown): void {
    const { promised, vote } = this.disk;
    if (
      this.openFastBallot === 0 ||
      this.openFastBallot !== promised ||
      (vote?.ballot === promised && (this.bug !== 'F3' || vote.value === value))
    )
      return;
    this.vote({ ballot: promised, value, fast: true });
  }

  private vote(vote: FastVote): void {
    this.disk.promised = vote.ballot;
    this.disk.vote = vote;
    this.logEvent({ kind: 'accepted', ballot: vote.ballot, value: vote.value });
    this.send(this.leaderOf(vote.ballot), { kind: 'accepted', ...vote });
  }

  private leaderOf(ballot: number): string {
    return this.init.nodes[ballot % this.init.nodes.length]!;
  }

  private onAccepted({ ballot, value, fast }: FastVote, from: string): void {
    const { leaderState } = this;
    if (leaderState?.ballot !== ballot || this.decided !== null) return;
    const key = JSON.stringify(value);
    const voters = [...new Set([...(leaderState.votes.get(key) ?? []), from])];
    leaderState.votes.set(key, voters);
    if (voters.length < (fast && this.bug !== 'F1' ? this.fastQuorumSize : this.majority)) return;
    this.learn(value);
    this.broadcast({ kind: 'decide', value });
  }
}

/** Returns a module of nodes with the given bug, with their disks in memory. */
export function fastNode(bug: FastNodeBug): NodeModule {
  const disks = createMemoryStore();
  return {
    implementation: {
      name: bug === 'right' ? 'Fast Paxos node' : `buggy Fast Paxos node ${bug}`,
      language: 'TypeScript',
    },
    capabilities: { crash: true, restart: true, state: true, timers: true },
    profiles: ['fast'],
    complete: ['prepare', 'promise', 'accept', 'accepted', 'nack', 'decided'],
    disks: 'names',
    createNode: (init) => new FastNode(init, disks, bug),
  };
}
