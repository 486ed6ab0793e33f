/**
 * A Raft node with elections, heartbeats, request forwarding and one optional known bug. Under the
 * profile `multi` it reports only its decisions, so a bug shows only when two nodes commit different
 * entries in one slot. Under `whole-log` it also reports elections and replication.
 */

import type { ClientOperation } from '../../../src/drive/adapter/module/in-process.js';
import {
  type StateStore,
  createMemoryStore,
} from '../../../src/drive/adapter/module/model-acceptor.js';
import type { Effects, NodeModule } from '../../../src/drive/adapter/module/node.js';
import type { InitCommand, NodeEvent } from '../../../src/trace/wire/wire.js';
import { BaseNode } from './base.js';

/** A description of each selectable bug. `right` selects the correct node. */
export const RAFT_NODES = {
  right: 'a correct Raft node',
  'elects-stale-log': 'votes for a candidate with a longer log of an older term',
  'truncates-on-append': 'a late append removes the entries that follow it',
  'commits-unmatched': "a follower commits entries that it has not compared with the leader's",
  'counts-acks': 'counts a repeated acknowledgement as another replica',
} as const;
export type RaftBug = keyof typeof RAFT_NODES;

export interface RaftOptions {
  readonly profile?: 'multi' | 'whole-log';
  /**
   * When a leader answers a read. `confirmed` is correct: after it has committed an entry that it
   * appended for the read. `local` answers at once, although the leader may have been deposed.
   * `polled` is correct too: after a majority has answered a numbered poll. `polled-in-any-term`
   * also counts the answers to a poll with that number from an earlier term.
   */
  readonly reads?: 'confirmed' | 'local' | 'polled' | 'polled-in-any-term';
  /** A deviation: a follower takes over the commit index of a message even if its own is higher. */
  readonly lowersCommitIndex?: boolean;
}

interface Entry {
  readonly term: number;
  readonly value: unknown;
}

/** Identifies a log entry. Indexes start at 1, and index 0 stands for the empty log. */
interface Position {
  readonly index: number;
  readonly term: number;
}

interface Append {
  readonly kind: 'append';
  readonly previous: Position;
  readonly entries: readonly Entry[];
  readonly commitIndex: number;
}

type MessageBody =
  | Append
  | { readonly kind: 'forward'; readonly value: unknown }
  | { readonly kind: 'request-vote'; readonly last: Position }
  | { readonly kind: 'vote' }
  | { readonly kind: 'poll' | 'polled'; readonly pollIndex: number }
  | { readonly kind: 'appended'; readonly matchIndex: number }
  | { readonly kind: 'rejected'; readonly nextIndex: number };

type Message = MessageBody & { readonly term: number };

/** The state that survives a crash. */
interface Disk {
  term: number;
  votedFor: string | null;
  log: readonly Entry[];
}

/** A leader's knowledge of one follower's log. */
interface Progress {
  nextIndex: number;
  matchIndex: number;
}

type Role =
  | { readonly name: 'follower'; readonly leader: string | null }
  | { readonly name: 'candidate'; readonly voters: Set<string> }
  | {
      readonly name: 'leader';
      readonly followers: ReadonlyMap<string, Progress>;
      /** The number of acknowledgements for each index. Only the bug `counts-acks` relies on it. */
      readonly ackCounts: Map<number, number>;
      /** The answers that are due when the entry at each index is committed. */
      readonly answers: Map<number, NodeEvent>;
      readonly polls: { readonly answer: NodeEvent; readonly supporters: Set<string> }[];
    };

/** The value with which a new leader commits the entries of earlier terms. */
const NOOP = null;
const HEARTBEAT_MS = 50;
const MIN_ELECTION_TIMEOUT_MS = 150;
const MAX_ENTRIES_PER_APPEND = 4;

class RaftNode extends BaseNode<Message, Disk> {
  private readonly disk: Disk;
  private readonly peers: readonly string[];
  private role: Role = { name: 'follower', leader: null };
  private commitIndex = 0;
  /** Client requests that wait until a leader is known. */
  private readonly waitingValues: unknown[] = [];

