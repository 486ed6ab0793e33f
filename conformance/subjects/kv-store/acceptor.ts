/** A server's acceptor. All of its state is on disk, so the object outlives a crash. */

import {
  type Batch,
  type Environment,
  type Snapshot,
  type Vote,
  batchFields,
  voteFields,
} from './messages.js';

export class Acceptor {
  promised = 0;
  /** The server's latest snapshot. It replaces the votes in the slots that it covers. */
  snapshot: Snapshot = { lastSlot: 0, data: new Map(), answers: new Map() };
  /** The replica's decisions after the snapshot, if it stores them. */
  readonly decisions = new Map<number, Batch>();
  private readonly votes = new Map<number, Vote>();

  constructor(private readonly env: Environment) {}

  onPrepare(leader: string, ballot: number, from: number): void {
    if (ballot <= this.promised) return;
    this.promised = ballot;
    const { snapshot } = this;
    const votes = [...this.votes.values()].filter(({ slot }) => slot >= from);
    const floor = snapshot.lastSlot + 1;
    this.env.log('promise', { ballot, from, floor, votes: votes.map(voteFields) });
    this.env.send(leader, { kind: 'promise', ballot, votes, snapshot });
  }

  onAccept(leader: string, { slot, ballot, batch }: Vote): void {
    if (ballot < this.promised && this.env.bug !== 'ignores-promise') return;
    if (slot <= this.snapshot.lastSlot && this.env.bug !== 'ignores-floor') {
      this.env.send(leader, { kind: 'snapshot', snapshot: this.snapshot });
      return;
    }
    this.promised = Math.max(this.promised, ballot);
    this.votes.set(slot, { slot, ballot, batch });
    this.env.log('accepted', { slot, ballot, ...batchFields(batch) });
    this.env.send(leader, { kind: 'accepted', slot, ballot });
  }

  saveAndTrim(snapshot: Snapshot): void {
    this.snapshot = snapshot;
    this.env.log('snapshot', { upto: snapshot.lastSlot });
    for (const slot of this.votes.keys()) if (slot <= snapshot.lastSlot) this.votes.delete(slot);
    this.env.log('trim', { upto: snapshot.lastSlot });
  }

  logRecovery(): void {
    this.env.log('restart', {
      promised: this.promised === 0 ? [] : this.promised,
      votes: [...this.votes.values()].map(voteFields),
    });
    if (this.snapshot.lastSlot > 0) this.env.log('snapshot', { upto: this.snapshot.lastSlot });
  }
}
