/**
 * Multi-Paxos in the style of scouts and commanders, with failure detection, catch-up, compaction
 * and sessions. It does without `Host`, because each step is saved atomically and a node's
 * messages to itself cross the network.
 */

import type { ClientOperation } from '../../../src/drive/adapter/module/in-process.js';
import type {
  LocalNode,
  LocalNodeInit,
  NodeModule,
} from '../../../src/drive/adapter/module/node.js';
import { type MessageOf, type Output, PAXOS_EVENTS } from './host.js';

export const SCOUTS_SAFETY_BUGS = [
  'promise-not-saved',
  'accept-keeps-promise',
  'adopt-last',
  'stale-p1b',
  'p2b-own-ballot',
  'p2b-counted-twice',
  'commit-any-ballot',
  'ballot-reused',
  'floor-ignored',
  'snapshot-no-sessions',
] as const;

interface Options {
  readonly bug?: (typeof SCOUTS_SAFETY_BUGS)[number] | 'gaps-not-filled';
}

const NOOP = 'noop';
const SLOTS_PER_SNAPSHOT = 8;
const MAX_FETCHES = 20;

export const scouts = ({ bug }: Options = {}): NodeModule => ({
  profiles: ['multi'],
  noop: NOOP,
  disks: 'names',
  complete: [...PAXOS_EVENTS, 'decided', 'executed', 'skipped', 'returned'],
  capabilities: { crash: true, requests: true },
  createNode: (init) => new ScoutsNode(init, bug),
});

type Command = { readonly value: unknown; readonly op?: string };
type Vote = { readonly ballot: number; readonly command: Command };
type Snapshot = { readonly index: number; readonly done: readonly string[] };
type Disk = { promised: number; usedBallot: number; votes: Map<number, Vote>; snapshot: Snapshot };

interface Bodies {
  forward: { command: Command };
  p1a: { ballot: number };
  p1b: { ballot: number; votes: (Vote & { slot: number })[]; floor: number };
  p2a: { ballot: number; slot: number; command: Command };
  p2b: { ballot: number; slot: number };
  preempted: { ballot: number };
  beat: { ballot: number; commit: number };
  fetch: { after: number };
  state: { snap: Snapshot | null; decided: Record<number, Command> };
}
type Message = MessageOf<Bodies>;

const eventFieldsOf = ({ value, op }: Command) => ({ value, ops: op === undefined ? [] : [op] });

class ScoutsNode implements LocalNode {
  private readonly id: string;
  private readonly nodes: readonly string[];
  private readonly peers: readonly string[];
  private readonly majority: number;
  private readonly disk: Disk;
  private randomState: number;
  private output!: Output;

  private role: 'follower' | 'candidate' | 'leader' = 'follower';
  private leader: string | undefined;
  private ballot = 0;
  private highestSeenBallot = 0;
  private readonly promisers = new Set<string>();
  private readonly adoptedVotes = new Map<number, Vote>();
  /** The highest slot that a promiser has trimmed. */
  private floor = 0;
  private fetchCount = 0;
  private readonly proposals = new Map<number, { command: Command; voters: string[] }>();
  private nextSlot = 1;

  private readonly decided = new Map<number, Command>();
  private commit: number;
  private executedOps: Set<string>;
  private readonly waitingOps = new Set<string>();

  constructor(
    { node, nodes, seed, memory }: LocalNodeInit,
    private readonly bug: Options['bug'],
  ) {
    this.id = node;
    this.nodes = nodes;
    this.peers = nodes.filter((other) => other !== node);
    this.majority = Math.floor(nodes.length / 2) + 1;
    this.randomState = (seed * 31 + nodes.indexOf(node) * 7919 + 1) >>> 0;
    memory!.disk ??= {
      promised: 0,
      usedBallot: 0,
      votes: new Map(),
      snapshot: { index: 0, done: [] },
    } satisfies Disk;
    this.disk = memory!.disk as Disk;
    if (bug === 'ballot-reused') this.disk.usedBallot = 0;
    if (bug === 'promise-not-saved')
      this.disk.promised = Math.max(
        0,
        ...Array.from(this.disk.votes.values(), (vote) => vote.ballot),
      );
    this.commit = this.disk.snapshot.index;
    this.executedOps = new Set(this.disk.snapshot.done);
  }

