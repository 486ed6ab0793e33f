/**
 * The straightforward definition of a tabulated state's successors. Random walks, the state graph
 * and counterexample reconstruction use it; bfs/partition.ts has the optimised version.
 */
import type { Action } from '../../../model/synod.js';
import { arriving, lowestBit } from './inputs.js';
import { whatCanBeLearned } from './learning.js';
import type { Space } from './space.js';
import { actionOf } from './space.js';

export interface Visitor {
  /** Called when a leader can send the message with this bit index. */
  leader(bit: number): void;
  /** Called when the acceptor can take the input and move to `row`. */
  acceptor(acceptor: number, input: number, row: number): void;
}

/** Calls the visitor for every state-changing step: leader steps by ballot, then acceptor steps. */
export function expand(
  space: Space,
  sentMessages: number,
  rows: Int32Array,
  visitor: Visitor,
): void {
  const { ballots, values, actions, spontaneous, learn } = space.inputs;
  for (let ballot = 1; ballot <= ballots; ballot++) {
    const bit = ballot - 1;
    if (((sentMessages >>> bit) & 1) === 0) visitor.leader(bit);
    const firstProposalBit = ballots + bit * values;
    let enabledValues =
      space.leader.allowed(ballot, sentMessages, rows) & ~(sentMessages >>> firstProposalBit);
    for (; enabledValues !== 0; enabledValues &= enabledValues - 1)
      visitor.leader(firstProposalBit + lowestBit(enabledValues));
  }
  const learnInputs =
    learn === 0
      ? null
      : whatCanBeLearned(
          space.inputs,
          space.protocol,
          rows.map((row, acceptor) => space.tables[acceptor]!.votes[row]!),
        );
  const deliverable = arriving(space.inputs, sentMessages);
  for (let acceptor = 0; acceptor < rows.length; acceptor++) {
    const table = space.tables[acceptor]!;
    const row = rows[acceptor]!;
    const spontaneousInputs =
      learnInputs === null ? spontaneous : (spontaneous & ~learn) | learnInputs[acceptor]!;
    for (
      let pendingInputs = table.changes[row]! & (deliverable | spontaneousInputs);
      pendingInputs !== 0;
      pendingInputs &= pendingInputs - 1
    ) {
      const input = lowestBit(pendingInputs);
      visitor.acceptor(acceptor, input, table.next[row * actions.length + input]!);
    }
  }
}

/** Returns the leader action that sends the message with this bit index. */
export function leaderAction({ inputs }: Space, bit: number): Action {
  const proposal = inputs.proposals[bit - inputs.ballots];
  return proposal === undefined
    ? { kind: 'prepare', ballot: bit + 1 }
    : { kind: 'accept', ...proposal };
}

/**
 * Returns copies of the successors with their actions. It allocates, so the search does not use it.
 */
export function successorsOf(
  space: Space,
  sentMessages: number,
  rows: Int32Array,
): { action: Action; sent: number; rows: Int32Array }[] {
  const successors: { action: Action; sent: number; rows: Int32Array }[] = [];
  expand(space, sentMessages, rows, {
    leader: (bit) =>
      successors.push({
        action: leaderAction(space, bit),
        sent: sentMessages | (1 << bit),
        rows: rows.slice(),
      }),
    acceptor: (acceptor, input, row) =>
      successors.push({
        action: actionOf(space, acceptor, input),
        sent: sentMessages,
        rows: rows.map((oldRow, index) => (index === acceptor ? row : oldRow)),
      }),
  });
  return successors;
}
