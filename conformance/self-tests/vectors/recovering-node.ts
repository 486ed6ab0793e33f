/**
 * A family of correct Multi-Paxos leaders and colocated nodes that differ in how they get over a
 * setback, with switches for bugs that show only after one. No progress group may fail a design.
 */

import { combinationsOf } from '../../../model/util/lists.js';
import type { Adapter, Message } from '../../vectors/typescript/runner.js';

const CHOICES = {
  /** Whether each election adds a no-op, and whether requests wait until that is chosen. */
  noop: ['none', 'pipelined', 'barrier'],
  /** Whether a request waits for an election, is dropped, or also makes an idle leader hold one. */
  request: ['waits', 'is dropped', 'gets a ballot'],
  deduplicates: [true, false],
  /** Whether undecided requests are proposed again in the next ballot. */
  requeues: [false, true],
  window: [100, 1],
  retriesOn: ['timer', 'refusal', 'back-off', 'request'],
} as const;

export type Design = { readonly [Name in keyof typeof CHOICES]: (typeof CHOICES)[Name][number] };

export const DESIGNS: readonly Design[] = combinationsOf(
  Object.entries(CHOICES).map(([name, choices]) =>
    choices.map((choice) => [name, choice] as const),
  ),
).map((entries) => Object.fromEntries(entries) as Design);

export type Bug =
  | `stops leading after ${Event}`
  | `stops voting after ${Event}`
  | 'drops promises with a vote'
  | 'keeps the voters of its last ballot'
  | 'counts votes for the open slot'
  | 'restarts as a candidate'
  | 'acknowledges an adopted entry';

type Event =
  | `a ${'timeout' | 'refusal' | 'restart' | 'rival' | 'request'} as ${Status}`
  | 'a decision'
  | 'a late promise'
  | 'adopting'
  | 'refusing';
type Status = 'follower' | 'candidate' | 'leader';
type Vote = { slot: number; ballot: number; value: string };
type Proposal = { slot: number; value: string; isRequest: boolean };
type Packet = Vote & { kind: string; promised: number; votes: Vote[] };

/** What survives a restart. */
interface Disk {
  promised: number;
  readonly votes: Map<number, Vote>;
  readonly events: Set<Event>;
}

const BACK_OFF_TICKS = 8;

class RecoveringNode {
  readonly outbox: Message[] = [];
  status: Status = 'follower';
  private ballot = 0;
  private ticks = 0;
  private nextSlot = 1;
  private barrier = 0;
  private backlog: Proposal[] = [];
  private promisers = new Set<unknown>();
  private reports = new Map<number, Vote>();
  private readonly requests: string[] = [];
  private readonly open = new Map<number, Proposal>();
  private readonly voters = new Map<number, Set<unknown>>();
  private readonly decided = new Map<number, string>();

  constructor(
    private readonly init: Message,
    private readonly disk: Disk,
    private readonly design: Design,
    private readonly bug?: Bug,
  ) {
    if (bug === 'restarts as a candidate' && disk.promised > 0)
      [this.status, this.ballot] = ['candidate', disk.promised];
  }

  onRequest(value: string): void {
    const { request } = this.design;
    this.disk.events.add(`a request as ${this.status}`);
    if (this.status === 'leader' || request !== 'is dropped') this.requests.push(value);
    const isIdle = this.status === 'leader' && this.open.size === 0;
    if (this.status === 'follower' || (isIdle && request === 'gets a ballot')) this.campaign();
    this.fillWindow();
  }

  onTimeout(): void {
    const { retriesOn } = this.design;
    this.disk.events.add(`a timeout as ${this.status}`);
    if (this.status === 'leader' && (retriesOn !== 'timer' || this.open.size === 0)) return;
    if (retriesOn === 'refusal' && this.status === 'candidate') return;
    if (retriesOn === 'request') this.status = 'follower';
    else if (retriesOn !== 'back-off' || ++this.ticks > BACK_OFF_TICKS) this.campaign();
  }

  onPacket(packet: Packet, from: unknown): void {
    if (packet.kind === 'promise') this.onPromise(packet, from);
    else if (packet.kind === 'accepted') this.onVote(packet, from);
    else if (packet.kind === 'nack') this.onRefusal(packet);
    else if (!this.hasStopped('voting')) this.onRival(packet);
  }

  private onPromise({ ballot, votes }: Packet, from: unknown): void {
    if (ballot < this.ballot) this.disk.events.add('a late promise');
    if (this.status !== 'candidate' || ballot !== this.ballot) return;
    if (this.bug === 'drops promises with a vote' && votes.length > 0) return;
    for (const vote of votes)
      if (vote.ballot > (this.reports.get(vote.slot)?.ballot ?? 0))
        this.reports.set(vote.slot, vote);
    if (this.isQuorum(this.promisers.add(from))) this.takeOver();
  }

