/** Abstractions of a run, which serve as coverage criteria. None refers to a particular bug. */

import { type Slot, type SlotVote, LEADER_COUNT } from '../../table/steps.js';
import type { PromiseInput } from './cluster.js';
import { type Run, currentProposals, silentAcceptors, votersOf } from './run.js';

const reportIn = (slot: Slot, { votes }: PromiseInput): SlotVote | undefined =>
  votes.find((vote) => vote.slot === slot);

function highestIn(slot: Slot, promises: readonly PromiseInput[]): SlotVote | undefined {
  const reports = promises.flatMap((promise) => reportIn(slot, promise) ?? []);
  return reports.sort((a, b) => b.ballot - a.ballot)[0];
}

const unheardPromises = (run: Run): PromiseInput[] =>
  silentAcceptors(run).map((acceptor) => run.cluster.promise(acceptor, run.ballot));

const countClass = (count: number, majority: number): string =>
  count < majority ? String(count) : 'quorum';

/** Returns how far the current ballot has come. */
export function phaseOf(run: Run): string {
  const { majority } = run.cluster;
  const voteCounts = currentProposals(run).map((proposal) => votersOf(run, proposal).length);
  return voteCounts.length === 0
    ? `promises:${countClass(run.promises.length, majority)}`
    : `votes:${countClass(Math.max(...voteCounts), majority)}`;
}

/** Returns whether the leader has to adopt a value, and whether other promises would change it. */
function constraintOf(run: Run): string {
  const allPromises = [...run.promises, ...unheardPromises(run)];
  const isBound = run.promises.some(({ votes }) => votes.length > 0);
  const canChange = run.cluster.slots.some(
    (slot) => highestIn(slot, allPromises)?.value !== highestIn(slot, run.promises)?.value,
  );
  return `${isBound ? 'bound' : 'free'} ${canChange ? 'changeable' : 'stable'}`;
}

/** Returns how far the leader's previous ballot came, as far as the leader has seen. */
export function pastOf({ ballot, steps, proposals, cluster }: Run): string {
  const previousBallot = ballot - LEADER_COUNT;
  const promiseCount = steps.filter(
    (step) => step.kind === 'promise' && step.ballot === previousBallot,
  ).length;
  const voteCount = steps.filter(
    (step) => step.kind === 'accepted' && step.vote.ballot === previousBallot,
  ).length;
  if (previousBallot === 0) return 'first';
  return proposals.some((proposal) => proposal.ballot === previousBallot)
    ? `votes:${countClass(voteCount, cluster.majority)}`
    : `promises:${countClass(promiseCount, cluster.majority)}`;
}

/** Returns whether a vote for an earlier proposal of the leader can still arrive. */
export function hasUnheardVote(run: Run): boolean {
  const earlierProposals = run.proposals.filter(({ ballot }) => ballot < run.ballot);
  const heardVotes = run.steps.filter(
    (step) => step.kind === 'accepted' && step.vote.ballot < run.ballot,
  );
  return earlierProposals.flatMap((proposal) => votersOf(run, proposal)).length > heardVotes.length;
}

/**
 * Returns whether the leader has proposed in slot 1 again, and nowhere else. The votes of two ballots
 * meet in such runs, and even a leader that keeps only one slot open can follow them.
 */
export const reusesSlot = (run: Run): boolean =>
  currentProposals(run).length > 0 &&
  run.proposals.length > 1 &&
  run.proposals.every(({ slot }) => slot === 1);

/** Returns the abstract state of the leader within its current ballot. */
export const stateOf = (run: Run): string => `${phaseOf(run)} ${constraintOf(run)}`;

/** Describes the reports of one slot by the order of their ballots and the equality of their values. */
function orderIn(slot: Slot, promises: readonly PromiseInput[]): string {
  const reports = promises.map((promise) => reportIn(slot, promise));
  const ballots = [...new Set(reports.map((vote) => vote?.ballot ?? 0))].sort((a, b) => b - a);
  const highestValue = highestIn(slot, promises)?.value;
  return reports
    .map((vote, index) => {
      if ((slot ?? 1) < (promises[index]!.floor ?? 1)) return 'trimmed';
      if (vote === undefined) return '-';
      return `${ballots.indexOf(vote.ballot)}${vote.value === highestValue ? '=' : '!'}`;
    })
    .join();
}

/** Returns, for each slot, the order in which higher and lower reports have arrived. */
export const reportOrders = (run: Run): string[] =>
  run.cluster.slots.map((slot) => orderIn(slot, run.promises));

/** Returns, for each slot, how the highest report relates to what the leader knew before the ballot. */
export function reportOrigins(run: Run): string[] {
  const earlierPromises = run.steps.filter(
    (step): step is PromiseInput => step.kind === 'promise' && step.ballot < run.ballot,
  );
  return run.cluster.slots.map((slot) => {
    const highest = highestIn(slot, run.promises);
    const compare = (earlier: SlotVote | undefined): string =>
      earlier === undefined
        ? '-'
        : `${Math.sign((highest?.ballot ?? 0) - earlier.ballot)}${highest?.value === earlier.value}`;
    const ownProposal = run.proposals
      .filter((proposal) => proposal.slot === slot && proposal.ballot < run.ballot)
      .at(-1);
    const owner = highest === undefined ? '-' : highest.ballot % LEADER_COUNT === 0;
    const isRequested = highest !== undefined && run.requests.includes(highest.value);
    return `${owner} ${isRequested} ${compare(ownProposal)} ${compare(highestIn(slot, earlierPromises))}`;
  });
}

/** Returns, for each slot, the ballots and values of the reports in order of arrival. */
export const exactReports = (run: Run): string[] =>
  run.cluster.slots.map((slot) =>
    run.promises
      .map((promise) => reportIn(slot, promise))
      .map((vote) => (vote === undefined ? '-' : `${vote.ballot}${vote.value}`))
      .join(),
  );

export const floorsOf = ({ promises }: Run): string =>
  promises.map(({ floor = 1 }) => floor).join();

/** Returns which slots are trimmed, reported or empty. */
export function logShape({ cluster, promises }: Run): string {
  const floor = Math.max(1, ...promises.map((promise) => promise.floor ?? 1));
  return cluster.slots
    .map((slot) => ((slot ?? 1) < floor ? 't' : '') + (highestIn(slot, promises) ? 'v' : '-'))
    .join();
}

/** Returns, for each two slots, which promises hold their highest reports. */
export function slotPairs({ cluster, promises }: Run): string[] {
  const holders = cluster.slots.map((slot) => {
    const highest = highestIn(slot, promises);
    const isContested = promises.some(
      (promise) => (reportIn(slot, promise) ?? highest)?.value !== highest?.value,
    );
    const holder = promises.findIndex((promise) => highest && reportIn(slot, promise) === highest);
    return `${holder}${isContested ? '!' : ''}`;
  });
  return holders.flatMap((first, index) =>
    holders.slice(index + 1).map((second) => `${first} ${second}`),
  );
}
