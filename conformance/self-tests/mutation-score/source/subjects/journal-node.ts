/**
 * A colocated Multi-Paxos node, written as a state machine over a write-ahead journal. Its leader
 * calls its own acceptor directly, skips the slots that it has decided, and resends before it gives
 * up a ballot.
 */

import type {
  Accept,
  Accepted,
  Disk,
  Membership,
  Message,
  Nack,
  Prepare,
  Process,
  Promised,
  Vote,
} from './types.js';

type JournalEntry =
  | { type: 'promised'; ballot: number }
  | { type: 'voted'; vote: Vote }
  | { type: 'decided'; slot: number };

interface Candidate {
  readonly name: 'candidate';
  readonly ballot: number;
  readonly awaited: Set<string>;
  readonly highestVotes: Map<number, Vote>;
  floor: number;
}

interface Leader {
  readonly name: 'leader';
  readonly ballot: number;
  readonly inFlight: Map<number, { accept: Accept; awaited: Set<string> }>;
  nextSlot: number;
  hasResent: boolean;
}

class JournalNode implements Process {
  private promised = 0;
  private readonly votes = new Map<number, Vote>();
  private readonly decidedSlots = new Set<number>();
  private highestRefusal = 0;
  private role: Candidate | Leader | undefined;
  private readonly backlog: string[] = [];
  private readonly outbox: Message[] = [];

  constructor(
    private readonly membership: Membership,
    private readonly disk: Disk,
  ) {
    for (let index = 0; index < disk.size; index++)
      this.apply(JSON.parse(disk.get(String(index))!) as JournalEntry);
  }

  propose(value: string): Message[] {
    this.backlog.push(value);
    if (this.role === undefined) this.campaign();
    else if (this.role.name === 'leader') this.drainBacklog(this.role);
    return this.outbox.splice(0);
  }

  timeout(): Message[] {
    const { role } = this;
    if (role?.name === 'leader' && role.inFlight.size > 0 && !role.hasResent) {
      role.hasResent = true;
      for (const { accept } of role.inFlight.values()) this.outbox.push(accept);
    } else this.campaign();
    return this.outbox.splice(0);
  }

  deliver(message: Message, from: string): Message[] {
    if (message.kind === 'prepare' || message.kind === 'accept') return [this.answer(message)];
    if (message.kind !== 'chosen') this.onReply(message, from);
    return this.outbox.splice(0);
  }

  private append(entry: JournalEntry): void {
    this.disk.set(String(this.disk.size), JSON.stringify(entry));
    this.apply(entry);
  }

  private apply(entry: JournalEntry): void {
    if (entry.type === 'promised') this.promised = entry.ballot;
    else if (entry.type === 'voted') this.votes.set(entry.vote.slot, entry.vote);
    else this.decidedSlots.add(entry.slot);
  }

  private answer(request: Prepare | Accept): Promised | Accepted | Nack {
    const { kind, ballot } = request;
    if (ballot < this.promised) return { kind: 'nack', ballot, of: kind, promised: this.promised };
    if (ballot > this.promised) this.append({ type: 'promised', ballot });
    if (kind === 'prepare') return { kind: 'promise', ballot, votes: [...this.votes.values()] };
    const vote = { slot: request.slot, ballot, value: request.value };
    this.append({ type: 'voted', vote });
    return { kind: 'accepted', ...vote };
  }

  private broadcast(request: Prepare | Accept): void {
    this.outbox.push(request);
    this.onReply(this.answer(request), this.membership.node);
  }

  private campaign(): void {
    const { node, nodes, leaders } = this.membership;
    const round = Math.ceil(Math.max(this.promised, this.highestRefusal) / leaders.length);
    const ballot = round * leaders.length + leaders.indexOf(node) + 1;
    const awaited = new Set(nodes);
    this.role = { name: 'candidate', ballot, awaited, highestVotes: new Map(), floor: 1 };
    this.broadcast({ kind: 'prepare', ballot });
  }

  private onReply(reply: Promised | Accepted | Nack, from: string): void {
    const { role } = this;
    if (role?.ballot !== reply.ballot) return;
    switch (reply.kind) {
      case 'promise':
        if (role.name === 'candidate') this.countPromise(role, reply, from);
        break;
      case 'accepted':
        if (role.name === 'leader') this.countVote(role, reply.slot, from);
        break;
      case 'nack':
        this.highestRefusal = Math.max(this.highestRefusal, reply.promised);
        if (reply.promised > role.ballot) this.role = undefined;
    }
  }

  private isMinority(nodes: ReadonlySet<string>): boolean {
    return nodes.size * 2 < this.membership.nodes.length;
  }

  private countPromise(candidate: Candidate, { votes, floor = 1 }: Promised, from: string): void {
    candidate.awaited.delete(from);
    if (floor > candidate.floor) candidate.floor = floor;
    for (const vote of votes) {
      const highest = candidate.highestVotes.get(vote.slot);
      if (!highest || highest.ballot < vote.ballot) candidate.highestVotes.set(vote.slot, vote);
    }
    if (this.isMinority(candidate.awaited)) this.lead(candidate);
  }

  private lead({ ballot, highestVotes, floor }: Candidate): void {
    const leader: Leader = {
      name: 'leader',
      ballot,
      inFlight: new Map(),
      nextSlot: floor,
      hasResent: false,
    };
    this.role = leader;
    const lastUsedSlot = Math.max(...highestVotes.keys(), ...this.decidedSlots);
    while (leader.nextSlot <= lastUsedSlot) {
      if (this.decidedSlots.has(leader.nextSlot)) leader.nextSlot++;
      else this.fillNextSlot(leader, highestVotes.get(leader.nextSlot)?.value ?? 'noop');
    }
    this.drainBacklog(leader);
  }

  private drainBacklog(leader: Leader): void {
    while (this.role === leader && this.backlog.length > 0)
      this.fillNextSlot(leader, this.backlog.shift()!);
  }

  private fillNextSlot(leader: Leader, value: string): void {
    const accept: Accept = { kind: 'accept', slot: leader.nextSlot, ballot: leader.ballot, value };
    leader.nextSlot += 1;
    leader.inFlight.set(accept.slot, { accept, awaited: new Set(this.membership.nodes) });
    this.broadcast(accept);
  }

  private countVote(leader: Leader, slot: number, from: string): void {
    const proposal = leader.inFlight.get(slot);
    if (!proposal?.awaited.delete(from) || !this.isMinority(proposal.awaited)) return;
    leader.inFlight.delete(slot);
    leader.hasResent = false;
    this.append({ type: 'decided', slot });
    this.outbox.push({ kind: 'chosen', slot, value: proposal.accept.value });
  }
}

export const start = (membership: Membership, disk: Disk): Process =>
  new JournalNode(membership, disk);
