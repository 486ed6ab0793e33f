import { type Accepted, type Nack, type Promised, Leader, highestVote, votesIn } from './host.js';

const MAX_DELAY = 16;

/** Waits 2, 4, 8 and then 16 timer ticks between attempts. A nack aborts the attempt. */
export class Backoff extends Leader {
  protected phase: 'idle' | 'prepare' | 'accept' | 'aborted' | 'done' = 'idle';
  protected readonly promises = new Map<string, Promised>();
  private readonly voters = new Set<string>();
  private ballot = 0;
  private request: unknown;
  private delay = 1;
  private ticksLeft = 0;

  onRequest(value: unknown): void {
    if (this.phase !== 'idle') return;
    this.request = value;
    this.attempt();
  }

  onTick(): void {
    if (this.phase !== 'idle' && this.phase !== 'done' && --this.ticksLeft === 0) this.attempt();
  }

  onPromise(promise: Promised, from: string): void {
    if (this.phase !== 'prepare' || promise.ballot !== this.ballot) return;
    if (this.promises.set(from, promise).size < this.host.majority) return;
    const value = highestVote(votesIn(this.promises))?.value ?? this.request;
    this.phase = 'accept';
    this.host.send({ kind: 'accept', ballot: this.ballot, value });
  }

  onAccepted({ ballot, value }: Accepted, from: string): void {
    if (this.phase !== 'accept' || ballot !== this.ballot) return;
    if (this.voters.add(from).size < this.host.majority) return;
    this.phase = 'done';
    this.host.send({ kind: 'chosen', value });
  }

  override onNack(nack: Nack, from: string): void {
    super.onNack(nack, from);
    if (nack.ballot === this.ballot && this.phase !== 'done') this.phase = 'aborted';
  }

  protected forgetReplies(): void {
    this.promises.clear();
    this.voters.clear();
  }

  private attempt(): void {
    this.forgetReplies();
    this.ticksLeft = this.delay = Math.min(2 * this.delay, MAX_DELAY);
    this.ballot = this.takeBallot();
    this.phase = 'prepare';
    this.host.send({ kind: 'prepare', ballot: this.ballot });
  }
}

/** Wrong: cleans up after a timeout but not after a nack, so old replies count in a new ballot. */
export class BackoffKeepingAbortedReplies extends Backoff {
  protected override forgetReplies(): void {
    if (this.phase !== 'aborted') super.forgetReplies();
  }
}
