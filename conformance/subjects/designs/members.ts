/** Multi-Paxos with snapshots, whose members change through entries of the replicated log. */

import type { ClientOperation } from '../../../src/drive/adapter/module/in-process.js';
import type { NodeModule } from '../../../src/drive/adapter/module/node.js';
import { type MessageOf, type Replica, Host, PAXOS_EVENTS } from './host.js';

interface Options {
  /** A change takes effect after this many slots, so a leader may have as many in flight. */
  readonly alpha: number;
  /**
   * - `needs-all`: after any change, a quorum is all members.
   * - `first-vote`: a new leader adopts the first reported vote instead of the highest.
   * - `garble`: a forwarded command is damaged.
   */
  readonly bug?: 'needs-all' | 'first-vote' | 'garble';
}

const NOOP: Entry = { value: null, ops: [] };
const SLOTS_PER_SNAPSHOT = 5;
const MIN_MEMBERS = 2;

export function members(options: Options): NodeModule {
  const outcomes = ['applied', 'returned', 'snapshot', 'executed', 'skipped'];
  const complete = [...outcomes, ...PAXOS_EVENTS, 'decided', 'trim', 'configure'];
  return {
    profiles: ['multi'],
    noop: null,
    disks: 'names',
    complete,
    commands: ['add', 'remove'],
    spares: 2,
    capabilities: { requests: true, reads: false, crash: true, syncs: true },
    createNode: (init) =>
      new Host<Message>(
        init,
        [...complete, 'propose'],
        (host) => new ReconfigurableReplica(host, init.members ?? init.nodes, options),
      ),
  };
}

type Change = { readonly name: string; readonly target: string };
/** Without `ops`, the value is a `Change` or the no-op. */
type Entry = { readonly value: unknown; readonly ops: readonly string[] };
type Vote = { readonly slot: number; readonly ballot: number; readonly entry: Entry };
type Config = { readonly epoch: number; readonly from: number; readonly members: string[] };

interface State {
  upto: number;
  hash: number;
  /** The slot in which each request was executed. */
  done: Record<string, number>;
  configs: Config[];
}

interface Bodies {
  forward: { op: string; value: unknown };
  prepare: { ballot: number; from: number };
  promise: { ballot: number; floor: number; votes: Vote[] };
  accept: Vote;
  accepted: { ballot: number; slot: number };
  nack: { ballot: number };
  beat: { ballot: number; sent: number };
  ack: { ballot: number; sent: number; floor: number };
  fetch: object;
  install: { state: State };
  learn: { entries: [slot: number, entry: Entry][] };
}
/** Every message says how far its sender is. */
type Progress = { upto: number; epoch: number };
type Message = MessageOf<Bodies> & Progress;

class Leadership {
  isElected = false;
  nextSlot = 1;
  readonly promises = new Map<string, Bodies['promise']>();
  readonly proposals = new Map<number, { entry: Entry; voters: Set<string> }>();

  constructor(
    readonly ballot: number,
    readonly from: number,
  ) {}
}

function extendHash(hash: number, text: string): number {
  for (const character of text) hash = (hash * 31 + character.charCodeAt(0)) % 1_000_003;
  return hash;
}

class ReconfigurableReplica implements Replica<Message> {
  private promised: number;
  private votes: Record<number, Vote>;
  private trimmedUpto: number;

  private leader: string | undefined;
  private lead: Leadership | undefined;
  private highestSeenBallot = 0;
  private readonly queue: Entry[] = [];

  private state: State;
  private readonly log = new Map<number, Entry>();
  private readonly waitingOps = new Set<string>();

  constructor(
    private readonly host: Host<Message>,
    firstMembers: string[],
    private readonly options: Options,
  ) {
    const configs = [{ epoch: 0, from: 1, members: firstMembers }];
    this.promised = (host.read('promised') ?? 0) as number;
    this.votes = (host.read('votes') ?? {}) as Record<number, Vote>;
    this.state = (host.read('snapshot') ?? { upto: 0, hash: 0, done: {}, configs }) as State;
    this.trimmedUpto = this.state.upto;
    if (this.trimmedUpto > 0) this.reportInstalled();
    this.resetElectionTimer();
  }

