/**
 * Finds the updates that a register has lost. A value contains a ballot's update if it was derived,
 * directly or indirectly, from that ballot's value. A correct leader derives its value from the
 * highest vote that a quorum reports, so a ballot can contain an update only if some acceptor could
 * have reported a vote that contains it. Where the trace leaves this open, the update is assumed to
 * be kept.
 */

import { distinct } from '../../../../model/learner.js';
import { type AcceptorSet, includesQuorum } from '../../../../model/quorum.js';
import { type Ballot, NO_BALLOT } from '../../../../model/types.js';
import { votesWithBallot } from '../../../trace/wire/promise-votes.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import type { CompiledTrace } from '../../rules/compile.js';

interface CastVote {
  /**
   * The highest ballot that the acceptor had taken part in before this vote. Promises up to that
   * ballot precede the vote.
   */
  readonly priorBallot: Ballot;
  /** The index of the vote among all events. */
  readonly eventIndex: number;
}

/** The logged history of one acceptor. */
interface AcceptorRecord {
  readonly votes: Map<Ballot, CastVote>;
  /**
   * Maps each ballot that the acceptor promised to the ballot of the highest vote that the promise
   * reported, or to undefined if that is unknown.
   */
  readonly reportedVoteByBallot: Map<Ballot, Ballot | undefined>;
  /** The highest ballots that the acceptor took part in, voted in, and knows to be decided. */
  highestBallot: Ballot;
  highestVotedBallot: Ballot;
  highestDecidedBallot: Ballot;
  /** The highest ballot in which the acceptor voted for something other than a no-op. */
  highestUpdateBallot: Ballot;
}

/** Returns the ballot of the acceptor's highest vote below `ballot`. */
const highestVoteBelow = ({ votes, highestVotedBallot }: AcceptorRecord, ballot: Ballot): Ballot =>
  highestVotedBallot < ballot
    ? highestVotedBallot
    : [...votes.keys()].reduce(
        (highestSoFar, votedBallot) =>
          votedBallot < ballot ? Math.max(highestSoFar, votedBallot) : highestSoFar,
        NO_BALLOT,
      );

export class RegisterUpdates {
  private readonly acceptors: readonly AcceptorRecord[];
  /** Maps each ballot to the index of the first event that shows a proposal in it. */
  private readonly proposalIndexByBallot = new Map<Ballot, number>();
  private readonly quorumByBallot = new Map<Ballot, AcceptorSet>();
  private readonly voters = new Map<Ballot, AcceptorSet>();
  private readonly decidedBallots = new Set<Ballot>();
  /** Maps each ballot to the acceptors that logged its decision. */
  private readonly learners = new Map<Ballot, AcceptorSet>();
  /** The ballots for which some acceptor promised while it held an undecided vote. */
  private readonly ballotsWithUndecidedReport = new Set<Ballot>();
  private readonly completeness: {
    readonly votes: boolean;
    readonly promises: boolean;
    readonly order: boolean;
  };
  /**
   * True if leaders derive new values only from decided values. A leader that finds an undecided
   * value first proposes that value again.
   */
  readonly derivesOnlyFromDecided: boolean;
  /** True if leaders also wait until a quorum of their promisers has learned the decided value. */
  private readonly waitsForLearners: boolean;
  /** The ballots that proposed a value, in ascending order. */
  readonly proposedBallots: readonly Ballot[];
  private readonly indexByBallot: ReadonlyMap<Ballot, number>;

  /** `events` must respect each node's order, and the total order if the trace has one. */
  constructor(
    private readonly compiledTrace: CompiledTrace,
    events: readonly TraceEvent[],
    private readonly haveSameValue: (a: Ballot, b: Ballot) => boolean,
    /** Returns true for a ballot that reads the register but is no update itself. */
    readonly isNoop: (ballot: Ballot) => boolean,
  ) {
    this.acceptors = compiledTrace.acceptors.map((): AcceptorRecord => ({
      votes: new Map(),
      reportedVoteByBallot: new Map(),
      highestBallot: NO_BALLOT,
      highestVotedBallot: NO_BALLOT,
      highestDecidedBallot: NO_BALLOT,
      highestUpdateBallot: NO_BALLOT,
    }));
    const { finishes = false, complete } = compiledTrace.header;
    this.derivesOnlyFromDecided = finishes !== false && complete.includes('decided');
    this.waitsForLearners = this.derivesOnlyFromDecided && finishes === 'quorum';
    this.completeness = {
      votes: compiledTrace.isComplete('accepted'),
      promises: compiledTrace.isComplete('promise'),
      order: compiledTrace.header.order === 'total' && compiledTrace.isInOrder,
    };
    for (const [at, event] of events.entries()) this.recordEvent(event, at);
    this.proposedBallots = distinct(this.proposalIndexByBallot.keys());
    this.indexByBallot = new Map(this.proposedBallots.map((ballot, at) => [ballot, at]));
  }

