/**
 * Paxos with clients, leaders, acceptors and learners that may be separate nodes, for four profiles.
 * A client asks one leader at a time. That leader starts a ballot for each request, counts the votes,
 * and tells the learners. Every profile but `multi` uses only the first slot.
 */

import type { ClientOperation } from '../../src/drive/adapter/module/in-process.js';
import {
  type StateStore,
  createMemoryStore,
} from '../../src/drive/adapter/module/model-acceptor.js';
import type { Effects, NodeModule } from '../../src/drive/adapter/module/node.js';
import type { InitCommand, Role } from '../../src/trace/wire/wire.js';
import { BaseNode } from './nodes/base.js';

export type NodeRoles = NonNullable<NodeModule['nodeRoles']>;

/** `named('a', 2, 'acceptor')` declares a1 and a2. */
const named = (prefix: string, count: number, ...roles: [Role, ...Role[]]): NodeRoles =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`${prefix}${index + 1}`, roles]));

const LEADERS = named('p', 2, 'leader');
const ACCEPTORS = named('a', 3, 'acceptor');
const LEARNERS = named('l', 2, 'learner');

export const LAYOUTS = {
  textbook: { ...LEADERS, ...ACCEPTORS, ...LEARNERS },
  replicas: { ...named('r', 2, 'client', 'learner'), ...LEADERS, ...ACCEPTORS },
  'one client': { c1: ['client'], ...named('p', 2, 'leader', 'learner'), ...ACCEPTORS },
  'one acceptor': { ...LEADERS, a1: ['acceptor'], ...LEARNERS },
  'one leader': { p1: ['leader'], ...ACCEPTORS, l1: ['learner'] },
  'no learner': { ...LEADERS, ...ACCEPTORS },
  'one server': { c1: ['client'], s1: ['leader', 'acceptor', 'learner'] },
  'learning acceptors': { ...LEADERS, ...named('a', 3, 'acceptor', 'learner') },
  'voting leaders': { a1: ['acceptor'], ...named('p', 2, 'leader', 'acceptor'), ...LEARNERS },
  twelve: {
    ...named('r', 2, 'client', 'learner'),
    ...named('p', 3, 'leader'),
    ...named('a', 7, 'acceptor'),
  },
} satisfies Record<string, NodeRoles>;

export const SEPARATE_PROFILES = ['synod', 'multi', 'register', 'fast'] as const;

export interface SeparateDesign {
  readonly profile: (typeof SEPARATE_PROFILES)[number];
  readonly nodeRoles: NodeRoles;
  readonly bug?: 'ignores-votes' | 'ignores-promise' | 'forgets-votes' | 'small-fast-quorum';
}

interface Request extends ClientOperation {
  readonly client: string;
  readonly id: number;
  readonly value: unknown;
}

interface Vote {
  readonly ballot: number;
  readonly slot: number;
  readonly value: unknown;
  readonly isFast?: true;
}

type Message =
  | { readonly kind: 'request'; readonly request: Request }
  | { readonly kind: 'done'; readonly id: number; readonly result: object }
  | { readonly kind: 'offer'; readonly value: unknown }
  | { readonly kind: 'prepare'; readonly ballot: number; readonly from: number }
  | { readonly kind: 'promise'; readonly ballot: number; readonly votes: Vote[] }
  | { readonly kind: 'nack'; readonly promised: number }
  | { readonly kind: 'any'; readonly ballot: number }
  | { readonly kind: 'accept' | 'accepted' | 'decide'; readonly vote: Vote };

interface Disk {
  requestCount: number;
  /** The latest request of each client that this leader of a register has taken. */
  takenIds: Record<string, number>;
  ballot: number;
  firstOpenSlot: number;
  promised: number;
  votes: Vote[];
}

interface Attempt {
  readonly request: Request;
  readonly promises: Map<string, Vote[]>;
  /** By the vote's JSON. */
  readonly voters: Map<string, Set<string>>;
  /** Set in phase 2. */
  openSlots?: Set<number>;
  lastSlot: number;
  result: object;
}

const NOOP = 'noop';
const CLIENT_TIMEOUT_MS = 400;

class SeparateNode extends BaseNode<Message, Disk> {
  private readonly disk: Disk;
  /** As a client. */
  private readonly openRequests = new Map<number, Request>();
  private leaderIndex = this.nodeIndex;
  /** As a leader. */
  private attempt: Attempt | undefined;
  private highestBallot = 0;
  /** As an acceptor of Fast Paxos. */
  private offer: { readonly value: unknown } | undefined;
  private fastBallot: number | undefined;

  constructor(
    init: InitCommand,
    store: StateStore,
    private readonly design: SeparateDesign,
  ) {
    super(init, store);
    this.disk = {
      requestCount: 0,
      takenIds: {},
      ballot: 0,
      firstOpenSlot: 1,
      promised: 0,
      votes: [],
      ...this.loadSavedState(),
      ...(design.bug === 'forgets-votes' && { votes: [] }),
    };
  }

