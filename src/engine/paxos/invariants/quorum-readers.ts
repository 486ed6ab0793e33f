/**
 * Reads which proposals are chosen or settled in a state. Under reconfiguration, the proposals of
 * each slot are judged by the quorums in force in that slot.
 */

import { slotOf, slotsOf } from '../../../../model/slots.js';
import {
  type QuorumsInForce,
  bitsSharedByQuorum,
  chosenByQuorum,
} from '../space/quorums-in-force.js';
import type { StateSpace } from '../space/space.js';
import { bitsInQuorum, combineByRows, createChosenCombiner, createVotesToValues } from './masks.js';

type Phase = 'phase1' | 'phase2';

/**
 * Returns the proposals that all members of some quorum have in `masks`. The state's `votes` and
 * `proposals` determine the quorums under reconfiguration.
 */
type QuorumCombiner = (masks: Int32Array, votes: Int32Array, proposals: number) => number;

/** Returns a bit mask, given the acceptors' local states and the leaders' messages. */
type MaskReader = (rows: Int32Array, sentMessages: number) => number;

function combineSlotBySlot(
  { inputs }: StateSpace,
  quorumsInForce: QuorumsInForce,
  phase: Phase,
): QuorumCombiner {
  const combine = phase === 'phase1' ? bitsSharedByQuorum : chosenByQuorum;
  const proposalsBySlot = slotsOf(inputs).map((slot) =>
    inputs.proposals.reduce(
      (mask, { value }, bit) => (slotOf(inputs, value) === slot ? mask | (1 << bit) : mask),
      0,
    ),
  );
  return (masks, votes, proposals) => {
    let combinedMask = 0;
    for (let slot = 0; slot < proposalsBySlot.length; slot++) {
      const { phase1, phase2 } = quorumsInForce.inSlot(slot, proposals, votes);
      combinedMask |= combine(phase === 'phase1' ? phase1 : phase2, masks) & proposalsBySlot[slot]!;
    }
    return combinedMask;
  };
}

export function createQuorumCombiner(space: StateSpace, phase: Phase): QuorumCombiner {
  const { protocol, tables, leader } = space;
  return leader.quorumsInForce === null
    ? bitsInQuorum(protocol.quorums[phase], tables.length)
    : combineSlotBySlot(space, leader.quorumsInForce, phase);
}

function createReader(space: StateSpace, maskName: 'votes' | 'settled', phase: Phase): MaskReader {
  const { tables, inputs } = space;
  const combine = createQuorumCombiner(space, phase);
  const masksByRow = tables.map((table) => table[maskName]);
  const votes = new Int32Array(tables.length);
  const masks = new Int32Array(tables.length);
  return (rows, sentMessages) => {
    for (let acceptor = 0; acceptor < rows.length; acceptor++) {
      votes[acceptor] = tables[acceptor]!.votes[rows[acceptor]!]!;
      masks[acceptor] = masksByRow[acceptor]![rows[acceptor]!]!;
    }
    return combine(masks, votes, sentMessages >>> inputs.ballots);
  };
}

/** Returns a reader of the proposals that a phase 2 quorum voted for. */
export const chosenProposalsReader = (space: StateSpace): MaskReader =>
  space.leader.quorumsInForce === null
    ? combineByRows(space, 'votes', createChosenCombiner(space))
    : createReader(space, 'votes', 'phase2');

/** Returns a reader of the proposals that a phase 1 quorum has settled (see `AcceptorMasks`). */
export const settledProposalsReader = (space: StateSpace): MaskReader =>
  createReader(space, 'settled', 'phase1');

/** Returns a reader of the chosen values. */
export function chosenValuesReader(space: StateSpace): MaskReader {
  const [chosenOf, valuesOf] = [chosenProposalsReader(space), createVotesToValues(space)];
  return (rows, sentMessages) => valuesOf(chosenOf(rows, sentMessages));
}
