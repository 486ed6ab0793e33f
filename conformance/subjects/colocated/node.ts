/**
 * A node that is leader and acceptor in one, for single-decree Paxos and Multi-Paxos. Its options
 * select one of the correct designs, and at most one bug.
 */

import type { LocalLeader, NodeModule } from '../../../src/drive/adapter/module/module.js';
import type {
  DriveCaps,
  DriveDecision,
  DriveReply,
  DriveRequest,
  DriveRoleOutput,
  InitCommand,
} from '../../../src/trace/wire/wire.js';

/** The bugs, each with the rule that it violates. */
export const COLOCATED_BUGS = {
  'ignores-own-votes': 'accept-takes-highest-vote',
  'keeps-no-own-promise': 'promise-kept',
  'counts-own-vote-after-higher-promise': 'promise-kept',
  'counts-own-promise-twice': 'accept-has-quorum',
  'counts-own-vote-twice': 'decision-has-quorum',
  'takes-half-for-majority': 'accept-has-quorum',
  'hides-own-vote': 'promise-reports-highest-vote',
  'does-not-store-own-promise': 'promise-kept',
  'does-not-store-own-vote': 'promise-reports-highest-vote',
} as const;

export interface NodeDesign {
  readonly isMultiPaxos?: boolean;
  /**
   * When the node promises its own ballot. At the `quorum`, it does so only if it needs to. At a
   * `proposal`, it promises only for that slot.
   */
  readonly promisesAt?: 'prepare' | 'quorum' | 'proposal' | 'never';
  readonly votesAt?: 'proposal' | 'quorum' | 'never';
  /** With `promise`, the node refuses by promising its current ballot again. */
  readonly refusesWith?: 'nack' | 'silence' | 'promise';
  /** True if the node abandons its ballot when it answers a rival with a higher one. */
  readonly stepsDown?: boolean;
  /** How a Multi-Paxos promise describes the slots that the node knows to be decided. */
  readonly reportsDecisionsAs?: 'votes' | 'floor' | 'decided';
  readonly proposesNoopWhenElected?: boolean;
  /** True if the node's promises pass on the votes that other acceptors reported to it. */
  readonly passesOnReports?: boolean;
  /** A bug of such a node: it acknowledges any proposal that it holds, even below its promise. */
  readonly acknowledgesHeldEntries?: boolean;
  /** True if the node takes a majority of equal reported votes for a decision. */
  readonly decidesOnReports?: boolean;
  /** True if the node counts replies without looking at their ballots or senders. */
  readonly reliesOnRpc?: boolean;
  readonly bug?: keyof typeof COLOCATED_BUGS;
}

export const CORRECT_NODE_DESIGNS: Readonly<Record<string, NodeDesign>> = {
  eager: {},
  lazy: {
    promisesAt: 'quorum',
    votesAt: 'quorum',
    refusesWith: 'silence',
    reportsDecisionsAs: 'floor',
  },
  slotwise: { promisesAt: 'proposal' },
  merging: { passesOnReports: true },
  aloof: { promisesAt: 'never', votesAt: 'never', refusesWith: 'promise' },
  yielding: {
    stepsDown: true,
    votesAt: 'quorum',
    reportsDecisionsAs: 'decided',
    proposesNoopWhenElected: true,
  },
};

const NOOP = 'noop';

interface Vote {
  readonly slot: number;
  readonly ballot: number;
  readonly value: unknown;
}

interface Disk {
  highestBallot: number;
  promised: number;
  readonly promisedBySlot: Map<number, number>;
  readonly votes: Map<number, Vote>;
}

