/** A node that is leader and acceptor in one. Its design and its one optional fault are settings. */

import type { Adapter, Message } from '../../vectors/typescript/runner.js';

export interface Design {
  /** `proposal` makes a separate promise in each slot, just before the slot's proposal. */
  readonly promisesAt: 'prepare' | 'quorum' | 'proposal' | 'never';
  readonly votesAt: 'proposal' | 'decision' | 'never';
  /** What the leader does once its acceptor has granted a rival's higher ballot. */
  readonly onRival: 'continue' | 'step down' | 'compete';
  readonly refusesSilently?: true;
  /** The log also keeps the votes that other acceptors report, and promises pass them on. */
  readonly sharesLog?: true;
  readonly reportsDecisions?: true;
  /** The log entry of a decided slot never changes, although the node goes on voting there. */
  readonly freezesDecisions?: true;
  /** The node broadcasts its votes for its own proposals to the learners. */
  readonly announcesOwnVotes?: true;
  /** The node campaigns only on its timer, and takes requests only while it leads. */
  readonly dropsRequests?: true;
}

export type Fault =
  | 'keeps the tail of a longer value'
  | 'cuts values to 4 bytes'
  | 'compares a reloaded ballot as text'
  | 'does not merge its votes for rivals'
  | 'does not merge its votes for itself'
  | 'prefers its own vote to higher reports'
  | 'counts its own promise without making it'
  | 'counts its own vote after a refusal'
  | 'counts its own vote for a later request after a refusal'
  | 'counts its own vote without casting it'
  | 'counts its own promise twice'
  | 'counts its own vote twice'
  | 'counts a repeated promise twice'
  | 'counts a repeated vote twice'
  | 'takes half of the nodes for a quorum'
  | 'decides with the votes of half of the nodes'
  | 'counts a vote of its previous ballot'
  | 'keeps the promises of its previous ballot'
  | 'keeps the voters of its previous ballot'
  | 'prefers its own proposal to higher reports'
  | 'does not store its own promise'
  | 'does not store its own vote'
  | 'does not store a promise to a rival'
  | 'does not store a vote for a rival'
  | 'lets a lower prepare lower its promise'
  | 'omits decided slots from its promise'
  | 'omits the slots below its last decision from its promise'
  | 'does not merge its votes below its last decision'
  | 'does not store a no-op'
  | 'keeps the old ballot when it votes for the same value'
  | 'lets a lower vote replace a recovered one'
  | 'puts its floor above its votes';

interface Vote {
  readonly slot: number;
  readonly ballot: number;
  readonly value: string;
}

class AcceptorState {
  /** The promise for all slots is kept as that of slot 0. */
  readonly promises = new Map<number, number>();
  readonly votes = new Map<number, Vote>();
}

class Disk extends AcceptorState {
  lastBallot = 0;
}

const LEADER_COUNT = 3;
const ALL_SLOTS = 0;
const isOwn = (ballot: number): boolean => ballot % LEADER_COUNT === 0;

class ColocatedNode {
  private readonly outbox: Message[] = [];
  private readonly memory: AcceptorState;
  private readonly recoveredSlots: ReadonlySet<number>;
  private readonly quorum: number;
  private readonly lastSlot: number;
  private readonly requests: string[] = [];
  private readonly decisions = new Map<number, string>();
  private highestRival = 0;
  private ballot = 0;
  private readonly reports = new Map<string, readonly Vote[]>();
  private staleProposals = new Map<number, { voters: Set<string> }>();
  private floor = 1;
  private isElected = false;
  private readonly proposals = new Map<number, { vote: Vote; voters: Set<string> }>();

  constructor(
    private readonly init: Message,
    private readonly disk: Disk,
    private readonly design: Design,
    private readonly fault?: Fault,
  ) {
    this.memory = structuredClone(disk);
    this.recoveredSlots = new Set(disk.votes.keys());
    const half = (init.nodes as string[]).length / 2;
    this.quorum = this.has('takes half of the nodes for a quorum')
      ? Math.ceil(half)
      : Math.floor(half) + 1;
    this.lastSlot = init.profile === 'multi' ? Infinity : 1;
  }

