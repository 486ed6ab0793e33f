/** Sorts the events of one trace into what each acceptor and each leader logged. */

import {
  type AcceptorLog,
  type LeaderLog,
  type LoggedEvent,
  type Prepare,
  type Rank,
  type Reply,
  NO_RANK,
} from './types.js';

/** Returns the distinct ballots in ascending order. */
export type BallotSorter = (ballots: Iterable<string>) => readonly string[];

export class RunLogs {
  /** The nodes that logged a promise or a vote. Other nodes only lead or learn. */
  readonly acceptors = new Map<string, AcceptorLog>();
  readonly leaderLogs: readonly LeaderLog[];
  readonly replies: readonly Reply[];
  /** The ballots with a logged vote or decision, in ascending order. */
  readonly proposals: ReadonlySet<Rank>;
  private readonly ballots: readonly string[];
  private readonly rankByBallot: ReadonlyMap<string, Rank>;

  constructor(events: readonly LoggedEvent[], sortBallots: BallotSorter) {
    const names = events.flatMap(({ ballot = '', voted = '', decided = '' }) => [
      ballot,
      voted,
      decided,
    ]);
    this.ballots = ['', ...sortBallots(new Set(names.filter((name) => name !== '')))];
    this.rankByBallot = new Map(this.ballots.map((ballot, rank) => [ballot, rank]));
    this.proposals = new Set(this.ranksIn(events, 'accepted', 'decided'));

    const eventsByNode = new Map(events.map(({ at }) => [at, [] as LoggedEvent[]]));
    for (const event of events) eventsByNode.get(event.at)!.push(event);
    for (const [node, nodeEvents] of eventsByNode) {
      const promises = new Set(this.ranksIn(nodeEvents, 'promise'));
      const votes = this.ranksIn(nodeEvents, 'accepted');
      const address = nodeEvents.find(({ address = '' }) => address !== '')?.address;
      if (promises.size + votes.length > 0) this.acceptors.set(node, { address, promises, votes });
    }
    this.leaderLogs = [...eventsByNode.values()].map((nodeEvents) =>
      nodeEvents.flatMap((event) => this.leaderEntryOf(event) ?? []),
    );
    this.replies = this.leaderLogs.flat().filter((entry) => 'event' in entry);
  }

  rankOf(ballot = ''): Rank {
    return this.rankByBallot.get(ballot) ?? NO_RANK;
  }

  nameOf(rank: Rank): string {
    return this.ballots[rank]!;
  }

  private ranksIn(events: readonly LoggedEvent[], ...kinds: string[]): Rank[] {
    return events
      .filter(({ kind }) => kinds.includes(kind))
      .map(({ ballot }) => this.rankOf(ballot))
      .sort((a, b) => a - b);
  }

  private leaderEntryOf(event: LoggedEvent): Prepare | Reply | undefined {
    if (event.kind === 'prepare') return { prepared: this.rankOf(event.ballot) };
    if (event.kind !== 'reply') return undefined;
    const decided = this.rankOf(event.decided);
    return {
      event,
      ballot: event.ballot === undefined ? undefined : this.rankOf(event.ballot),
      decided,
      reported: Math.max(decided, this.rankOf(event.voted)),
    };
  }
}
