/**
 * Reconstructs the votes behind a generated case. A case lists only what the leader sees, but the
 * checker needs a whole run of the cluster.
 */

import { range } from '../../../../model/util/lists.js';
import { type SlotVote, type Step, isOwnBallot } from '../../../vectors/table/steps.js';

export type PromiseStep = Extract<Step, { kind: 'promise' }>;

/** A vote in the case's own ballots and values. A proposal to a colocated node has no acceptor. */
export interface CaseVote extends SlotVote {
  readonly acceptor?: number;
}

function votesShownBy(step: Step): CaseVote[] {
  if (step.kind === 'accept') return [step.vote];
  if (step.kind === 'accepted') return [{ ...step.vote, acceptor: step.acceptor }];
  if (step.kind !== 'promise') return [];
  return step.votes.map((vote) => ({ ...vote, acceptor: step.acceptor }));
}

/** Returns the votes that the case shows, and those that choose the slots that acceptors trim. */
export function votesBehind(
  steps: readonly Step[],
  acceptors: readonly number[],
  majority: number,
): CaseVote[] {
  const shownVotes = steps.flatMap(votesShownBy);
  const promises = steps.filter((step) => step.kind === 'promise');
  const highestFloor = Math.max(1, ...promises.map(({ floor = 1 }) => floor));
  const hiddenVotes = range(1, highestFloor - 1).flatMap((slot) => {
    const votesInSlot = shownVotes.filter((vote) => vote.slot === slot);
    return votesThatChoose(slot, votesInSlot, promises, acceptors, majority);
  });
  return [...shownVotes, ...hiddenVotes];
}

/** The value that rivals choose in a trimmed slot if no promise reports it. */
const HIDDEN_VALUES = ['y', 'z'];

/**
 * Returns a quorum of votes that no promise contradicts, in the highest ballot before the slot is
 * trimmed. Its value differs from the older reports, so that a leader that trusts them is unsafe.
 */
function votesThatChoose(
  slot: number,
  shownVotes: readonly CaseVote[],
  promises: readonly PromiseStep[],
  acceptors: readonly number[],
  majority: number,
): CaseVote[] {
  const trimmingBallots = promises.flatMap(({ floor = 1, ballot }) => (floor > slot ? ballot : []));
  const denies = ({ ballot, floor = 1, votes }: PromiseStep, voteBallot: number): boolean =>
    ballot > voteBallot &&
    floor <= slot &&
    !votes.some((vote) => vote.slot === slot && vote.ballot >= voteBallot);
  for (const ballot of range(1, Math.min(...trimmingBallots) - 1).reverse()) {
    if (isOwnBallot(ballot) && !shownVotes.some((vote) => vote.ballot === ballot)) continue;
    const voters = acceptors.filter(
      (acceptor) =>
        !promises.some((promise) => promise.acceptor === acceptor && denies(promise, ballot)),
    );
    if (voters.length < majority) continue;
    const value =
      shownVotes.find((vote) => vote.ballot >= ballot)?.value ??
      HIDDEN_VALUES.find((hidden) => shownVotes.every((vote) => vote.value !== hidden)) ??
      HIDDEN_VALUES[0]!;
    return voters.slice(0, majority).map((acceptor) => ({ slot, ballot, value, acceptor }));
  }
  return [];
}
