import { type Accepted, type Promised, type Vote, Leader, highestVote } from './host.js';

/**
 * Multi-Paxos: decides one slot at a time, and keeps its position on disk. It has no no-op, so a
 * gap waits for a request.
 */
export class Sequential extends Leader {
  private slot = this.host.read('slot', 1);
  private recovered: Vote[] = [];
  private readonly requests: unknown[] = [];
  private readonly promisers = new Set<string>();
  private voters: Set<string> | undefined;
  private ballot = 0;

  onRequest(value: unknown): void {
    this.requests.push(value);
    if (this.ballot === 0) this.onTick();
    else this.proposeNext();
  }

  onTick(): void {
    if (this.requests.length === 0 && !this.voters) return;
    this.recovered = [];
    this.promisers.clear();
    this.voters = undefined;
    this.ballot = this.takeBallot();
    this.host.send({ kind: 'prepare', ballot: this.ballot });
  }

  onPromise({ ballot, votes, floor = 1 }: Promised, from: string): void {
    if (ballot !== this.ballot || this.promisers.size >= this.host.majority) return;
    this.promisers.add(from);
    this.recovered.push(...votes);
    this.slot = Math.max(this.slot, floor);
    this.proposeNext();
  }

  onAccepted({ ballot, slot, value }: Accepted, from: string): void {
    if (!this.voters || slot !== this.slot || !this.isCurrent(ballot, this.ballot)) return;
    if (this.voters.add(from).size < this.host.majority) return;
    this.host.send({ kind: 'chosen', slot, value });
    if (value === this.requests[0]) this.requests.shift();
    this.voters = undefined;
    this.host.write('slot', ++this.slot);
    this.proposeNext();
  }

  protected isCurrent(ballot: number, current: number): boolean {
    return ballot === current;
  }

  private proposeNext(): void {
    if (this.voters || this.promisers.size < this.host.majority) return;
    const vote = highestVote(this.recovered.filter(({ slot }) => slot === this.slot));
    const value = vote?.value ?? this.requests[0];
    if (value === undefined) return;
    this.voters = new Set();
    this.host.send({ kind: 'accept', ballot: this.ballot, slot: this.slot, value });
  }
}

/**
 * Wrong: rejects replies from before its last restart, but counts those of every ballot since. A
 * late vote from before a retry completes the quorum.
 */
export class SequentialCountingSinceRestart extends Sequential {
  private readonly ballotAtStart = this.host.read('ballot', 0);

  protected override isCurrent(ballot: number): boolean {
    return ballot > this.ballotAtStart;
  }
}
