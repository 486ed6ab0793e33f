import { type Accepted, type Nack, type Promised, Leader, highestVote, votesIn } from './host.js';

const BLOCK = 16;

/** Reserves ballots on disk in blocks, to save writes. It retries at once after a nack. */
export class Reservation extends Leader {
  protected reserved = this.host.read('reserved', 0);
  private ballot = this.reserved;
  private round: { promises: Map<string, Promised>; voters?: Set<string> } | undefined;
  private request: unknown;

  onRequest(value: unknown): void {
    if (this.request !== undefined) return;
    this.request = value;
    this.prepare();
  }

  onTick(): void {
    if (this.round) this.prepare();
  }

  onPromise(promise: Promised, from: string): void {
    const { round, ballot } = this;
    if (!round || round.voters || promise.ballot !== ballot) return;
    if (round.promises.set(from, promise).size < this.host.majority) return;
    round.voters = new Set();
    const value = highestVote(votesIn(round.promises))?.value ?? this.request;
    this.host.send({ kind: 'accept', ballot, value });
  }

  onAccepted({ ballot, value }: Accepted, from: string): void {
    const voters = this.round?.voters;
    if (!voters || ballot !== this.ballot || voters.add(from).size < this.host.majority) return;
    this.round = undefined;
    this.host.send({ kind: 'chosen', value });
  }

  override onNack(nack: Nack, from: string): void {
    super.onNack(nack, from);
    if (this.round && this.rival > this.ballot) this.prepare();
  }

  protected nextReservation(ballot: number): number {
    return ballot + BLOCK;
  }

  private prepare(): void {
    this.ballot = this.host.ballotAbove(this.ballot, this.rival);
    if (this.ballot > this.reserved) {
      this.reserved = this.nextReservation(this.ballot);
      this.host.write('reserved', this.reserved);
    }
    this.round = { promises: new Map() };
    this.host.send({ kind: 'prepare', ballot: this.ballot });
  }
}

/**
 * Wrong: reserves the next block, although a nack can move the ballot beyond it. After a restart,
 * the same nack leads to the same ballot again.
 */
export class ReservationOfNextBlock extends Reservation {
  protected override nextReservation(): number {
    return this.reserved + BLOCK;
  }
}
