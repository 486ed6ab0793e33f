/**
 * A Multi-Paxos leader, written as a class. It keeps a window of proposals in flight, resends them
 * once, remembers decisions across its terms, and requeues the commands that lost their slot.
 */

import type {
  Accepted,
  Disk,
  Membership,
  Message,
  Nack,
  Process,
  Promised,
  Vote,
} from './types.js';

const WINDOW = 16;

class Leader implements Process {
  private phase: 'follower' | 'candidate' | 'leader' = 'follower';
  private ballot: number;
  private rivalBallot = 0;
  private floor = 1;
  private nextSlot = 1;
  private hasResent = false;
  private readonly promisers = new Set<string>();
  private readonly reported = new Map<number, Vote>();
  private readonly inFlight = new Map<number, { value: string; voters: Set<string> }>();
  private readonly decided = new Map<number, string>();
  private readonly backlog: string[] = [];
  private readonly outbox: Message[] = [];

  constructor(
    private readonly membership: Membership,
    private readonly disk: Disk,
  ) {
    this.ballot = Number(disk.get('ballot') ?? 0);
  }

  propose(value: string): Message[] {
    this.backlog.push(value);
    if (this.phase === 'follower') this.campaign();
    return this.flush();
  }

  timeout(): Message[] {
    if (this.phase === 'leader' && this.inFlight.size > 0 && !this.hasResent) {
      this.hasResent = true;
      for (const [slot, { value }] of this.inFlight)
        this.outbox.push({ kind: 'accept', slot, ballot: this.ballot, value });
    } else this.campaign();
    return this.flush();
  }

  deliver(message: Message, from: string): Message[] {
    if (message.kind === 'promise') this.onPromise(message, from);
    else if (message.kind === 'accepted') this.onAccepted(message, from);
    else if (message.kind === 'nack') this.onNack(message);
    return this.flush();
  }

  private isQuorum(acceptors: Set<string>): boolean {
    return acceptors.size > this.membership.nodes.length / 2;
  }

  private campaign(): void {
    const { node, leaders } = this.membership;
    const round = Math.ceil(Math.max(this.ballot, this.rivalBallot) / leaders.length);
    this.ballot = round * leaders.length + leaders.indexOf(node) + 1;
    this.disk.set('ballot', String(this.ballot));
    this.phase = 'candidate';
    this.hasResent = false;
    this.promisers.clear();
    this.reported.clear();
    this.outbox.push({ kind: 'prepare', ballot: this.ballot });
  }

  private onPromise({ ballot, votes, floor = 1 }: Promised, from: string): void {
    if (this.phase !== 'candidate' || ballot !== this.ballot) return;
    this.promisers.add(from);
    this.floor = Math.max(this.floor, floor);
    for (const vote of votes) {
      const best = this.reported.get(vote.slot);
      if (best === undefined || vote.ballot > best.ballot) this.reported.set(vote.slot, vote);
    }
    if (this.isQuorum(this.promisers)) this.takeOver();
  }

  private takeOver(): void {
    this.phase = 'leader';
    for (const [slot, { value }] of this.inFlight)
      if (value !== 'noop' && this.reported.get(slot)?.value !== value) this.backlog.push(value);
    this.inFlight.clear();
    const lastSlot = Math.max(this.floor - 1, ...this.reported.keys());
    for (let slot = this.floor; slot <= lastSlot; slot++) {
      if (this.decided.has(slot)) continue;
      this.startSlot(slot, this.reported.get(slot)?.value ?? 'noop');
    }
    this.nextSlot = lastSlot + 1;
  }

  private startSlot(slot: number, value: string): void {
    this.inFlight.set(slot, { value, voters: new Set() });
    this.outbox.push({ kind: 'accept', slot, ballot: this.ballot, value });
  }

  private onAccepted({ slot, ballot }: Accepted, from: string): void {
    const proposal = this.inFlight.get(slot);
    if (this.phase !== 'leader' || ballot !== this.ballot || proposal === undefined) return;
    proposal.voters.add(from);
    if (!this.isQuorum(proposal.voters)) return;
    this.inFlight.delete(slot);
    this.decided.set(slot, proposal.value);
    this.hasResent = false;
    this.outbox.push({ kind: 'chosen', slot, value: proposal.value });
  }

  private onNack({ promised }: Nack): void {
    this.rivalBallot = Math.max(this.rivalBallot, promised);
    if (promised > this.ballot) this.phase = 'follower';
  }

  private flush(): Message[] {
    while (this.phase === 'leader' && this.backlog.length > 0 && this.inFlight.size < WINDOW)
      this.startSlot(this.nextSlot++, this.backlog.shift()!);
    return this.outbox.splice(0);
  }
}

export function start(membership: Membership, disk: Disk): Process {
  return new Leader(membership, disk);
}
