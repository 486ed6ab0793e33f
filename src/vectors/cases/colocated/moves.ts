/** The short sequences of steps with which rivals, clients and acceptors continue a node's case. */

import type { Ballot } from '../../../../model/types.js';
import {
  type ClusterShape,
  type Slot,
  type Step,
  type TestCase,
  LEADER_COUNT,
  RESTART,
  TIMEOUT,
} from '../../table/steps.js';
import { Cluster, slotVote } from '../leader/cluster.js';
import { awaitedBallot } from '../leader/renamings.js';
import { RIVAL_VALUES, SECOND_REQUEST, accepted } from '../leader/run.js';
import { FIRST_BALLOT_WAIT, nextBallotWait, proposalWait, refusal } from '../leader/waits.js';
import { awaitedProposal, clusterOf, madePossible, proposalsIn, votesOfOthers } from './history.js';
import { colocatedWait, otherAcceptors } from './own-acceptor.js';

/** Returns the steps to append to a case. */
type Continuation = (steps: TestCase) => readonly Step[] | undefined;

export interface Move {
  readonly name: string;
  /** The slot of a rival's proposal. */
  readonly slot?: Slot;
  /** Whether the node's answer depends on its earlier votes, and not only on its promise. */
  readonly showsVotes?: true;
  readonly restarts?: true;
  readonly next: Continuation;
}

export const currentBallot = (steps: TestCase): Ballot => Math.max(0, ...steps.map(awaitedBallot));

export const rivalPrepare = (distance: number): Move => ({
  name: `prepare${distance}`,
  showsVotes: true,
  next(steps) {
    const ballot = currentBallot(steps) + distance;
    return ballot > 0 ? [{ kind: 'prepare', ballot }] : undefined;
  },
});

/** The rival proposes a value that is new to the slot if it can, so that a lost vote shows. */
export const rivalAccept = (distance: number, slot: Slot, shape: ClusterShape): Move => ({
  name: `accept${distance}@${slot}`,
  slot,
  next(steps) {
    const ballot = currentBallot(steps) + distance;
    const usedValues = proposalsIn(steps)
      .filter((proposal) => proposal.slot === slot)
      .map(({ value }) => value);
    return [...RIVAL_VALUES.filter((value) => !usedValues.includes(value)), ...usedValues]
      .map((value): Step[] => [{ kind: 'accept', vote: slotVote(slot, ballot, value) }])
      .find((accept) => ballot > 0 && madePossible([...steps, ...accept], shape));
  },
});

const request: Step = { kind: 'propose', value: SECOND_REQUEST };

/** Returns the others, those with the fewest votes and then the fewest replies first. */
function quietestFirst(steps: TestCase, shape: ClusterShape): number[] {
  const { votes } = clusterOf(steps, shape);
  const replyCount = (acceptor: number): number =>
    steps.filter((step) => 'acceptor' in step && step.acceptor === acceptor).length;
  return otherAcceptors(shape.acceptors).sort(
    (a, b) => votes[a]!.length - votes[b]!.length || replyCount(a) - replyCount(b),
  );
}

/**
 * The quietest acceptors promise the next ballot, so that the node depends on its own report. The
 * first of them may have voted for a rival's proposal, which the node has not received.
 */
export const nextBallot = (shape: ClusterShape, rivalMove = NO_MOVE): Move => ({
  name: `ballot ${rivalMove.name}`,
  showsVotes: true,
  next(steps) {
    const ballot = currentBallot(steps);
    const proposal = steps
      .map(awaitedProposal)
      .filter((vote) => vote?.ballot === ballot)
      .at(-1);
    const { majority } = Cluster.initial(shape);
    const wait =
      ballot === 0 ? FIRST_BALLOT_WAIT : nextBallotWait(ballot, proposal ?? 'prepare', majority);
    const promisers = quietestFirst(steps, shape).slice(0, majority - 1);
    const rivalVote = rivalMove.next(steps)?.find((step) => step.kind === 'accept')?.vote;
    const heard = clusterOf(steps, shape);
    const cluster = rivalVote ? heard.withVotes(rivalVote, promisers.slice(0, 1)) : heard;
    // An acceptor's earlier promises and votes must not have passed the rival's ballot.
    const isTooLate = (step: Step): boolean =>
      'acceptor' in step && step.acceptor === promisers[0] && rivalVote!.ballot < ballot;
    if (rivalVote && steps.some(isTooLate)) return undefined;
    const promises = promisers.map((acceptor) => cluster.promise(acceptor, ballot + LEADER_COUNT));
    return [request, colocatedWait(wait), ...promises];
  },
});

