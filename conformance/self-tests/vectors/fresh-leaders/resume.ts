import { type Accepted, type Promised, type Vote, Leader, highestVote, votesIn } from './host.js';

/**
 * Writes to disk only before phase 2, and resumes that phase after a restart. It may prepare a
 * ballot twice, which is safe because it proposed nothing in that ballot.
 */
export class Resume extends Leader {
  protected request: unknown;
  private proposal = this.host.read<Vote | undefined>('proposal', undefined);
  private ballot = this.proposal?.ballot ?? 0;
  private readonly promises = new Map<string, Promised>();
  private readonly voters = new Set<string>();

  onRequest(value: unknown): void {
    if (this.request !== undefined) return;
    this.request = value;
    if (this.proposal) this.host.send({ kind: 'accept', ...this.proposal });
    else this.onTick();
  }

  onTick(): void {
    if (this.request === undefined || this.voters.size >= this.host.majority) return;
    this.ballot = this.host.ballotAbove(this.ballot, this.rival);
    this.proposal = undefined;
    this.promises.clear();
    this.voters.clear();
    this.host.send({ kind: 'prepare', ballot: this.ballot });
  }

  onPromise(promise: Promised, from: string): void {
    if (promise.ballot !== this.ballot || this.proposal) return;
    if (this.promises.set(from, promise).size < this.host.majority) return;
    const value = highestVote(votesIn(this.promises))?.value ?? this.request;
    this.proposal = { ballot: this.ballot, value };
    this.save(this.proposal);
    this.host.send({ kind: 'accept', ...this.proposal });
  }

  onAccepted({ ballot, value }: Accepted, from: string): void {
    if (ballot !== this.proposal?.ballot || this.voters.has(from)) return;
    if (this.voters.add(from).size === this.host.majority)
      this.host.send({ kind: 'chosen', value });
  }

  protected save(proposal: Vote): void {
    this.host.write('proposal', proposal);
  }
}

/** Wrong: saves the client's value instead of the adopted one, and resumes the ballot with it. */
export class ResumeWithRequest extends Resume {
  protected override save({ ballot }: Vote): void {
    super.save({ ballot, value: this.request });
  }
}