  give({ command, value, from, message }: Message): Message[] {
    if (command === 'propose' && this.design.dropsRequests && !this.isElected) return [];
    if (command === 'propose') this.requests.push(value as string);
    if (command === 'deliver') this.receive(message as Message, from as string);
    else if (command === 'timeout' || this.ballot === 0) this.openBallot();
    else if (this.isElected) this.proposeRequests();
    return this.outbox.splice(0);
  }

  private has(fault: Fault): boolean {
    return this.fault === fault;
  }

  private wire({ slot, ...fields }: Omit<Vote, 'ballot'>): Message {
    return this.lastSlot === 1 ? fields : { slot, ...fields };
  }

  private receive(message: Message, from: string): void {
    const ballot = message.ballot as number;
    const voteOf = (fields: Message): Vote => ({
      slot: (fields.slot ?? 1) as number,
      ballot: fields.ballot as number,
      value: fields.value as string,
    });
    if (message.kind === 'prepare') this.answer(ballot, this.promiseToRival(ballot));
    else if (message.kind === 'accept') this.answer(ballot, this.voteForRival(voteOf(message)));
    else if (message.kind === 'nack')
      this.highestRival = Math.max(this.highestRival, message.promised as number);
    else if (
      ballot !== this.ballot &&
      !(message.kind === 'accepted' && this.has('counts a vote of its previous ballot'))
    )
      return;
    else if (message.kind === 'accepted') this.onVote(voteOf(message), from);
    else this.onPromise((message.votes as Message[]).map(voteOf), Number(message.floor ?? 1), from);
  }

  private promised(slot: number): number {
    const { promises } = this.memory;
    return slot === ALL_SLOTS
      ? Math.max(0, ...promises.values())
      : Math.max(promises.get(ALL_SLOTS) ?? 0, promises.get(slot) ?? 0);
  }

  /** Returns the votes to report, or undefined if the acceptor refuses. */
  private promise(ballot: number, slot = ALL_SLOTS): Vote[] | undefined {
    if (ballot < this.promised(slot) && !this.has('lets a lower prepare lower its promise'))
      return undefined;
    const isLost = this.has(
      isOwn(ballot) ? 'does not store its own promise' : 'does not store a promise to a rival',
    );
    for (const state of isLost ? [this.memory] : [this.memory, this.disk])
      state.promises.set(slot, ballot);
    const skipsSlots = this.has(
      isOwn(ballot)
        ? 'does not merge its votes below its last decision'
        : 'omits the slots below its last decision from its promise',
    );
    const firstSlot = skipsSlots ? Math.max(1, ...this.decisions.keys()) : 1;
    return [...this.memory.votes.values()]
      .filter((vote) => vote.slot >= firstSlot || (isOwn(ballot) && this.decisions.has(vote.slot)))
      .sort((a, b) => a.slot - b.slot);
  }

  private vote(vote: Vote): boolean {
    const promised = this.promised(vote.slot);
    const isText = this.has('compares a reloaded ballot as text') && this.ballot === 0;
    if (isText ? String(vote.ballot) < String(promised) : vote.ballot < promised) return false;
    const isLost = this.has(
      isOwn(vote.ballot) ? 'does not store its own vote' : 'does not store a vote for a rival',
    );
    const isLostNoop = this.has('does not store a no-op') && vote.value === this.init.noop;
    this.keep(vote, isLost || isLostNoop ? [this.memory] : [this.memory, this.disk]);
    return true;
  }

