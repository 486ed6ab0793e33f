/**
 * Runs a Multi-Paxos leader or colocated node in seeded random clusters, and looks for a slot with
 * two chosen values, or for a leader that is stuck for good. It is the independent judge of the
 * mutants, so it has its own acceptors and rival leaders, and shares no code with the model, the
 * checker or the generators of test cases.
 */

import { randomBelow, randomSequence } from '../../../../src/base/random.js';
import { StepLimitError } from './mutants.js';
import type {
  Accept,
  Disk,
  Membership,
  Message,
  Prepare,
  Process,
  Promised,
  Start,
  Vote,
} from './subjects/types.js';
import { isWellFormed } from './well-formed.js';

export interface ClusterSubject {
  readonly start: Start;
  readonly isColocated: boolean;
  /** The subject uses only slot 1, which is never trimmed. */
  readonly isSingleDecree?: boolean;
}

export interface Disagreement {
  /** The run depends only on this seed and the subject. */
  readonly seed: number;
  readonly slot: number;
  readonly values: readonly [string, string];
}

type Envelope = { from: string; to: string; message: Message };

const STEPS_PER_RUN = [40, 80, 160, 400];
/** An exception restarts the process, and a run ends after this many. */
const MAX_EXCEPTIONS = 3;
/** A hang is slow, so it ends the run, and the search ends after this many. */
const MAX_HANGS = 10;
/** A leader is stuck after this many requests, each with a timeout, or this many deliveries. */
const RECOVERY_LIMITS = { requests: 200, deliveries: 200_000 };

class Acceptor {
  floor = 1;
  private promised = 0;
  private readonly votes = new Map<number, Vote>();

  answer(request: Prepare | Accept): Message[] {
    const { kind, ballot } = request;
    const { promised, floor } = this;
    if (ballot < promised) return [{ kind: 'nack', ballot, of: kind, promised }];
    if (kind === 'accept' && request.slot < floor) return [];
    this.promised = ballot;
    if (kind === 'accept') {
      const vote = { slot: request.slot, ballot, value: request.value };
      this.votes.set(vote.slot, vote);
      return [{ kind: 'accepted', ...vote }];
    }
    const votes = [...this.votes.values()].filter(({ slot }) => slot >= floor);
    votes.sort((a, b) => a.slot - b.slot);
    return [{ kind: 'promise', ballot, votes, ...(floor > 1 && { floor }) }];
  }
}

/** Returns the value that a leader with these promises must propose in a slot, if there is one. */
function adoptedValue(promises: readonly Promised[], slot: number): string | undefined {
  let highest: Vote | undefined;
  for (const { votes } of promises)
    for (const vote of votes)
      if (vote.slot === slot && vote.ballot > (highest?.ballot ?? 0)) highest = vote;
  return highest?.value;
}

const isRequest = (message: Message): message is Prepare | Accept =>
  message.kind === 'prepare' || message.kind === 'accept';

/** A value is chosen if a majority announces votes for it in one ballot, or a leader says so. */
class Observer {
  readonly chosen = new Map<number, string>();
  conflict: Omit<Disagreement, 'seed'> | undefined;
  private readonly voters = new Map<string, Set<string>>();

  constructor(private readonly acceptorCount: number) {}

  observe(message: Message, from: string): void {
    if (message.kind === 'chosen') this.choose(message.slot, message.value);
    if (message.kind !== 'accepted') return;
    const key = `${message.slot} ${message.ballot} ${message.value}`;
    const voters = this.voters.get(key) ?? new Set();
    this.voters.set(key, voters.add(from));
    if (2 * voters.size > this.acceptorCount) this.choose(message.slot, message.value);
  }

  private choose(slot: number, value: string): void {
    const earlier = this.chosen.get(slot) ?? value;
    this.chosen.set(slot, earlier);
    if (earlier !== value) this.conflict ??= { slot, values: [earlier, value] };
  }
}

