/**
 * A run in which a proposal is overtaken by that of the next leader. One node, the *witness*, votes
 * for the new leader without having elected it, and then receives the old proposal. A third leader
 * can learn of the decision only from the witness, so it decides again if the witness has given way.
 *
 * That takes five particular groups of nodes in a row, which leaderships.ts almost never draws.
 */
import type { RandomChoices } from '../../../base/random-choices.js';
import type { Clients } from './clients.js';
import type { RoundNetwork } from './rounds.js';

/** Most settings are guesses at how the nodes work. A wrong guess only wastes the run. */
export const OVERTAKING_CHOICES = {
  /** A leader that votes for its own proposal at once can hide it only among five nodes. */
  nodeCount: [3, 5, 5],
  /** Pre-vote adds a round, and so does a first ballot that is too low. */
  electionRounds: [1, 1, 1, 2],
  /** A leader that broadcasts still waits for every reply, up to a timeout. */
  waitsForAllRate: [0.5],
  /** The old leader hears of its election, and proposes, only after the decision. */
  lateElectionRate: [0.25],
  /** The witness restarts between the two proposals. */
  restartRate: [0.75],

  /** The clients, as in swarm.ts. */
  leaderAffinity: [1],
  readShare: [0.3],
  clientsPerNode: [4],
  patienceSteps: [4],
};

/** The third leader may have to finish an old ballot, and to learn of a higher one. */
const CHALLENGE_ATTEMPTS = 3;

/** Enough for both phases, and for a leader that first commits a no-op. */
const ROUNDS_TO_DECIDE = 4;

export class Overtaking {
  constructor(
    private readonly network: RoundNetwork,
    private readonly clients: Clients,
    private readonly settings: Readonly<Record<keyof typeof OVERTAKING_CHOICES, number>>,
    private readonly random: RandomChoices,
    private readonly mayCrash: () => boolean,
  ) {}

  async run(): Promise<void> {
    const { network, random, settings } = this;
    const nodes = random.shuffled(network.cluster.nodes);
    const majority = Math.floor(nodes.length / 2) + 1;
    // With nodes a to e, abc elect a, abe vote for it, and cde challenge it. The old leader is d.
    const newLeader = nodes[0]!;
    const witness = nodes.at(-1)!;
    const oldLeader = nodes.at(-2) ?? witness;
    const oldElectors = [...new Set([oldLeader, ...random.shuffled(nodes)])].slice(0, majority);
    const isElectedLate = random.chance(settings.lateElectionRate);

    await this.campaign(oldLeader);
    if (isElectedLate) await network.spread(oldElectors, 1);
    else await this.proposeTo(witness, oldElectors);

    await this.campaign(newLeader);
    await this.elect(nodes.slice(0, majority));
    await network.exchange([...nodes.slice(0, majority - 1), witness], ROUNDS_TO_DECIDE);
    if (random.chance(settings.restartRate) && this.mayCrash()) await network.reboot(witness);

    network.follow(oldLeader);
    network.resumeLeadership(oldLeader);
    await network.spread(isElectedLate ? oldElectors : [oldLeader, witness], 1);
    if (isElectedLate) await network.spread([oldLeader, witness], 1);

    await this.challenge(random.shuffled(nodes.slice(-majority)));
  }

  private async campaign(candidate: string): Promise<void> {
    this.network.follow(candidate);
    const hasSent = await this.network.timeOut(candidate, 'longest');
    if (!hasSent) await this.clients.sendRequestTo(candidate);
  }

  /** Ends with the first elector's proposal in flight. */
  private async elect(electors: readonly string[]): Promise<void> {
    const { network } = this;
    await network.exchange(electors, this.settings.electionRounds);
    if (network.isSilent || !network.cluster.profile.isSingleDecree)
      await this.clients.sendRequestTo(electors[0]!);
  }

  private async proposeTo(witness: string, electors: readonly string[]): Promise<void> {
    await this.elect(electors);
    await this.network.skipCallsBefore(witness);
  }

  private async challenge(electors: readonly string[]): Promise<void> {
    const { network } = this;
    for (let attempt = 0; attempt < CHALLENGE_ATTEMPTS; attempt++) {
      await this.campaign(electors[0]!);
      await this.elect(electors);
      await network.exchange(electors, ROUNDS_TO_DECIDE);
      if (network.hasLeaderCompleted) return;
    }
  }
}