  propose(value: unknown, operation?: ClientOperation): Effects {
    if (operation?.does === 'compare-and-set')
      return { skip: { reason: 'it only reads and writes' } };
    return this.runStep(() => {
      const request = { client: this.init.node, id: ++this.disk.requestCount, value, ...operation };
      this.openRequests.set(request.id, request);
      this.ask(request);
    });
  }

  fire(timer: string): Effects {
    return this.runStep(() => {
      if (timer === 'client') this.askNextLeader();
      // A register's write must not take effect twice.
      else if (this.isRegister && this.attempt?.openSlots) this.attempt = undefined;
      else if (this.attempt) this.startBallot(this.attempt.request);
    });
  }

  protected durableState(): Disk {
    return this.disk;
  }

  protected override get majority(): number {
    return Math.floor(this.having('acceptor').length / 2) + 1;
  }

  protected receive(message: Message, from: string): void {
    switch (message.kind) {
      case 'request':
        this.onRequest(message.request);
        break;
      case 'done':
        this.onDone(message.id, message.result);
        break;
      case 'offer':
        this.offer ??= message;
        this.voteForOffer();
        break;
      case 'prepare':
        this.onPrepare(message.ballot, message.from, from);
        break;
      case 'promise':
        this.onPromise(message.ballot, message.votes, from);
        break;
      case 'nack':
        this.highestBallot = Math.max(this.highestBallot, message.promised);
        break;
      case 'any':
        this.fastBallot = message.ballot;
        this.voteForOffer();
        break;
      case 'accept':
        this.vote(message.vote);
        break;
      case 'accepted':
        this.onAccepted(message.vote, from);
        break;
      case 'decide':
        this.logEvent({ kind: 'decided', ...this.fieldsOf(message.vote) });
        break;
    }
  }

  private ask(request: Request): void {
    const leaders = this.having('leader');
    const { node } = this.init;
    if (this.design.profile === 'fast')
      this.tell('acceptor', { kind: 'offer', value: request.value });
    if (leaders.includes(node)) this.onRequest(request);
    else this.send(leaders[this.leaderIndex % leaders.length]!, { kind: 'request', request });
    this.setTimer('client', CLIENT_TIMEOUT_MS);
  }

  /** Gives up all requests but the latest, and that of a register too. */
  private askNextLeader(): void {
    const requests = [...this.openRequests.values()];
    this.openRequests.clear();
    const latest = requests.at(-1);
    if (latest === undefined) return;
    this.leaderIndex++;
    if (this.isRegister) for (const { op } of requests) this.logEvent({ kind: 'unknown', op });
    else {
      this.openRequests.set(latest.id, latest);
      this.ask(latest);
    }
  }

  private onDone(id: number, result: object): void {
    const request = this.openRequests.get(id);
    this.openRequests.delete(id);
    if (request && this.isRegister) this.logEvent({ kind: 'returned', op: request.op, ...result });
  }

  private onRequest(request: Request): void {
    const { takenIds } = this.disk;
    if (this.isRegister && request.id <= (takenIds[request.client] ?? 0)) return;
    takenIds[request.client] = request.id;
    this.startBallot(request);
  }

  private startBallot(request: Request): void {
    const { disk } = this;
    const ballot = (disk.ballot = this.ballotAbove(disk.ballot, this.highestBallot));
    const from = disk.firstOpenSlot;
    this.attempt = { request, promises: new Map(), voters: new Map(), lastSlot: from, result: {} };
    this.logEvent({ kind: 'prepare', ballot, ...(this.isLog && { from }) });
    this.tell('acceptor', { kind: 'prepare', ballot, from });
    this.retryAfter();
  }

  private onPromise(ballot: number, votes: Vote[], from: string): void {
    const { attempt, disk } = this;
    if (ballot !== disk.ballot || !attempt || attempt.openSlots) return;
    if (attempt.promises.set(from, votes).size < this.majority) return;
    const reported =
      this.design.bug === 'ignores-votes' ? [] : [...attempt.promises.values()].flat();
    if (this.isLog)
      for (const { slot } of reported) attempt.lastSlot = Math.max(attempt.lastSlot, slot + 1);
    attempt.openSlots = new Set();
    for (let slot = disk.firstOpenSlot; slot <= attempt.lastSlot; slot++) {
      attempt.openSlots.add(slot);
      this.proposeIn(
        slot,
        attempt,
        reported.filter((vote) => vote.slot === slot),
      );
    }
  }

  private proposeIn(slot: number, attempt: Attempt, reported: readonly Vote[]): void {
    const { ballot } = this.disk;
    const { request } = attempt;
    if (this.design.profile === 'fast' && reported.length === 0) {
      this.logEvent({ kind: 'accept', ballot, any: true });
      this.tell('acceptor', { kind: 'any', ballot });
      return;
    }
    const free = { value: slot === attempt.lastSlot ? request.value : NOOP };
    const adopted = this.findVoteToAdopt(reported, attempt.promises.size);
    const { value } = this.isRegister && request.does === 'write' ? request : (adopted ?? free);
    if (request.does === 'read') attempt.result = { value };
    const vote = { ballot, slot, value };
    this.logEvent({ kind: 'accept', ...this.fieldsOf(vote) });
    this.tell('acceptor', { kind: 'accept', vote });
  }

