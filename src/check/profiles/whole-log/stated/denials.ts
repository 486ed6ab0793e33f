/**
 * Finds commits that later promises or restarts deny. A node whose vote helped to choose an entry
 * never loses it, so one that later reports a shorter or older log was not in the quorum, whatever
 * is missing.
 */

import { type Quorums, includesQuorum } from '../../../../../model/quorum.js';
import type { Ballot } from '../../../../../model/types.js';
import type { LogEnd } from '../../../../../model/whole-log/whole-log.js';
import type {
  PromisedBallot,
  ChosenEvent,
  DecidedEvent,
  TraceEvent,
} from '../../../../trace/wire/wire.js';
import type { RunState } from '../run-state.js';

interface Report {
  readonly node: string;
  readonly ballot: Ballot;
  readonly length: number;
  /** The ballot of the reported log. */
  readonly lastBallot: Ballot;
  /** The entries that were committed earlier, if the trace shows the real order. */
  readonly committedLength: number;
}

/** The configurations under which the entries from `from` up to the next span were first committed. */
interface Span {
  readonly from: number;
  readonly quorums: readonly Quorums[];
}

/** The first and last commit that need votes of one ballot under the same configurations. */
interface Tally extends Span {
  readonly ballot: Ballot;
  upto: number;
}

const hasQuorums = (span: Span | undefined, quorums: readonly Quorums[]): boolean =>
  span?.quorums[0] === quorums[0] && span?.quorums[1] === quorums[1];

export class Denials {
  /** The latest report of each log by each node, which denies the most. */
  private readonly reports = new Map<string, Report>();
  /** The most entries that were committed by the end of each ballot. */
  private readonly commits = new Map<Ballot, number>();
  /** For each node and ballot, the last commit whose `quorum` names the node. */
  private readonly namedVotes = new Map<string, { node: string; ballot: Ballot; upto: number }>();
  private readonly tallies = new Map<Ballot, Tally[]>();
  private readonly spans: Span[] = [];
  private committedLength = 0;

  constructor(private readonly state: RunState) {}

  record(event: TraceEvent): void {
    const { at, kind } = event;
    if (kind === 'promise' && event.last !== undefined)
      this.recordReport(at, event.ballot, this.state.symbols.endOf(event.last));
    else if (kind === 'restart' && event.promised !== undefined && event.log !== undefined) {
      // A recovered log may be a snapshot, whose ballot need not be that of the last vote.
      const length = Number(event.log.at(-1)?.[1] ?? 0);
      this.recordReport(at, event.promised, { ballot: Infinity, length });
    } else if (kind === 'chosen' || kind === 'decided') this.recordCommit(event);
    else if (kind === 'trim' || (kind === 'snapshot' && event.installed !== true))
      this.recordCommit({ at, kind: 'decided', upto: event.upto });
  }

  private recordReport(node: string, promised: PromisedBallot, end: LogEnd): void {
    const { blindSpots, symbols } = this.state;
    this.reports.set(`${node} ${end.ballot} ${end.length}`, {
      node,
      ballot: symbols.promisedBallotOf(promised),
      length: end.length,
      lastBallot: end.ballot,
      committedLength: blindSpots.isTotalOrder ? this.committedLength : 0,
    });
  }

  private recordCommit(event: ChosenEvent | DecidedEvent): void {
    const { ballots, membership } = this.state;
    const upto = Number(event.upto);
    const ballot = this.ballotOf(event);
    if (upto > this.committedLength) {
      const quorums =
        ballot === undefined
          ? [membership.quorumsAt(event.at)]
          : membership.quorumsChoosing(ballots.stateOf(ballot), upto);
      if (!hasQuorums(this.spans.at(-1), quorums))
        this.spans.push({ from: this.committedLength + 1, quorums });
      this.committedLength = upto;
    }
    if (ballot === undefined) return;
    this.commits.set(ballot, Math.max(upto, this.commits.get(ballot) ?? 0));
    this.recordTally(event, ballot);
    if (event.kind !== 'chosen') return;
    for (const node of event.quorum ?? []) {
      const key = `${node} ${ballot}`;
      if (upto > (this.namedVotes.get(key)?.upto ?? 0))
        this.namedVotes.set(key, { node, ballot, upto });
    }
  }