  start(): Output {
    return this.step(() => {
      if (this.commit > 0) this.report('snapshot', { upto: this.commit });
      this.resetElectionTimer();
    });
  }

  propose(value: unknown, operation?: ClientOperation): Output {
    const op = operation!.op!;
    return this.step(() => {
      this.waitingOps.add(op);
      if (this.executedOps.has(op)) this.answer(op);
      else if (this.role === 'leader') this.startPhase2(this.nextSlot++, { value, op });
      else if (this.leader) this.send(this.leader, { type: 'forward', command: { value, op } });
    });
  }

  deliver(message: unknown, sender: string): Output {
    return this.step(() => this.onMessage(sender, message as Message));
  }

  fire(timer: string): Output {
    return this.step(() => {
      if (timer === 'heartbeat' && this.role === 'leader') this.tick();
      else if (timer === 'election' && this.role !== 'leader') this.campaign();
    });
  }

  private onMessage(sender: string, message: Message): void {
    if (message.type === 'forward') this.onForward(message);
    else if (message.type === 'p1a') this.onPrepare(sender, message);
    else if (message.type === 'p1b') this.onPromise(sender, message);
    else if (message.type === 'p2a') this.onAccept(sender, message);
    else if (message.type === 'p2b') this.onAccepted(sender, message);
    else if (message.type === 'preempted') this.observe(message.ballot);
    else if (message.type === 'beat') this.onBeat(sender, message);
    else if (message.type === 'fetch') this.onFetch(sender, message);
    else this.onState(message);
  }

  private step(action: () => void): Output {
    this.output = { out: [], events: [], timers: [] };
    action();
    return this.output;
  }

  private send(to: string, message: Message): void {
    this.output.out.push({ to, message });
  }

  private report(kind: string, fields: object): void {
    this.output.events.push({ kind, ...fields });
  }

  private random(): number {
    this.randomState = (Math.imul(this.randomState, 1_664_525) + 1_013_904_223) >>> 0;
    return this.randomState / 2 ** 32;
  }

  // Leader

  private resetElectionTimer(delayMs = 150 + Math.floor(this.random() * 150)): void {
    this.output.timers.push({ id: 'election', after: delayMs });
  }

  private stepDown(electionDelayMs?: number): void {
    this.role = 'follower';
    this.leader = undefined;
    this.resetElectionTimer(electionDelayMs);
  }

  private observe(ballot: number): void {
    this.highestSeenBallot = Math.max(this.highestSeenBallot, ballot);
    if (ballot > this.ballot && this.role !== 'follower') this.stepDown();
  }

  private campaign(): void {
    const promised = this.bug === 'ballot-reused' ? 0 : this.disk.promised;
    let ballot = Math.max(this.disk.usedBallot, this.highestSeenBallot, promised) + 1;
    while (this.nodes[(ballot - 1) % this.nodes.length] !== this.id) ballot++;
    this.ballot = this.disk.usedBallot = ballot;
    this.role = 'candidate';
    this.leader = undefined;
    this.promisers.clear();
    this.adoptedVotes.clear();
    this.floor = 0;
    this.report('prepare', { ballot });
    for (const node of this.nodes) this.send(node, { type: 'p1a', ballot });
    this.resetElectionTimer();
  }

  private onPromise(sender: string, { ballot, votes, floor }: Bodies['p1b']): void {
    if (this.role !== 'candidate' || this.promisers.has(sender)) return;
    if (ballot !== this.ballot && this.bug !== 'stale-p1b') return;
    this.promisers.add(sender);
    if (floor > this.commit) this.fetchFrom(sender);
    if (this.bug !== 'floor-ignored') this.floor = Math.max(this.floor, floor);
    for (const vote of votes) {
      const isHighest = vote.ballot > (this.adoptedVotes.get(vote.slot)?.ballot ?? 0);
      if (isHighest || this.bug === 'adopt-last') this.adoptedVotes.set(vote.slot, vote);
    }
    if (this.promisers.size >= this.majority) this.becomeLeader();
  }

