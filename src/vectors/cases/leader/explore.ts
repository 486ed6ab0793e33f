/**
 * Explores the undisturbed runs of the model cluster, ballot by ballot. Symmetry reduction treats
 * acceptors with the same past alike. After each step, the frontier is thinned by coverage.
 */

import { membersOf } from '../../../../model/quorum.js';
import type { Ballot } from '../../../../model/types.js';
import { range } from '../../../../model/util/lists.js';
import { RELATIVE_BALLOTS as notation } from '../../table/notation.js';
import { distinctBy } from '../../table/role.js';
import { type Slot, type SlotVote, LEADER_COUNT } from '../../table/steps.js';
import { type Cluster, slotVote } from './cluster.js';
import {
  exactReports,
  floorsOf,
  logShape,
  pastOf,
  phaseOf,
  reportOrders,
  reportOrigins,
  reusesSlot,
  hasUnheardVote,
  stateOf,
} from './features.js';
import {
  type Run,
  RIVAL_VALUES,
  currentProposals,
  hasQuorum,
  possibleProposals,
  possibleVoters,
  silentAcceptors,
  withNextBallot,
  withPromise,
  withProposal,
  withVote,
} from './run.js';
import type { Sampler } from './sampler.js';

export interface Bounds {
  readonly ownBallots: number;
  /** The most runs that the frontier keeps. */
  readonly width: number;
  /** The slots in which rivals propose. */
  readonly rivalSlots: readonly Slot[];
  /** Whether acceptors trim chosen slots. */
  readonly trims?: boolean;
}

/** A leader proposes in at most this many slots of one ballot before a case stops following it. */
const MAX_AWAITED_PROPOSALS = 2;

/** Returns a key that is equal for two acceptors if they are interchangeable in the run. */
function pastOfAcceptor({ cluster, steps, ballot }: Run, acceptor: number): string {
  const votes = cluster.votes[acceptor]!.map((vote) => `${vote.ballot}@${vote.slot}`);
  const replies = steps.flatMap((step, index) =>
    'acceptor' in step && step.acceptor === acceptor ? index : [],
  );
  return `${votes.join()} ${replies.join()} ${cluster.floorOf(acceptor, ballot + LEADER_COUNT)}`;
}

const representatives = (run: Run, acceptors: readonly number[]): number[] =>
  distinctBy(acceptors, (acceptor) => pastOfAcceptor(run, acceptor));

/** Returns the subsets with at most a majority of members, up to symmetry. The first is empty. */
function voterSets(run: Run, acceptors: readonly number[]): number[][] {
  const pasts = acceptors.map((acceptor) => pastOfAcceptor(run, acceptor));
  const twins = pasts.map((past, index) => pasts.slice(0, index).lastIndexOf(past));
  return range(0, 2 ** acceptors.length - 1)
    .map(membersOf)
    .filter((set) => set.length <= run.cluster.majority)
    .filter((set) => set.every((index) => twins[index]! < 0 || set.includes(twins[index]!)))
    .map((set) => set.map((index) => acceptors[index]!));
}

/** Returns the runs in which any acceptors cast votes that the leader does not hear of. */
const unheardVotes = (run: Run, proposal: SlotVote): Run[] =>
  voterSets(run, possibleVoters(run, proposal)).map((voters) => ({
    ...run,
    cluster: run.cluster.withVotes(proposal, voters),
  }));

/** Returns the proposals that the model's guard allows a rival, whichever quorum it asks. */
export function rivalProposals(cluster: Cluster, slot: Slot, ballot: Ballot): SlotVote[] {
  const values = [...RIVAL_VALUES, ...cluster.votes.flat().map(({ value }) => value)];
  const votedValues = cluster.votes.flat().filter((vote) => vote.slot === slot);
  const isNatural = (value: string): boolean =>
    RIVAL_VALUES.includes(value) || votedValues.some((vote) => vote.value === value);
  return cluster
    .proposable(slot, ballot, cluster.acceptors, values.filter(isNatural))
    .map((value) => slotVote(slot, ballot, value));
}

export function trimsOf(run: Run): Run[] {
  const { cluster, ballot } = run;
  const firstOpenSlot = cluster.slots.findIndex((slot) => !cluster.isChosen(slot)) + 1;
  return range(2, firstOpenSlot).flatMap((floor) =>
    representatives(run, cluster.acceptors)
      .filter((acceptor) => cluster.floorOf(acceptor, ballot) < floor)
      .map((acceptor) => ({ ...run, cluster: cluster.withTrim({ acceptor, ballot, floor }) })),
  );
}

const voteKey = ({ cluster }: Run): string =>
  cluster.votes
    .map((votes) => votes.map((vote) => notation.voteName(vote)).join())
    .sort()
    .join(' ');

