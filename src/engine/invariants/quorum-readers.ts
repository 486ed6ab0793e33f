/**
 * Reads which proposals are chosen or settled in a state. Under reconfiguration, the proposals of
 * each slot are judged by the quorums in force in that slot.
 */
import { slotOf, slotsOf } from '../../../model/slots.js';
import type { QuorumsInForce, SlotQuorums } from '../space/quorums-in-force.js';
import { bitsSharedByQuorum, chosenByQuorum } from '../space/quorums-in-force.js';
import type { StateSpace } from '../space/space.js';
import { bitsInQuorum, combineByRows, createChosenCombiner, createVotesToValues } from './masks.js';

/** Returns a bit mask, given the acceptors' local states and the leaders' messages. */
type MaskReader = (rows: Int32Array, sentMessages: number) => number;

function combineSlotBySlot(
  { tables, inputs }: StateSpace,
  quorumsInForce: QuorumsInForce,
  maskName: 'votes' | 'settled',
  combine: (quorums: SlotQuorums, masks: Int32Array) => number,
): MaskReader {
  const proposalsBySlot = slotsOf(inputs).map((slot) =>
    inputs.proposals.reduce(
      (mask, { value }, bit) => (slotOf(inputs, value) === slot ? mask | (1 << bit) : mask),
      0,
    ),
  );
  const masksByRow = tables.map((table) => table[maskName]);
  const votes = new Int32Array(tables.length);
  const masks = new Int32Array(tables.length);
  return (rows, sentMessages) => {
    for (let acceptor = 0; acceptor < rows.length; acceptor++) {
      votes[acceptor] = tables[acceptor]!.votes[rows[acceptor]!]!;
      masks[acceptor] = masksByRow[acceptor]![rows[acceptor]!]!;
    }
    let combinedMask = 0;
    for (let slot = 0; slot < proposalsBySlot.length; slot++) {
      const quorums = quorumsInForce.inSlot(slot, sentMessages >>> inputs.ballots, votes);
      combinedMask |= combine(quorums, masks) & proposalsBySlot[slot]!;
    }
    return combinedMask;
  };
}

/** Returns a reader of the proposals that a phase 2 quorum voted for. */
export function chosenProposalsReader(space: StateSpace): MaskReader {
  const { quorumsInForce } = space.leader;
  return quorumsInForce === null
    ? combineByRows(space, 'votes', createChosenCombiner(space))
    : combineSlotBySlot(space, quorumsInForce, 'votes', ({ phase2 }, votes) =>
        chosenByQuorum(phase2, votes),
      );
}

/** Returns a reader of the proposals that a phase 1 quorum has settled (see `AcceptorMasks`). */
export function settledProposalsReader(space: StateSpace): MaskReader {
  const { protocol, tables, leader } = space;
  return leader.quorumsInForce === null
    ? combineByRows(space, 'settled', bitsInQuorum(protocol.quorums.phase1, tables.length))
    : combineSlotBySlot(space, leader.quorumsInForce, 'settled', ({ phase1 }, settled) =>
        bitsSharedByQuorum(phase1, settled),
      );
}

/** Returns a reader of the chosen values. */
export function chosenValuesReader(space: StateSpace): MaskReader {
  const [chosenOf, valuesOf] = [chosenProposalsReader(space), createVotesToValues(space)];
  return (rows, sentMessages) => valuesOf(chosenOf(rows, sentMessages));
}
