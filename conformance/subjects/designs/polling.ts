/**
 * Multi-Paxos with one open slot. Any node proposes on a request, and keeps its ballot for the next
 * slots. Each node polls its peers for the decisions that it lacks, and so learns without voting.
 * A poll also commits the earlier votes in its sender's ballot.
 */

import type {
  Effects,
  LocalNode,
  LocalNodeInit,
  NodeModule,
} from '../../../src/drive/adapter/module/node.js';
import type { NodeEvent, NodeTimer, SentMessage } from '../../../src/trace/wire/wire.js';

/** Each shows only in a node that has caught up, and then sends or receives an older ballot. */
export const POLLING_BUGS = ['keeps-ballot', 'forgets-promise', 'overwrites-decision'] as const;
type Bug = (typeof POLLING_BUGS)[number];

interface Vote {
  readonly slot: number;
  readonly ballot: number;
  readonly value: unknown;
}

type Message = { readonly slot: number; readonly ballot: number } & (
  | { readonly type: 'prepare' | 'vote' | 'commit' | 'refusal' | 'poll' }
  | { readonly type: 'promise'; readonly votes: Vote[] }
  | { readonly type: 'accept'; readonly value: unknown }
  | { readonly type: 'entries'; readonly values: unknown[] }
);

interface Disk {
  /** Slots count from 1, so the first entry is unused. */
  readonly log: unknown[];
  promised: number;
  vote?: Vote | undefined;
}

const POLL = { id: 'poll', after: 1000 };
const MAX_QUEUED_REQUESTS = 3;

class PollingNode implements LocalNode {
  private readonly disk: Disk;
  private readonly queue: unknown[] = [];
  private ballot = 0;
  private highestSeenBallot = 0;
  private isPrepared = false;
  /** The phase under way. After a refusal it lasts until the timer, as a back-off. */
  private round: { readonly value: unknown; readonly answers: Map<string, Vote[]> } | undefined;
  private out: SentMessage[] = [];
  private events: NodeEvent[] = [];
  private timers: NodeTimer[] = [];

  constructor(
    private readonly init: LocalNodeInit,
    private readonly bug?: Bug,
  ) {
    this.disk = (init.memory!.disk ??= { log: [null], promised: 0 }) as Disk;
  }

  start(): Effects {
    return { timers: [POLL] };
  }

  propose(value: unknown): Effects {
    if (this.queue.length < MAX_QUEUED_REQUESTS) this.queue.push(value);
    return this.endStep();
  }

  deliver(message: unknown, from: string): Effects {
    this.receive(message as Message, from);
    return this.endStep();
  }

  fire(timer: string): Effects {
    if (timer === POLL.id) {
      this.tellPeers({ type: 'poll', slot: this.slot, ballot: this.ballot });
      this.timers.push(POLL);
    } else if (this.round !== undefined) this.resign();
    return this.endStep();
  }

  private get slot(): number {
    return this.disk.log.length;
  }

  private endStep(): Effects {
    if (this.round === undefined && this.queue.length > 0) this.beginRound();
    return {
      out: this.out.splice(0),
      events: this.events.splice(0),
      timers: this.timers.splice(0),
    };
  }

  private send(to: string, message: Message): void {
    if (to === this.init.node) this.receive(message, to);
    else this.out.push({ to, message });
  }

  private tellPeers(message: Message): void {
    for (const to of this.init.nodes) if (to !== this.init.node) this.send(to, message);
  }

  private resign(): void {
    this.ballot = 0;
    this.isPrepared = false;
    this.round = undefined;
  }

