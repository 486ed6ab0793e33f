/**
 * A small, correct Multi-Paxos that stands in for your implementation. Single-decree Paxos is the
 * case with one slot. This file knows nothing about the vectors; adapter.ts connects the two.
 */

/** Ballots are ordered by round, and then by the leader's index. */
export type Ballot = { round: number; leader: number };
export type Vote = { slot: number; ballot: Ballot; value: string };

export type Packet =
  | { type: 'Phase1a'; ballot: Ballot }
  | { type: 'Phase1b'; ballot: Ballot; votes: Vote[] }
  | { type: 'Phase2a'; vote: Vote }
  | { type: 'Phase2b'; vote: Vote }
  | { type: 'Reject'; promised: Ballot }
  | { type: 'Commit'; slot: number; value: string };

const compare = (a: Ballot, b: Ballot): number => a.round - b.round || a.leader - b.leader;

/** The state that survives a restart. */
export class Disk {
  promised: Ballot = { round: 0, leader: 0 };
  votes = new Map<number, Vote>();
  /** The highest round that the leader has used or heard of. */
  round = 0;
}

export class Acceptor {
  private readonly disk: Disk;
  private readonly decisions = new Map<number, string>();

  constructor(disk: Disk) {
    this.disk = disk;
  }

  /** Keeps the slot's vote, because a later leader must still hear of the value in phase 1. */
  learn(slot: number, value: string): void {
    this.decisions.set(slot, value);
  }

  receive(packet: Packet): Packet[] {
    if (packet.type !== 'Phase1a' && packet.type !== 'Phase2a') return [];
    const { disk } = this;
    const { ballot } = packet.type === 'Phase1a' ? packet : packet.vote;
    if (compare(ballot, disk.promised) < 0) return [{ type: 'Reject', promised: disk.promised }];
    if (packet.type === 'Phase1a' && compare(ballot, disk.promised) === 0) return [];
    disk.promised = ballot;
    if (packet.type === 'Phase1a')
      return [{ type: 'Phase1b', ballot, votes: [...disk.votes.values()] }];
    const { slot } = packet.vote;
    const decision = this.decisions.get(slot);
    if (decision !== undefined) return [{ type: 'Commit', slot, value: decision }];
    disk.votes.set(slot, packet.vote);
    return [{ type: 'Phase2b', vote: packet.vote }];
  }
}

export class Learner {
  private readonly quorumSize: number;
  private readonly votersByVote = new Map<string, Set<string>>();

  constructor(quorumSize: number) {
    this.quorumSize = quorumSize;
  }

  receive(packet: Packet, sender: string): Packet[] {
    if (packet.type !== 'Phase2b') return [];
    const { slot, ballot, value } = packet.vote;
    const key = JSON.stringify([slot, ballot.round, ballot.leader, value]);
    const voters = (this.votersByVote.get(key) ?? new Set<string>()).add(sender);
    this.votersByVote.set(key, voters);
    return voters.size >= this.quorumSize ? [{ type: 'Commit', slot, value }] : [];
  }
}

export type LeaderSettings = { index: number; quorumSize: number; lastSlot: number; noop: string };

export class Leader {
  private readonly disk: Disk;
  private readonly settings: LeaderSettings;
  private readonly learner: Learner;
  private readonly requests: string[] = [];
  private ballot: Ballot | undefined;
  private readonly promises = new Map<string, Vote[]>();
  /** The values proposed in the current ballot, from slot 1 on. Undefined during phase 1. */
  private proposals: string[] | undefined;

  constructor(disk: Disk, settings: LeaderSettings) {
    this.disk = disk;
    this.settings = settings;
    this.learner = new Learner(settings.quorumSize);
  }

  request(value: string): Packet[] {
    this.requests.push(value);
    return this.ballot === undefined ? this.openBallot() : this.proposeRequests();
  }

  /** Also runs when the retry timer fires. */
  openBallot(): Packet[] {
    // In a colocated node, the disk also holds the promise of the node's own acceptor.
    this.disk.round = Math.max(this.disk.round, this.disk.promised.round) + 1;
    this.ballot = { round: this.disk.round, leader: this.settings.index };
    this.promises.clear();
    this.proposals = undefined;
    return [{ type: 'Phase1a', ballot: this.ballot }];
  }

  receive(packet: Packet, sender: string): Packet[] {
    if (packet.type === 'Reject')
      this.disk.round = Math.max(this.disk.round, packet.promised.round);
    if (packet.type !== 'Phase1b') return this.learner.receive(packet, sender);
    if (!this.ballot || compare(packet.ballot, this.ballot) !== 0 || this.proposals) return [];
    this.promises.set(sender, packet.votes);
    if (this.promises.size < this.settings.quorumSize) return [];
    this.proposals = this.adoptReportedValues();
    return this.proposeRequests();
  }

  /** Returns the value of the highest reported vote in each slot, and the no-op in each gap. */
  private adoptReportedValues(): string[] {
    const votes = [...this.promises.values()].flat().sort((a, b) => compare(a.ballot, b.ballot));
    const values: (string | undefined)[] = [];
    for (const { slot, value } of votes) values[slot - 1] = value;
    return Array.from(values, (value) => value ?? this.settings.noop);
  }

  /** Gives each new request a free slot, and sends all proposals of the ballot. */
  private proposeRequests(): Packet[] {
    const { ballot, proposals } = this;
    if (!ballot || !proposals) return [];
    for (const value of this.requests)
      if (!proposals.includes(value) && proposals.length < this.settings.lastSlot)
        proposals.push(value);
    return proposals.map((value, index) => ({
      type: 'Phase2a',
      vote: { slot: index + 1, ballot, value },
    }));
  }
}

const isForAcceptor = ({ type }: Packet): boolean => type === 'Phase1a' || type === 'Phase2a';

/** Leader and acceptor in one. Its methods return only the packets for other nodes. */
export class ColocatedNode {
  private readonly name: string;
  private readonly acceptor: Acceptor;
  private readonly leader: Leader;

  constructor(name: string, disk: Disk, settings: LeaderSettings) {
    this.name = name;
    this.acceptor = new Acceptor(disk);
    this.leader = new Leader(disk, settings);
  }

  request(value: string): Packet[] {
    return this.broadcast(this.leader.request(value));
  }

  openBallot(): Packet[] {
    return this.broadcast(this.leader.openBallot());
  }

  receive(packet: Packet, sender: string): Packet[] {
    if (isForAcceptor(packet)) return this.acceptor.receive(packet);
    return this.broadcast(this.leader.receive(packet, sender));
  }

  /** The node's own promise or vote counts only if its acceptor grants and stores it. */
  private broadcast(packets: Packet[]): Packet[] {
    const ownReplies = packets.flatMap((packet) => this.acceptor.receive(packet));
    return [...packets, ...ownReplies.flatMap((reply) => this.receive(reply, this.name))];
  }
}
