/**
 * Plays the two phases of a ballot, for the contests of ballots.ts. It cannot read messages, so it takes
 * whatever a leader sends next for its next phase. A wrong guess only wastes the contest.
 *
 * A phase ends as soon as the leader goes on. One that counts old replies thus reaches fewer nodes.
 */

import type { InFlightMessage } from '../../run/cluster.js';
import type { Clients } from '../clients.js';
import { shapeIn } from '../message-shape.js';
import type { Mail } from './mail.js';

/** What happens to a leader's replies. A `Rate` is a probability. */
export interface ReplyFaults {
  /** A reply is held back. On a link that never duplicates, only such a reply can come late. */
  readonly heldReplyRate?: number;
  /** A reply arrives twice in a row. */
  readonly doubleReplyRate?: number;
  /** A phase begins with the leader's old replies. */
  readonly oldReplyRate?: number;
  /** The other calls of a phase that has fallen short time out at once. */
  readonly timeoutRate?: number;
  /** Where no reply can come twice, elections collect spare ones, and keep them for later ballots. */
  readonly savesReplies?: boolean;
}

export interface Election {
  readonly electors: readonly string[];
  /** If true, the leader's proposal is in the outbox. */
  readonly isWon: boolean;
}

/** Says whom a campaign reaches. */
export interface Electorate {
  /** The acceptors, of which the first make a majority. */
  readonly order: readonly string[];
  /** If true, the last of that majority is missing. */
  readonly isShort?: boolean;
}

export interface Voting {
  readonly calls: readonly InFlightMessage[];
  /** The nodes that it has reached. */
  readonly voters: readonly string[];
  /** If true, a request has completed. */
  readonly hasSucceeded: boolean;
}

/** A first ballot may only teach the leader a higher one. */
const ELECTION_ATTEMPTS = 2;
/** Only the latest replies come again, because they are the likeliest to matter. */
const RECENT_REPLIES = 8;

export class Phases {
  /** The number of old replies from before the latest campaign. */
  private outdatedReplyCount = 0;
  /** The leaders that have had a request in this contest. */
  private readonly askedLeaders = new Set<string>();

  constructor(
    private readonly mail: Mail,
    private readonly clients: Clients,
    public faults: ReplyFaults,
    /** Is awaited before each call and reply. */
    private readonly mayInterrupt: () => Promise<void> | undefined = () => undefined,
    private readonly network = mail.network,
    private readonly random = network.random,
    private readonly layout = network.cluster.layout,
  ) {}

  /** Lets a leader campaign until it has won, or has had its attempts. */
  async elect(leader: string, drawElectorate: () => Electorate): Promise<Election> {
    for (let attempt = 1; ; attempt++) {
      const election = await this.campaign(leader, drawElectorate(), attempt > 1);
      if (election.isWon || attempt === ELECTION_ATTEMPTS) return election;
    }
  }

  async campaign(
    leader: string,
    { order, isShort }: Electorate,
    isRetry = false,
  ): Promise<Election> {
    const { network, mail } = this;
    mail.outbox = [];
    this.outdatedReplyCount = mail.oldReplies.length;
    await this.startBallot(leader);
    const electors = this.majorityOf(leader, order);
    const group = isShort === true ? electors.slice(0, -1) : electors;
    const hasSpares = this.savesReplies && this.random.chance(this.faults.oldReplyRate ?? 0);
    const { calls } = await this.play(leader, group, hasSpares);
    // A leader that prepares ahead of its requests may have nothing to propose yet.
    if (mail.outbox.length === 0 && network.cluster.profile.hasSlots && isRetry)
      await this.sendRequest(leader);
    return { electors, isWon: this.hasGoneOn && !this.hasCampaignedAgain(calls) };
  }

  /** Before its first request, a leader's timers may send only pings, so they come second. */
  private async startBallot(leader: string): Promise<void> {
    const { network, mail } = this;
    if (this.askedLeaders.has(leader)) {
      if (!(await network.waitFor('campaign', leader))) await this.sendRequest(leader);
      return;
    }
    await this.sendRequest(leader);
    if (mail.outbox.length === 0) await network.waitFor('campaign', leader);
  }

  /** Delivers the proposal in the outbox to these nodes, or to as many as the leader needs. */
  async propose(leader: string, group: readonly string[]): Promise<Voting> {
    const { mail } = this;
    const { completionCount } = mail;
    const { calls, reached } = await this.play(leader, group);
    // A leader may report its decision only once it has announced it to itself.
    if (mail.completionCount === completionCount && this.hasGoneOn)
      await mail.inform(mail.outbox.filter(({ to }) => to === leader));
    return { calls, voters: reached, hasSucceeded: mail.completionCount > completionCount };
  }

  async sendRequest(leader: string): Promise<void> {
    this.askedLeaders.add(leader);
    await this.clients.sendRequestTo(leader);
    await this.network.finishWork([leader]);
  }

  /** Takes a majority for the calls in the outbox. A leader that votes without a call counts itself. */
  majorityOf(leader: string, order: readonly string[]): string[] {
    const callsItself = this.mail.outbox.some(({ to }) => to === leader);
    return this.layout
      .votersAmong(callsItself ? order : [leader, ...order])
      .slice(0, this.layout.majority);
  }

