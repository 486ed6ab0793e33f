/**
 * Checks the register invariants on bit masks. The proposal mask tells which value was derived from
 * which, and the vote masks tell which values were chosen. Each check is monotone, so one call can
 * cover many states. It still passes with fewer votes, or with more settled proposals (those that
 * an acceptor voted for or can no longer vote for).
 */

import { distinct } from '../../../../model/learner.js';
import {
  ballotsApplyingChange,
  ballotsBetween,
  findClearedBit,
  lostUpdate,
} from '../../../../model/properties/register.js';
import { type Ballot, type Vote, NO_BALLOT } from '../../../../model/types.js';
import { memoizeByKey } from '../../../base/memoize.js';
import type { StateSpace } from '../space/space.js';
import { type MaskCheck, createChosenCombiner, bitsInQuorum } from './masks.js';

const votesInMask = ({ inputs }: StateSpace, mask: number): Vote[] =>
  inputs.proposals.filter((_, bit) => (mask >>> bit) & 1);
const ballotsIn = (votes: readonly Vote[]): Ballot[] => distinct(votes.map(({ ballot }) => ballot));

/** Memoizes a function of two masks. */
function memoizePair<T>(
  compute: (firstMask: number, secondMask: number) => T,
): (firstMask: number, secondMask: number) => T {
  const curriedCompute = memoizeByKey((firstMask: number) =>
    memoizeByKey((secondMask: number) => compute(firstMask, secondMask)),
  );
  return (firstMask, secondMask) => curriedCompute(firstMask)(secondMask);
}

/**
 * Returns a check that none of the proposals returned by `selectLaterProposals` loses a chosen
 * update.
 */
function createNoLostUpdateCheck(
  space: StateSpace,
  selectLaterProposals: (
    proposalList: readonly Vote[],
    chosenOf: readonly Vote[],
  ) => readonly Vote[],
): MaskCheck {
  const chosenOf = createChosenCombiner(space);
  const isPreserved = memoizePair((proposals, votes) => {
    const [proposalList, chosenVotes] = [votesInMask(space, proposals), votesInMask(space, votes)];
    return (
      lostUpdate(
        proposalList,
        ballotsIn(chosenVotes),
        ballotsIn(selectLaterProposals(proposalList, chosenVotes)),
      ) === null
    );
  });
  return (sentMessages, acceptorMasks) => {
    const votes = chosenOf(acceptorMasks.votes);
    return votes === 0 || isPreserved(sentMessages >>> space.inputs.ballots, votes);
  };
}

export const REGISTER_MASK_CHECKS: Readonly<Record<string, (space: StateSpace) => MaskCheck>> = {
  MadeFromProposal: (space) => {
    const hasKnownOrigins = memoizePair((proposals) => {
      const proposalList = votesInMask(space, proposals);
      return proposalList.every(
        ({ value: origin }) =>
          origin === NO_BALLOT || proposalList.some(({ ballot }) => ballot === origin),
      );
    });
    return (sentMessages) => hasKnownOrigins(sentMessages >>> space.inputs.ballots, 0);
  },
  SafeOrigin: (space) => {
    const { protocol, tables, inputs } = space;
    const inPhase1Quorum = bitsInQuorum(protocol.quorums.phase1, tables.length);
    const masks = new Int32Array(tables.length);
    const requiredMaskOf = memoizePair((proposals) => {
      const skippedBallots = votesInMask(space, proposals).flatMap(ballotsBetween);
      return inputs.proposals.reduce(
        (mask, { ballot }, bit) => (skippedBallots.includes(ballot) ? mask | (1 << bit) : mask),
        0,
      );
    });
    return (sentMessages, acceptorMasks) => {
      const requiredMask = requiredMaskOf(sentMessages >>> inputs.ballots, 0);
      if (requiredMask === 0) return true;
      // Find the proposals that the acceptor did not vote for and never can, because it has moved
      // on to a higher ballot.
      for (let acceptor = 0; acceptor < masks.length; acceptor++)
        masks[acceptor] = acceptorMasks.settled[acceptor]! & ~acceptorMasks.votes[acceptor]!;
      return (requiredMask & ~inPhase1Quorum(masks)) === 0;
    };
  },
  ChosenIsKept: (space) => createNoLostUpdateCheck(space, (proposalList) => proposalList),
  ReadIsChosen: () => () => true,
  AppliedOnce: (space) => {
    if (space.protocol.leader.appliesAgain !== true) return () => true;
    const chosenOf = createChosenCombiner(space);
    const isAppliedOnce = memoizePair((proposals, votes) =>
      ballotsIn(votesInMask(space, votes)).every(
        (ballot) =>
          ballotsApplyingChange(space.protocol, votesInMask(space, proposals), ballot).length <= 1,
      ),
    );
    return (sentMessages, acceptorMasks) =>
      isAppliedOnce(sentMessages >>> space.inputs.ballots, chosenOf(acceptorMasks.votes));
  },
  NoLostUpdate: (space) => createNoLostUpdateCheck(space, (_proposed, chosenVotes) => chosenVotes),
  SetIsKept: (space) => {
    const chosenOf = createChosenCombiner(space);
    const isPreserved = memoizePair((votes) => findClearedBit(votesInMask(space, votes)) === null);
    return (_sentMessages, acceptorMasks) => isPreserved(chosenOf(acceptorMasks.votes), 0);
  },
};