/** `capabilities` overrides those that the design calls for. */
export function colocatedNode(design: NodeDesign = {}, capabilities: DriveCaps = {}): NodeModule {
  const disks = new Map<string, Disk>();
  return {
    capabilities: {
      crash: true,
      colocated: true,
      matchedReplies: design.reliesOnRpc === true,
      ...capabilities,
    },
    ...(design.isMultiPaxos === true && { profiles: ['multi'], noop: NOOP }),
    disks: 'names',
    createLeader(init) {
      if (!disks.has(init.dir))
        disks.set(init.dir, {
          highestBallot: 0,
          promised: 0,
          promisedBySlot: new Map(),
          votes: new Map(),
        });
      return new ColocatedNode(init, design, disks.get(init.dir)!);
    },
  };
}

/** The state of one ballot that the node leads. */
class Term {
  isElected = false;
  nextSlot = 1;
  readonly promises = new Map<
    string,
    { readonly votes: readonly Vote[]; readonly floor: number }
  >();
  readonly proposals = new Map<number, { readonly vote: Vote; readonly voters: Set<string> }>();

  constructor(readonly ballot: number) {}
}

class ColocatedNode implements LocalLeader {
  private readonly majority: number;
  private readonly leaders: readonly string[];
  private readonly requests: unknown[] = [];
  private readonly decisions = new Map<number, unknown>();
  private readonly votes: Map<number, Vote>;
  private promised: number;
  private term: Term | undefined;
  private replyCount = 0;
  private reportedDecisions: DriveDecision[] = [];

  constructor(
    private readonly init: InitCommand,
    private readonly design: NodeDesign,
    private readonly disk: Disk,
  ) {
    const half = init.nodes.length / 2;
    this.majority =
      design.bug === 'takes-half-for-majority' ? Math.ceil(half) : Math.floor(half) + 1;
    this.leaders = init.leaders!;
    this.promised = disk.promised;
    this.votes = new Map(disk.votes);
  }

  propose(value: unknown): DriveRoleOutput[] {
    this.requests.push(value);
    if (this.term === undefined) return this.fire();
    return this.term.isElected ? this.proposeRequests(this.term) : [];
  }

  fire(): DriveRoleOutput[] {
    const { leaders } = this;
    const lowestBallot = Math.max(this.disk.highestBallot, this.promised) + 1;
    const distance = (leaders.indexOf(this.init.node) + 1 - lowestBallot) % leaders.length;
    const term = new Term(lowestBallot + ((distance + leaders.length) % leaders.length));
    this.term = term;
    this.disk.highestBallot = term.ballot;
    if ((this.design.promisesAt ?? 'prepare') === 'prepare') this.promiseOwnBallot(term);
    return [{ kind: 'prepare', ballot: term.ballot }, ...this.takeOverIfElected(term)];
  }

  deliver(message: DriveReply | DriveRequest, from: string): DriveRoleOutput[] {
    this.reportedDecisions = [];
    if (message.kind === 'prepare' || message.kind === 'accept') return this.answerRival(message);
    if (message.kind === 'nack') {
      this.disk.highestBallot = Math.max(this.disk.highestBallot, Number(message.promised));
      return [];
    }
    const { term, design } = this;
    if (term === undefined || (design.reliesOnRpc !== true && message.ballot !== term.ballot))
      return [];
    const sender = design.reliesOnRpc === true ? `reply ${++this.replyCount}` : from;
    if (message.kind === 'accepted') return this.countVote(term, message.slot ?? 1, sender);
    if (term.isElected) return [];
    const votes = message.votes.map(({ slot = 1, ballot, value }) => ({
      slot,
      ballot: Number(ballot),
      value,
    }));
    term.promises.set(sender, { votes, floor: message.floor ?? 1 });
    if (design.passesOnReports === true) for (const vote of votes) this.keepIfHighest(vote);
    const promisesLate = design.promisesAt === 'quorum' || design.promisesAt === 'proposal';
    if (promisesLate && term.promises.size === this.majority - 1) this.promiseOwnBallot(term);
    const decisions = design.decidesOnReports === true ? this.decideOnReports(term, votes) : [];
    return [...decisions, ...this.takeOverIfElected(term)];
  }