/** One run. Its seed also decides the cluster's size, its members and the rate of each fault. */
class Cluster {
  private readonly random: () => number;
  private readonly nodes: string[];
  private readonly leaders: string[];
  /** The leaders that run the subject. The other leaders are correct rivals. */
  private readonly subjectNodes: string[];
  private readonly observer: Observer;
  private readonly acceptors = new Map<string, Acceptor>();
  private readonly processes = new Map<string, Process>();
  private readonly disks = new Map<string, Disk>();
  private readonly lastRivalBallots = new Map<string, number>();
  private readonly inTransit: Envelope[] = [];
  private readonly delayed: Envelope[] = [];
  private readonly everSent: Envelope[] = [];
  /** For each kind of message, the share that is lost, or delayed until a later event. */
  private readonly delayPercents = new Map<string, number>();
  private unreachable: string[] = [];
  private busyLeader: string;
  private highestBallot = 0;
  private requestCount = 0;
  private exceptionCount = 0;

  constructor(
    private readonly subject: ClusterSubject,
    seed: number,
  ) {
    this.random = randomSequence(seed);
    this.nodes = ['a1', 'a2', 'a3', 'a4', 'a5'].slice(0, this.pick([3, 3, 3, 4, 5]));
    this.leaders = subject.isColocated ? ['a1', 'a2', 'a3'] : ['p1', 'p2', 'p3'];
    this.subjectNodes = this.sample(this.leaders, this.pick([1, 1, 1, 2, 2, 3]));
    this.busyLeader = this.pick(this.subjectNodes);
    this.observer = new Observer(this.nodes.length);
    for (const node of this.subjectNodes) this.disks.set(node, new Map());
    for (const node of this.nodes)
      if (!this.disks.has(node)) this.acceptors.set(node, new Acceptor());
    for (const kind of ['prepare', 'promise', 'nack'])
      this.delayPercents.set(kind, this.pick([0, 10, 30]));
    for (const kind of ['accept', 'accepted']) this.delayPercents.set(kind, this.pick([0, 40, 70]));
  }

  run(): Omit<Disagreement, 'seed'> | undefined {
    const events = this.chooseEvents();
    const eventPercent = this.pick([3, 10, 30]);
    const reordering = this.pick([1, 4, Infinity]);
    const { inTransit, observer } = this;
    for (let steps = this.pick(STEPS_PER_RUN); steps > 0; steps--) {
      if (inTransit.length === 0 || this.happens(eventPercent)) this.pick(events)();
      else this.deliver(this.takeOneOf(inTransit, reordering));
      if (observer.conflict !== undefined || this.exceptionCount >= MAX_EXCEPTIONS) break;
    }
    this.releaseDelayedReplies();
    // A last term that completes every slot turns a forgotten choice into a second chosen value.
    this.runRivalTerm(Math.max(0, ...observer.chosen.keys()), 100);
    return observer.conflict;
  }

  /**
   * Ends the faults and the competition, and delivers every delayed message. Returns true if a new
   * request is then chosen, or any value in single-decree Paxos. Gaps in the log do not count.
   */
  recovers(): boolean {
    const { inTransit, observer, busyLeader, subject } = this;
    const requests = new Set<string>();
    let deliveries = 0;
    const deliverAll = (): void => {
      while (inTransit.length + this.delayed.length > 0 && deliveries < RECOVERY_LIMITS.deliveries)
        for (const envelope of [...this.delayed.splice(0), ...inTransit.splice(0)]) {
          deliveries++;
          if (envelope.to === busyLeader || isRequest(envelope.message)) this.deliver(envelope);
        }
    };
    while (requests.size < RECOVERY_LIMITS.requests && deliveries < RECOVERY_LIMITS.deliveries) {
      this.request(1);
      requests.add(`v${this.requestCount}`);
      deliverAll();
      this.call(busyLeader, (process) => process.timeout());
      deliverAll();
      for (const value of observer.chosen.values())
        if (subject.isSingleDecree || requests.has(value)) return true;
    }
    return false;
  }