  private ballotOf(event: ChosenEvent | DecidedEvent): Ballot | undefined {
    const { ballots, seenKinds, symbols } = this.state;
    if (event.kind === 'chosen' && event.ballot !== undefined) return symbols.rankOf(event.ballot);
    const ballot = this.state.ballotDeciding(event.at, Number(event.upto));
    // Without votes, nothing shows that a deposed leader has followed its successor.
    const mayBeDeposed = !seenKinds.has('accepted') && (ballot ?? 0) < ballots.highestLedBallot;
    return mayBeDeposed ? undefined : ballot;
  }

  private recordTally(event: ChosenEvent | DecidedEvent, ballot: Ballot): void {
    const { ballots, membership, stated } = this.state;
    const upto = Number(event.upto);
    // An earlier ballot may have chosen the entries that the leader adopted.
    const adoptedLength = 'ballot' in event ? 0 : (stated.find(ballot)?.start.length ?? Infinity);
    if (upto <= adoptedLength) return;
    const tallies = this.tallies.get(ballot) ?? [];
    const latest = tallies.at(-1);
    if (upto <= (latest?.upto ?? 0)) return;
    const quorums = membership.quorumsChoosing(ballots.stateOf(ballot), upto);
    if (latest !== undefined && hasQuorums(latest, quorums)) latest.upto = upto;
    else tallies.push({ ballot, from: (latest?.upto ?? upto - 1) + 1, upto, quorums });
    this.tallies.set(ballot, tallies);
  }

  /** Returns true if no quorum can have voted for some committed entry in this range. */
  denyCommitIn(firstEntry: number, lastEntry: number): boolean {
    return this.denyBallotIn(firstEntry, lastEntry) || this.denyEntryIn(firstEntry, lastEntry);
  }

  /** However long a log of an older ballot is, it shows that the node has not voted since. */
  private denyBallotIn(firstEntry: number, lastEntry: number): boolean {
    const reports = [...this.reports.values()];
    return [...this.tallies.values()].flat().some(({ ballot, from, upto, quorums }) => {
      if (upto < firstEntry || from > lastEntry) return false;
      const deniers = reports.filter(
        (report) => report.ballot > ballot && (report.lastBallot < ballot || report.length < upto),
      );
      return (
        !this.hasQuorumWithout(
          deniers.map(({ node }) => node),
          quorums,
        ) ||
        deniers.some(
          ({ node, lastBallot }) => lastBallot < ballot && this.namedVotes.has(`${node} ${ballot}`),
        )
      );
    });
  }

  private hasQuorumWithout(nodes: readonly string[], quorums: readonly Quorums[]): boolean {
    const others = ~this.state.acceptorSetOf(nodes);
    return quorums.some(({ phase2 }) => includesQuorum(phase2, others));
  }

  private denyEntryIn(firstEntry: number, lastEntry: number): boolean {
    const denials = this.deniedRanges().filter(
      ({ length, upto }) => Math.max(length + 1, firstEntry) <= Math.min(upto, lastEntry),
    );
    const lacksQuorum = (entry: number): boolean => {
      const deniers = denials
        .filter(({ length, upto }) => length < entry && entry <= upto)
        .map(({ node }) => node);
      const { quorums = [this.state.symbols.quorums] } =
        this.spans.filter(({ from }) => from <= entry).at(-1) ?? {};
      return !this.hasQuorumWithout(deniers, quorums);
    };
    if (this.spans.some(({ from }) => from <= lastEntry && lacksQuorum(from))) return true;
    const namedVotes = [...this.namedVotes.values()];
    return denials.some(
      ({ node, ballot, length }) =>
        lacksQuorum(length + 1) ||
        namedVotes.some((vote) => vote.node === node && vote.ballot < ballot && vote.upto > length),
    );
  }

  /** Each report denies the entries after its `length`, up to the last one committed before it. */
  private deniedRanges(): { node: string; ballot: Ballot; length: number; upto: number }[] {
    const laterCommits = [...this.commits].sort(([a], [b]) => b - a);
    const reports = [...this.reports.values()].sort((a, b) => a.ballot - b.ballot);
    let claimedLength = 0;
    return reports.map(({ node, ballot, length, committedLength }) => {
      while ((laterCommits.at(-1)?.[0] ?? Infinity) < ballot)
        claimedLength = Math.max(claimedLength, laterCommits.pop()![1]);
      const chosenLength = this.state.ballots.longestChosenLogBelow(ballot)?.log.length ?? 0;
      return { node, ballot, length, upto: Math.max(committedLength, claimedLength, chosenLength) };
    });
  }
}
