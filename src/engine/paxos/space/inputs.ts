/**
 * Numbers the inputs that an acceptor can receive. Bit i of the mask of sent leader messages is
 * input i, so one AND finds all possible deliveries.
 */

import { slotOf, valuesInSlot } from '../../../../model/slots.js';
import {
  type Action,
  type Synod,
  learnActions as learnActionsOf,
  isAnyProposal,
} from '../../../../model/synod.js';
import type { Vote } from '../../../../model/types.js';
import { LimitError } from '../../../base/base.js';
import { evaluateWithoutPromises, valuesInMask } from './partial-guard.js';

export interface InputAlphabet {
  readonly ballots: number;
  /** The number of values, summed over all slots of a replicated log. */
  readonly values: number;
  readonly slots: number;
  /**
   * Every input that an acceptor can receive, written as an action of acceptor 0. The order is: the
   * prepare of each ballot, the accepts ballot by ballot, then crash, act (a spontaneous step) and
   * learn.
   */
  readonly actions: readonly Action[];
  /** The possible proposals. accept(b, v) has index (b - 1) * V + v. */
  readonly proposals: readonly Vote[];
  /**
   * The message bits of Fast Paxos "any" proposals, which let clients propose values directly (see
   * `deliverableInputs`).
   */
  readonly anyProposalBits: number;
  /** The bits of the prepare messages in the mask of sent leader messages. */
  readonly prepareMask: number;
  /**
   * The bit mask of the acceptor inputs that need no message: crashing, taking a spontaneous step,
   * and learning a chosen value.
   */
  readonly spontaneousInputMask: number;
  /**
   * The bit mask of the inputs by which an acceptor learns a chosen value (one per value in a
   * replicated log), or 0 if no acceptor learns. Votes enable these inputs: see learning.ts.
   */
  readonly learnInputMask: number;
  /**
   * Returns one bit mask for each set of inputs that a single run can contain, given the proposals
   * made before the run starts.
   */
  readonly possibleInputSets: (protocol: Synod, initialProposals: readonly Vote[]) => number[];
}

export function buildInputAlphabet(protocol: Synod): InputAlphabet {
  const { ballots, values, slots = 1, machines } = protocol;
  const allBallots = Array.from({ length: ballots }, (_, index) => index + 1);
  const proposals = allBallots.flatMap((ballot) =>
    Array.from({ length: values }, (_, value) => ({ ballot, value })),
  );
  const [canAct, canLearn] = [
    machines.some((machine) => machine.act),
    machines.some((machine) => machine.learn),
  ];
  const learnActions = canLearn ? learnActionsOf(protocol, 0) : [];
  const maxMessageKinds = 29 - learnActions.length;
  if (ballots + proposals.length > maxMessageKinds) {
    throw new LimitError(
      'BOUNDS_TOO_LARGE',
      `${ballots} ballots and ${values} values need ` +
        `${ballots + proposals.length} distinct messages, but the limit is ` +
        `${maxMessageKinds}.`,
      'Use fewer ballots or values.',
    );
  }
  const promises = allBallots.map((ballot): Action => ({ kind: 'promise', acceptor: 0, ballot }));
  const accepts = proposals.map((proposal): Action => ({ kind: 'vote', acceptor: 0, ...proposal }));
  const spontaneousActions: Action[] = [
    { kind: 'crash', acceptor: 0 },
    ...(canAct ? [{ kind: 'act', acceptor: 0 } as const] : []),
    ...learnActions,
  ];
  const firstSpontaneousInput = ballots + proposals.length;
  return {
    ballots,
    values,
    slots,
    actions: [...promises, ...accepts, ...spontaneousActions],
    proposals,
    anyProposalBits: proposals.reduce(
      (mask, proposal, bit) =>
        isAnyProposal(protocol, proposal) ? mask | (1 << (ballots + bit)) : mask,
      0,
    ),
    prepareMask: (1 << ballots) - 1,
    spontaneousInputMask: spontaneousActions.reduce(
      (mask, _, index) => mask | (1 << (firstSpontaneousInput + index)),
      0,
    ),
    learnInputMask:
      ((1 << learnActions.length) - 1) <<
      (firstSpontaneousInput + spontaneousActions.length - learnActions.length),
    possibleInputSets: (leaderProtocol, initialProposals) => {
      const allInputs = 2 ** (firstSpontaneousInput + spontaneousActions.length) - 1;
      if (!hasSingleValueBallots(leaderProtocol, initialProposals)) return [allInputs];
      const nonProposalInputs = allInputs & ~(((1 << proposals.length) - 1) << ballots);
      const valuesPerSlot = valuesInSlot(protocol);
      return valueAssignments(ballots * slots, valuesPerSlot).map((choice) =>
        choice.reduce(
          (mask, value, index) => mask | (1 << (ballots + index * valuesPerSlot + value)),
          nonProposalInputs,
        ),
      );
    },
  };
}