  /** Delivers the calls to a group, each with its replies. What the caller sends next joins the outbox. */
  async exchange(calls: readonly InFlightMessage[], group: readonly string[]): Promise<void> {
    const { mail, random, faults, layout } = this;
    for (const call of group.flatMap((node) => calls.filter(({ to }) => to === node))) {
      await this.mayInterrupt();
      const { length } = mail.outbox;
      await mail.deliver(call);
      const replies = mail.outbox.splice(length);
      await mail.inform(replies.filter(({ to }) => layout.companionsOf(call.from).includes(to)));
      for (const reply of replies.filter(({ to }) => to === call.from)) {
        mail.oldReplies.push({ call, reply });
        if (random.chance(faults.heldReplyRate ?? 0)) continue;
        await this.mayInterrupt();
        await mail.deliver(reply);
        if (random.chance(faults.doubleReplyRate ?? 0)) await mail.deliver(reply);
      }
    }
    // What a leader tells its companions is no call of its next phase.
    const news = mail.outbox.filter(
      ({ from, to }) => !layout.votes(to) && layout.companionsOf(from).includes(to),
    );
    mail.outbox = mail.outbox.filter((message) => !news.includes(message));
    await mail.inform(news);
  }

  /**
   * Delivers the calls in the outbox, and returns all calls of their phase. If they come one by one,
   * the phase ends when the leader turns to some node for the second time.
   */
  private async play(
    leader: string,
    group: readonly string[],
    hasSpares = false,
  ): Promise<{ calls: InFlightMessage[]; reached: readonly string[] }> {
    const { network, mail, random, faults } = this;
    const { completionCount } = mail;
    const calls = mail.outbox.splice(0);
    if (random.chance(faults.oldReplyRate ?? 0)) await this.deliverOldReplies(leader, calls);
    // Later, the next phase's calls could travel with them.
    if (hasSpares) await this.collectSpareReplies(calls, group);
    for (const [index, node] of group.entries()) {
      const isOver = this.hasGoneOn || mail.completionCount > completionCount;
      if (isOver && !network.pace.callsOneByOne) return { calls, reached: group.slice(0, index) };
      await this.exchange(calls, [node]);
    }
    const isKeptWaiting = calls.length > 0 && mail.outbox.length === 0;
    const timesOut =
      group.length >= this.layout.majority
        ? network.pace.needsTimeouts === true
        : random.chance(faults.timeoutRate ?? 0);
    if (isKeptWaiting && timesOut) await network.waitFor('end of call', leader);
    while (network.pace.callsOneByOne && calls.length > 0) {
      if (mail.outbox.length === 0) await network.waitFor('end of call', leader);
      const [next] = mail.outbox;
      if (next === undefined || calls.some(({ to }) => to === next.to)) break;
      calls.push(next);
      await this.exchange(mail.outbox.splice(0, 1), group);
      if (hasSpares) await this.collectSpareReplies([next], group);
    }
    return { calls, reached: group };
  }

  /** On TCP, a broadcast may lack the nodes whose connections are not open yet. */
  private get hasGoneOn(): boolean {
    const fewestCalls = this.network.pace.callsOneByOne ? 1 : Math.max(1, this.layout.majority - 1);
    return this.mail.outbox.length >= fewestCalls;
  }

  /** Some leaders start their next ballot as soon as one is refused, which is no proposal. */
  private hasCampaignedAgain(calls: readonly InFlightMessage[]): boolean {
    const { mail } = this;
    const shapes = calls.map((call) => this.shapeOf(call));
    const isAlike = mail.outbox.every((message) => shapes.includes(this.shapeOf(message)));
    mail.hasDistinctPhases ||= !isAlike;
    return isAlike && mail.hasDistinctPhases;
  }

  private shapeOf({ message }: InFlightMessage): string {
    return shapeIn(this.network.cluster, message);
  }

  private get savesReplies(): boolean {
    return this.faults.savesReplies === true && !this.network.mayRepeat;
  }

  /** Delivers the calls to nodes that the ballot does not need, and holds their replies back. */
  private async collectSpareReplies(
    calls: readonly InFlightMessage[],
    group: readonly string[],
  ): Promise<void> {
    const { mail } = this;
    for (const call of calls.filter(({ to }) => !group.includes(to))) {
      const { length } = mail.outbox;
      await mail.deliver(call);
      for (const reply of mail.outbox.splice(length))
        if (reply.to === call.from) mail.oldReplies.push({ call, reply });
    }
  }

  /** A reply that can come only once waits for a later ballot's calls of the kind that it answers. */
  private listSavedReplies(calls: readonly InFlightMessage[]): Mail['oldReplies'] {
    const shapes = calls.map((call) => this.shapeOf(call));
    return this.mail.oldReplies
      .slice(0, this.outdatedReplyCount)
      .filter(({ call }) => shapes.includes(this.shapeOf(call)));
  }

  private async deliverOldReplies(
    leader: string,
    calls: readonly InFlightMessage[],
  ): Promise<void> {
    const { mail, network } = this;
    const replies = (network.mayRepeat ? mail.oldReplies : this.listSavedReplies(calls))
      .map(({ reply }) => reply)
      .filter((reply) => reply.to === leader && !network.goneMessages.has(reply))
      .slice(-RECENT_REPLIES);
    network.count('delays', replies.length);
    for (const reply of replies) await mail.deliver(reply);
  }
}
