import { type Accepted, type Promised, Leader, highestVote } from './host.js';

type Instance = { value: unknown; voters: Set<string> };

/**
 * Multi-Paxos: checks the phase 1 quorum per slot, so a late promise can open slots below another
 * promise's floor. Requests fill the gaps. It retransmits once before it takes a new ballot.
 */
export class PerSlot extends Leader {
  private readonly instances = new Map<number, Instance>();
  private readonly promises = new Map<string, Promised>();
  private readonly requests: unknown[] = [];
  private ballot = 0;
  private hasRetransmitted = false;

  onRequest(value: unknown): void {
    this.requests.push(value);
    if (this.ballot === 0) this.prepare();
    else this.openSlots();
  }

  onTick(): void {
    const open = [...this.instances].filter(([, { voters }]) => voters.size < this.host.majority);
    if (open.length > 0 && !this.hasRetransmitted) {
      this.hasRetransmitted = true;
      for (const [slot, { value }] of open) this.accept(slot, value);
    } else if (open.length > 0 || this.requests.length > 0) this.prepare();
  }

  onPromise(promise: Promised, from: string): void {
    if (promise.ballot !== this.ballot) return;
    this.promises.set(from, promise);
    this.openSlots();
  }

  onAccepted({ ballot, slot }: Accepted, from: string): void {
    const instance = this.instances.get(slot!);
    if (ballot !== this.ballot || !instance || instance.voters.has(from)) return;
    if (instance.voters.add(from).size === this.host.majority)
      this.host.send({ kind: 'chosen', slot: slot!, value: instance.value });
  }

  /** Called when a promise reports a vote in a slot that already has a proposal in this ballot. */
  protected onLateVote(_instance: Instance, _value: unknown): void {
    // The proposal had a quorum without this vote, so it stands.
  }

  private prepare(): void {
    this.instances.clear();
    this.promises.clear();
    this.hasRetransmitted = false;
    this.ballot = this.takeBallot();
    this.host.send({ kind: 'prepare', ballot: this.ballot });
  }

  private openSlots(): void {
    const promises = [...this.promises.values()];
    const floors = promises.map(({ floor }) => floor ?? 1).sort((a, b) => a - b);
    const firstCovered = floors[this.host.majority - 1];
    if (firstCovered === undefined) return;
    const votes = promises.flatMap((promise) => promise.votes);
    const lastSlot = Math.max(0, ...votes.map(({ slot }) => slot!));
    for (let slot = firstCovered; slot <= lastSlot || this.requests.length > 0; slot++) {
      const vote = highestVote(votes.filter((other) => other.slot === slot));
      const instance = this.instances.get(slot);
      if (instance && vote) this.onLateVote(instance, vote.value);
      const value = instance ? undefined : (vote?.value ?? this.requests.shift());
      if (value === undefined) continue;
      this.instances.set(slot, { value, voters: new Set() });
      this.accept(slot, value);
    }
  }

  private accept(slot: number, value: unknown): void {
    this.host.send({ kind: 'accept', ballot: this.ballot, slot, value });
  }
}

/** Wrong: merges a late promise into open slots, and then retransmits or announces that value. */
export class PerSlotMergingLateVotes extends PerSlot {
  protected override onLateVote(instance: Instance, value: unknown): void {
    instance.value = value;
  }
}