  private becomeLeader(): void {
    this.role = 'leader';
    this.leader = this.id;
    this.proposals.clear();
    const lastDecidedSlot = Math.max(this.floor, this.commit);
    this.nextSlot = Math.max(lastDecidedSlot, ...this.adoptedVotes.keys()) + 1;
    for (let slot = lastDecidedSlot + 1; slot < this.nextSlot; slot++) {
      const vote = this.adoptedVotes.get(slot);
      if (vote) this.startPhase2(slot, vote.command);
      else if (this.bug !== 'gaps-not-filled') this.startPhase2(slot, { value: NOOP });
    }
    this.sendHeartbeats();
  }

  private onForward({ command }: Bodies['forward']): void {
    if (this.role === 'leader') this.startPhase2(this.nextSlot++, command);
  }

  private startPhase2(slot: number, command: Command): void {
    const { ballot } = this;
    this.proposals.set(slot, { command, voters: [] });
    this.report('accept', { ballot, slot, ...eventFieldsOf(command) });
    for (const node of this.nodes) this.send(node, { type: 'p2a', ballot, slot, command });
  }

  private onAccepted(sender: string, { ballot, slot }: Bodies['p2b']): void {
    this.observe(ballot);
    const proposal = this.proposals.get(slot);
    if (this.role !== 'leader' || ballot !== this.ballot || !proposal) return;
    const { command, voters } = proposal;
    if (!voters.includes(sender) || this.bug === 'p2b-counted-twice') voters.push(sender);
    if (voters.length < this.majority) return;
    this.proposals.delete(slot);
    this.decide(slot, command);
  }

  private tick(): void {
    const { ballot } = this;
    for (const [slot, { command, voters }] of this.proposals)
      for (const node of this.nodes)
        if (!voters.includes(node)) this.send(node, { type: 'p2a', ballot, slot, command });
    const isBehind = this.commit < this.floor;
    this.fetchCount = isBehind ? this.fetchCount + 1 : 0;
    if (this.fetchCount > MAX_FETCHES) {
      // The only node with the trimmed slots may be gone, and then a new phase 1 must recover them.
      this.fetchCount = 0;
      this.stepDown();
      return;
    }
    if (isBehind) for (const peer of this.peers) this.fetchFrom(peer);
    this.sendHeartbeats();
  }

  private sendHeartbeats(): void {
    const { ballot, commit } = this;
    for (const peer of this.peers) this.send(peer, { type: 'beat', ballot, commit });
    this.output.timers.push({ id: 'heartbeat', after: 50 });
  }

  // Acceptor

  /** Returns false, and sends the refusal, if the ballot is below the promise. */
  private admit(sender: string, ballot: number, refusal?: Message): boolean {
    this.observe(ballot);
    if (ballot >= this.disk.promised) return true;
    this.send(sender, refusal ?? { type: 'preempted', ballot: this.disk.promised });
    return false;
  }

  private follow(leader: string): void {
    this.leader = leader;
    this.resetElectionTimer();
  }

  private onPrepare(sender: string, { ballot }: Bodies['p1a']): void {
    if (!this.admit(sender, ballot)) return;
    this.disk.promised = ballot;
    if (sender !== this.id) this.resetElectionTimer();
    const floor = this.disk.snapshot.index;
    const votes = Array.from(this.disk.votes, ([slot, vote]) => ({ slot, ...vote }));
    votes.sort((a, b) => a.slot - b.slot);
    const shownVotes = votes.map(({ command, ...vote }) => ({ ...vote, value: command.value }));
    this.report('promise', { ballot, floor: floor + 1, votes: shownVotes });
    this.send(sender, { type: 'p1b', ballot, votes, floor });
  }