/**
 * Returns the bit mask of the messages that acceptors can receive. A Fast Paxos "any" proposal
 * makes every value of its ballot deliverable. It is encoded as the last proposal bit of that
 * ballot.
 */
export function deliverableInputs(
  { anyProposalBits, values }: InputAlphabet,
  sentMessages: number,
): number {
  let deliverableMask = sentMessages;
  for (let anyBits = sentMessages & anyProposalBits; anyBits !== 0; anyBits &= anyBits - 1)
    deliverableMask |= ((1 << values) - 1) << (lowestBit(anyBits) - values + 1);
  return deliverableMask;
}

/**
 * Returns whether the leader's guard forbids a second value in any ballot and slot, whatever
 * promises the leader has received.
 */
function neverProposesTwice(protocol: Synod): boolean {
  const { ballots, values, slots = 1 } = protocol;
  for (let mask = 1; mask < 1 << values; mask++) {
    if (!hasOneValuePerBallot(mask, { ballots: 1, values, slots })) continue;
    const proposedValues = valuesInMask(mask, values);
    for (const value of valuesInMask(~mask, values)) {
      if ((mask & slotMask({ values, slots }, slotOf(protocol, value))) === 0) continue;
      for (let ballot = 1; ballot <= ballots; ballot++)
        for (const opened of [false, true])
          if (evaluateWithoutPromises(protocol, ballot, value, proposedValues, opened) !== 'never')
            return false;
    }
  }
  return true;
}

/** Returns whether every ballot has at most one value per slot, given the initial proposals. */
export const hasSingleValueBallots = (
  protocol: Synod,
  initialProposals: readonly Vote[],
): boolean =>
  protocol.quorums.fast === undefined &&
  neverProposesTwice(protocol) &&
  new Set(initialProposals.map(({ ballot, value }) => `${ballot} ${slotOf(protocol, value)}`))
    .size === initialProposals.length;

/** Returns the index of the lowest set bit of a non-zero mask. */
export const lowestBit = (mask: number): number => 31 - Math.clz32(mask & -mask);

/** Returns the mask of the values that belong to a slot. */
export const slotMask = (inputs: Pick<InputAlphabet, 'values' | 'slots'>, slot: number): number =>
  ((1 << valuesInSlot(inputs)) - 1) << (slot * valuesInSlot(inputs));

/** Returns whether the mask of proposals has at most one value per ballot and slot. */
export function hasOneValuePerBallot(
  proposals: number,
  { ballots, values, slots }: Pick<InputAlphabet, 'ballots' | 'values' | 'slots'>,
): boolean {
  const valuesPerSlot = values / slots;
  for (let group = 0; group < ballots * slots; group++) {
    const mask = (proposals >>> (group * valuesPerSlot)) & ((1 << valuesPerSlot) - 1);
    if ((mask & (mask - 1)) !== 0) return false;
  }
  return true;
}

/** Returns every way to assign one value to each of `groupCount` (ballot, slot) pairs. */
function valueAssignments(groupCount: number, values: number): number[][] {
  return Array.from({ length: groupCount }).reduce<number[][]>(
    (choices) =>
      choices.flatMap((choice) => Array.from({ length: values }, (_, value) => [...choice, value])),
    [[]],
  );
}
