/** Decides which input sequences a correct cluster can give to one of its acceptors. */

import type { Ballot } from '../../../model/types.js';
import type { AcceptorInput, Input, SlotVote } from '../table/steps.js';

export type Sequence = readonly Input[];
type Decision = Extract<AcceptorInput, { kind: 'decided' }>;

export const proposalsIn = (inputs: Sequence): SlotVote[] =>
  inputs.flatMap((input) => (input.kind === 'accept' ? [input.vote] : []));

export const highestBallotIn = (inputs: Sequence): Ballot =>
  Math.max(
    0,
    ...inputs.map((input) => (input.kind === 'prepare' ? input.ballot : 0)),
    ...proposalsIn(inputs).map(({ ballot }) => ballot),
  );

const conflicts = (a: Omit<SlotVote, 'ballot'>, b: Omit<SlotVote, 'ballot'>): boolean =>
  a.slot === b.slot && a.value !== b.value;

/**
 * Returns the ballot in which the other acceptors chose the value: the latest one, unless that
 * ballot proposed another value.
 */
function decidingBallot(decision: Decision, inputsBefore: Sequence): Ballot {
  const latest = highestBallotIn(inputsBefore);
  const isTaken = proposalsIn(inputsBefore).some(
    (proposal) => proposal.ballot === latest && conflicts(proposal, decision),
  );
  return isTaken ? latest + 1 : latest;
}

function canPropose(inputs: Sequence, proposal: SlotVote): boolean {
  return inputs.every((earlier, index) => {
    switch (earlier.kind) {
      case 'accept':
        return earlier.vote.ballot !== proposal.ballot || !conflicts(earlier.vote, proposal);
      case 'prepare':
        return earlier.ballot !== proposal.ballot || (proposal.slot ?? 1) >= (earlier.from ?? 1);
      case 'decided':
        return (
          !conflicts(earlier, proposal) ||
          proposal.ballot < decidingBallot(earlier, inputs.slice(0, index))
        );
      default:
        return true;
    }
  });
}

/** A ballot has one prepare message, and its leader proposes only in the slots that it prepared. */
const canPrepare = (inputs: Sequence, ballot: Ballot, from: number | undefined): boolean =>
  inputs.every((earlier) =>
    earlier.kind === 'prepare'
      ? earlier.ballot !== ballot || earlier.from === from
      : earlier.kind !== 'accept' ||
        earlier.vote.ballot !== ballot ||
        (earlier.vote.slot ?? 1) >= (from ?? 1),
  );

const isKnownChosen = (inputs: Sequence, slot: number): boolean =>
  inputs.some((input) =>
    input.kind === 'decided' ? input.slot === slot : 'upto' in input && input.upto >= slot,
  );

/**
 * The other two acceptors form a quorum. So a leader can propose any value in a new ballot, and a
 * slot can be chosen at any time, whatever the acceptor under test has answered.
 */
export function canFollow(inputs: Sequence, input: Input): boolean {
  switch (input.kind) {
    case 'accept':
      return canPropose(inputs, input.vote);
    case 'prepare':
      return canPrepare(inputs, input.ballot, input.from);
    case 'decided':
      return !isKnownChosen(inputs, input.slot);
    default:
      return true;
  }
}

export const isPossibleHistory = (inputs: Sequence): boolean =>
  inputs.every((input, index) => canFollow(inputs.slice(0, index), input));

/** An acceptor may keep decisions in memory, so a restart between two of them also leaves a gap. */
export function hasDecisionGap(inputs: Sequence): boolean {
  let nextSlot = 1;
  for (const input of inputs) {
    if (input.kind === 'restart') nextSlot = 1;
    if (input.kind === 'decided' && input.slot !== nextSlot++) return true;
  }
  return false;
}