  onMessage(sender: string, message: Message): void {
    if (message.type === 'forward') this.onForward(sender, message);
    else if (message.type === 'prepare') this.onPrepare(sender, message);
    else if (message.type === 'promise') this.onPromise(sender, message);
    else if (message.type === 'accept') this.onAccept(sender, message);
    else if (message.type === 'accepted') this.onAccepted(sender, message);
    else if (message.type === 'nack') this.onNack(message);
    else if (message.type === 'beat') this.onBeat(sender, message);
    else if (message.type === 'ack') this.onAck(sender, message);
    else if (message.type === 'fetch') this.sendCatchUp(sender, message.upto);
    else if (message.type === 'install') this.onInstall(message);
    else this.onLearn(message);
  }

  private send(to: string, message: MessageOf<Bodies>): void {
    this.host.send(to, { ...message, upto: this.state.upto, epoch: this.latestConfig.epoch });
  }

  // Configurations

  private get latestConfig(): Config {
    return this.state.configs.at(-1)!;
  }

  private membersOf(slot: number): string[] {
    return this.state.configs.filter(({ from }) => from <= slot).at(-1)!.members;
  }

  /** The members of all slots that have not been applied. */
  private get acceptors(): Set<string> {
    const nextSlot = this.state.upto + 1;
    const upcoming = this.state.configs.filter(({ from }) => from > nextSlot);
    return new Set([...this.membersOf(nextSlot), ...upcoming.flatMap((config) => config.members)]);
  }

  private get audience(): Set<string> {
    return new Set([this.host.id, ...this.acceptors]);
  }

  private isQuorum(nodes: Pick<Set<string>, 'has'>, slot: number): boolean {
    const all = this.membersOf(slot);
    const count = all.filter((member) => nodes.has(member)).length;
    const needsAll = this.options.bug === 'needs-all' && this.latestConfig.epoch > 0;
    return needsAll ? count === all.length : 2 * count > all.length;
  }

  /** Returns undefined if the change is not possible. */
  private membersAfter({ name, target }: Change): string[] | undefined {
    const current = this.latestConfig.members;
    if (name === 'add') return current.includes(target) ? undefined : [...current, target];
    if (!current.includes(target) || current.length <= MIN_MEMBERS) return undefined;
    return current.filter((member) => member !== target);
  }

  onCommand(name: string, target: string): boolean {
    const change = { name, target };
    if (!this.lead?.isElected || !this.membersAfter(change)) return false;
    this.host.report('propose', { value: change });
    this.queue.push({ value: change, ops: [] });
    this.fillPipeline(this.lead);
    return true;
  }

  private reconfigure(slot: number, change: Change): void {
    const newMembers = this.membersAfter(change);
    if (!newMembers) return;
    const epoch = this.latestConfig.epoch + 1;
    this.state.configs.push({ epoch, from: slot + this.options.alpha, members: newMembers });
    this.reportConfig(this.latestConfig);
  }

  private reportConfig(config: Config): void {
    this.host.report('configure', { ...config, quorums: { kind: 'majority' } });
  }

  // Clients

  onRequest(value: unknown, operation: ClientOperation): void {
    const op = operation.op!;
    this.waitingOps.add(op);
    if (op in this.state.done) this.answer(op);
    else if (this.lead) this.onForward(this.host.id, { op, value });
    else if (this.leader) this.send(this.leader, { type: 'forward', op, value });
  }

  private onForward(sender: string, { op, value }: Bodies['forward']): void {
    if (!this.lead) return;
    if (this.options.bug === 'garble' && sender !== this.host.id) value = `${String(value)}?`;
    this.queue.push({ value, ops: [op] });
    this.fillPipeline(this.lead);
  }

  private answer(op: string): void {
    this.waitingOps.delete(op);
    this.host.report('returned', { op, slot: this.state.done[op] });
  }

  // Leader

  private resetElectionTimer(): void {
    const { host } = this;
    host.setTimer('election', 300 + 300 * host.random(), () => {
      this.resetElectionTimer();
      if (this.lead?.isElected) return;
      // The node may have missed a change of members, so it asks everyone.
      for (const node of host.nodes) if (node !== host.id) this.send(node, { type: 'fetch' });
      if (this.acceptors.has(host.id)) this.campaign();
    });
  }

  private campaign(): void {
    const round = Math.floor(Math.max(this.promised, this.highestSeenBallot) / 10) + 1;
    const ballot = 10 * round + this.host.index;
    this.lead = new Leadership(ballot, this.state.upto + 1);
    this.writePromise(ballot);
    this.host.sync();
    this.host.report('prepare', { ballot, from: this.lead.from });
    this.tick();
  }