  constructor(
    init: InitCommand,
    store: StateStore,
    private readonly bug: RaftBug,
    private readonly options: RaftOptions,
  ) {
    super(init, store);
    this.disk = { term: 0, votedFor: null, log: [], ...this.loadSavedState() };
    this.peers = init.nodes.filter((node) => node !== init.node);
  }

  start(): Effects {
    return this.runStep(() => this.resetElectionTimer());
  }

  propose(value: unknown, { does, op }: ClientOperation = {}): Effects {
    return this.runStep(() => (does === 'read' ? this.read(op!) : this.submit(value, op)));
  }

  fire(timer: string): Effects {
    return this.runStep(() => {
      if (timer === 'heartbeat') this.sendHeartbeats();
      else if (this.role.name !== 'leader') this.startElection();
    });
  }

  protected durableState(): Disk {
    return { ...this.disk };
  }

  protected receive(message: Message, from: string): void {
    if (message.term > this.disk.term) this.enterTerm(message.term);
    if (message.kind === 'forward') this.submit(message.value);
    else if (message.term === this.disk.term) this.receiveInCurrentTerm(message, from);
    else if (message.kind === 'polled' && this.options.reads === 'polled-in-any-term')
      this.onPolled(message.pollIndex, from);
    // The term of this reply makes a deposed leader step down.
    else if (message.kind === 'append') this.reject(message, from);
  }

  private receiveInCurrentTerm(
    message: Exclude<MessageBody, { kind: 'forward' }>,
    from: string,
  ): void {
    switch (message.kind) {
      case 'request-vote':
        this.onRequestVote(message.last, from);
        break;
      case 'vote':
        this.onVote(from);
        break;
      case 'append':
        this.onAppend(message, from);
        break;
      case 'appended':
        this.onAppended(message.matchIndex, from);
        break;
      case 'poll':
        this.sendInTerm(from, { kind: 'polled', pollIndex: message.pollIndex });
        break;
      case 'polled':
        this.onPolled(message.pollIndex, from);
        break;
      case 'rejected':
        this.onRejected(message.nextIndex, from);
    }
  }

  private enterTerm(term: number): void {
    // A leader has no election timer pending.
    if (this.role.name === 'leader') this.resetElectionTimer();
    this.disk.term = term;
    this.disk.votedFor = null;
    this.role = { name: 'follower', leader: null };
  }

  private read(op: string): void {
    const { role, disk, commitIndex } = this;
    if (role.name !== 'leader' || !this.hasEntry({ index: commitIndex, term: disk.term }))
      this.logEvent({ kind: 'failed', op });
    else if (this.options.reads === 'local') this.logEvent({ kind: 'read', op, upto: commitIndex });
    else if (this.options.reads === 'confirmed') {
      const upto = disk.log.length + 1;
      role.answers.set(upto, { kind: 'read', op, upto });
      this.submit(NOOP);
    } else {
      const pollIndex = role.polls.length;
      role.polls.push({ answer: { kind: 'read', op, upto: commitIndex }, supporters: new Set() });
      for (const peer of this.peers) this.sendInTerm(peer, { kind: 'poll', pollIndex });
      this.onPolled(pollIndex, this.init.node);
    }
  }

  private onPolled(pollIndex: number, supporter: string): void {
    const poll = this.role.name === 'leader' ? this.role.polls[pollIndex] : undefined;
    if (poll === undefined || poll.supporters.has(supporter)) return;
    if (poll.supporters.add(supporter).size === this.majority) this.logEvent(poll.answer);
  }

