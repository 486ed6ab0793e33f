/**
 * The state of textbook Multi-Paxos with majorities, in which an acceptor has one promise for all
 * slots. Each method takes one step, or returns false if the textbook does not allow it. Nodes are
 * indexes, ballots are positive numbers, and values are compared by identity.
 */

import type { RuleCounts } from './rule-counts.js';

interface Proposal {
  readonly ballot: number;
  readonly value: unknown;
  /** The acceptors that voted for it, as a bit set. */
  voters: number;
}

/** A vote as a promise reports it. */
export interface Report {
  readonly slot: number;
  readonly ballot: number;
  readonly value: unknown;
}

/** A promise covers the slots from `from` on, and treats those below `floor` as trimmed. */
interface SentPromise {
  readonly acceptor: number;
  readonly ballot: number;
  readonly from: number;
  readonly floor: number;
  readonly reports: ReadonlyMap<number, Proposal>;
}

interface Ballot {
  /** Identifies the incarnation of the leader. Undefined while only promises show the ballot. */
  owner: number | undefined;
  hasPrepare: boolean;
  /** The lowest slot that was prepared. */
  from: number;
  readonly promises: SentPromise[];
  readonly proposals: Map<number, Proposal>;
}

interface Acceptor {
  /** The highest ballot of any promise or vote. */
  highestBallot: number;
  lastPromise: SentPromise | undefined;
  /** The latest vote in each slot. */
  readonly votes: (Proposal | undefined)[];
}

const NO_REPORTS: ReadonlyMap<number, Proposal> = new Map();

export class TextbookPaxos {
  /** The chosen value of each slot. For a register, it is the one that was chosen last. */
  readonly chosen: unknown[] = [];
  /** The number of ballots, summed over the slots, in which a quorum voted. */
  choiceCount = 0;
  private readonly ballots = new Map<number, Ballot>();
  private readonly acceptors: readonly Acceptor[];

  /**
   * A register's leader may propose any value. Without `logsPrepares`, every ballot counts as
   * prepared. `exercised` counts each rule that a step could have violated.
   */
  constructor(
    nodeCount: number,
    private readonly isRegister: boolean,
    private readonly logsPrepares: boolean,
    private readonly exercised: RuleCounts,
  ) {
    this.acceptors = Array.from({ length: nodeCount }, () => ({
      highestBallot: 0,
      lastPromise: undefined,
      votes: [],
    }));
  }

  prepare(leader: number, ballot: number, from: number): boolean {
    const record = this.ballots.get(ballot) ?? this.open(ballot, this.logsPrepares ? from : 0);
    record.from = Math.min(record.from, from);
    const isOwner = this.claim(record, leader);
    record.hasPrepare = true;
    return isOwner;
  }

  promise(
    acceptor: number,
    ballot: number,
    from: number,
    floor: number,
    reported: readonly Report[],
  ): boolean {
    const state = this.acceptors[acceptor]!;
    const { votes } = state;
    const record = this.preparedBallot(ballot, from);
    if (record === undefined || ballot < state.highestBallot) return false;
    const reports = reported.length === 0 ? NO_REPORTS : matchReports(reported, votes, from);
    if (reports === undefined) return false;
    for (let slot = from; slot < votes.length; slot++) {
      if (votes[slot] === undefined || reports.has(slot)) continue;
      if (slot >= floor || this.chosen[slot] === undefined) return false;
    }
    const { exercised } = this;
    exercised['promise-has-prepare']++;
    if (reports.size > 0) exercised['promise-reports-highest-vote']++;
    if (state.lastPromise !== undefined) exercised['promise-monotone']++;
    if (votes.length > 0 && !this.isRegister) exercised['promise-covers-slots']++;
    state.highestBallot = ballot;
    state.lastPromise = { acceptor, ballot, from, floor, reports };
    record.promises.push(state.lastPromise);
    return true;
  }

  /** `heard` is the bit set of acceptors whose promises the leader may have used. */
  accept(leader: number, ballot: number, slot: number, value: unknown, heard: number): boolean {
    const record = this.preparedBallot(ballot, slot);
    if (record === undefined || !this.claim(record, leader)) return false;
    const earlier = record.proposals.get(slot);
    if (earlier === undefined) record.proposals.set(slot, { ballot, value, voters: 0 });
    else if (earlier.value === value) this.exercised['one-value-per-ballot']++;
    else return false;
    const promises = record.promises.filter(({ acceptor }) => (heard & (1 << acceptor)) !== 0);
    return this.isSafe(promises, slot, value);
  }