  private onAccept(sender: string, { ballot, slot, command }: Bodies['p2a']): void {
    const { disk } = this;
    // The owner of the promised ballot cannot tell this refusal from a vote.
    const refusal: Message | undefined =
      this.bug === 'p2b-own-ballot' ? { type: 'p2b', ballot: disk.promised, slot } : undefined;
    if (!this.admit(sender, ballot, refusal)) return;
    if (this.bug !== 'accept-keeps-promise') disk.promised = ballot;
    if (sender !== this.id) this.follow(sender);
    if (slot <= disk.snapshot.index) {
      this.send(sender, { type: 'state', snap: disk.snapshot, decided: {} });
      return;
    }
    disk.votes.set(slot, { ballot, command });
    this.report('accepted', { ballot, slot, ...eventFieldsOf(command) });
    this.send(sender, { type: 'p2b', ballot, slot });
  }

  // Learner

  private onBeat(sender: string, { ballot, commit }: Bodies['beat']): void {
    if (!this.admit(sender, ballot)) return;
    this.follow(sender);
    while (this.commit < commit) {
      const vote = this.disk.votes.get(this.commit + 1);
      if (!vote || (vote.ballot !== ballot && this.bug !== 'commit-any-ballot')) {
        this.fetchFrom(sender);
        return;
      }
      this.decide(this.commit + 1, vote.command);
    }
  }

  private fetchFrom(node: string): void {
    this.send(node, { type: 'fetch', after: this.commit });
  }

  private onFetch(sender: string, { after }: Bodies['fetch']): void {
    const { snapshot } = this.disk;
    const decided = Object.fromEntries([...this.decided].filter(([slot]) => slot > after));
    this.send(sender, { type: 'state', snap: after < snapshot.index ? snapshot : null, decided });
  }

  private onState({ snap, decided }: Bodies['state']): void {
    const slots = Object.keys(decided).map(Number);
    const isSnapshotAhead = snap !== null && snap.index > this.commit;
    const hasNews = isSnapshotAhead || slots.some((slot) => !this.isDecided(slot));
    // A leader announces only what it decided itself, so it starts over when it learns from others.
    if (hasNews && this.role === 'leader') this.stepDown(10);
    if (isSnapshotAhead) this.install(snap);
    for (const slot of slots) this.decide(slot, decided[slot]!);
  }

  private install(snapshot: Snapshot): void {
    this.commit = snapshot.index;
    this.executedOps = new Set(snapshot.done);
    this.report('snapshot', { upto: this.commit, installed: true });
    this.compact(snapshot);
    for (const op of this.executedOps) this.answer(op);
    this.execute();
  }

  private isDecided(slot: number): boolean {
    return slot <= this.commit || this.decided.has(slot);
  }

  private decide(slot: number, command: Command): void {
    if (this.isDecided(slot)) return;
    this.decided.set(slot, command);
    this.report('decided', { slot, ...eventFieldsOf(command) });
    this.execute();
  }

  private execute(): void {
    while (this.decided.has(this.commit + 1)) {
      const slot = ++this.commit;
      const { op } = this.decided.get(slot)!;
      if (op === undefined) continue;
      this.report(this.executedOps.has(op) ? 'skipped' : 'executed', { slot, op });
      this.executedOps.add(op);
      this.answer(op);
    }
    if (this.commit - this.disk.snapshot.index < SLOTS_PER_SNAPSHOT) return;
    const done = this.bug === 'snapshot-no-sessions' ? [] : [...this.executedOps];
    this.report('snapshot', { upto: this.commit });
    this.compact({ index: this.commit, done });
  }

  private answer(op: string): void {
    if (this.waitingOps.delete(op)) this.report('returned', { op });
  }

  private compact(snapshot: Snapshot): void {
    this.disk.snapshot = snapshot;
    for (const table of [this.disk.votes, this.decided])
      for (const slot of table.keys()) if (slot <= snapshot.index) table.delete(slot);
    this.report('trim', { upto: snapshot.index });
  }
}
