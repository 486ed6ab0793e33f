import { type Accepted, type Nack, type Promised, Leader, highestVote, votesIn } from './host.js';

/** Waits in both phases until all acceptors have answered. After a tick, a majority suffices. */
export class Stragglers extends Leader {
  protected promises = new Map<string, Promised>();
  protected refusers = new Set<string>();
  private voters = new Set<string>();
  private ballot = 0;
  private request: unknown;
  private proposal: unknown;
  private isDone = false;

  onRequest(value: unknown): void {
    this.request ??= value;
    if (this.ballot === 0) this.prepare();
  }

  onTick(): void {
    if (this.ballot === 0 || this.isDone) return;
    if (this.proposal === undefined && this.canStopWaiting()) this.accept();
    else if (this.voters.size >= this.host.majority) this.finish();
    else this.prepare();
  }

  onPromise(promise: Promised, from: string): void {
    if (promise.ballot !== this.ballot || this.proposal !== undefined) return;
    if (this.promises.set(from, promise).size === this.host.acceptors.length) this.accept();
  }

  onAccepted({ ballot }: Accepted, from: string): void {
    if (ballot !== this.ballot || this.proposal === undefined || this.isDone) return;
    if (this.voters.add(from).size === this.host.acceptors.length) this.finish();
  }

  override onNack(nack: Nack, from: string): void {
    super.onNack(nack, from);
    if (nack.ballot === this.ballot) this.refusers.add(from);
  }

  protected canStopWaiting(): boolean {
    return this.promises.size >= this.host.majority;
  }

  private prepare(): void {
    this.promises = new Map();
    this.refusers = new Set();
    this.voters = new Set();
    this.proposal = undefined;
    this.ballot = this.takeBallot();
    this.host.send({ kind: 'prepare', ballot: this.ballot });
  }

  private accept(): void {
    this.proposal = highestVote(votesIn(this.promises))?.value ?? this.request;
    this.host.send({ kind: 'accept', ballot: this.ballot, value: this.proposal });
  }

  private finish(): void {
    this.isDone = true;
    this.host.send({ kind: 'chosen', value: this.proposal });
  }
}

/** Wrong: on a tick, a majority of answers suffices unless most of them are nacks. */
export class StragglersCountingAnswers extends Stragglers {
  protected override canStopWaiting(): boolean {
    const answered = new Set([...this.promises.keys(), ...this.refusers]);
    return answered.size >= this.host.majority && this.promises.size >= this.refusers.size;
  }
}