  private recordEvent(event: TraceEvent, index: number): void {
    const { rankOf, acceptors, quorums } = this.compiledTrace;
    const acceptor = acceptors.indexOf(event.at);

    if (event.kind === 'promise') {
      const ballot = rankOf(event.ballot);
      const record = this.acceptors[acceptor]!;
      // A leader cannot have used a promise that was sent after its proposal.
      if (
        this.completeness.order &&
        this.proposalIndexByBallot.has(ballot) &&
        !record.reportedVoteByBallot.has(ballot)
      )
        record.reportedVoteByBallot.set(ballot, Infinity);
      const inferredReport = this.derivesOnlyFromDecided
        ? record.highestDecidedBallot
        : this.completeness.votes
          ? highestVoteBelow(record, ballot)
          : undefined;
      if (!record.reportedVoteByBallot.has(ballot))
        record.reportedVoteByBallot.set(
          ballot,
          event.votes === undefined || this.derivesOnlyFromDecided
            ? inferredReport
            : Math.max(
                NO_BALLOT,
                ...votesWithBallot(event.votes).map((vote) => rankOf(vote.ballot)),
              ),
        );
      record.highestBallot = Math.max(record.highestBallot, ballot);
      if (record.highestUpdateBallot > record.highestDecidedBallot)
        this.ballotsWithUndecidedReport.add(ballot);
    }
    if (
      (event.kind !== 'accept' &&
        event.kind !== 'accepted' &&
        event.kind !== 'decided' &&
        event.kind !== 'chosen') ||
      event.ballot === undefined
    )
      return;
    const ballot = rankOf(event.ballot);
    if (!this.proposalIndexByBallot.has(ballot)) this.proposalIndexByBallot.set(ballot, index);
    if (event.kind === 'accept' && event.quorum !== undefined)
      this.quorumByBallot.set(
        ballot,
        event.quorum.reduce((set, id) => set | (1 << acceptors.indexOf(id)), 0),
      );
    if (event.kind === 'decided' || event.kind === 'chosen') {
      this.decidedBallots.add(ballot);
      const record = this.acceptors[acceptor];
      if (record !== undefined) {
        record.highestDecidedBallot = Math.max(record.highestDecidedBallot, ballot);
        this.learners.set(ballot, (this.learners.get(ballot) ?? 0) | (1 << acceptor));
      }
    }
    if (event.kind !== 'accepted') return;
    const record = this.acceptors[acceptor]!;
    if (!record.votes.has(ballot))
      record.votes.set(ballot, { eventIndex: index, priorBallot: record.highestBallot });
    [record.highestBallot, record.highestVotedBallot] = [
      Math.max(record.highestBallot, ballot),
      Math.max(record.highestVotedBallot, ballot),
    ];
    if (!this.isNoop(ballot))
      record.highestUpdateBallot = Math.max(record.highestUpdateBallot, ballot);
    const voters = (this.voters.get(ballot) ?? 0) | (1 << acceptor);
    this.voters.set(ballot, voters);
    if (includesQuorum(quorums.phase2, voters)) this.decidedBallots.add(ballot);
  }

  /** The ballots that were chosen or that some node considered chosen, in ascending order. */
  get chosenBallots(): Ballot[] {
    return distinct(this.decidedBallots);
  }

  /**
   * Returns the ballots up to `upTo` whose values may contain the update of ballot `update`. If
   * `requireCertainty` is true, returns only the ballots whose values must contain it.
   */
  ballotsContaining(
    update: Ballot,
    upTo = Infinity,
    requireCertainty = false,
  ): ReadonlySet<Ballot> {
    const ballotsWithUpdate = new Set([update]);
    // A late leader may propose a decided value again. Later leaders may then build on the original.
    if (this.waitsForLearners && !requireCertainty)
      for (let index = this.indexByBallot.get(update)! - 1; index >= 0; index--) {
        if (!this.mayRepeat(update, this.proposedBallots[index]!)) break;
        ballotsWithUpdate.add(this.proposedBallots[index]!);
      }
    const ballotsWithoutUpdate = new Set([NO_BALLOT]);
    for (
      let index = this.indexByBallot.get(update)! + 1;
      index < this.proposedBallots.length && this.proposedBallots[index]! <= upTo;
      index++
    ) {
      const ballot = this.proposedBallots[index]!;
      (this.canDeriveFrom(ballot, ballotsWithUpdate) &&
      !(requireCertainty && this.canDeriveFrom(ballot, ballotsWithoutUpdate))
        ? ballotsWithUpdate
        : ballotsWithoutUpdate
      ).add(ballot);
    }
    return ballotsWithUpdate;
  }

