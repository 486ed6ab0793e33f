import { type Accepted, type Promised, type Vote, Leader, highestVote } from './host.js';

/** Treats the votes in promises as phase 2 replies, and stops once they show a chosen value. */
export class EarlyFinish extends Leader {
  private readonly knownVotes: (Vote & { from: string })[] = [];
  private round?: { ballot: number; promisers: Set<string>; votes: Vote[] };
  private request: unknown;
  private isDone = false;

  onRequest(value: unknown): void {
    this.request ??= value;
    if (this.round === undefined) this.onTick();
  }

  onTick(): void {
    if (this.isDone || this.request === undefined) return;
    this.round = { ballot: this.takeBallot(), promisers: new Set(), votes: [] };
    this.host.send({ kind: 'prepare', ballot: this.round.ballot });
  }

  onPromise({ ballot, votes }: Promised, from: string): void {
    for (const vote of votes) this.learn(vote, from);
    const { round, host } = this;
    if (this.isDone || round?.ballot !== ballot || round.promisers.size >= host.majority) return;
    round.votes.push(...votes);
    if (round.promisers.add(from).size === host.majority)
      host.send({ kind: 'accept', ballot, value: highestVote(round.votes)?.value ?? this.request });
  }

  onAccepted(vote: Accepted, from: string): void {
    this.learn(vote, from);
  }

  protected isSameProposal(a: Vote, b: Vote): boolean {
    return a.ballot === b.ballot;
  }

  private learn(vote: Vote, from: string): void {
    this.knownVotes.push({ ...vote, from });
    const matching = this.knownVotes.filter((other) => this.isSameProposal(vote, other));
    if (this.isDone || new Set(matching.map((other) => other.from)).size < this.host.majority)
      return;
    this.isDone = true;
    this.host.send({ kind: 'chosen', value: vote.value });
  }
}

/** Wrong: finishes early when a majority reports the same value, even from different ballots. */
export class EarlyFinishByValue extends EarlyFinish {
  protected override isSameProposal(a: Vote, b: Vote): boolean {
    return 'kind' in a || 'kind' in b ? a.ballot === b.ballot : a.value === b.value;
  }
}
