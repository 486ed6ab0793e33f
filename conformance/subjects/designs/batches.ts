/** Multi-Paxos with a stable leader, batches, retries and optional leases. */

import type { ClientOperation } from '../../../src/drive/adapter/module/in-process.js';
import type { NodeModule } from '../../../src/drive/adapter/module/node.js';
import { type MessageOf, type Replica, Host, PAXOS_EVENTS } from './host.js';

interface Options {
  /** The leader logs only the id of a retry, because every replica will skip it. */
  readonly logsRetryById?: boolean;
  /** Events show the commands of a large batch in base64, as if they were compressed. */
  readonly encodesLargeBatches?: boolean;
  /** The leader answers reads locally while a majority has granted it a lease. */
  readonly hasLease?: boolean;
  /** A read names the last slot that changed the state, instead of the last applied one. */
  readonly readsAtLastWrite?: boolean;
  readonly hasGroupCommit?: boolean;
  /** A node stores a decision that it learns as a vote of its own. */
  readonly copiesDecisions?: boolean;
  readonly reportsOnlyOutcomes?: boolean;
  /**
   * - `empty`: a batch of several commands loses their values.
   * - `garble`: a forwarded command is damaged.
   * - `first-vote`: a new leader adopts the first reported vote instead of the highest.
   */
  readonly bug?: 'empty' | 'garble' | 'first-vote';
}

const MAX_BATCH_COMMANDS = 6;
const MAX_PLAIN_BATCH_COMMANDS = 2;
const CLOCK_DRIFT = 0.1;
const GRANT_MS = 300;
/** A lease on the slowest clock must end before its grant on the fastest. */
const LEASE_MS = (GRANT_MS * (1 - CLOCK_DRIFT)) / (1 + CLOCK_DRIFT);

export function batches(options: Options = {}): NodeModule {
  const { hasLease = false, reportsOnlyOutcomes } = options;
  const complete = ['decided', 'applied', 'executed', 'skipped', 'returned'];
  if (!reportsOnlyOutcomes) complete.push(...PAXOS_EVENTS);
  return {
    profiles: ['multi'],
    noop: null,
    disks: 'names',
    complete,
    ...(hasLease && { clocks: { drift: CLOCK_DRIFT } }),
    capabilities: {
      crash: true,
      syncs: true,
      requests: true,
      reads: hasLease,
      // Older builds reject this capability, and only group commit leaves writes unsynced.
      ...(options.hasGroupCommit && { unsynced: true }),
    },
    createNode: (init) =>
      new Host<Message>(init, [...complete, 'read'], (host) => new BatchingReplica(host, options)),
  };
}

type Command = { readonly op: string; readonly value?: unknown };
type Entry = readonly Command[] | null;
type Vote = { readonly ballot: number; readonly slot: number; readonly entry: Entry };

interface Bodies {
  forward: { command: Command };
  prepare: { ballot: number; from: number };
  promise: { ballot: number; votes: Vote[] };
  accept: Vote;
  accepted: { ballot: number; slot: number };
  nack: { ballot: number };
  beat: { ballot: number; upto: number; sent: number };
  ack: { ballot: number; sent: number; upto: number };
  learn: { entries: Vote[] };
}
type Message = MessageOf<Bodies>;

class Leadership {
  isElected = false;
  lastInheritedSlot = 0;
  readonly promises = new Map<string, Vote[]>();
  readonly proposals = new Map<number, { entry: Entry; voters: Set<string> }>();
  readonly leaseEndsMs = new Map<string, number>();
  readonly queue: Command[] = [];

  constructor(
    readonly ballot: number,
    public nextSlot: number,
  ) {}
}

class BatchingReplica implements Replica<Message> {
  private promised: number;
  private readonly votes = new Map<number, Vote>();
  private readonly actionsAfterSync: (() => void)[] = [];
  private grantEndMs = 0;

  private leader: string | undefined;
  private lead: Leadership | undefined;
  private highestSeenBallot = 0;

  private readonly log = new Map<number, Vote>();
  private appliedUpto = 0;
  private lastWriteSlot = 0;
  private readonly executedOps = new Set<string>();
  private readonly waitingOps = new Set<string>();

  constructor(
    private readonly host: Host<Message>,
    private readonly options: Options,
  ) {
    this.promised = (host.read('promised') ?? 0) as number;
    for (const key of host.syncedKeys())
      if (key !== 'promised') this.votes.set(Number(key), host.read(key) as Vote);
    // The node may have granted a lease just before it crashed.
    if (options.hasLease && this.promised > 0) this.grantEndMs = host.nowMs + GRANT_MS;
    this.resetElectionTimer();
  }

  onMessage(sender: string, message: Message): void {
    if (message.type === 'forward') this.onForward(sender, message);
    else if (message.type === 'prepare') this.onPrepare(sender, message);
    else if (message.type === 'promise') this.onPromise(sender, message);
    else if (message.type === 'accept') this.onAccept(sender, message);
    else if (message.type === 'accepted') this.onAccepted(sender, message);
    else if (message.type === 'nack') this.observe(message.ballot);
    else if (message.type === 'beat') this.onBeat(sender, message);
    else if (message.type === 'ack') this.onAck(sender, message);
    else this.onLearn(sender, message);
  }