  private tick(): void {
    const { lead, host } = this;
    if (!lead) return;
    const { ballot, from } = lead;
    host.setTimer('tick', 100, () => this.tick());
    // Phase 1 continues after the election, because new members must promise too.
    for (const node of this.acceptors)
      if (!lead.promises.has(node)) this.send(node, { type: 'prepare', ballot, from });
    if (!lead.isElected) return;
    for (const node of this.audience) this.send(node, { type: 'beat', ballot, sent: host.nowMs });
    for (const [slot, { entry, voters }] of lead.proposals)
      for (const node of this.membersOf(slot))
        if (!voters.has(node)) this.send(node, { type: 'accept', ballot, slot, entry });
    for (const [node, { floor }] of lead.promises) this.fetchIfBehind(node, floor - 1);
    this.fillPipeline(lead);
  }

  private onPromise(sender: string, promise: Bodies['promise'] & Progress): void {
    const { lead } = this;
    if (lead?.ballot !== promise.ballot) return;
    if (!lead.promises.has(sender)) lead.promises.set(sender, promise);
    this.fetchIfBehind(sender, promise.upto);
    this.fillPipeline(lead);
  }

  private onNack({ ballot }: Bodies['nack']): void {
    this.highestSeenBallot = Math.max(this.highestSeenBallot, ballot);
    this.yieldTo(ballot);
  }

  private yieldTo(ballot: number): void {
    if (this.lead && ballot > this.lead.ballot) this.lead = undefined;
  }

  private fillPipeline(lead: Leadership): void {
    lead.nextSlot = Math.max(lead.nextSlot, this.state.upto + 1);
    for (; lead.nextSlot <= this.state.upto + this.options.alpha; lead.nextSlot++) {
      const { ballot, nextSlot: slot } = lead;
      // A promise says nothing about the slots that its acceptor has trimmed.
      const promises = new Map([...lead.promises].filter(([, { floor }]) => floor <= slot));
      if (!this.isQuorum(promises, slot)) return;
      lead.isElected = true;
      const votes = [...promises.values()].flatMap((promise) => promise.votes);
      const entry = this.takeEntryFor(slot, votes);
      if (!entry) return;
      lead.proposals.set(slot, { entry, voters: new Set() });
      this.host.report('accept', { ballot, slot, ...entry });
      for (const node of this.audience) this.send(node, { type: 'accept', ballot, slot, entry });
    }
  }

  private takeEntryFor(slot: number, votes: readonly Vote[]): Entry | undefined {
    const votesInSlot = votes.filter((vote) => vote.slot === slot);
    if (this.options.bug !== 'first-vote') votesInSlot.sort((a, b) => b.ballot - a.ballot);
    if (votesInSlot[0]) return votesInSlot[0].entry;
    if (votes.some((vote) => vote.slot > slot)) return NOOP;
    // No-ops let a change take effect without further requests.
    return this.queue.shift() ?? (slot < this.latestConfig.from ? NOOP : undefined);
  }

  private onAccepted(sender: string, accepted: Bodies['accepted']): void {
    const { lead } = this;
    if (lead?.ballot !== accepted.ballot) return;
    lead.proposals.get(accepted.slot)?.voters.add(sender);
    for (const [slot, { entry, voters }] of lead.proposals) {
      if (!this.isQuorum(voters, slot)) continue;
      const decision: MessageOf<Bodies> = { type: 'learn', entries: [[slot, entry]] };
      for (const node of this.acceptors) if (node !== this.host.id) this.send(node, decision);
      this.onLearn(decision);
    }
  }

  private onAck(sender: string, { ballot, upto }: Bodies['ack'] & Progress): void {
    if (this.lead?.ballot === ballot) this.fetchIfBehind(sender, upto);
  }

  // Acceptor

  /** Follows the sender, or refuses its ballot and returns false. */
  private admit(sender: string, ballot: number): boolean {
    if (ballot < this.promised) {
      this.send(sender, { type: 'nack', ballot: this.promised });
      return false;
    }
    this.yieldTo(ballot);
    if (sender !== this.host.id) this.resetElectionTimer();
    this.leader = sender;
    return true;
  }

  private writePromise(ballot: number): void {
    this.promised = ballot;
    this.host.write('promised', ballot);
  }