  /** Returns a vote of the highest ballot for a value that may have been chosen there. */
  private findVoteToAdopt(reported: readonly Vote[], promiseCount: number): Vote | undefined {
    const ballot = Math.max(...reported.map((vote) => vote.ballot));
    const highest = reported.filter((vote) => vote.ballot === ballot);
    const silentCount = this.having('acceptor').length - promiseCount;
    const countOf = ({ value }: Vote): number =>
      highest.filter((vote) => vote.value === value).length;
    return highest.find((vote) => !vote.isFast || countOf(vote) + silentCount >= this.fastQuorum);
  }

  private onAccepted(vote: Vote, from: string): void {
    const { attempt, disk } = this;
    if (vote.ballot !== disk.ballot || attempt?.openSlots?.has(vote.slot) !== true) return;
    const key = JSON.stringify(vote);
    const voters = (attempt.voters.get(key) ?? new Set()).add(from);
    attempt.voters.set(key, voters);
    const isFast = vote.isFast && this.design.bug !== 'small-fast-quorum';
    if (voters.size < (isFast ? this.fastQuorum : this.majority)) return;
    if (this.having('learner').length === 0)
      this.logEvent({ kind: 'chosen', ...this.fieldsOf(vote) });
    this.tell('learner', { kind: 'decide', vote });
    attempt.openSlots.delete(vote.slot);
    if (attempt.openSlots.size > 0) return;
    if (this.isLog) disk.firstOpenSlot = attempt.lastSlot + 1;
    const { request, result } = attempt;
    this.attempt = undefined;
    if (request.client === this.init.node) this.onDone(request.id, result);
    else this.send(request.client, { kind: 'done', id: request.id, result });
  }

  private onPrepare(ballot: number, from: number, leader: string): void {
    const { disk } = this;
    if (ballot <= disk.promised) {
      this.send(leader, { kind: 'nack', promised: disk.promised });
      return;
    }
    disk.promised = ballot;
    const votes = disk.votes.filter(({ slot }) => slot >= from);
    const reports = votes.map((vote) => this.fieldsOf(vote));
    this.logEvent({ kind: 'promise', ballot, votes: reports, ...(this.isLog && { from }) });
    this.send(leader, { kind: 'promise', ballot, votes });
  }

  private voteForOffer(): void {
    const { offer, fastBallot: ballot } = this;
    if (offer && ballot !== undefined && this.disk.votes[0]?.ballot !== ballot)
      this.vote({ ballot, slot: 1, value: offer.value, isFast: true });
  }

  private vote(vote: Vote): void {
    const { disk, init } = this;
    const leader = init.nodes[vote.ballot % init.nodes.length]!;
    if (vote.ballot < disk.promised && this.design.bug !== 'ignores-promise') {
      this.send(leader, { kind: 'nack', promised: disk.promised });
      return;
    }
    disk.promised = Math.max(disk.promised, vote.ballot);
    disk.votes = [...disk.votes.filter(({ slot }) => slot !== vote.slot), vote];
    this.logEvent({ kind: 'accepted', ...this.fieldsOf(vote) });
    this.send(leader, { kind: 'accepted', vote });
  }

  private get isLog(): boolean {
    return this.design.profile === 'multi';
  }

  private get isRegister(): boolean {
    return this.design.profile === 'register';
  }

  private get fastQuorum(): number {
    const { fastQuorums } = this.init;
    return fastQuorums?.kind === 'flexible' ? fastQuorums.phase2 : this.having('acceptor').length;
  }

  private fieldsOf({ ballot, slot, value }: Vote): Pick<Vote, 'ballot' | 'value'> {
    return { ballot, value, ...(this.isLog && { slot }) };
  }

  private having(role: Role): string[] {
    return this.init.nodes.filter((node) => this.design.nodeRoles[node]!.includes(role));
  }

  private tell(role: Role, message: Message): void {
    for (const node of this.having(role)) this.send(node, message);
  }
}

export function separateRoles(design: SeparateDesign): NodeModule {
  const { profile, nodeRoles } = design;
  const hasLearner = Object.values(nodeRoles).flat().includes('learner');
  const disks = createMemoryStore();
  return {
    implementation: { name: 'Paxos with separate roles', language: 'TypeScript' },
    // A learner that has missed a decision never asks for it.
    capabilities: { crash: true, restart: true, timers: true, catchUp: false },
    profiles: [profile],
    nodeRoles,
    complete: ['prepare', 'promise', 'accept', 'accepted', hasLearner ? 'decided' : 'chosen'],
    ...(profile === 'multi' && { noop: NOOP }),
    disks: 'names',
    createNode: (init) => new SeparateNode(init, disks, design),
  };
}
