/**
 * Finds the updates that a register has lost. A value contains a ballot's update if it was derived,
 * directly or indirectly, from that ballot's value. A correct leader derives its value from the
 * highest vote that a quorum reports, so a ballot can contain an update only if some acceptor could
 * have reported a vote that contains it. Where the trace leaves this open, the update is assumed to
 * be kept.
 */
import { distinct } from '../../../../model/learner.js';
import type { AcceptorSet } from '../../../../model/quorum.js';
import { includesQuorum } from '../../../../model/quorum.js';
import type { Ballot } from '../../../../model/types.js';
import { NO_BALLOT } from '../../../../model/types.js';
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
  readonly reports: Map<Ballot, Ballot | undefined>;
  /** The highest ballots that the acceptor took part in, voted in, and knows to be decided. */
  highestBallot: Ballot;
  highestVoted: Ballot;
  decided: Ballot;
}

/** Returns the ballot of the acceptor's highest vote below `ballot`. */
const highestVoteBelow = ({ votes, highestVoted }: AcceptorRecord, ballot: Ballot): Ballot =>
  highestVoted < ballot
    ? highestVoted
    : [...votes.keys()].reduce(
        (highestSoFar, votedBallot) =>
          votedBallot < ballot ? Math.max(highestSoFar, votedBallot) : highestSoFar,
        NO_BALLOT,
      );

export class RegisterUpdates {
  private readonly acceptors: readonly AcceptorRecord[];
  /** Maps each ballot to the index of the first event that shows a proposal in it. */
  private readonly proposedAt = new Map<Ballot, number>();
  private readonly quorumByBallot = new Map<Ballot, AcceptorSet>();
  private readonly voters = new Map<Ballot, AcceptorSet>();
  private readonly decided = new Set<Ballot>();
  private readonly completeness: {
    readonly votes: boolean;
    readonly promises: boolean;
    readonly order: boolean;
  };
  /**
   * True if leaders derive new values only from decided values. A leader that finds an undecided
   * value first proposes that value again.
   */
  readonly finishes: boolean;
  /** The ballots that proposed a value, in ascending order. */
  readonly proposed: readonly Ballot[];
  private readonly indexByBallot: ReadonlyMap<Ballot, number>;

  /** `events` must respect each node's order, and the total order if the trace has one. */
  constructor(
    private readonly compiled: CompiledTrace,
    events: readonly TraceEvent[],
    private readonly haveSameValue: (a: Ballot, b: Ballot) => boolean,
  ) {
    this.acceptors = compiled.acceptors.map((): AcceptorRecord => ({
      votes: new Map(),
      reports: new Map(),
      highestBallot: NO_BALLOT,
      highestVoted: NO_BALLOT,
      decided: NO_BALLOT,
    }));
    const { finishes = false, complete } = compiled.header;
    this.finishes = finishes && complete.includes('decided');
    this.completeness = {
      votes: compiled.isComplete('accepted'),
      promises: compiled.isComplete('promise'),
      order: compiled.header.order === 'total' && compiled.isInOrder,
    };
    for (const [at, event] of events.entries()) this.recordEvent(event, at);
    this.proposed = distinct(this.proposedAt.keys());
    this.indexByBallot = new Map(this.proposed.map((ballot, at) => [ballot, at]));
  }