  private onPrepare(sender: string, { ballot, from }: Bodies['prepare']): void {
    if (!this.admit(sender, ballot)) return;
    this.writePromise(ballot);
    this.host.sync();
    const floor = this.trimmedUpto + 1;
    const votes = Object.values(this.votes).filter(({ slot }) => slot >= Math.max(from, floor));
    const shownVotes = votes.map(({ entry, ...vote }) => ({ ...vote, value: entry.value }));
    this.host.report('promise', { ballot, from, floor, votes: shownVotes });
    this.send(sender, { type: 'promise', ballot, floor, votes });
  }

  private onAccept(sender: string, { ballot, slot, entry, upto }: Vote & Progress): void {
    if (!this.admit(sender, ballot)) return;
    if (slot <= this.trimmedUpto) {
      this.sendCatchUp(sender, upto);
      return;
    }
    this.writePromise(ballot);
    this.votes[slot] = { slot, ballot, entry };
    this.host.write('votes', this.votes);
    this.host.sync();
    this.host.report('accepted', { ballot, slot, ...entry });
    this.send(sender, { type: 'accepted', ballot, slot });
  }

  private onBeat(sender: string, { ballot, sent, upto }: Bodies['beat'] & Progress): void {
    if (!this.admit(sender, ballot)) return;
    this.send(sender, { type: 'ack', ballot, sent, floor: this.trimmedUpto });
    this.fetchIfBehind(sender, upto);
  }

  // Learner

  private fetchIfBehind(node: string, upto: number): void {
    if (upto > this.state.upto) this.send(node, { type: 'fetch' });
  }

  private sendCatchUp(to: string, upto: number): void {
    const { state } = this;
    if (upto >= state.upto) return;
    if (upto < this.trimmedUpto) this.send(to, { type: 'install', state: structuredClone(state) });
    else this.send(to, { type: 'learn', entries: [...this.log].filter(([slot]) => slot > upto) });
  }

  private onInstall({ state }: Bodies['install']): void {
    if (state.upto <= this.state.upto) return;
    this.state = structuredClone(state);
    this.reportInstalled();
    this.compact();
    this.advance();
  }

  private reportInstalled(): void {
    const { upto, hash, configs } = this.state;
    this.host.report('snapshot', { upto, value: hash, installed: true });
    for (const config of configs.slice(1)) this.reportConfig(config);
  }

  private onLearn({ entries }: Bodies['learn']): void {
    for (const [slot, entry] of entries) {
      if (slot <= this.state.upto || this.log.has(slot)) continue;
      this.log.set(slot, entry);
      this.host.report('decided', { slot, ...entry });
    }
    this.advance();
  }

  private advance(): void {
    const { state, lead } = this;
    while (this.log.has(state.upto + 1)) this.applyNextEntry();
    for (const op of this.waitingOps) if (op in state.done) this.answer(op);
    if (!lead) return;
    for (const slot of lead.proposals.keys()) if (slot <= state.upto) lead.proposals.delete(slot);
    if (this.acceptors.has(this.host.id)) this.fillPipeline(lead);
    else this.lead = undefined;
  }

  private applyNextEntry(): void {
    const { state } = this;
    const slot = ++state.upto;
    const { value, ops } = this.log.get(slot)!;
    for (const op of ops) {
      const isRetry = op in state.done;
      this.host.report(isRetry ? 'skipped' : 'executed', { slot, op });
      if (isRetry) continue;
      state.done[op] = slot;
      state.hash = extendHash(state.hash, String(value));
    }
    this.host.report('applied', { slot, value, ops });
    if (ops.length === 0 && value !== null) this.reconfigure(slot, value as Change);
    if (slot >= this.trimmedUpto + SLOTS_PER_SNAPSHOT || slot === this.latestConfig.from - 1) {
      this.host.report('snapshot', { upto: slot, value: state.hash });
      this.compact();
    }
  }

  private compact(): void {
    const { upto } = this.state;
    this.trimmedUpto = upto;
    // The snapshot must be durable before the votes that it replaces are deleted.
    this.host.write('snapshot', this.state);
    this.host.sync();
    const keptVotes = Object.entries(this.votes).filter(([, { slot }]) => slot > upto);
    this.votes = Object.fromEntries(keptVotes);
    for (const slot of this.log.keys()) if (slot <= upto) this.log.delete(slot);
    this.host.write('votes', this.votes);
    this.host.sync();
    this.host.report('trim', { upto });
  }
}
