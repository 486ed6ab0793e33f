/**
 * The ways in which a case continues after a disturbance. Replies arrive one at a time, so each
 * completion passes through a bare minority, where any stale reply that the leader counts shows.
 */

import { range } from '../../../../model/util/lists.js';
import { type Step, LEADER_COUNT, TIMEOUT } from '../../table/steps.js';
import { rivalProposals } from './explore.js';
import {
  type Run,
  SECOND_REQUEST,
  currentProposals,
  possibleProposals,
  possibleVoters,
  silentAcceptors,
  votersOf,
  withNewRequest,
  withNextBallot,
  withPromise,
  withProposal,
  withRequest,
  withSteps,
  withVote,
} from './run.js';
import type { Sampler } from './sampler.js';
import type { Phase } from './waits.js';

type Completion = (run: Run, sampler: Sampler) => Run | undefined;

const phaseOfReply = (step: Step): Phase =>
  step.kind === 'nack' ? step.of : step.kind === 'promise' ? 'prepare' : 'accept';

/** Sorts the acceptors so that those who have been silent longest, above all in `phase`, come first. */
export function freshFirst({ steps }: Run, acceptors: readonly number[], phase: Phase): number[] {
  const lastReply = (acceptor: number, isRelevant: (step: Step) => boolean): number =>
    steps
      .map((step) => 'acceptor' in step && step.acceptor === acceptor && isRelevant(step))
      .lastIndexOf(true);
  const isInPhase = (step: Step): boolean => phaseOfReply(step) === phase;
  return [...acceptors].sort(
    (a, b) =>
      lastReply(a, isInPhase) - lastReply(b, isInPhase) ||
      lastReply(a, () => true) - lastReply(b, () => true),
  );
}

const freshPromisers = (run: Run): number[] => freshFirst(run, silentAcceptors(run), 'prepare');

const withQuorum = (run: Run, promisers: readonly number[]): Run =>
  promisers
    .slice(0, Math.max(0, run.cluster.majority - run.promises.length))
    .reduce(withPromise, run);

/** Delivers votes for the current proposals in turn, until each has a quorum. */
function withVotes(start: Run): Run {
  const { majority } = start.cluster;
  let run = start;
  for (const proposal of range(1, majority).flatMap(() => currentProposals(start))) {
    const voter = freshFirst(run, possibleVoters(run, proposal), 'accept')[0];
    if (voter !== undefined && votersOf(run, proposal).length < majority)
      run = withVote(run, voter, proposal);
  }
  return run;
}

/** Takes the current ballot to a decision. */
export function finish(start: Run, sampler: Sampler, promisers = freshPromisers(start)): Run {
  const run = withQuorum(start, promisers);
  if (currentProposals(run).length > 0) return withVotes(run);
  const proposals = possibleProposals(run);
  // The slot of an earlier proposal is the one in which stale votes can be miscounted.
  const inEarlierSlot = proposals.filter(({ slot }) => slot === run.proposals.at(-1)?.slot);
  const proposal = sampler.pick(inEarlierSlot.length > 0 ? inEarlierSlot : proposals);
  return proposal === undefined ? run : withVotes(withProposal(run, proposal));
}

/** Lets the leader propose whatever it wants, even if it proposes only on a timer. */
export const withLastTimeout = (run: Run): Run => withSteps(run, TIMEOUT);

/** In Multi-Paxos, a new request shows the slot that the leader takes for free. */
const withSlotProbe = (run: Run): Run =>
  run.cluster.slots[0] === undefined ? run : withNewRequest(run);

/** Delivers the promises of all acceptors, so that a leader that reuses a ballot gets another quorum. */
export function anotherQuorum(run: Run): Run {
  const promisers = freshFirst(run, run.cluster.acceptors, 'prepare');
  return withLastTimeout(withSlotProbe(promisers.reduce(withPromise, run)));
}

/** Repeats the promises of every ballot, for a leader that counts its ballots from the start again. */
const everyBallotAgain: Completion = (run) => {
  if (run.ballot === LEADER_COUNT) return undefined;
  const promisers = freshFirst(run, run.cluster.acceptors, 'prepare').slice(
    0,
    run.cluster.majority,
  );
  const steps = range(1, run.ballot / LEADER_COUNT).flatMap((own) => [
    ...promisers.map((acceptor) => run.cluster.promise(acceptor, own * LEADER_COUNT)),
    TIMEOUT,
  ]);
  return withSteps(run, ...steps);
};

/** Opens the next ballot after a rival has got one vote, which arrives at `index` in the quorum. */
const rivalVote =
  (index: number): Completion =>
  (start, sampler) => {
    const run = withNextBallot(start);
    const promisers = freshPromisers(run).slice(0, run.cluster.majority);
    const ownProposal = run.proposals.at(-1);
    const slot = ownProposal ? ownProposal.slot : run.cluster.slots[0];
    const proposals = rivalProposals(run.cluster, slot, run.ballot - 1);
    const proposal = proposals.find(({ value }) => value !== ownProposal?.value) ?? proposals[0];
    const voter = promisers.at(index)!;
    if (proposal === undefined || !possibleVoters(run, proposal).includes(voter)) return undefined;
    const contested = { ...run, cluster: run.cluster.withVotes(proposal, [voter]) };
    return index === 0
      ? withLastTimeout(withQuorum(contested, promisers))
      : finish(contested, sampler, promisers);
  };

/** Asks the acceptors that answered last once more, after another client has made a request. */
const sameAcceptors: Completion = (start) => {
  const isRequested = start.requests.includes(SECOND_REQUEST);
  const run = withNextBallot(isRequested ? start : withRequest(start, SECOND_REQUEST));
  return withLastTimeout(withQuorum(run, freshPromisers(run).reverse()));
};

/** These completions open no further ballot, so they show a disturbance's direct effect. */
export const DIRECT_COMPLETIONS: readonly Completion[] = [
  (run, sampler) => withSlotProbe(finish(run, sampler)),
  anotherQuorum,
  everyBallotAgain,
];

export const COMPLETIONS: readonly Completion[] = [
  ...DIRECT_COMPLETIONS,
  (run, sampler) => withSlotProbe(finish(withNextBallot(run), sampler)),
  rivalVote(0),
  rivalVote(-1),
  sameAcceptors,
];
