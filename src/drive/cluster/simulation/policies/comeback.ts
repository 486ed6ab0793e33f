/**
 * A contest for the bugs in what a proposer carries from one attempt into the next. Its first attempt
 * falls short, and it comes back after a timeout, a restart or a rival, with old replies still under
 * way. This one shows a vote that is counted in the wrong ballot:
 *
 *     1. n1 proposes x, and n2's vote for it is delayed
 *     2. n5 proposes y, and only its own acceptor votes
 *     3. n1 proposes x again, and takes its own vote, n3's and the old one for a majority
 *     4. n5, n2 and n4 choose y, which is the latest vote that they know
 *
 * Each step needs one particular group, so the groups are planned. They also leave a node with a held
 * reply alone, because on a lasting connection its next reply would bring that one along too early.
 */

import type { InFlightMessage } from '../../run/cluster.js';
import type { Clients } from '../clients.js';
import type { Mail } from './mail.js';
import { Phases } from './phases.js';

type RivalsBallot = 'falls short' | 'succeeds';

/** What happens around the proposer's two attempts. Without a restart, its timeout ends the first. */
interface Plot {
  readonly before?: RivalsBallot;
  /** The first election leaves out the proposer's own acceptor, which could remind it of the ballot. */
  readonly isUnheard?: true;
  readonly restarts?: true;
  readonly between?: RivalsBallot;
}

/** A plot that has more variants is listed more often. */
const PLOTS: readonly Plot[] = [
  {},
  { isUnheard: true, restarts: true },
  { isUnheard: true, restarts: true },
  { restarts: true },
  { before: 'falls short' },
  { before: 'succeeds' },
  { between: 'falls short' },
  { between: 'falls short' },
  { between: 'falls short' },
  { between: 'falls short' },
  { between: 'succeeds' },
  { between: 'succeeds' },
  { restarts: true, between: 'succeeds' },
];

/** In these contests, the proposer comes back with its first proposal, which a rival has overtaken. */
const OVERTAKEN_SHARE = 0.22;
/** The probability that the rival's electors then restart before either proposal arrives. */
const FORGETFUL_ELECTORS_RATE = 0.4;
/** The probability that the first attempt ends in its election, if a rival is to succeed. */
const SHORT_ELECTION_RATE = 0.4;
/** The probability that the first election collects spare replies, if no rival is to succeed. */
const SPARE_REPLY_RATE = 0.3;
/** A ballot may be too low, which the leader can learn as late as in its second phase. */
const BALLOTS_TO_SUCCEED = 2;

export class Comeback {
  private readonly phases: Phases;
  /** The acceptors, in the order in which they are preferred if nothing else decides. */
  private readonly acceptors: readonly string[];
  private readonly proposer: string;
  /** The nodes that each proposal has reached. */
  private readonly votersByBallot: (readonly string[])[] = [];
  /** They know the decision, so other ballots avoid them. */
  private readonly winners: string[] = [];

  constructor(
    private readonly mail: Mail,
    clients: Clients,
    private readonly network = mail.network,
    private readonly random = network.random,
    private readonly layout = network.cluster.layout,
  ) {
    this.phases = new Phases(mail, clients, {});
    this.acceptors = random.shuffled(layout.acceptors);
    this.proposer = random.pick(layout.leaders);
  }

  /** True once two leaders have decided, after which the other nodes can add nothing. */
  get isSettled(): boolean {
    return this.winners.length > 1;
  }

  play(): Promise<void> {
    const { random } = this;
    return random.chance(OVERTAKEN_SHARE)
      ? this.playOvertaken()
      : this.playPlot(random.pick(PLOTS));
  }

  private async playPlot(plot: Plot): Promise<void> {
    const { random, proposer } = this;
    const { before, restarts, between } = plot;
    const earlierVoters = await this.playRival(before, []);
    const ownVoters = await this.playFirstAttempt(plot);
    if (restarts) await this.restart([proposer]);
    const rivalsVoters = [...earlierVoters, ...(await this.playRival(between, ownVoters))];

    // The proposer either adopts the rival's value, or knows nothing of it.
    const order = random.chance(0.5)
      ? [...rivalsVoters, ...this.avoiding(ownVoters)]
      : this.avoiding(ownVoters, rivalsVoters);
    await this.succeed(proposer, order, 1);
    if (!this.isSettled) await this.challenge();
  }

  /** Both proposals go first to the *strangers*, which have not promised the rival's ballot. */
  private async playOvertaken(): Promise<void> {
    const { mail, phases, random, proposer } = this;
    const first = await phases.elect(proposer, () => ({ order: [proposer, ...this.acceptors] }));
    const oldCalls = mail.outbox;
    const electorate = this.avoiding(first.electors, [proposer]);
    const rival = this.leaderAmong(electorate, [proposer]);
    const { electors } = await phases.elect(rival, () => ({ order: electorate }));
    const newCalls = mail.outbox;
    const strangers = this.acceptors.filter((node) => !electors.includes(node));
    const order = [...strangers, ...electorate.filter((node) => node !== rival), rival];
    const resume = (leader: string, calls: InFlightMessage[]): Promise<readonly string[]> => {
      mail.outbox = calls;
      return this.propose(leader, phases.majorityOf(leader, order));
    };

    // An elector may forget its promise, and a stranger may not take its vote for one.
    if (random.chance(FORGETFUL_ELECTORS_RATE)) {
      await this.restart(electors.filter((node) => node !== rival));
      await resume(proposer, oldCalls);
      await resume(rival, newCalls);
      return;
    }
    const voters = await resume(rival, newCalls);
    const witnesses = strangers.filter((node) => node !== proposer);
    if (random.chance(0.5)) await this.restart(witnesses);
    await resume(proposer, oldCalls);
    if (this.isSettled) return;
    // The last leader can learn of the decision only from a node that has had both proposals.
    const uninformed = this.acceptors.filter((node) => !voters.includes(node));
    const challengers = [...uninformed, ...witnesses, ...strangers];
    await this.succeed(this.leaderAmong(challengers, [proposer, rival]), challengers);
  }