  vote(acceptor: number, ballot: number, slot: number, value: unknown): boolean {
    const state = this.acceptors[acceptor]!;
    const proposal = this.ballots.get(ballot)?.proposals.get(slot);
    if (proposal === undefined || proposal.value !== value || ballot < state.highestBallot)
      return false;
    const { exercised } = this;
    exercised['vote-has-proposal']++;
    if (covers(state.lastPromise, slot)) exercised['promise-kept']++;
    if (state.votes[slot] !== undefined) exercised['vote-monotone']++;
    if (state.votes[slot] === proposal) exercised['one-vote-per-ballot']++;
    state.highestBallot = ballot;
    state.votes[slot] = proposal;
    const wasChosen = this.isQuorum(proposal.voters);
    proposal.voters |= 1 << acceptor;
    if (wasChosen || !this.isQuorum(proposal.voters)) return true;
    this.choiceCount++;
    const earlierValue = this.chosen[slot];
    this.chosen[slot] = value;
    return this.isRegister || earlierValue === undefined || earlierValue === value;
  }

  /** Returns true if the acceptor's latest promise forces it to refuse the request. */
  mustRefuse(acceptor: number, ballot: number, slot: number, isPrepare: boolean): boolean {
    const { lastPromise, votes } = this.acceptors[acceptor]!;
    const promised = Math.max(
      covers(lastPromise, slot) ? lastPromise!.ballot : 0,
      votes[slot]?.ballot ?? 0,
    );
    return isPrepare ? ballot <= promised : ballot < promised;
  }

  isChosenIn(ballot: number, slot: number, value: unknown): boolean {
    const proposal = this.ballots.get(ballot)?.proposals.get(slot);
    return proposal !== undefined && proposal.value === value && this.isQuorum(proposal.voters);
  }

  private open(ballot: number, from: number): Ballot {
    const record: Ballot = {
      owner: undefined,
      hasPrepare: false,
      from,
      promises: [],
      proposals: new Map(),
    };
    this.ballots.set(ballot, record);
    return record;
  }

  private preparedBallot(ballot: number, slot: number): Ballot | undefined {
    const record =
      this.ballots.get(ballot) ?? (this.logsPrepares ? undefined : this.open(ballot, 0));
    return record !== undefined && record.from <= slot ? record : undefined;
  }

  private claim(record: Ballot, leader: number): boolean {
    if (record.hasPrepare) this.exercised['ballot-owned']++;
    return (record.owner ??= leader) === leader;
  }

  /** Returns true if some quorum reported no vote in the slot, or this value as its highest. */
  private isSafe(promises: readonly SentPromise[], slot: number, value: unknown): boolean {
    let highestAdopted = 0;
    let hasReport = false;
    for (const { reports } of promises) {
      const report = reports.get(slot);
      if (report === undefined) continue;
      hasReport = true;
      if (this.isRegister || report.value === value)
        highestAdopted = Math.max(highestAdopted, report.ballot);
    }
    let supporters = 0;
    for (const promise of promises) {
      const report = promise.reports.get(slot);
      if (report === undefined ? covers(promise, slot) : report.ballot <= highestAdopted)
        supporters |= 1 << promise.acceptor;
    }
    const { exercised } = this;
    exercised['ballot-opened']++;
    exercised['accept-has-quorum']++;
    if (hasReport && !this.isRegister) exercised['accept-takes-highest-vote']++;
    return this.isQuorum(supporters);
  }

  private isQuorum(members: number): boolean {
    let size = 0;
    for (let rest = members; rest !== 0; rest &= rest - 1) size++;
    return 2 * size > this.acceptors.length;
  }
}

const covers = (promise: SentPromise | undefined, slot: number): boolean =>
  promise !== undefined && slot >= promise.from && slot >= promise.floor;

/** Returns the reported votes by slot, or undefined unless each is the latest one of its slot. */
function matchReports(
  reported: readonly Report[],
  votes: Acceptor['votes'],
  from: number,
): Map<number, Proposal> | undefined {
  const reports = new Map<number, Proposal>();
  for (const { slot, ballot, value } of reported) {
    const vote = votes[slot];
    if (vote?.ballot !== ballot || vote.value !== value) return undefined;
    if (slot >= from) reports.set(slot, vote);
  }
  return reports;
}
