import { type Accepted, type Promised, type Vote, Leader, highestVote } from './host.js';

const RETRANSMISSIONS = 3;

/** Repeats the current message to silent acceptors three times before it takes a new ballot. */
export class Retransmit extends Leader {
  protected request: unknown;
  private proposal: unknown;
  protected adopted: Vote | undefined;
  private silent: string[] = [];
  private ballot = 0;
  private repeats = 0;
  private isDone = false;

  onRequest(value: unknown): void {
    this.request = value;
    if (this.ballot === 0) this.newBallot();
  }

  onTick(): void {
    if (this.ballot === 0 || this.isDone) return;
    if (this.rival > this.ballot || ++this.repeats > RETRANSMISSIONS) this.newBallot();
    else this.transmit();
  }

  onPromise({ ballot, votes }: Promised, from: string): void {
    if (ballot !== this.ballot || this.proposal !== undefined) return;
    this.adopted = highestVote(this.adopted ? [this.adopted, ...votes] : votes);
    if (!this.completesQuorum(from)) return;
    this.proposal = this.adopted?.value ?? this.request;
    this.startPhase();
  }

  onAccepted({ ballot }: Accepted, from: string): void {
    if (ballot !== this.ballot || this.proposal === undefined || this.isDone) return;
    this.isDone = this.completesQuorum(from);
    if (this.isDone) this.host.send({ kind: 'chosen', value: this.proposal });
  }

  protected valueToSend(): unknown {
    return this.proposal;
  }

  private completesQuorum(from: string): boolean {
    this.silent = this.silent.filter((acceptor) => acceptor !== from);
    return this.host.acceptors.length - this.silent.length >= this.host.majority;
  }

  private newBallot(): void {
    this.ballot = this.takeBallot();
    this.proposal = this.adopted = undefined;
    this.startPhase();
  }

  private startPhase(): void {
    this.silent = [...this.host.acceptors];
    this.repeats = 0;
    this.transmit();
  }

  private transmit(): void {
    const { ballot, silent } = this;
    if (this.proposal === undefined) this.host.send({ kind: 'prepare', ballot, to: [...silent] });
    else this.host.send({ kind: 'accept', ballot, value: this.valueToSend(), to: [...silent] });
  }
}

/** Wrong: rebuilds each retransmission, so a newer request changes the value within a ballot. */
export class RetransmitNewestRequest extends Retransmit {
  protected override valueToSend(): unknown {
    return this.adopted?.value ?? this.request;
  }
}
