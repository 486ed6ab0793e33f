/**
 * The straightforward definition of a tabulated state's successors. Random walks, the state graph
 * and counterexample reconstruction use it; bfs/partition.ts has the optimised version.
 */

import type { Action } from '../../../../model/synod.js';
import { deliverableInputs, lowestBit } from './inputs.js';
import { enabledLearnInputs } from './learning.js';
import { type StateSpace, inputAction } from './space.js';

export interface StepVisitor {
  /** Called when a leader can send the message with this bit index. */
  onLeaderStep(bit: number): void;
  /** Called when the acceptor can receive `input`, which moves it to the local state `row`. */
  onAcceptorStep(acceptor: number, input: number, row: number): void;
}

/** Calls the visitor for every state-changing step: leader steps by ballot, then acceptor steps. */
export function forEachStep(
  space: StateSpace,
  sentMessages: number,
  rows: Int32Array,
  visitor: StepVisitor,
): void {
  const { ballots, values, actions, spontaneousInputMask, learnInputMask } = space.inputs;
  for (let ballot = 1; ballot <= ballots; ballot++) {
    const bit = ballot - 1;
    if (((sentMessages >>> bit) & 1) === 0) visitor.onLeaderStep(bit);
    const firstProposalBit = ballots + bit * values;
    let enabledValues =
      space.leader.allowedValues(ballot, sentMessages, rows) & ~(sentMessages >>> firstProposalBit);
    for (; enabledValues !== 0; enabledValues &= enabledValues - 1)
      visitor.onLeaderStep(firstProposalBit + lowestBit(enabledValues));
  }
  const learnInputs =
    learnInputMask === 0
      ? null
      : enabledLearnInputs(
          space.inputs,
          space.protocol,
          rows.map((row, acceptor) => space.tables[acceptor]!.votes[row]!),
        );
  const deliverableMask = deliverableInputs(space.inputs, sentMessages);
  for (let acceptor = 0; acceptor < rows.length; acceptor++) {
    const table = space.tables[acceptor]!;
    const row = rows[acceptor]!;
    const spontaneousInputs =
      learnInputs === null
        ? spontaneousInputMask
        : (spontaneousInputMask & ~learnInputMask) | learnInputs[acceptor]!;
    for (
      let pendingInputs = table.stateChangingInputs[row]! & (deliverableMask | spontaneousInputs);
      pendingInputs !== 0;
      pendingInputs &= pendingInputs - 1
    ) {
      const input = lowestBit(pendingInputs);
      visitor.onAcceptorStep(
        acceptor,
        input,
        table.transitionTargets[row * actions.length + input]!,
      );
    }
  }
}

/** Returns the leader action that sends the message with this bit index. */
export function leaderAction({ inputs }: StateSpace, bit: number): Action {
  const proposal = inputs.proposals[bit - inputs.ballots];
  return proposal === undefined
    ? { kind: 'prepare', ballot: bit + 1 }
    : { kind: 'accept', ...proposal };
}

/**
 * Returns the successor states, each with the action that leads to it. The function allocates
 * arrays, so the search's hot loop does not use it.
 */
export function successorsOf(
  space: StateSpace,
  sentMessages: number,
  rows: Int32Array,
): { action: Action; sentMessages: number; rows: Int32Array }[] {
  const successors: { action: Action; sentMessages: number; rows: Int32Array }[] = [];
  forEachStep(space, sentMessages, rows, {
    onLeaderStep: (bit) =>
      successors.push({
        action: leaderAction(space, bit),
        sentMessages: sentMessages | (1 << bit),
        rows: rows.slice(),
      }),
    onAcceptorStep: (acceptor, input, row) =>
      successors.push({
        action: inputAction(space, acceptor, input),
        sentMessages,
        rows: rows.map((oldRow, index) => (index === acceptor ? row : oldRow)),
      }),
  });
  return successors;
}
