/**
 * Combines `reply` events, which leaders log, with the promises that acceptors log, so that each
 * promise states the vote that it reported. See "Replies" in docs/reference/maps.md.
 *
 * The result is in ballot order. A correct acceptor casts no vote below a ballot that it promised,
 * so this order is valid for it, whatever the clocks say and however its threads interleave their
 * lines. A vote that does break a promise appears as a vote that the promise failed to report.
 */

import { increment } from '../../base/counts.js';
import { assignAddresses } from './addresses.js';
import { matchReplies, requiredReport } from './matching.js';
import { mixesRegisters } from './mixed-registers.js';
import { type BallotSorter, RunLogs } from './run-logs.js';
import { type LoggedEvent, type Rank, type Reply, NO_RANK } from './types.js';

/** A reason why the replies do not suffice to check the promises. */
export interface ReplyGap {
  readonly reason: string;
  readonly count: number;
}

export interface CombinedTrace {
  readonly events: readonly LoggedEvent[];
  /** The acceptors. One whose log file is missing is named by its address. */
  readonly nodes: ReadonlySet<string>;
  readonly gaps: readonly ReplyGap[];
  /** True if nothing was proposed and nothing is missing, so that there is nothing to check. */
  readonly isIdle: boolean;
}

/** The order of a ballot's events. */
const PHASES = ['promise', 'accept', 'accepted', 'chosen', 'decided'];

export const combineReplies = (
  events: readonly LoggedEvent[],
  sortBallots: BallotSorter,
): CombinedTrace => new ReplyCombiner(events, new RunLogs(events, sortBallots)).combine();

class ReplyCombiner {
  private readonly repliesByNode = new Map<string, ReadonlyMap<Rank, Reply>>();
  private readonly nodes: ReadonlySet<string>;
  private readonly gapCounts = new Map<string, number>();
  /** The decisions that were reported to a ballot with a proposal. */
  private readonly decisionsBuiltOn = new Set<Rank>();
  private readonly isMixed: boolean;

  constructor(
    private readonly events: readonly LoggedEvent[],
    private readonly logs: RunLogs,
  ) {
    const { acceptors, leaderLogs, replies, proposals } = logs;
    const senders = new Set(replies.map(({ event }) => event.sender!));
    const { addressByNode, isDoubtful } = assignAddresses(acceptors, senders, leaderLogs);
    if (isDoubtful)
      this.addGap("the log files lack the nodes' own addresses, which start-up lines would give");
    for (const [node, address] of addressByNode) {
      senders.delete(address);
      const replyByBallot = matchReplies(leaderLogs, address, acceptors.get(node)!);
      this.repliesByNode.set(node, replyByBallot);
      for (const [ballot, { decided }] of replyByBallot)
        if (proposals.has(ballot)) this.decisionsBuiltOn.add(decided);
    }
    this.nodes = new Set([...acceptors.keys(), ...senders]);
    this.isMixed = mixesRegisters(acceptors, this.repliesByNode);
  }

  combine(): CombinedTrace {
    const events = [...this.eventsInBallotOrder(), ...this.lostEvents()];
    this.countUnloggedDecisions();
    this.countProposalsWithoutReplies();
    const isIdle = this.gapCounts.size === 0 && events.every(({ kind }) => kind === 'promise');
    // A trace cannot be empty, and an empty `state` event claims nothing.
    const { at, loc } = this.events[0]!;
    const [firstNode = at] = this.nodes;
    if (events.length === 0) events.push({ kind: 'state', at: firstNode, loc });
    return {
      events,
      nodes: new Set([...this.nodes, ...events.map((event) => event.at)]),
      gaps: [...this.gapCounts].map(([reason, count]) => ({ reason, count })),
      isIdle,
    };
  }

