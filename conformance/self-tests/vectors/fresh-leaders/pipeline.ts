import { type Accepted, type Promised, Leader, highestVote, votesIn } from './host.js';

export const NOOP = 'noop';
const WINDOW = 3;

/** Multi-Paxos: recovers all slots at once, fills gaps with no-ops, and pipelines three requests. */
export class Pipeline extends Leader {
  private readonly queue: unknown[] = [];
  private readonly inFlight = new Map<number, Set<string>>();
  private readonly promises = new Map<string, Promised>();
  private ballot = 0;
  /** Undefined during phase 1. */
  private nextSlot: number | undefined;

  onRequest(value: unknown): void {
    this.queue.push(value);
    if (this.ballot === 0) this.onTick();
    else this.fillWindow();
  }

  /** Requests that were in flight are dropped: phase 1 recovers them, or their clients retry. */
  onTick(): void {
    if (this.nextSlot !== undefined && this.inFlight.size === 0) return;
    this.inFlight.clear();
    this.promises.clear();
    this.nextSlot = undefined;
    this.ballot = this.takeBallot();
    this.host.send({ kind: 'prepare', ballot: this.ballot });
  }

  onPromise(promise: Promised, from: string): void {
    if (promise.ballot !== this.ballot || this.nextSlot !== undefined) return;
    if (this.promises.set(from, promise).size < this.host.majority) return;
    const votes = votesIn(this.promises);
    const lastSlot = Math.max(0, ...votes.map(({ slot }) => slot!));
    let slot = this.firstOpenSlot([...this.promises.values()]);
    for (; slot <= lastSlot; slot++)
      this.accept(slot, highestVote(votes.filter((vote) => vote.slot === slot))?.value ?? NOOP);
    this.nextSlot = slot;
    this.fillWindow();
  }

  onAccepted({ ballot, slot, value }: Accepted, from: string): void {
    const voters = this.inFlight.get(slot!);
    if (ballot !== this.ballot || !voters || voters.add(from).size < this.host.majority) return;
    this.inFlight.delete(slot!);
    this.host.send({ kind: 'chosen', slot: slot!, value });
    this.fillWindow();
  }

  protected firstOpenSlot(promises: Promised[]): number {
    return Math.max(...promises.map(({ floor }) => floor ?? 1));
  }

  private fillWindow(): void {
    while (this.nextSlot !== undefined && this.queue.length > 0 && this.inFlight.size < WINDOW)
      this.accept(this.nextSlot++, this.queue.shift());
  }

  private accept(slot: number, value: unknown): void {
    this.inFlight.set(slot, new Set());
    this.host.send({ kind: 'accept', ballot: this.ballot, slot, value });
  }
}

/** Wrong: each promise with a floor overwrites the previous floor, even if that one was higher. */
export class PipelineWithLastFloor extends Pipeline {
  protected override firstOpenSlot(promises: Promised[]): number {
    return promises.reduce((first, { floor }) => floor ?? first, 1);
  }
}