  private recordEvent(event: TraceEvent, index: number): void {
    const { rankOf, acceptors, quorums } = this.compiled;
    const acceptor = acceptors.indexOf(event.at);

    if (event.kind === 'promise') {
      const ballot = rankOf(event.ballot);
      const record = this.acceptors[acceptor]!;
      // A leader cannot have used a promise that was sent after its proposal.
      if (this.completeness.order && this.proposedAt.has(ballot) && !record.reports.has(ballot))
        record.reports.set(ballot, Infinity);
      const inferredReport = this.finishes
        ? record.decided
        : this.completeness.votes
          ? highestVoteBelow(record, ballot)
          : undefined;
      if (!record.reports.has(ballot))
        record.reports.set(
          ballot,
          event.votes === undefined || this.finishes
            ? inferredReport
            : Math.max(NO_BALLOT, ...event.votes.map((vote) => rankOf(vote.ballot))),
        );
      record.highestBallot = Math.max(record.highestBallot, ballot);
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
    if (!this.proposedAt.has(ballot)) this.proposedAt.set(ballot, index);
    if (event.kind === 'accept' && event.quorum !== undefined)
      this.quorumByBallot.set(
        ballot,
        event.quorum.reduce((set, id) => set | (1 << acceptors.indexOf(id)), 0),
      );
    if (event.kind === 'decided' || event.kind === 'chosen') {
      this.decided.add(ballot);
      const record = this.acceptors[acceptor];
      if (record !== undefined) record.decided = Math.max(record.decided, ballot);
    }
    if (event.kind !== 'accepted') return;
    const record = this.acceptors[acceptor]!;
    if (!record.votes.has(ballot))
      record.votes.set(ballot, { eventIndex: index, priorBallot: record.highestBallot });
    [record.highestBallot, record.highestVoted] = [
      Math.max(record.highestBallot, ballot),
      Math.max(record.highestVoted, ballot),
    ];
    const voters = (this.voters.get(ballot) ?? 0) | (1 << acceptor);
    this.voters.set(ballot, voters);
    if (includesQuorum(quorums.phase2, voters)) this.decided.add(ballot);
  }

  /** The ballots that were chosen or that some node considered chosen, in ascending order. */
  get chosen(): Ballot[] {
    return distinct(this.decided);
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
    const ballotsWithoutUpdate = new Set([NO_BALLOT]);
    for (
      let index = this.indexByBallot.get(update)! + 1;
      index < this.proposed.length && this.proposed[index]! <= upTo;
      index++
    ) {
      const ballot = this.proposed[index]!;
      (this.canDeriveFrom(ballot, ballotsWithUpdate) &&
      !(requireCertainty && this.canDeriveFrom(ballot, ballotsWithoutUpdate))
        ? ballotsWithUpdate
        : ballotsWithoutUpdate
      ).add(ballot);
    }
    return ballotsWithUpdate;
  }

  /**
   * The chosen ballots whose update was lost: the next chosen value cannot have been derived from
   * it.
   */
  get lost(): Ballot[] {
    const { chosen } = this;
    return chosen.filter(
      (ballot, index) =>
        index + 1 < chosen.length &&
        !this.ballotsContaining(ballot, chosen[index + 1]).has(chosen[index + 1]!),
    );
  }

  /**
   * Returns true if the leader of `ballot` can have derived its value from one of the `origins`
   * ballots. That requires the origin to be the highest vote that a quorum reported. Origin 0 means
   * that no vote was reported.
   */
  private canDeriveFrom(ballot: Ballot, origins: ReadonlySet<Ballot>): boolean {
    const quorum = this.quorumByBallot.get(ballot) ?? -1;
    for (const origin of origins) {
      if (origin >= ballot) continue;
      if (this.finishes && origin !== NO_BALLOT && this.haveSameValue(origin, ballot)) return true;
      let [acceptorsNotAboveOrigin, acceptorsReportingOrigin] = [0, 0];
      for (const [acceptor, record] of this.acceptors.entries()) {
        if (((quorum >>> acceptor) & 1) === 0) continue;
        const report = record.reports.get(ballot);
        if (report !== undefined) {
          if (report <= origin) acceptorsNotAboveOrigin |= 1 << acceptor;
          if (report === origin) acceptorsReportingOrigin |= 1 << acceptor;
        } else if (record.reports.has(ballot) || !this.completeness.promises) {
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
        includesQuorum(this.compiled.quorums.phase1, acceptorsNotAboveOrigin) &&
        (acceptorsNotAboveOrigin & acceptorsReportingOrigin) !== 0
      )
        return true;
    }
    return false;
  }

  /**
   * Returns true if the acceptor could have sent an unlogged promise for `ballot` after casting
   * this vote and before the ballot's leader proposed.
   */
  private canPrecedePromise({ priorBallot, eventIndex }: CastVote, ballot: Ballot): boolean {
    return (
      priorBallot < ballot &&
      (!this.completeness.order || eventIndex < this.proposedAt.get(ballot)!)
    );
  }
}
