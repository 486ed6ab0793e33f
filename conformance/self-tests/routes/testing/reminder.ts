import {
  type Accepted,
  type Promised,
  type Vote,
  Leader,
  highestVote,
  votesIn,
} from '../../vectors/fresh-leaders/host.js';

/**
 * A correct leader. Once it has seen a majority of votes, it proposes their value after the first
 * promise of each new ballot. It never announces that the value is chosen.
 */
export class Reminder extends Leader {
  private readonly votersByBallot = new Map<number, Set<string>>();
  private promises = new Map<string, Promised>();
  private ballot = 0;
  private hasProposed = false;
  private request: unknown;
  private chosenVote?: Vote;

  onRequest(value: unknown): void {
    this.request ??= value;
    if (this.ballot === 0) this.onTick();
  }

  onTick(): void {
    if (this.request === undefined) return;
    [this.ballot, this.promises, this.hasProposed] = [
      this.takeBallot(),
      new Map<string, Promised>(),
      false,
    ];
    this.host.send({ kind: 'prepare', ballot: this.ballot });
  }

  onPromise(promise: Promised, from: string): void {
    for (const vote of promise.votes) this.count(vote, from);
    if (promise.ballot !== this.ballot || this.hasProposed) return;
    this.promises.set(from, promise);
    if (this.chosenVote === undefined && this.promises.size < this.host.majority) return;
    const vote = this.chosenVote ?? highestVote(votesIn(this.promises));
    this.hasProposed = true;
    this.host.send({
      kind: 'accept',
      ballot: this.ballot,
      value: vote ? vote.value : this.request,
    });
  }

  onAccepted(vote: Accepted, from: string): void {
    this.count(vote, from);
  }

  private count(vote: Vote, from: string): void {
    const voters = (this.votersByBallot.get(vote.ballot) ?? new Set<string>()).add(from);
    this.votersByBallot.set(vote.ballot, voters);
    if (voters.size >= this.host.majority) this.chosenVote = vote;
  }
}