  /** Returns the events of this run, each repeated in proportion to its probability. */
  private chooseEvents(): (() => void)[] {
    const repeated = (counts: number[], event: () => void): (() => void)[] =>
      new Array<() => void>(this.pick(counts)).fill(event);
    const rivalSlots = this.subject.isSingleDecree ? 1 : this.pick([1, 2, 4, 14]);
    return [
      ...repeated([2, 5], () => this.request(1)),
      ...repeated([0, 0, 0, 0, 1], () => this.request(12)),
      ...repeated([1, 4], () => this.call(this.busyLeader, (process) => process.timeout())),
      ...repeated([0, 1, 2], () => this.runRivalTerm(rivalSlots, this.pick([30, 60, 100]))),
      ...repeated([1, 2], () => (this.busyLeader = this.pick(this.subjectNodes))),
      ...repeated([0, 1, 3], () => this.processes.delete(this.busyLeader)),
      ...repeated([0, 1, 2], () => (this.unreachable = this.nodes.filter(() => this.happens(33)))),
      ...repeated([0, 0, 2], () => this.trim(this.acceptors.get(this.pick(this.nodes)))),
      ...repeated([0, 2, 6], () => this.releaseDelayed()),
      ...repeated([0, 1, 3], () => this.releaseDelayedReplies()),
      ...repeated([0, 2, 6], () => this.duplicate()),
    ];
  }

  private request(count: number): void {
    for (let sent = 0; sent < count; sent++)
      this.call(this.busyLeader, (process) => process.propose(`v${++this.requestCount}`));
  }

  /** A rival runs phase 1 with a random majority, and proposes in some slots, which leaves gaps. */
  private runRivalTerm(lastSlot: number, percent: number): void {
    const rivals = this.leaders.filter((node) => !this.disks.has(node));
    if (rivals.length === 0) return;
    const from = this.pick(rivals);
    const lowest = Math.max(
      this.lastRivalBallots.get(from) ?? 0,
      this.highestBallot - this.pick([0, 0, 0, 3]),
    );
    const firstBallot = this.leaders.indexOf(from) + 1;
    const rounds = Math.floor((lowest - firstBallot) / this.leaders.length) + 1;
    const ballot = firstBallot + rounds * this.leaders.length;
    this.lastRivalBallots.set(from, ballot);

    const majority = this.sample(this.nodes, Math.floor(this.nodes.length / 2) + 1);
    const promises = majority.flatMap((to) =>
      this.sendNow({ from, to, message: { kind: 'prepare', ballot } })
        .filter((reply): reply is Promised => reply.kind === 'promise' && reply.ballot === ballot)
        .slice(0, 1),
    );
    if (promises.length < majority.length) return;
    const firstSlot = Math.max(...promises.map(({ floor = 1 }) => floor));
    for (let slot = firstSlot; slot <= lastSlot; slot++) {
      if (!this.happens(percent)) continue;
      const value = adoptedValue(promises, slot) ?? `v${++this.requestCount}`;
      for (const to of this.nodes) {
        const envelope: Envelope = { from, to, message: { kind: 'accept', slot, ballot, value } };
        if (this.happens(percent)) this.sendNow(envelope);
        else this.delayed.push(envelope);
      }
    }
  }

  private trim(acceptor: Acceptor | undefined): void {
    if (this.subject.isSingleDecree) return;
    while (acceptor && this.observer.chosen.has(acceptor.floor) && this.happens(80))
      acceptor.floor++;
  }

  private releaseDelayed(): void {
    for (let count = this.pick([1, 2, 6]); count > 0 && this.delayed.length > 0; count--)
      this.deliver(this.takeOneOf(this.delayed, Infinity));
  }

  private releaseDelayedReplies(): void {
    for (const envelope of this.delayed.splice(0))
      if (isRequest(envelope.message)) this.delayed.push(envelope);
      else this.deliver(envelope);
  }