  /** Only a client that asks the leader gets an answer. */
  private submit(value: unknown, op?: string): void {
    const { role, disk } = this;
    if (role.name === 'leader') {
      disk.log = [...disk.log, { term: disk.term, value }];
      const upto = disk.log.length;
      this.logInTerm({ kind: 'accept', upto });
      this.logInTerm({ kind: 'accepted', upto });
      if (op !== undefined) role.answers.set(upto, { kind: 'returned', op, slot: upto });
      for (const [follower, progress] of role.followers) this.replicate(follower, progress);
      // A leader without followers is a majority by itself.
      if (this.majority === 1) this.commitUpTo(disk.log.length);
    } else if (role.name === 'follower' && role.leader !== null)
      this.sendInTerm(role.leader, { kind: 'forward', value });
    else this.waitingValues.push(value);
  }

  private submitWaitingValues(): void {
    for (const value of this.waitingValues.splice(0)) this.submit(value);
  }

  private startElection(): void {
    this.enterTerm(this.disk.term + 1);
    this.disk.votedFor = this.init.node;
    this.role = { name: 'candidate', voters: new Set() };
    this.resetElectionTimer();
    const last = this.positionAt(this.disk.log.length);
    this.logInTerm({ kind: 'prepare' });
    this.logInTerm({ kind: 'promise', to: this.init.node, last: [last.term, last.index] });
    for (const peer of this.peers) this.sendInTerm(peer, { kind: 'request-vote', last });
    this.onVote(this.init.node);
  }

  private onRequestVote(last: Position, candidate: string): void {
    const ownLast = this.positionAt(this.disk.log.length);
    const isUpToDate =
      last.term === ownLast.term || this.bug === 'elects-stale-log'
        ? last.index >= ownLast.index
        : last.term > ownLast.term;
    if (!isUpToDate || (this.disk.votedFor ?? candidate) !== candidate) return;
    this.disk.votedFor = candidate;
    this.resetElectionTimer();
    this.logInTerm({ kind: 'promise', to: candidate, last: [ownLast.term, ownLast.index] });
    this.sendInTerm(candidate, { kind: 'vote' });
  }

  private onVote(voter: string): void {
    if (this.role.name !== 'candidate' || this.role.voters.add(voter).size < this.majority) return;
    const nextIndex = this.disk.log.length + 1;
    this.role = {
      name: 'leader',
      followers: new Map(this.peers.map((peer) => [peer, { nextIndex, matchIndex: 0 }])),
      ackCounts: new Map(),
      answers: new Map(),
      polls: [],
    };
    this.logInTerm({ kind: 'accept', upto: this.disk.log.length });
    this.setTimer('heartbeat', HEARTBEAT_MS);
    this.submit(NOOP);
    this.submitWaitingValues();
  }

  private sendHeartbeats(): void {
    if (this.role.name !== 'leader') return;
    for (const [follower, progress] of this.role.followers) this.replicate(follower, progress);
    this.setTimer('heartbeat', HEARTBEAT_MS);
  }

  private replicate(follower: string, { nextIndex }: Progress): void {
    const previousIndex = nextIndex - 1;
    this.sendInTerm(follower, {
      kind: 'append',
      previous: this.positionAt(previousIndex),
      entries: this.disk.log.slice(previousIndex, previousIndex + MAX_ENTRIES_PER_APPEND),
      commitIndex: this.commitIndex,
    });
  }

  private onAppend(append: Append, leader: string): void {
    const { previous, entries, commitIndex } = append;
    const { disk, bug } = this;
    this.role = { name: 'follower', leader };
    this.resetElectionTimer();
    this.submitWaitingValues();
    if (!this.hasEntry(previous)) {
      this.reject(append, leader);
      return;
    }
    const hasAllEntries = entries.every(({ term }, offset) =>
      this.hasEntry({ index: previous.index + offset + 1, term }),
    );
    if (!hasAllEntries || bug === 'truncates-on-append')
      disk.log = [...disk.log.slice(0, previous.index), ...entries];
    const matchIndex = previous.index + entries.length;
    this.logInTerm({ kind: 'accepted', upto: matchIndex, last: disk.log.length });
    this.commitUpTo(Math.min(commitIndex, matchIndex));
    this.sendInTerm(leader, { kind: 'appended', matchIndex });
  }