  tells(): readonly DriveDecision[] {
    return this.reportedDecisions;
  }

  private keepIfHighest(vote: Vote): void {
    if (vote.ballot > (this.votes.get(vote.slot)?.ballot ?? 0))
      for (const votes of [this.votes, this.disk.votes]) votes.set(vote.slot, vote);
  }

  private decideOnReports({ promises }: Term, votes: readonly Vote[]): DriveRoleOutput[] {
    return votes.flatMap((vote) => {
      const isSame = ({ slot, ballot }: Vote): boolean =>
        slot === vote.slot && ballot === vote.ballot;
      const reporters = [...promises].filter(([, promise]) => promise.votes.some(isSame));
      return this.announceIfChosen(vote, new Set(reporters.map(([sender]) => sender)));
    });
  }

  private keepOwnPromise(ballot: number): void {
    const { bug, promisesAt } = this.design;
    if (bug === 'keeps-no-own-promise' || promisesAt === 'proposal') return;
    this.promised = Math.max(this.promised, ballot);
    if (bug !== 'does-not-store-own-promise') this.disk.promised = this.promised;
  }

  private promiseOwnBallot({ ballot, promises }: Term): void {
    const { bug } = this.design;
    if (ballot < this.promised) return;
    this.keepOwnPromise(ballot);
    const promise = {
      votes: bug === 'ignores-own-votes' ? [] : [...this.votes.values()],
      floor: 1,
    };
    promises.set(this.init.node, promise);
    if (bug === 'counts-own-promise-twice') promises.set('itself', promise);
  }

  private takeOverIfElected(term: Term): DriveRoleOutput[] {
    if (term.promises.size < this.majority) return [];
    term.isElected = true;
    const promises = [...term.promises.values()];
    const reportedVotes = promises
      .flatMap(({ votes }) => votes)
      .sort((a, b) => a.ballot - b.ballot);
    const valuesBySlot = new Map(reportedVotes.map(({ slot, value }) => [slot, value]));
    const lastReportedSlot = Math.max(0, ...valuesBySlot.keys());
    term.nextSlot = Math.max(...promises.map(({ floor }) => floor));
    const messages: DriveRoleOutput[] = [];
    while (term.nextSlot <= lastReportedSlot)
      messages.push(
        ...this.proposeInNextSlot(
          term,
          valuesBySlot.has(term.nextSlot) ? valuesBySlot.get(term.nextSlot) : NOOP,
        ),
      );
    if (this.design.isMultiPaxos === true && this.design.proposesNoopWhenElected === true)
      messages.push(...this.proposeInNextSlot(term, NOOP));
    return [...messages, ...this.proposeRequests(term)];
  }

  private proposeRequests(term: Term): DriveRoleOutput[] {
    if (this.design.isMultiPaxos === true)
      return this.requests.splice(0).flatMap((value) => this.proposeInNextSlot(term, value));
    return term.nextSlot === 1 && this.requests.length > 0
      ? this.proposeInNextSlot(term, this.requests.at(-1))
      : [];
  }

  private proposeInNextSlot(term: Term, value: unknown): DriveRoleOutput[] {
    const vote = { slot: term.nextSlot++, ballot: term.ballot, value };
    if (this.design.promisesAt === 'proposal') {
      this.disk.promisedBySlot.set(vote.slot, vote.ballot);
      // The node may have voted in this slot since its election. A new ballot will report that vote.
      const ownVote = this.votes.get(vote.slot);
      if (ownVote !== undefined && ownVote.value !== value) return [];
    }
    const voters = new Set<string>();
    term.proposals.set(vote.slot, { vote, voters });
    if ((this.design.votesAt ?? 'proposal') === 'proposal') this.voteForOwnProposal(vote, voters);
    return [{ kind: 'accept', ...this.toWire(vote) }, ...this.announceIfChosen(vote, voters)];
  }