/** The node proposes again, and a vote that it has kept from its last ballot would complete a quorum. */
export const oldVote = (shape: ClusterShape): Move => ({
  name: 'old vote',
  next(steps) {
    const ballot = currentBallot(steps);
    const earlier = proposalsIn(steps).find((vote) => vote.ballot === ballot - LEADER_COUNT);
    const oldVoter = votesOfOthers(steps)[0]?.acceptor;
    if (earlier === undefined || oldVoter === undefined) return undefined;
    const proposal = { ...earlier, ballot };
    const voters = otherAcceptors(shape.acceptors)
      .filter((acceptor) => acceptor !== oldVoter)
      .slice(0, Cluster.initial(shape).majority - 2);
    return [proposalWait(proposal), ...voters.map((voter) => accepted(voter, proposal))];
  },
});

/** A surplus promise reports a rival's vote after the node has proposed, and then the votes arrive. */
export const lateReport = (shape: ClusterShape, rivalMove: Move): Move => ({
  name: `late report ${rivalMove.name}`,
  next(steps) {
    const proposal = awaitedProposal(steps.at(-1) ?? TIMEOUT);
    const rivalVote = rivalMove.next(steps)?.find((step) => step.kind === 'accept')?.vote;
    if (proposal === undefined || rivalVote === undefined) return undefined;
    const [reporter, ...voters] = quietestFirst(steps, shape);
    const cluster = clusterOf(steps, shape).withVotes(rivalVote, [reporter!]);
    return [
      cluster.promise(reporter!, proposal.ballot),
      ...voters.slice(0, cluster.majority - 1).map((voter) => accepted(voter, proposal)),
      request,
    ];
  },
});

/** The first promises come from acceptors that have trimmed their logs up to these floors. */
export const trimmedPromises = (shape: ClusterShape, floors: readonly number[]): Move => ({
  name: `floors ${floors.join()}`,
  next(steps) {
    const ballot = currentBallot(steps);
    if (shape.slots === undefined || awaitedBallot(steps.at(-1) ?? TIMEOUT) === 0) return undefined;
    return otherAcceptors(shape.acceptors)
      .slice(0, Cluster.initial(shape).majority - 1)
      .map((acceptor, index) => ({
        kind: 'promise',
        acceptor,
        ballot,
        votes: [],
        floor: floors[index]!,
      }));
  },
});

export const afterRestart = (move: Move): Move => ({
  ...move,
  name: `restart ${move.name}`,
  restarts: true,
  next(steps) {
    const probe = move.next(steps);
    return probe && [RESTART, ...probe];
  },
});

export const inTurn = (first: Move, second: Move): Move => ({
  name: `${first.name} ${second.name}`,
  slot: first.slot ?? second.slot,
  next(steps) {
    const firstSteps = first.next(steps);
    const secondSteps = firstSteps && second.next([...steps, ...firstSteps]);
    return secondSteps && [...firstSteps, ...secondSteps];
  },
});

/** Proposals in different slots do not affect each other. */
export const sharesSlot = (first: Move, second: Move): boolean =>
  first.slot === undefined || second.slot === undefined || first.slot === second.slot;

export const ANOTHER_REQUEST: Move = { name: 'request', next: () => [request] };
/** The refusal names a ballot that can be below the node's own promise. */
export const A_REFUSAL: Move = {
  name: 'refusal',
  next: (steps) =>
    currentBallot(steps) > 0 ? [refusal(0, currentBallot(steps), 'prepare')] : undefined,
};
export const A_TIMEOUT: Move = { name: 'timeout', next: () => [TIMEOUT] };

/** The others vote for the node's second request, which shows whether it counts its own vote. */
export const requestWithVotes = (shape: ClusterShape): Move => ({
  name: 'votes',
  next(steps) {
    const ballot = currentBallot(steps);
    const slot = proposalsIn(steps)
      .filter((vote) => vote.ballot === ballot)
      .at(-1)?.slot;
    if (slot === undefined || slot === shape.slots) return undefined;
    const proposal = slotVote(slot + 1, ballot, SECOND_REQUEST);
    const voters = quietestFirst(steps, shape).slice(0, Cluster.initial(shape).majority - 1);
    return [
      request,
      proposalWait(proposal, SECOND_REQUEST),
      ...voters.map((voter) => accepted(voter, proposal)),
    ];
  },
});

/** All others promise the current ballot, again or late, and a third client makes a request. */
export const allPromises = (shape: ClusterShape): Move => ({
  name: 'promises',
  next(steps) {
    const [ballot, cluster] = [currentBallot(steps), clusterOf(steps, shape)];
    if (ballot === 0) return undefined;
    return [
      ...otherAcceptors(shape.acceptors)
        .reverse()
        .map((acceptor) => cluster.promise(acceptor, ballot)),
      { kind: 'propose', value: RIVAL_VALUES[1]! },
    ];
  },
});

export const NO_MOVE: Move = { name: '', next: () => [] };