  private onVote(vote: Packet, from: unknown): void {
    const [slot = 0] =
      this.bug === 'counts votes for the open slot' ? this.open.keys() : [vote.slot];
    const proposal = this.open.get(slot);
    if (proposal === undefined || vote.ballot !== this.ballot) return;
    this.voters.set(slot, (this.voters.get(slot) ?? new Set()).add(from));
    if (!this.isQuorum(this.voters.get(slot)!)) return;
    this.open.delete(slot);
    this.decided.set(slot, proposal.value);
    this.disk.events.add('a decision');
    this.outbox.push({ kind: 'chosen', slot, value: proposal.value });
    this.fillWindow();
  }

  private onRefusal({ promised }: Packet): void {
    if (promised <= this.disk.promised) return;
    this.disk.events.add(`a refusal as ${this.status}`);
    this.follow(promised);
    if (this.design.retriesOn === 'refusal') this.campaign();
  }

  private onRival({ kind, slot, ballot, value }: Packet): void {
    const { promised, votes, events } = this.disk;
    if (ballot < promised) {
      events.add('refusing');
      if (this.bug === 'acknowledges an adopted entry' && this.reports.get(slot)?.ballot === ballot)
        this.outbox.push({ kind: 'accepted', slot, ballot, value });
      return;
    }
    events.add(`a rival as ${this.status}`);
    this.follow(ballot);
    if (kind === 'prepare') {
      this.outbox.push({ kind: 'promise', ballot, votes: [...votes.values()] });
    } else {
      votes.set(slot, { slot, ballot, value });
      this.outbox.push({ kind: 'accepted', slot, ballot, value });
    }
  }

  private follow(ballot: number): void {
    [this.disk.promised, this.status, this.ticks] = [ballot, 'follower', 0];
  }

  private campaign(): void {
    const undecided = [...this.open.values()].filter(({ isRequest }) => isRequest);
    if (this.design.requeues) this.requests.unshift(...undecided.map(({ value }) => value));
    this.ballot = 3 * (Math.floor(this.disk.promised / 3) + 1);
    this.follow(this.ballot);
    this.status = 'candidate';
    this.promisers = new Set();
    this.reports = new Map(this.disk.votes);
    this.open.clear();
    if (this.bug !== 'keeps the voters of its last ballot') this.voters.clear();
    this.outbox.push({ kind: 'prepare', ballot: this.ballot });
  }

  private takeOver(): void {
    const { noop } = this.design;
    const lastSlot = Math.max(0, ...this.reports.keys()) + (noop === 'none' ? 0 : 1);
    this.backlog = [];
    for (let slot = 1; slot <= lastSlot; slot++) {
      const value = this.reports.get(slot)?.value ?? String(this.init.noop);
      if (!this.decided.has(slot)) this.backlog.push({ slot, value, isRequest: false });
    }
    if (noop === 'barrier') this.barrier = lastSlot;
    this.nextSlot = lastSlot + 1;
    this.status = 'leader';
    this.fillWindow();
  }

  private fillWindow(): void {
    if (this.status !== 'leader') return;
    while (this.open.size < this.design.window) {
      const proposal = this.backlog.shift() ?? this.takeRequest();
      if (proposal === undefined || this.hasStopped('leading')) return;
      if (this.reports.has(proposal.slot)) this.disk.events.add('adopting');
      const vote = { slot: proposal.slot, ballot: this.ballot, value: proposal.value };
      if (this.init.role === 'colocated') this.disk.votes.set(vote.slot, vote);
      this.open.set(vote.slot, proposal);
      this.outbox.push({ kind: 'accept', ...vote });
    }
  }

  private takeRequest(): Proposal | undefined {
    const value = this.open.has(this.barrier) ? undefined : this.requests.shift();
    if (value === undefined) return undefined;
    const known = [...this.decided.values(), ...[...this.open.values()].map((open) => open.value)];
    if (this.design.deduplicates && known.includes(value)) return this.takeRequest();
    return { slot: this.nextSlot++, value, isRequest: true };
  }

  private isQuorum(others: ReadonlySet<unknown>): boolean {
    const { role, nodes } = this.init;
    return others.size + (role === 'colocated' ? 1 : 0) > (nodes as string[]).length / 2;
  }

  private hasStopped(duty: 'leading' | 'voting'): boolean {
    return [...this.disk.events].some((event) => this.bug === `stops ${duty} after ${event}`);
  }
}

export const recoveringAdapter =
  (design: Design, bug?: Bug) =>
  (init: Message): Adapter => {
    const disk: Disk = { promised: 0, votes: new Map(), events: new Set() };
    let node = new RecoveringNode(init, disk, design, bug);
    return ({ command, value, message, from }) => {
      if (command === 'propose') node.onRequest(String(value));
      else if (command === 'timeout') node.onTimeout();
      else if (command === 'deliver') node.onPacket(message as Packet, from);
      else {
        disk.events.add(`a restart as ${node.status}`);
        node = new RecoveringNode(init, disk, design, bug);
      }
      return node.outbox.splice(0);
    };
  };