  private whenDurable(action: () => void): void {
    this.actionsAfterSync.push(action);
    if (!this.options.hasGroupCommit) this.sync();
    else if (this.actionsAfterSync.length === 1) this.host.setTimer('sync', 5, () => this.sync());
  }

  private sync(): void {
    this.host.sync();
    for (const action of this.actionsAfterSync.splice(0)) action();
  }

  private reportEntry(kind: string, place: { ballot?: number; slot: number }, entry: Entry): void {
    const ops = entry?.map(({ op }) => op) ?? [];
    this.host.report(kind, { ...place, value: this.show(entry), ops });
  }

  private show(entry: Entry): unknown {
    if (entry === null) return null;
    // Without its ids, a batch that has lost its values resembles an encoded one.
    if (this.options.bug === 'empty')
      return entry.filter((command) => 'value' in command).map(({ value }) => value);
    if (this.options.encodesLargeBatches && entry.length > MAX_PLAIN_BATCH_COMMANDS)
      return entry.map((command) => Buffer.from(JSON.stringify(command)).toString('base64'));
    return entry;
  }

  // Clients

  onRequest(value: unknown, operation: ClientOperation): void {
    const op = operation.op!;
    if (operation.does === 'read') {
      const upto = this.options.readsAtLastWrite ? this.lastWriteSlot : this.appliedUpto;
      if (this.mayRead()) this.host.report('read', { op, upto });
      return;
    }
    this.waitingOps.add(op);
    if (this.leader) this.host.send(this.leader, { type: 'forward', command: { op, value } });
  }

  private mayRead(): boolean {
    const { lead, host } = this;
    if (!lead?.isElected || this.appliedUpto < lead.lastInheritedSlot) return false;
    return [...lead.leaseEndsMs.values()].filter((end) => host.nowMs < end).length >= host.majority;
  }

  private onForward(sender: string, { command }: Bodies['forward']): void {
    const { lead, options } = this;
    if (!lead) return;
    const { op } = command;
    if (options.logsRetryById && this.executedOps.has(op)) command = { op };
    if (options.bug === 'garble' && sender !== this.host.id)
      command = { op, value: `${String(command.value)}?` };
    if (!lead.queue.some((queued) => queued.op === op)) lead.queue.push(command);
    this.proposeNextBatch(lead);
  }

  // Leader

  private resetElectionTimer(): void {
    this.host.setTimer('election', 400 + 300 * this.host.random(), () => {
      this.resetElectionTimer();
      if (!this.lead?.isElected && this.host.nowMs >= this.grantEndMs) this.campaign();
    });
  }

  private observe(ballot: number): void {
    this.highestSeenBallot = Math.max(this.highestSeenBallot, ballot);
    if (this.lead && ballot > this.lead.ballot) this.lead = undefined;
  }

  private campaign(): void {
    const round = Math.floor(Math.max(this.promised, this.highestSeenBallot) / 10) + 1;
    const ballot = 10 * round + this.host.index;
    const from = this.appliedUpto + 1;
    this.lead = new Leadership(ballot, from);
    this.raisePromise(ballot);
    this.whenDurable(() => {
      this.host.report('prepare', { ballot, from });
      this.host.broadcast({ type: 'prepare', ballot, from });
    });
  }

  private onPromise(sender: string, promise: Bodies['promise']): void {
    const { lead } = this;
    if (lead?.ballot !== promise.ballot || lead.isElected) return;
    lead.promises.set(sender, promise.votes);
    if (lead.promises.size < this.host.majority) return;
    const votes = [...lead.promises.values()].flat();
    if (this.options.bug !== 'first-vote') votes.sort((a, b) => b.ballot - a.ballot);
    lead.isElected = true;
    lead.lastInheritedSlot = Math.max(0, ...votes.map(({ slot }) => slot));
    while (lead.nextSlot <= lead.lastInheritedSlot)
      this.propose(lead, votes.find(({ slot }) => slot === lead.nextSlot)?.entry ?? null);
    this.sendHeartbeats(lead);
    this.proposeNextBatch(lead);
  }

  private sendHeartbeats({ ballot }: Leadership): void {
    this.host.setTimer('tick', 100, () => this.tick());
    this.host.broadcast({ type: 'beat', ballot, upto: this.appliedUpto, sent: this.host.nowMs });
  }

  private tick(): void {
    const { lead } = this;
    if (!lead?.isElected) return;
    this.sendHeartbeats(lead);
    for (const [slot, { entry }] of lead.proposals)
      this.host.broadcast({ type: 'accept', ballot: lead.ballot, slot, entry });
  }

  private proposeNextBatch(lead: Leadership): void {
    if (!lead.isElected || lead.proposals.size > 0 || lead.queue.length === 0) return;
    let batch = lead.queue.splice(0, MAX_BATCH_COMMANDS);
    if (this.options.bug === 'empty' && batch.length > 1) batch = batch.map(({ op }) => ({ op }));
    this.propose(lead, batch);
  }