  private eventsInBallotOrder(): LoggedEvent[] {
    const { logs } = this;
    const eventByKey = new Map<string, LoggedEvent>();
    const keyOf = ({ kind, ballot, at }: LoggedEvent): string => `${kind} ${ballot} ${at}`;
    for (const { address: _, ...event } of this.events) {
      const isAcceptor = logs.acceptors.size === 0 || logs.acceptors.has(event.at);
      if (isAcceptor && PHASES.includes(event.kind) && !eventByKey.has(keyOf(event)))
        eventByKey.set(keyOf(event), event);
    }
    for (const [node, replyByBallot] of this.repliesByNode)
      for (const [ballot, reply] of replyByBallot) {
        const promise = this.promiseFor(node, ballot, reply);
        eventByKey.set(keyOf(promise), promise);
      }
    return [...eventByKey.values()].sort(
      (a, b) =>
        logs.rankOf(a.ballot) - logs.rankOf(b.ballot) ||
        PHASES.indexOf(a.kind) - PHASES.indexOf(b.kind),
    );
  }

  /** The joins between rotated files have no place in ballot order, unlike lines that are missing. */
  private lostEvents(): LoggedEvent[] {
    const [firstNode] = this.nodes;
    return this.events
      .filter((event) => event.kind === 'lost' && !('x-gap' in event && event['x-gap'] === 'join'))
      .map((event) => (this.nodes.has(event.at) ? event : { ...event, at: firstNode ?? event.at }));
  }

  /** Returns the node's promise, located at the reply, because that line shows the report. */
  private promiseFor(node: string, ballot: Rank, reply: Reply): LoggedEvent {
    const { logs } = this;
    const { loc, 'x-line': line } = reply.event;
    const promise = { kind: 'promise', at: node, ballot: logs.nameOf(ballot), loc, 'x-line': line };
    const required = requiredReport(logs.acceptors.get(node)!, ballot);
    // A higher report names a decision that the node only learned, or a vote that the map omits.
    if (reply.reported > required) return promise;
    if (reply.reported < required && !this.provesLoss(reply, ballot, required)) {
      this.addGap(
        `${node} no longer reports a vote that it logged (it lost data, or the state ` +
          'was purged, or belongs to another register of the same name)',
      );
      return promise;
    }
    const votes = reply.reported === NO_RANK ? [] : [{ ballot: logs.nameOf(reply.reported) }];
    return { ...promise, votes };
  }

  /**
   * Returns true if a report below `vote` cannot have an innocent cause. It must show an older state
   * of this very register. If it shows no state, which is also how expired state looks, another
   * acceptor must still have the vote.
   */
  private provesLoss({ reported, decided, event }: Reply, ballot: Rank, vote: Rank): boolean {
    const { proposals } = this.logs;
    if (this.isMixed || event.ambiguous === true) return false;
    if (decided !== NO_RANK) return proposals.has(decided) || this.decisionsBuiltOn.has(decided);
    if (reported !== NO_RANK) return proposals.has(reported);
    if (event.purges === true || !proposals.has(ballot)) return false;
    return [...this.repliesByNode.values()].some((replyByBallot) =>
      [...replyByBallot].some(([later, other]) => later >= ballot && other.decided === vote),
    );
  }

  /** Counts the reported decisions that the acceptors' log files should contain, but do not. */
  private countUnloggedDecisions(): void {
    const { acceptors, proposals, replies } = this.logs;
    const [firstProposal = Infinity] = proposals;
    for (const decided of new Set(replies.map((reply) => reply.decided))) {
      if (decided === NO_RANK || proposals.has(decided)) continue;
      if (acceptors.size === 0 || decided > firstProposal)
        this.addGap('a reply reports a decision that no acceptor logged');
    }
  }

  /**
   * Counts the proposals for which a quorum's reports are unknown. The first proposal has no logged
   * vote to forget. A few more are excused, because the leaders' log files may start later.
   */
  private countProposalsWithoutReplies(): void {
    const replyMaps = [...this.repliesByNode.values()];
    const hasQuorum = [...this.logs.proposals]
      .slice(1)
      .map(
        (ballot) => 2 * replyMaps.filter((replies) => replies.has(ballot)).length > this.nodes.size,
      );
    const leadingCount = Math.max(hasQuorum.indexOf(true), 0);
    const excusedCount = 2 * leadingCount < hasQuorum.length ? leadingCount : 0;
    for (const isKnown of hasQuorum.slice(excusedCount))
      if (!isKnown) this.addGap('no leader logged what a quorum reported before a proposal');
  }

  private addGap(reason: string): void {
    increment(this.gapCounts, reason);
  }
}
