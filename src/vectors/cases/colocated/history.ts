/**
 * Keeps a colocated node's case possible, whatever the node chooses to promise and vote for. The
 * other acceptors must be able to cause everything in it, helped only by promises that it waits for.
 */

import type { Ballot } from '../../../../model/types.js';
import { type KnownVote, knownVotesOf } from '../../table/decisions.js';
import { COLOCATED_BALLOTS as notation } from '../../table/notation.js';
import { distinctBy } from '../../table/role.js';
import {
  type ClusterShape,
  type Output,
  type Slot,
  type SlotVote,
  type Step,
  type TestCase,
  type Wait,
  OWN_ACCEPTOR,
  PROMISE_SLOTS,
  isOwnBallot,
} from '../../table/steps.js';
import { Cluster } from '../leader/cluster.js';
import { awaitedBallot } from '../leader/renamings.js';
import { insertedAt, lastTimelyIndex, otherAcceptors } from './own-acceptor.js';

/** Waits for the node's answer to a rival. A timeout could make it open a ballot instead. */
export const answerWait = (output: Output): Wait => ({
  kind: 'wait',
  label: notation.outputName(output),
  until: [output],
  retry: [],
  times: 0,
});

export const promiseWait = (ballot: Ballot, slot: Slot, votes: readonly SlotVote[]): Wait =>
  answerWait({ kind: 'promise', ballot, ...(slot !== undefined && { slot }), votes });

export function awaitedProposal(step: Step): SlotVote | undefined {
  const output = step.kind === 'wait' && step.until.length === 1 ? step.until[0] : undefined;
  return output?.kind === 'accept' ? output.vote : undefined;
}

export const votesOfOthers = (steps: TestCase): KnownVote[] =>
  steps.flatMap((step) => (step.kind === 'wait' ? [] : knownVotesOf(step)));

/** Returns the proposals that the case shows, in ballot order. */
export const proposalsIn = (steps: TestCase): SlotVote[] =>
  distinctBy(
    [
      ...votesOfOthers(steps).map(({ vote }) => vote),
      ...steps.flatMap((step) =>
        step.kind === 'accept' ? step.vote : (awaitedProposal(step) ?? []),
      ),
    ],
    (vote) => notation.voteName(vote),
  ).sort((a, b) => a.ballot - b.ballot);

/** Returns the cluster in which the other acceptors have cast only the votes that the case shows. */
export const clusterOf = (steps: TestCase, shape: ClusterShape): Cluster =>
  votesOfOthers(steps)
    .sort((a, b) => a.vote.ballot - b.vote.ballot)
    .reduce(
      (cluster, { acceptor, vote }) => cluster.withVotes(vote, [acceptor]),
      Cluster.initial(shape),
    );

/** Adds the votes of the commonest node, which promises and votes for its own requests at once. */
function withEagerVotes(start: Cluster, steps: TestCase): Cluster {
  let cluster = start;
  let promised = 0;
  for (const step of steps) {
    const vote = step.kind === 'accept' ? step.vote : awaitedProposal(step);
    const ballot = vote?.ballot ?? (step.kind === 'prepare' ? step.ballot : awaitedBallot(step));
    if (vote && ballot >= promised) cluster = cluster.withVotes(vote, [OWN_ACCEPTOR]);
    promised = Math.max(promised, ballot);
  }
  return cluster;
}

const isProposable = (cluster: Cluster, vote: SlotVote, promisers: readonly number[]): boolean =>
  cluster.proposable(vote.slot, vote.ballot, promisers, [vote.value]).length > 0;

/** Returns true if the commonest node can make the proposals that the case waits for. */
export function suitsEagerNode(steps: TestCase, shape: ClusterShape): boolean {
  const others = clusterOf(steps, shape);
  return steps.every((step, index) => {
    const proposal = awaitedProposal(step);
    if (proposal === undefined) return true;
    const earlier = steps.slice(0, index);
    const promisers = earlier.flatMap((reply) =>
      reply.kind === 'promise' && reply.ballot === proposal.ballot ? reply.acceptor : [],
    );
    const quorum = [...new Set([OWN_ACCEPTOR, ...promisers])].slice(0, others.majority);
    return isProposable(withEagerVotes(others, earlier), proposal, quorum);
  });
}

/** A rival's proposal shows that the others have promised its ballot, and vote in no lower one. */
function hasVoteBelowRival(steps: TestCase): boolean {
  const votedNames = new Set(votesOfOthers(steps).map(({ vote }) => notation.voteName(vote)));
  let rivalBallot = 0;
  return steps.some((step) => {
    if (step.kind === 'accept') rivalBallot = Math.max(rivalBallot, step.vote.ballot);
    const proposal = awaitedProposal(step);
    return proposal && proposal.ballot < rivalBallot && votedNames.has(notation.voteName(proposal));
  });
}

/** Returns true if a majority of other acceptors could have chosen each trimmed slot. */
function canOthersTrim(steps: TestCase, proposals: readonly SlotVote[], others: Cluster): boolean {
  const promises = steps.filter((step) => step.kind === 'promise');
  return promises.every(({ ballot, floor = 1 }) => {
    const reporters = promises
      .filter((other) => other.ballot >= ballot && (other.floor ?? 1) < floor)
      .map(({ acceptor }) => acceptor);
    return (
      others.acceptors.length - 1 - new Set(reporters).size >= others.majority &&
      proposals.every((vote) => vote.ballot < ballot || (vote.slot ?? 1) >= floor)
    );
  });
}

/** Adds the prepare and the awaited promise without which the rival could not make its proposal. */
function withOwnPromise(
  steps: TestCase,
  proposal: SlotVote,
  others: Cluster,
): TestCase | undefined {
  const { slot, ballot } = proposal;
  const delivery = steps.findIndex((step) => step.kind === 'accept' && step.vote.ballot === ballot);
  const index = Math.min(lastTimelyIndex(steps, ballot), delivery < 0 ? Infinity : delivery);
  const cluster = withEagerVotes(others, steps.slice(0, index));
  if ((slot ?? 1) > PROMISE_SLOTS || !isProposable(cluster, proposal, cluster.acceptors))
    return undefined;
  const votes = cluster.promise(OWN_ACCEPTOR, ballot).votes.filter((vote) => vote.slot === slot);
  const wait = promiseWait(ballot, slot, votes);
  const earlier = steps.slice(0, index);
  if (earlier.some((step) => step.kind === 'wait' && step.label === wait.label)) return steps;
  const isPrepared = earlier.some((step) => step.kind === 'prepare' && step.ballot === ballot);
  return insertedAt(
    steps,
    index,
    ...(isPrepared ? [] : [{ kind: 'prepare' as const, ballot }]),
    wait,
  );
}

/** Returns the case with the node's promises that it depends on, or undefined if it is impossible. */
export function madePossible(steps: TestCase, shape: ClusterShape): TestCase | undefined {
  const proposals = proposalsIn(steps);
  const hasOneValuePerBallot =
    distinctBy(proposals, ({ slot, ballot }) => `${slot} ${ballot}`).length === proposals.length;
  const others = clusterOf(steps, shape);
  if (!hasOneValuePerBallot || hasVoteBelowRival(steps) || !canOthersTrim(steps, proposals, others))
    return undefined;
  return proposals
    .filter(({ ballot }) => !isOwnBallot(ballot))
    .filter((proposal) => !isProposable(others, proposal, otherAcceptors(shape.acceptors)))
    .reduce<TestCase | undefined>(
      (earlier, proposal) => earlier && withOwnPromise(earlier, proposal, others),
      steps,
    );
}