  private async restart(nodes: readonly string[]): Promise<void> {
    for (const node of nodes) if (this.network.mayCrash()) await this.network.reboot(node);
  }

  /** Returns the nodes that its proposal has reached. */
  private async playFirstAttempt(plot: Plot): Promise<readonly string[]> {
    const { phases, random, proposer } = this;
    const meetsDecision = [plot.before, plot.between].includes('succeeds');
    // The proposal reaches others before the proposer's own acceptor.
    const others = this.withWinnersLast(random.shuffled(this.acceptors)).filter(
      (node) => node !== proposer,
    );
    const order = others.toSpliced(
      plot.isUnheard ? others.length : this.layout.majority - 1,
      0,
      proposer,
    );
    // After a restart, a node that has replied before may lose its next reply on the broken connection.
    phases.faults = { savesReplies: true, oldReplyRate: meetsDecision ? 1 : SPARE_REPLY_RATE };
    if (meetsDecision && random.chance(SHORT_ELECTION_RATE)) {
      await phases.campaign(proposer, { order, isShort: true });
      return [];
    }
    await phases.elect(proposer, () => ({ order }));
    phases.faults = { heldReplyRate: random.pick([0, 1]) };
    // With its own vote, the proposer would remind itself of a decided value.
    const voterCount = this.winners.length > 0 ? 0 : this.layout.majority - 1;
    return this.fallShort(proposer, order, voterCount);
  }

  /** Returns the nodes that its proposal has reached. */
  private async playRival(
    ballot: RivalsBallot | undefined,
    avoided: readonly string[],
  ): Promise<readonly string[]> {
    if (ballot === undefined) return [];
    const order = this.avoiding([this.proposer], avoided);
    const rival = this.leaderAmong(order, [this.proposer]);
    if (ballot === 'succeeds') return this.succeed(rival, order);
    this.phases.faults = {};
    await this.phases.elect(rival, () => ({ order }));
    return this.fallShort(rival, order, 1);
  }

  /** Lets the voters of earlier proposals elect a leader, if possible without those of the latest. */
  private async challenge(): Promise<void> {
    const [latestVoters = [], ...earlier] = this.votersByBallot.toReversed();
    const others = [...earlier.flat(), ...this.acceptors].filter(
      (node) => !latestVoters.includes(node),
    );
    const order = this.withWinnersLast([...others, ...latestVoters]);
    await this.succeed(this.leaderAmong(order, [this.proposer, ...this.winners]), order);
  }

  private async fallShort(
    leader: string,
    order: readonly string[],
    voterCount: number,
  ): Promise<readonly string[]> {
    return this.propose(leader, this.phases.majorityOf(leader, order).slice(0, voterCount));
  }

  private async succeed(
    leader: string,
    preferred: readonly string[],
    oldReplyRate = 0,
  ): Promise<readonly string[]> {
    const { phases, winners } = this;
    const order = this.withWinnersLast(preferred);
    phases.faults = { oldReplyRate };
    let voters: readonly string[] = [];
    for (let left = BALLOTS_TO_SUCCEED; left > 0 && !winners.includes(leader); left--) {
      if (!(await phases.elect(leader, () => ({ order }))).isWon) break;
      voters = await this.propose(leader, phases.majorityOf(leader, order));
    }
    return voters;
  }

  private async propose(leader: string, group: readonly string[]): Promise<readonly string[]> {
    const { voters, hasSucceeded } = await this.phases.propose(leader, group);
    this.votersByBallot.push(voters);
    if (hasSucceeded) this.winners.push(leader);
    return voters;
  }

  /** Lists the acceptors with these groups at the end, the last of them last. */
  private avoiding(...groups: (readonly string[])[]): string[] {
    const rankOf = (node: string): number => groups.findLastIndex((group) => group.includes(node));
    return this.acceptors.toSorted((a, b) => rankOf(a) - rankOf(b));
  }

  private withWinnersLast(order: readonly string[]): string[] {
    const rankOf = (node: string): number => Number(this.winners.includes(node));
    return order.toSorted((a, b) => rankOf(a) - rankOf(b));
  }

  /** Takes a leader from the order if it can, and one of `excluded` only if there is no other. */
  private leaderAmong(order: readonly string[], excluded: readonly string[]): string {
    const { layout } = this;
    return layout.leaderAmong(
      [...order, ...layout.leaders].filter((node) => !excluded.includes(node)),
    );
  }
}
