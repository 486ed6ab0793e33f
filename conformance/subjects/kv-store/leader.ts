/** The leader of one ballot: it runs phase 1 once, then proposes batches of the queued requests. */

import {
  type Batch,
  type Command,
  type Environment,
  type Message,
  type Vote,
  batchFields,
  commandText,
  requestId,
} from './messages.js';
import type { Replica } from './replica.js';

/** A local read. It may be answered once the leader's next slot is chosen and applied. */
interface Read {
  readonly op: string;
  readonly slot: number;
}

export class Leader {
  private readonly promises = new Map<string, readonly Vote[]>();
  private readonly proposals = new Map<number, { batch: Batch; voters: Set<string> }>();
  private readonly queue: Command[] = [];
  private readonly reads = new Set<Read>();
  private readCount = 0;
  private highestChosenSlot = 0;
  private nextSlot = 0;

  constructor(
    private readonly env: Environment,
    private readonly replica: Replica,
    readonly ballot: number,
  ) {
    const from = replica.lastSlot + 1;
    env.log('prepare', { ballot, from });
    this.broadcast({ kind: 'prepare', ballot, from });
  }

  get isElected(): boolean {
    return this.isMajority(this.promises.size);
  }

  onRequest(command: Command): void {
    const op = requestId(command);
    if (this.queue.some((queued) => requestId(queued) === op)) return;
    if (this.env.settings.logsAtServers)
      this.env.log('propose', { op, value: commandText(command) });
    this.queue.push(command);
  }

  /** The replica must have installed the promise's snapshot, so that trimmed slots are left alone. */
  onPromise(acceptor: string, votes: readonly Vote[]): void {
    if (this.isElected) return;
    this.promises.set(acceptor, this.env.bug === 'ignores-reports' ? [] : votes);
    if (this.isMajority(this.promises.size)) this.finishEarlierBallots();
  }

  onAccepted(acceptor: string, slot: number): void {
    const proposal = this.proposals.get(slot);
    if (proposal === undefined) return;
    const { batch, voters } = proposal;
    voters.add(acceptor);
    if (!this.isMajority(voters.size + (this.env.bug === 'minority-decides' ? 1 : 0))) return;
    this.highestChosenSlot = Math.max(this.highestChosenSlot, slot);
    this.proposals.delete(slot);
    this.env.log('chosen', {
      slot,
      ballot: this.ballot,
      quorum: [...voters],
      ...batchFields(batch),
    });
    this.broadcast({ kind: 'decide', slot, batch });
  }

  tick(): void {
    const { ballot, replica } = this;
    this.broadcast({ kind: 'heartbeat', ballot, lastSlot: replica.lastSlot });
    for (const [slot, { batch }] of this.proposals)
      if (slot <= replica.lastSlot) this.proposals.delete(slot);
      else this.sendAccept(slot, batch, this.env.settings.logsResends);
    if (this.env.settings.hasLocalReads) this.serveReads();
    for (let count = 0; count < this.env.settings.batchesPerTick; count++) this.proposeBatch();
  }

  private serveReads(): void {
    if (this.env.random(2) === 0) {
      const op = `r${this.ballot}.${++this.readCount}`;
      this.env.log('read', { op });
      this.reads.add({ op, slot: this.nextSlot });
    }
    const upto = this.replica.lastSlot;
    for (const read of this.reads)
      if (read.slot <= Math.min(upto, this.highestChosenSlot) || this.env.bug === 'stale-read') {
        this.env.log('read', { op: read.op, upto });
        this.reads.delete(read);
      }
  }

  private proposeBatch(): void {
    const { maxOpenSlots, maxBatchSize } = this.env.settings;
    if (this.queue.length === 0 || this.proposals.size >= maxOpenSlots) return;
    const batch = this.queue.splice(0, maxBatchSize);
    const slot = this.nextSlot++;
    this.propose(slot, batch);
    if (this.env.bug === 'reply-before-quorum')
      for (const { client, sequence, action } of batch)
        if (action !== 'get')
          this.env.send(client, { kind: 'reply', answer: { sequence, slot, result: 'ok' } });
  }

  /** Proposes the highest reported vote of each open slot, and a no-op in each gap. */
  private finishEarlierBallots(): void {
    const highestVotes = new Map<number, Vote>();
    for (const vote of [...this.promises.values()].flat())
      if (vote.ballot > (highestVotes.get(vote.slot)?.ballot ?? 0))
        highestVotes.set(vote.slot, vote);
    this.nextSlot = Math.max(this.replica.lastSlot, ...highestVotes.keys()) + 1;
    for (let slot = this.replica.lastSlot + 1; slot < this.nextSlot; slot++)
      this.propose(slot, highestVotes.get(slot)?.batch ?? []);
  }

  private propose(slot: number, batch: Batch): void {
    this.proposals.set(slot, { batch, voters: new Set() });
    this.sendAccept(slot, batch, true);
  }

  private sendAccept(slot: number, batch: Batch, isLogged: boolean): void {
    const { ballot } = this;
    if (isLogged) this.env.log('accept', { slot, ballot, ...batchFields(batch) });
    this.broadcast({ kind: 'accept', slot, ballot, batch });
  }

  private isMajority(count: number): boolean {
    return 2 * count > this.env.servers.length;
  }

  private broadcast(message: Message): void {
    for (const server of this.env.servers) this.env.send(server, message);
  }
}
