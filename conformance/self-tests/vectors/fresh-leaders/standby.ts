import { type Accepted, type Promised, Leader, highestVote, votesIn } from './host.js';

/**
 * Runs phase 1 on a tick before any request, so that a request costs one round trip. Ballot 1
 * needs no phase 1, because no vote can be lower.
 */
export class Standby extends Leader {
  protected isPrepared = false;
  private request: unknown;
  private readonly promises = new Map<string, Promised>();
  private voters: Set<string> | undefined;
  private ballot = 0;
  private isDone = false;

  onRequest(value: unknown): void {
    this.request ??= value;
    if (this.ballot === 0) this.campaign();
    else this.acceptIfReady();
  }

  onTick(): void {
    const isWaitingForClient = this.isPrepared && !this.voters && this.rival <= this.ballot;
    if (!this.isDone && !isWaitingForClient) this.campaign();
  }

  onPromise(promise: Promised, from: string): void {
    if (promise.ballot !== this.ballot) return;
    if (this.promises.set(from, promise).size >= this.host.majority) this.isPrepared = true;
    this.acceptIfReady();
  }

  onAccepted({ ballot, value }: Accepted, from: string): void {
    if (ballot !== this.ballot || !this.voters || this.isDone) return;
    this.isDone = this.voters.add(from).size >= this.host.majority;
    if (this.isDone) this.host.send({ kind: 'chosen', value });
  }

  protected stepDown(_wasProposing: boolean): void {
    this.isPrepared = false;
  }

  private campaign(): void {
    this.stepDown(this.voters !== undefined);
    this.promises.clear();
    this.voters = undefined;
    this.ballot = this.takeBallot();
    if (this.ballot === 1) this.isPrepared = true;
    else this.host.send({ kind: 'prepare', ballot: this.ballot });
    this.acceptIfReady();
  }

  private acceptIfReady(): void {
    const value = highestVote(votesIn(this.promises))?.value ?? this.request;
    if (!this.isPrepared || this.voters || value === undefined) return;
    this.voters = new Set();
    this.host.send({ kind: 'accept', ballot: this.ballot, value });
  }
}

/** Wrong: when preempted while it waits for a client, it treats its next ballot as prepared. */
export class StandbyStayingPrepared extends Standby {
  protected override stepDown(wasProposing: boolean): void {
    if (wasProposing) this.isPrepared = false;
  }
}