  private beginRound(value = this.queue[0]): void {
    const { slot, init, isPrepared } = this;
    const index = init.nodes.indexOf(init.node);
    this.round = { value, answers: new Map() };
    this.timers.push({ id: 'retry', after: 300 + 40 * index });
    const highest = Math.max(this.highestSeenBallot, this.disk.promised);
    if (!isPrepared) this.ballot = 10 * (Math.floor(highest / 10) + 1) + index;
    const { ballot } = this;
    this.events.push(
      isPrepared
        ? { kind: 'accept', slot, ballot, value }
        : { kind: 'prepare', from: slot, ballot },
    );
    const request: Message = isPrepared
      ? { type: 'accept', slot, ballot, value }
      : { type: 'prepare', slot, ballot };
    this.tellPeers(request);
    this.send(init.node, request);
  }

  private receive(message: Message, from: string): void {
    const { disk, bug } = this;
    const { slot, ballot } = message;
    switch (message.type) {
      case 'poll':
        if (slot > this.slot) this.commit(ballot);
        if (slot < this.slot)
          this.send(from, { type: 'entries', slot, ballot, values: disk.log.slice(slot) });
        break;
      case 'entries':
        for (const value of message.values.slice(this.slot - slot)) {
          this.learn(value);
          if (bug === 'forgets-promise') disk.promised = 0;
        }
        break;
      case 'commit':
        if (slot === this.slot) this.commit(ballot);
        break;
      case 'refusal':
        this.highestSeenBallot = Math.max(this.highestSeenBallot, ballot);
        if (ballot > this.ballot) [this.ballot, this.isPrepared] = [0, false];
        break;
      case 'prepare':
      case 'accept':
        if (slot === this.slot) this.answer(message, from);
        else if (
          bug === 'overwrites-decision' &&
          'value' in message &&
          slot < this.slot &&
          ballot >= disk.promised
        )
          disk.log[slot] = message.value;
        break;
      case 'promise':
      case 'vote':
        if (
          slot === this.slot &&
          ballot === this.ballot &&
          this.isPrepared === (message.type === 'vote')
        )
          this.countAnswer(from, 'votes' in message ? message.votes : []);
    }
  }

  private answer(request: Message, from: string): void {
    const { disk } = this;
    const { slot, ballot } = request;
    if (ballot < disk.promised) this.send(from, { type: 'refusal', slot, ballot: disk.promised });
    else if (request.type === 'accept') {
      disk.promised = ballot;
      disk.vote = { slot, ballot, value: request.value };
      this.events.push({ kind: 'accepted', ...disk.vote });
      this.send(from, { type: 'vote', slot, ballot });
    } else if (ballot > disk.promised) {
      disk.promised = ballot;
      const votes = disk.vote ? [disk.vote] : [];
      this.events.push({ kind: 'promise', from: slot, ballot, votes });
      this.send(from, { type: 'promise', slot, ballot, votes });
    }
  }

  private countAnswer(from: string, votes: Vote[]): void {
    const { round, slot, ballot } = this;
    if (round === undefined || round.answers.set(from, votes).size <= this.init.nodes.length / 2)
      return;
    if (this.isPrepared) {
      this.tellPeers({ type: 'commit', slot, ballot });
      this.decide(round.value);
    } else {
      this.isPrepared = true;
      const [highest] = [...round.answers.values()].flat().sort((a, b) => b.ballot - a.ballot);
      this.beginRound(highest?.value);
    }
  }

  private commit(ballot: number): void {
    if (this.disk.vote?.ballot === ballot) this.learn(this.disk.vote.value);
  }

  /** A proposer must give up its ballot, or its next poll would commit a value that has lost. */
  private learn(value: unknown): void {
    if (this.bug !== 'keeps-ballot' || !this.isPrepared) this.resign();
    this.decide(value);
  }

  private decide(value: unknown): void {
    this.events.push({ kind: 'decided', slot: this.slot, value });
    this.disk.log.push(value);
    if (this.queue[0] === value) this.queue.shift();
    this.disk.vote = undefined;
    this.round = undefined;
  }
}

export const polling = (bug?: Bug): NodeModule => ({
  profiles: ['multi'],
  capabilities: { crash: true },
  disks: 'names',
  complete: ['prepare', 'promise', 'accept', 'accepted', 'decided'],
  createNode: (init) => new PollingNode(init, bug),
});
