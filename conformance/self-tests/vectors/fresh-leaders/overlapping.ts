import { type Accepted, type Promised, Leader, highestVote, votesIn } from './host.js';

const OPEN_ROUNDS = 3;

type Round = { promises: Map<string, Promised>; voters: Set<string>; value?: unknown };

/** Keeps its last three ballots open, so that slow replies can still complete an older one. */
export class Overlapping extends Leader {
  protected readonly rounds = new Map<number, Round>();
  private request: unknown;
  private isDone = false;

  onRequest(value: unknown): void {
    this.request = value;
    this.onTick();
  }

  onTick(): void {
    if (this.isDone || this.request === undefined) return;
    if (this.rounds.size === OPEN_ROUNDS) this.rounds.delete(Math.min(...this.rounds.keys()));
    const ballot = this.takeBallot();
    this.rounds.set(ballot, { promises: new Map(), voters: new Set() });
    this.host.send({ kind: 'prepare', ballot });
  }

  onPromise(promise: Promised, from: string): void {
    const round = this.rounds.get(promise.ballot);
    if (!round || round.value !== undefined) return;
    if (round.promises.set(from, promise).size < this.host.majority) return;
    round.value = this.pickValue(round);
    this.host.send({ kind: 'accept', ballot: promise.ballot, value: round.value });
  }

  onAccepted({ ballot }: Accepted, from: string): void {
    const round = this.rounds.get(ballot);
    if (round?.value === undefined || round.voters.add(from).size < this.host.majority) return;
    this.isDone = true;
    this.rounds.clear();
    this.host.send({ kind: 'chosen', value: round.value });
  }

  protected pickValue(round: Round): unknown {
    return highestVote(votesIn(round.promises))?.value ?? this.request;
  }
}

/** Wrong: if any promise reports its own earlier proposal, it continues that despite later votes. */
export class OverlappingPreferringOwnVote extends Overlapping {
  protected override pickValue(round: Round): unknown {
    const ownVotes = votesIn(round.promises).filter(({ ballot }) => this.rounds.has(ballot));
    return highestVote(ownVotes)?.value ?? super.pickValue(round);
  }
}