  private reject({ previous, commitIndex }: Append, leader: string): void {
    const { length } = this.disk.log;
    if (this.bug === 'commits-unmatched') this.commitUpTo(Math.min(commitIndex, length));
    this.sendInTerm(leader, { kind: 'rejected', nextIndex: Math.min(previous.index, length + 1) });
  }

  private onAppended(matchIndex: number, follower: string): void {
    const { role, disk } = this;
    if (role.name !== 'leader') return;
    const progress = role.followers.get(follower)!;
    progress.matchIndex = Math.max(progress.matchIndex, matchIndex);
    if (matchIndex >= progress.nextIndex) {
      progress.nextIndex = matchIndex + 1;
      if (matchIndex < disk.log.length) this.replicate(follower, progress);
    }
    const ackCount = (role.ackCounts.get(matchIndex) ?? 0) + 1;
    role.ackCounts.set(matchIndex, ackCount);
    const followerCount =
      this.bug === 'counts-acks'
        ? ackCount
        : [...role.followers.values()].filter((other) => other.matchIndex >= matchIndex).length;
    // Counting replicas is safe only for an entry of the leader's own term (figure 8 of the paper).
    if (followerCount + 1 >= this.majority && this.hasEntry({ index: matchIndex, term: disk.term }))
      this.commitUpTo(matchIndex);
  }

  private onRejected(nextIndex: number, follower: string): void {
    if (this.role.name !== 'leader') return;
    const progress = this.role.followers.get(follower)!;
    if (nextIndex < 1 || nextIndex >= progress.nextIndex) return;
    progress.nextIndex = nextIndex;
    this.replicate(follower, progress);
  }

  private commitUpTo(index: number): void {
    if (this.options.lowersCommitIndex === true && index < this.commitIndex) {
      this.commitIndex = index;
      this.logEvent({ kind: 'decided', upto: index });
    }
    for (const { value } of this.disk.log.slice(this.commitIndex, index)) {
      const slot = ++this.commitIndex;
      this.logEvent(
        this.options.profile === 'whole-log'
          ? { kind: 'decided', upto: slot }
          : { kind: 'decided', slot, value },
      );
      const answer = this.role.name === 'leader' ? this.role.answers.get(slot) : undefined;
      if (answer !== undefined) this.logEvent(answer);
    }
  }

  /** Reports a step of an election or of replication, which only `whole-log` can describe. */
  private logInTerm(event: NodeEvent): void {
    if (this.options.profile === 'whole-log') this.logEvent({ ...event, ballot: this.disk.term });
  }

  private positionAt(index: number): Position {
    return { index, term: this.disk.log[index - 1]?.term ?? 0 };
  }

  private hasEntry({ index, term }: Position): boolean {
    return index <= this.disk.log.length && this.positionAt(index).term === term;
  }

  /**
   * Sets the election timeout. It differs between nodes, so that split votes end, and rotates with
   * the term, so that a candidate with a stale log does not always time out first.
   */
  private resetElectionTimer(): void {
    const { length } = this.init.nodes;
    const rank = (this.nodeIndex + this.disk.term) % length;
    this.setTimer('election', Math.round(MIN_ELECTION_TIMEOUT_MS * (1 + rank / length)));
  }

  private sendInTerm(to: string, body: MessageBody): void {
    this.send(to, { ...body, term: this.disk.term });
  }
}

/** Returns a module of Raft nodes with the given bug. Their disks are kept in memory. */
export function raftModule(
  bug: RaftBug,
  options: RaftOptions = {},
  disks = createMemoryStore(),
): NodeModule {
  const { profile = 'multi', reads } = options;
  return {
    implementation: {
      name: bug === 'right' ? 'a Raft node' : `buggy Raft node ${bug}`,
      language: 'TypeScript',
    },
    capabilities: { crash: true, ...(reads !== undefined && { reads: true }) },
    profiles: [profile],
    noop: NOOP,
    complete: profile === 'multi' ? ['decided'] : ['promise', 'accept', 'accepted', 'decided'],
    disks: 'names',
    createNode: (init) => new RaftNode(init, disks, bug, options),
  };
}