  /**
   * The chosen updates that were lost, each with the chosen ballot that cannot have been derived
   * from it. That is the next chosen update, or a no-op before that one.
   */
  get lostUpdates(): [update: Ballot, nextBallot: Ballot][] {
    const lostUpdates: [Ballot, Ballot][] = [];
    const { chosenBallots } = this;
    for (const [index, update] of chosenBallots.entries()) {
      if (this.isNoop(update)) continue;
      let end = index + 1;
      while (end + 1 < chosenBallots.length && this.isNoop(chosenBallots[end]!)) end++;
      const successors = chosenBallots.slice(index + 1, end + 1);
      const ballotsWithUpdate = this.ballotsContaining(update, successors.at(-1) ?? update);
      const nextBallot = successors.find((ballot) => !ballotsWithUpdate.has(ballot));
      if (nextBallot !== undefined) lostUpdates.push([update, nextBallot]);
    }
    return lostUpdates;
  }

  /**
   * Returns true if the leader of `ballot` can have derived its value from one of the `origins`
   * ballots. That requires the origin to be the highest vote that a quorum reported, or that all
   * promisers reported: a leader without a quorum violates a rule, but still reads its promises.
   * Origin 0 means that no vote was reported.
   */
  private canDeriveFrom(ballot: Ballot, origins: ReadonlySet<Ballot>): boolean {
    const quorum = this.quorumByBallot.get(ballot) ?? -1;
    for (const origin of origins) {
      if (origin >= ballot) continue;
      if (this.derivesOnlyFromDecided && this.isNoop(origin)) continue;
      if (origin !== NO_BALLOT && this.mayRepeat(ballot, origin)) return true;
      let [acceptorsAboveOrigin, acceptorsNotAboveOrigin, acceptorsReportingOrigin] = [0, 0, 0];
      for (const [acceptor, record] of this.acceptors.entries()) {
        if (((quorum >>> acceptor) & 1) === 0) continue;
        const report = record.reportedVoteByBallot.get(ballot);
        if (report !== undefined) {
          if (report <= origin) acceptorsNotAboveOrigin |= 1 << acceptor;
          else if (report < Infinity) acceptorsAboveOrigin |= 1 << acceptor;
          if (report === origin) acceptorsReportingOrigin |= 1 << acceptor;
        } else if (record.reportedVoteByBallot.has(ballot) || !this.completeness.promises) {
          acceptorsNotAboveOrigin |= 1 << acceptor;
          const vote = record.votes.get(origin);
          if (
            origin === NO_BALLOT ||
            !this.completeness.votes ||
            (vote !== undefined && this.canPrecedePromise(vote, ballot))
          )
            acceptorsReportingOrigin |= 1 << acceptor;
        }
      }
      if (
        (acceptorsAboveOrigin === 0 ||
          includesQuorum(this.compiledTrace.quorums.phase1, acceptorsNotAboveOrigin)) &&
        (acceptorsNotAboveOrigin & acceptorsReportingOrigin) !== 0 &&
        (origin === NO_BALLOT ||
          !this.waitsForLearners ||
          this.isLearnedByQuorum(origin, ballot, acceptorsNotAboveOrigin))
      )
        return true;
    }
    return false;
  }

  /**
   * Returns true if `ballot` may merely propose the value of `origin` again. Clients can also write
   * an equal value anew, which differs in that no promise reports an undecided vote.
   */
  private mayRepeat(ballot: Ballot, origin: Ballot): boolean {
    return (
      this.derivesOnlyFromDecided &&
      this.haveSameValue(origin, ballot) &&
      (!this.waitsForLearners ||
        !this.completeness.promises ||
        this.ballotsWithUndecidedReport.has(ballot))
    );
  }

  /**
   * Returns true if a quorum of `promisers` learned the value of `origin`, either in that ballot or
   * in an adjacent one below `nextBallot` that proposed the same value.
   */
  private isLearnedByQuorum(origin: Ballot, nextBallot: Ballot, promisers: AcceptorSet): boolean {
    const { phase1 } = this.compiledTrace.quorums;
    let learners = this.learners.get(origin) ?? 0;
    for (const step of [-1, 1]) {
      let index = this.indexByBallot.get(origin)! + step;
      for (; !includesQuorum(phase1, learners & promisers); index += step) {
        const ballot = this.proposedBallots[index];
        if (ballot === undefined || ballot >= nextBallot) break;
        if (this.haveSameValue(origin, ballot)) learners |= this.learners.get(ballot) ?? 0;
        else if (this.decidedBallots.has(ballot) && !this.isNoop(ballot)) break;
      }
    }
    return includesQuorum(phase1, learners & promisers);
  }

  /**
   * Returns true if the acceptor could have sent an unlogged promise for `ballot` after casting
   * this vote and before the ballot's leader proposed.
   */
  private canPrecedePromise({ priorBallot, eventIndex }: CastVote, ballot: Ballot): boolean {
    return (
      priorBallot < ballot &&
      (!this.completeness.order || eventIndex < this.proposalIndexByBallot.get(ballot)!)
    );
  }
}