  private propose(lead: Leadership, entry: Entry): void {
    const { ballot } = lead;
    const slot = lead.nextSlot++;
    lead.proposals.set(slot, { entry, voters: new Set() });
    this.reportEntry('accept', { ballot, slot }, entry);
    this.host.broadcast({ type: 'accept', ballot, slot, entry });
  }

  private onAccepted(sender: string, { ballot, slot }: Bodies['accepted']): void {
    const { lead } = this;
    const proposal = lead?.proposals.get(slot);
    if (lead?.ballot !== ballot || !proposal) return;
    proposal.voters.add(sender);
    if (proposal.voters.size < this.host.majority) return;
    lead.proposals.delete(slot);
    this.host.broadcast({ type: 'learn', entries: [{ slot, ballot, entry: proposal.entry }] });
    this.proposeNextBatch(lead);
  }

  private onAck(sender: string, { ballot, sent, upto }: Bodies['ack']): void {
    if (this.lead?.ballot !== ballot) return;
    this.lead.leaseEndsMs.set(sender, sent + LEASE_MS);
    if (sender === this.host.id) return;
    const entries = [...this.log.values()].filter(({ slot }) => slot > upto);
    if (entries.length > 0) this.host.send(sender, { type: 'learn', entries });
  }

  // Acceptor

  /** Follows the sender, or refuses its ballot and returns false. */
  private admit(sender: string, ballot: number): boolean {
    if (ballot < this.promised) {
      this.host.send(sender, { type: 'nack', ballot: this.promised });
      return false;
    }
    this.observe(ballot);
    this.raisePromise(ballot);
    if (sender !== this.host.id) this.resetElectionTimer();
    this.leader = sender;
    return true;
  }

  private raisePromise(ballot: number): void {
    if (ballot <= this.promised) return;
    this.promised = ballot;
    this.host.write('promised', ballot);
  }

  private storeVote(vote: Vote): void {
    this.votes.set(vote.slot, vote);
    this.host.write(vote.slot, vote);
  }

  private onPrepare(sender: string, { ballot, from }: Bodies['prepare']): void {
    if (this.host.nowMs < this.grantEndMs || !this.admit(sender, ballot)) return;
    const votes = [...this.votes.values()].filter(({ slot }) => slot >= from);
    const shownVotes = votes.map(({ entry, ...vote }) => ({ ...vote, value: this.show(entry) }));
    this.whenDurable(() => {
      this.host.report('promise', { ballot, from, votes: shownVotes });
      this.host.send(sender, { type: 'promise', ballot, votes });
    });
  }

  private onAccept(sender: string, { ballot, slot, entry }: Vote): void {
    if (!this.admit(sender, ballot)) return;
    this.storeVote({ ballot, slot, entry });
    this.whenDurable(() => {
      this.reportEntry('accepted', { ballot, slot }, entry);
      this.host.send(sender, { type: 'accepted', ballot, slot });
    });
  }

  private onBeat(sender: string, { ballot, sent }: Bodies['beat']): void {
    if (!this.admit(sender, ballot)) return;
    if (this.options.hasLease) this.grantEndMs = this.host.nowMs + GRANT_MS;
    this.whenDurable(() =>
      this.host.send(sender, { type: 'ack', ballot, sent, upto: this.appliedUpto }),
    );
  }

  // Learner

  private onLearn(sender: string, { entries }: Bodies['learn']): void {
    for (const decision of entries) {
      if (this.log.has(decision.slot)) continue;
      this.log.set(decision.slot, decision);
      this.reportEntry('decided', { slot: decision.slot }, decision.entry);
      if (this.options.copiesDecisions) this.copyAsVote(decision);
    }
    while (this.log.has(this.appliedUpto + 1)) {
      const { slot, entry } = this.log.get(++this.appliedUpto)!;
      this.apply(slot, entry);
      for (const { op } of entry ?? []) {
        // With a lease, the leader answers every write, so that its reads cannot miss one.
        const answers = this.options.hasLease ? sender === this.host.id : this.waitingOps.has(op);
        this.waitingOps.delete(op);
        if (answers) this.host.report('returned', { op, slot });
      }
    }
  }

  private copyAsVote(decision: Vote): void {
    const { ballot, slot, entry } = decision;
    if ((this.votes.get(slot)?.ballot ?? 0) >= ballot) return;
    this.storeVote(decision);
    this.raisePromise(ballot);
    this.whenDurable(() => this.reportEntry('accepted', { ballot, slot }, entry));
  }

  private apply(slot: number, entry: Entry): void {
    for (const { op } of entry ?? []) {
      const isRetry = this.executedOps.has(op);
      this.host.report(isRetry ? 'skipped' : 'executed', { slot, op });
      this.executedOps.add(op);
      if (!isRetry) this.lastWriteSlot = slot;
    }
    this.reportEntry('applied', { slot }, entry);
  }
}