export class Explorer {
  constructor(
    private readonly bounds: Bounds,
    private readonly sampler: Sampler,
  ) {}

  /** Returns the positions that the runs from `start` reach, with their ballots open. */
  positions(start: Run): Run[] {
    const positions: Run[] = [];
    let ends = [start];
    for (let own = 1; own <= this.bounds.ownBallots; own++) {
      const reached = this.withinBallot(this.openings(ends));
      positions.push(...reached);
      ends = this.sampler.cover(
        reached,
        this.bounds.width / 4,
        phaseOf,
        stateOf,
        (run) => `${pastOf(run)} ${stateOf(run)}`,
      );
    }
    return positions;
  }

  /** Lets unheard votes, the two rivals and log compaction take place before the next own ballot. */
  private openings(ends: readonly Run[]): Run[] {
    const { rivalSlots, trims } = this.bounds;
    let runs = ends.flatMap((end) =>
      currentProposals(end).reduce(
        (variants, proposal) => variants.flatMap((run) => unheardVotes(run, proposal)),
        [end],
      ),
    );
    runs = this.thinOpenings(runs.map(withNextBallot));
    for (const slot of rivalSlots)
      for (const distance of [2, 1])
        runs = this.thinOpenings(
          runs.flatMap((run) => [
            run,
            ...rivalProposals(run.cluster, slot, run.ballot - distance).flatMap((proposal) =>
              unheardVotes(run, proposal).slice(1),
            ),
          ]),
        );
    // Two acceptors may trim, so that a quorum can report different floors.
    for (let count = 0; count < (trims ? 2 : 0); count++)
      runs = this.thinOpenings(runs.flatMap((run) => [run, ...trimsOf(run)]));
    return runs;
  }

  private thinOpenings(runs: readonly Run[]): Run[] {
    const valueCounts = ({ cluster }: Run): string =>
      cluster.slots
        .map((slot) => {
          const lastVotes = cluster.votes.map((votes) =>
            votes.filter((vote) => vote.slot === slot).at(-1),
          );
          return new Set(lastVotes.map((vote) => vote?.value).filter(Boolean)).size;
        })
        .join();
    const floors = ({ cluster, ballot }: Run): string =>
      cluster.acceptors
        .map((acceptor) => cluster.floorOf(acceptor, ballot))
        .sort()
        .join();
    return this.sampler.cover(
      runs,
      this.bounds.width,
      floors,
      valueCounts,
      (run) => `${valueCounts(run)} ${floors(run)}`,
      (run) => `${valueCounts(run)} ${pastOf(run)}`,
      (run) => `${voteKey(run)} ${pastOf(run)}`,
    );
  }

  private withinBallot(openings: readonly Run[]): Run[] {
    const positions: Run[] = [];
    let frontier = openings;
    while (frontier.length > 0) {
      positions.push(...frontier);
      frontier = this.thin(frontier.flatMap(successorsOf));
    }
    return positions;
  }

  private thin(runs: readonly Run[]): Run[] {
    // Once the leader has proposed, the reports no longer matter, so fewer runs are enough.
    const isProposing = runs.some((run) => currentProposals(run).length > 0);
    if (isProposing)
      return this.sampler.cover(
        runs,
        this.bounds.width / 2,
        (run) => `${stateOf(run)} ${currentProposals(run).length}`,
        (run) =>
          run.cluster.slots.length > 1
            ? `${phaseOf(run)} ${reusesSlot(run)} ${hasUnheardVote(run)} ${currentProposals(run).length}`
            : [],
        (run) => `${stateOf(run)} ${pastOf(run)}`,
      );
    return this.sampler.cover(
      runs,
      this.bounds.width * 3,
      reportOrders,
      floorsOf,
      reportOrigins,
      logShape,
      (run) => `${stateOf(run)} ${pastOf(run)}`,
      (run) => `${exactReports(run).join(' ')} ${voteKey(run)}`,
    );
  }
}

function successorsOf(run: Run): Run[] {
  if (!hasQuorum(run))
    return representatives(run, silentAcceptors(run)).map((acceptor) => withPromise(run, acceptor));
  const proposals = currentProposals(run);
  const { acceptors, majority } = run.cluster;
  const votes = proposals.flatMap((proposal) => {
    const voters = possibleVoters(run, proposal);
    if (acceptors.length - voters.length >= majority) return [];
    return representatives(run, voters).map((acceptor) => withVote(run, acceptor, proposal));
  });
  const nextProposals = proposals.length < MAX_AWAITED_PROPOSALS ? possibleProposals(run) : [];
  return [...votes, ...nextProposals.map((proposal) => withProposal(run, proposal))];
}