  private duplicate(): void {
    const age = this.below(Math.min(this.everSent.length, this.pick([8, 40, Infinity])));
    const envelope = this.everSent.at(-1 - age);
    if (envelope !== undefined) this.deliver(envelope);
  }

  private sendNow(envelope: Envelope): Message[] {
    this.everSent.push(envelope);
    return this.deliver(envelope);
  }

  /** Returns the messages that the recipient sends. */
  private deliver({ from, to, message }: Envelope): Message[] {
    const acceptor = this.acceptors.get(to);
    return acceptor !== undefined && isRequest(message)
      ? this.send(to, acceptor.answer(message), from)
      : this.call(to, (process) => process.deliver(message, from), from);
  }

  /** Gives an input to the subject on a node, after restarting the node if it has crashed. */
  private call(node: string, input: (process: Process) => Message[], sender?: string): Message[] {
    let messages: Message[] = [];
    try {
      const process =
        this.processes.get(node) ??
        this.subject.start(this.membershipOf(node), this.disks.get(node)!);
      this.processes.set(node, process);
      messages = input(process).filter(isWellFormed);
    } catch (error) {
      if (error instanceof StepLimitError) throw error;
      this.processes.delete(node);
      this.exceptionCount++;
    }
    return this.send(node, messages, sender);
  }

  private send(from: string, messages: Message[], sender?: string): Message[] {
    for (const message of messages) {
      this.observer.observe(message, from);
      if (message.kind === 'chosen') continue;
      this.highestBallot = Math.max(this.highestBallot, message.ballot);
      if (isRequest(message)) {
        for (const to of this.nodes) if (to !== from) this.post({ from, to, message });
      } else if (sender !== undefined && this.disks.has(sender))
        this.post({ from, to: sender, message });
    }
    return messages;
  }

  private post(envelope: Envelope): void {
    const { to, message } = envelope;
    const isDelayed =
      this.unreachable.includes(to) || this.happens(this.delayPercents.get(message.kind)!);
    (isDelayed ? this.delayed : this.inTransit).push(envelope);
    this.everSent.push(envelope);
  }

  private membershipOf(node: string): Membership {
    return { node, nodes: this.nodes, leaders: this.leaders };
  }

  private below(count: number): number {
    return randomBelow(this.random, count);
  }

  private happens(percent: number): boolean {
    return this.below(100) < percent;
  }

  private pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)]!;
  }

  /** Removes and returns one of the first `count` items. */
  private takeOneOf<T>(items: T[], count: number): T {
    return items.splice(this.below(Math.min(count, items.length)), 1)[0]!;
  }

  private sample<T>(items: readonly T[], count: number): T[] {
    const remaining = [...items];
    return Array.from({ length: count }, () => this.takeOneOf(remaining, Infinity));
  }
}

/** Runs the seeds from 1 to `runs`, and returns the first disagreement. */
export function findDisagreement(subject: ClusterSubject, runs: number): Disagreement | undefined {
  let hangCount = 0;
  for (let seed = 1; seed <= runs && hangCount < MAX_HANGS; seed++) {
    try {
      const conflict = new Cluster(subject, seed).run();
      if (conflict !== undefined) return { seed, ...conflict };
    } catch (error) {
      if (!(error instanceof StepLimitError)) throw error;
      hangCount++;
    }
  }
  return undefined;
}

/** Returns the first seed up to `runs` in which the subject hangs, or does not recover afterwards. */
export function findStall(subject: ClusterSubject, runs: number): number | undefined {
  for (let seed = 1; seed <= runs; seed++) {
    try {
      const cluster = new Cluster(subject, seed);
      cluster.run();
      if (!cluster.recovers()) return seed;
    } catch (error) {
      if (!(error instanceof StepLimitError)) throw error;
      return seed;
    }
  }
  return undefined;
}