  /** A vote raises no promise here, so that the tests see a lost promise apart from the vote. */
  private keep(vote: Vote, states: readonly AcceptorState[]): void {
    if (this.design.freezesDecisions && this.decisions.has(vote.slot)) return;
    const isSameValue = this.memory.votes.get(vote.slot)?.value === vote.value;
    if (
      isSameValue &&
      !isOwn(vote.ballot) &&
      this.has('keeps the old ballot when it votes for the same value')
    )
      return;
    const overwrites =
      this.has('lets a lower vote replace a recovered one') && this.recoveredSlots.has(vote.slot);
    for (const { votes } of states)
      if (overwrites || vote.ballot > (votes.get(vote.slot)?.ballot ?? 0))
        votes.set(vote.slot, votes === this.disk.votes ? this.stored(vote) : vote);
  }

  private stored(vote: Vote): Vote {
    const { slot, value } = vote;
    if (this.has('cuts values to 4 bytes')) return { ...vote, value: value.slice(0, 4) };
    if (!this.has('keeps the tail of a longer value')) return vote;
    return { ...vote, value: value + (this.disk.votes.get(slot)?.value.slice(value.length) ?? '') };
  }

  private promiseToRival(ballot: number): Message | undefined {
    const votes = this.promise(ballot);
    if (votes === undefined) return undefined;
    if (this.has('puts its floor above its votes'))
      return { kind: 'promise', ballot, votes: [], floor: (votes.at(-1)?.slot ?? 0) + 1 };
    const hidesDecided =
      this.design.reportsDecisions ?? this.has('omits decided slots from its promise');
    const reported = votes.filter(({ slot }) => !hidesDecided || !this.decisions.has(slot));
    const decided = [...this.decisions]
      .sort(([a], [b]) => a - b)
      .map(([slot, value]) => this.wire({ slot, value }));
    return {
      kind: 'promise',
      ballot,
      votes: reported.map((vote) => this.wire(vote)),
      ...(this.design.reportsDecisions && decided.length > 0 && { decided }),
    };
  }

  private voteForRival(vote: Vote): Message | undefined {
    return this.vote(vote) ? { kind: 'accepted', ...this.wire(vote) } : undefined;
  }

  private answer(ballot: number, reply: Message | undefined): void {
    this.highestRival = Math.max(this.highestRival, ballot);
    if (reply !== undefined) this.outbox.push(reply);
    else if (!this.design.refusesSilently) this.outbox.push({ kind: 'nack', ballot });
    if (reply === undefined || ballot < this.ballot) return;
    if (this.design.onRival === 'compete') this.openBallot();
    if (this.design.onRival !== 'step down') return;
    this.ballot = 0;
    this.isElected = false;
    this.requests.length = 0;
  }

  private openBallot(): void {
    const highest = Math.max(this.disk.lastBallot, this.highestRival, this.promised(ALL_SLOTS));
    this.ballot = highest - (highest % LEADER_COUNT) + LEADER_COUNT;
    this.disk.lastBallot = this.ballot;
    if (this.isElected || !this.has('keeps the promises of its previous ballot'))
      this.reports.clear();
    if (this.has('keeps the voters of its previous ballot'))
      this.staleProposals = new Map(this.proposals);
    this.proposals.clear();
    this.floor = 1;
    this.isElected = false;
    this.outbox.push({ kind: 'prepare', ballot: this.ballot });
    if (this.design.promisesAt === 'prepare') this.promiseItself();
  }

  private promiseItself(slot = ALL_SLOTS): void {
    const votes = this.has('counts its own promise without making it')
      ? [...this.memory.votes.values()]
      : this.promise(this.ballot, slot);
    const ignored = ({ ballot }: Vote): boolean =>
      this.has(
        isOwn(ballot)
          ? 'does not merge its votes for itself'
          : 'does not merge its votes for rivals',
      );
    const rankOf = ({ ballot }: Vote): number =>
      this.has(
        isOwn(ballot)
          ? 'prefers its own proposal to higher reports'
          : 'prefers its own vote to higher reports',
      )
        ? Infinity
        : ballot;
    const report = votes
      ?.filter((vote) => !ignored(vote))
      .map((vote) => ({ ...vote, ballot: rankOf(vote) }));
    if (report === undefined) this.reports.delete('own');
    else this.reports.set('own', report);
    if (report && this.has('counts its own promise twice')) this.reports.set('own again', report);
  }

