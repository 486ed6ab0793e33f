/**
 * Finds commits that later promises deny. A node whose vote helped to choose an entry never loses
 * it, so one that reports a shorter log afterwards was not in the quorum, whatever is missing.
 */
import { includesQuorum } from '../../../../../model/quorum.js';
import type { Ballot } from '../../../../../model/types.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import type { RunState } from '../run-state.js';

interface Report {
  readonly node: string;
  readonly ballot: Ballot;
  readonly length: number;
  /** The entries that were committed earlier, if the trace shows the real order. */
  readonly committedLength: number;
}

export class Denials {
  /** The latest report of each length by each node, which denies the most. */
  private readonly reports = new Map<string, Report>();
  /** The most entries that each ballot's leader has committed. */
  private readonly commits = new Map<Ballot, number>();
  /** For each node and ballot, the last commit whose `quorum` names the node. */
  private readonly namedVotes = new Map<string, { node: string; ballot: Ballot; upto: number }>();
  private committedLength = 0;

  constructor(private readonly state: RunState) {}

  record(event: TraceEvent): void {
    const { blindSpots, symbols } = this.state;
    if (event.kind === 'promise' && event.last !== undefined) {
      const length = Number(event.last[1]);
      this.reports.set(`${event.at} ${length}`, {
        node: event.at,
        ballot: symbols.rankOf(event.ballot),
        length,
        committedLength: blindSpots.isTotalOrder ? this.committedLength : 0,
      });
    } else if (event.kind === 'chosen' || event.kind === 'decided') {
      const upto = Number(event.upto);
      const ballot =
        event.kind === 'chosen' && event.ballot !== undefined
          ? symbols.rankOf(event.ballot)
          : this.state.ballotLedBy(event.at)?.ballot;
      this.committedLength = Math.max(this.committedLength, upto);
      if (ballot === undefined || upto < (this.commits.get(ballot) ?? 0)) return;
      this.commits.set(ballot, upto);
      if (event.kind === 'chosen')
        for (const node of event.quorum ?? [])
          this.namedVotes.set(`${node} ${ballot}`, { node, ballot, upto });
    }
  }

  /** Returns true if no quorum can have voted for some committed entry in this range. */
  denyCommitIn(firstEntry: number, lastEntry: number): boolean {
    const { membership, symbols } = this.state;
    if (membership.mayChange) return false;
    const denials = this.deniedRanges().filter(
      ({ length, upto }) => Math.max(length + 1, firstEntry) <= Math.min(upto, lastEntry),
    );
    const lacksQuorum = (entry: number): boolean => {
      const deniers = denials
        .filter(({ length, upto }) => length < entry && entry <= upto)
        .map(({ node }) => node);
      return !includesQuorum(symbols.quorums.phase2, ~this.state.acceptorSetOf(deniers));
    };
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