  private voteForOwnProposal(vote: Vote, voters: Set<string>): void {
    const { bug } = this.design;
    if (vote.ballot < this.promised && bug !== 'counts-own-vote-after-higher-promise') return;
    this.votes.set(vote.slot, vote);
    if (bug !== 'does-not-store-own-vote') this.disk.votes.set(vote.slot, vote);
    this.keepOwnPromise(vote.ballot);
    voters.add(this.init.node);
    if (bug === 'counts-own-vote-twice') voters.add('itself');
  }

  private countVote({ proposals }: Term, slot: number, sender: string): DriveRoleOutput[] {
    const proposal = proposals.get(slot);
    if (proposal === undefined) return [];
    const { vote, voters } = proposal;
    voters.add(sender);
    if (this.design.votesAt === 'quorum' && voters.size === this.majority - 1)
      this.voteForOwnProposal(vote, voters);
    return this.announceIfChosen(vote, voters);
  }

  private announceIfChosen({ slot, value }: Vote, voters: ReadonlySet<string>): DriveRoleOutput[] {
    if (voters.size < this.majority || this.decisions.has(slot)) return [];
    this.decisions.set(slot, value);
    return [{ kind: 'chosen', ...this.slotField(slot), value }];
  }

  private answerRival(request: DriveRequest): DriveRoleOutput[] {
    const ballot = Number(request.ballot);
    const { promisedBySlot } = this.disk;
    const slotPromises =
      request.kind === 'prepare'
        ? promisedBySlot.values()
        : [promisedBySlot.get(request.slot ?? 1) ?? 0];
    const held = request.kind === 'accept' ? this.votes.get(request.slot ?? 1) : undefined;
    if (this.design.acknowledgesHeldEntries === true && held?.ballot === ballot)
      return [{ kind: 'accepted', ...this.toWire(held) }];
    if (ballot < Math.max(this.promised, ...slotPromises)) return this.refuse(request);
    this.disk.promised = this.promised = ballot;
    if (this.design.stepsDown === true) this.term = undefined;
    if (request.kind === 'prepare') return [this.promiseToRival()];
    const vote = { slot: request.slot ?? 1, ballot, value: request.value };
    for (const votes of [this.votes, this.disk.votes]) votes.set(vote.slot, vote);
    return [{ kind: 'accepted', ...this.toWire(vote) }];
  }

  private refuse({ kind, ballot }: DriveRequest): DriveRoleOutput[] {
    const { refusesWith = 'nack' } = this.design;
    if (refusesWith === 'silence') return [];
    return [
      refusesWith === 'nack'
        ? { kind: 'nack', ballot, of: kind, promised: this.promised }
        : this.promiseToRival(),
    ];
  }

  private promiseToRival(): DriveReply {
    const { isMultiPaxos = false, reportsDecisionsAs, bug } = this.design;
    const { leaders, init } = this;
    let floor = 1;
    if (isMultiPaxos && reportsDecisionsAs === 'floor') while (this.decisions.has(floor)) floor++;
    if (isMultiPaxos && reportsDecisionsAs === 'decided')
      this.reportedDecisions = [...this.decisions].map(([slot, value]) => ({ slot, value }));
    const votes = [...this.votes.values()]
      .filter(
        ({ slot }) =>
          slot >= floor && !this.reportedDecisions.some((decision) => decision.slot === slot),
      )
      .filter(
        ({ ballot }) =>
          bug !== 'hides-own-vote' || leaders[(ballot - 1) % leaders.length] !== init.node,
      );
    return {
      kind: 'promise',
      ballot: this.promised,
      votes: votes.map((vote) => this.toWire(vote)),
      ...(floor > 1 && { floor }),
    };
  }

  private slotField(slot: number): { readonly slot?: number } {
    return this.design.isMultiPaxos === true ? { slot } : {};
  }

  private toWire({ slot, ballot, value }: Vote): Omit<Vote, 'slot'> & { readonly slot?: number } {
    return { ...this.slotField(slot), ballot, value };
  }
}
