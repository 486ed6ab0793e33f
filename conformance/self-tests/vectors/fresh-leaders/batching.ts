import { type Accepted, type Promised, Leader, highestVote, votesIn } from './host.js';
import { NOOP } from './pipeline.js';

const BATCH_SIZE = 2;

type Entry = { slot: number; value: unknown; voters: Set<string> };

/** Multi-Paxos: sends requests in pairs or on a tick, and announces decisions in slot order. */
export class Batching extends Leader {
  protected uncommitted: Entry[] = [];
  private readonly waiting: unknown[] = [];
  private readonly promises = new Map<string, Promised>();
  private ballot = 0;
  private nextSlot = 1;

  onRequest(value: unknown): void {
    this.waiting.push(value);
    if (this.ballot === 0) this.campaign();
    else if (this.isLeading() && this.waiting.length >= BATCH_SIZE) this.flush();
  }

  onTick(): void {
    if (!this.isLeading() || this.rival > this.ballot) this.campaign();
    else if (this.waiting.length > 0) this.flush();
    else if (this.uncommitted.length > 0) this.campaign();
  }

  onPromise(promise: Promised, from: string): void {
    if (promise.ballot !== this.ballot || this.isLeading()) return;
    this.promises.set(from, promise);
    if (!this.isLeading()) return;
    this.nextSlot = Math.max(...[...this.promises.values()].map(({ floor }) => floor ?? 1));
    const votes = votesIn(this.promises);
    while (votes.some(({ slot }) => slot! >= this.nextSlot))
      this.append(highestVote(votes.filter(({ slot }) => slot === this.nextSlot))?.value ?? NOOP);
    if (this.waiting.length >= BATCH_SIZE) this.flush();
  }

  onAccepted({ ballot, slot }: Accepted, from: string): void {
    if (ballot !== this.ballot) return;
    for (const { voters } of this.entriesAcknowledgedBy(slot!)) voters.add(from);
    while ((this.uncommitted[0]?.voters.size ?? 0) >= this.host.majority) {
      const entry = this.uncommitted.shift()!;
      this.host.send({ kind: 'chosen', slot: entry.slot, value: entry.value });
    }
  }

  protected entriesAcknowledgedBy(slot: number): Entry[] {
    return this.uncommitted.filter((entry) => entry.slot === slot);
  }

  private isLeading(): boolean {
    return this.promises.size >= this.host.majority;
  }

  private campaign(): void {
    this.uncommitted = [];
    this.promises.clear();
    this.ballot = this.takeBallot();
    this.host.send({ kind: 'prepare', ballot: this.ballot });
  }

  private flush(): void {
    for (const value of this.waiting.splice(0)) this.append(value);
  }

  private append(value: unknown): void {
    const slot = this.nextSlot++;
    this.uncommitted.push({ slot, value, voters: new Set() });
    this.host.send({ kind: 'accept', ballot: this.ballot, slot, value });
  }
}

/** Wrong: as in Raft, a reply acknowledges all lower slots too. A Paxos acceptor can have gaps. */
export class BatchingWithCumulativeAcks extends Batching {
  protected override entriesAcknowledgedBy(slot: number): Entry[] {
    return this.uncommitted.filter((entry) => entry.slot <= slot);
  }
}