  private onPromise(votes: readonly Vote[], floor: number, from: string): void {
    if (this.design.sharesLog) for (const vote of votes) this.keep(vote, [this.memory, this.disk]);
    if (this.isElected) return;
    const isRepeat = this.reports.has(from) && this.has('counts a repeated promise twice');
    this.reports.set(isRepeat ? `${from} again` : from, votes);
    this.floor = Math.max(this.floor, floor);
    const { promisesAt } = this.design;
    if (this.reports.size === this.quorum - 1 && !['prepare', 'never'].includes(promisesAt))
      this.promiseItself(promisesAt === 'quorum' ? ALL_SLOTS : this.floor);
    if (this.reports.size < this.quorum) return;
    this.isElected = true;
    const slots = [...this.reports.values()].flat().map(({ slot }) => slot);
    for (let slot = this.floor; slot <= Math.max(0, ...slots); slot++)
      this.propose(slot, this.init.noop as string);
    this.proposeRequests();
  }

  private proposeRequests(): void {
    for (const value of this.requests) {
      const slot = Math.max(this.floor - 1, ...this.proposals.keys()) + 1;
      const isProposed = [...this.proposals.values()].some(({ vote }) => vote.value === value);
      if (!isProposed && slot <= this.lastSlot) this.propose(slot, value);
    }
  }

  private propose(slot: number, freeValue: string): void {
    if (this.design.promisesAt === 'proposal') this.promiseItself(slot);
    if (this.reports.size < this.quorum) return;
    const reports = [...this.reports.values()].flat().filter((vote) => vote.slot === slot);
    const value = reports.sort((a, b) => b.ballot - a.ballot)[0]?.value ?? freeValue;
    const vote = { slot, ballot: this.ballot, value };
    this.proposals.set(slot, { vote, voters: new Set(this.staleProposals.get(slot)?.voters) });
    this.outbox.push({ kind: 'accept', ...this.wire(vote) });
    if (this.design.votesAt === 'proposal') this.voteForItself(vote);
  }

  private voteForItself(vote: Vote): void {
    const isCast = this.has('counts its own vote without casting it') || this.vote(vote);
    const ignoresRefusal =
      this.has('counts its own vote after a refusal') ||
      (this.has('counts its own vote for a later request after a refusal') &&
        this.requests.indexOf(vote.value) > 0);
    if (!isCast && !ignoresRefusal) return;
    if (this.design.announcesOwnVotes) this.outbox.push({ kind: 'accepted', ...this.wire(vote) });
    this.count(vote, 'own');
    if (this.has('counts its own vote twice')) this.count(vote, 'own again');
  }

  private onVote(vote: Vote, from: string): void {
    const isRepeat =
      this.proposals.get(vote.slot)?.voters.has(from) && this.has('counts a repeated vote twice');
    this.count(vote, isRepeat ? `${from} again` : from);
    const voterCount = this.proposals.get(vote.slot)?.voters.size;
    if (this.design.votesAt === 'decision' && voterCount === this.quorum - 1)
      this.voteForItself(vote);
  }

  private count(vote: Vote, voter: string): void {
    const { slot, value } = vote;
    const voters = this.proposals.get(slot)?.voters.add(voter);
    const quorum = this.quorum - Number(this.has('decides with the votes of half of the nodes'));
    if (voters === undefined || voters.size < quorum) return;
    if (this.design.freezesDecisions) this.keep(vote, [this.memory, this.disk]);
    this.decisions.set(slot, value);
    this.outbox.push({ kind: 'chosen', ...this.wire({ slot, value }) });
  }
}

/** Returns the `start` function of an adapter for such a node. */
export const colocatedAdapter =
  (design: Design, fault?: Fault) =>
  (init: Message): Adapter => {
    const disk = new Disk();
    let node = new ColocatedNode(init, disk, design, fault);
    return (input) => {
      if (input.command !== 'restart') return node.give(input);
      node = new ColocatedNode(init, disk, design, fault);
      return [];
    };
  };
