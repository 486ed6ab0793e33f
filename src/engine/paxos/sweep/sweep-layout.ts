/**
 * Plans the state bitsets of a sweep and the order in which to fill them. Each leader message leads
 * from one bitset to a later one.
 */

import { sizeOf } from '../../../../model/quorum.js';
import { BlockTransitions } from '../space/block-transitions.js';
import { blockOf, firstEntry } from '../space/blocks.js';
import { lowestBit } from '../space/inputs.js';
import { unpackState } from '../space/layout.js';
import { type StateSpace, canonicalKeyOf } from '../space/space.js';
import {
  type AcceptorPositions,
  MAX_BITS,
  StateBitset,
  messageCountsByRow,
  assignPositions,
} from './state-bitset.js';

/**
 * All bitsets in which the engine enumerates states, grouped by the number of leader messages sent.
 * Each group is called a layer.
 */
export interface SweepLayout {
  readonly positions: AcceptorPositions;
  readonly startBitset: StateBitset;
  /** Each acceptor's initial local state, in the numbering that `startBitset` uses. */
  readonly startRows: Int32Array;
  readonly layers: readonly (readonly StateBitset[])[];
  readonly bitsetByMessages: ReadonlyMap<number, StateBitset>;
  /** The number of possible states in all bitsets. */
  readonly size: number;
  /** The largest number of messages in any state. */
  readonly maxMessages: number;
  /** The largest number of local states that an acceptor has in any bitset. */
  readonly maxRows: number;
}

/**
 * For each acceptor implementation, one flag per local state: 1 if the state is reachable. States
 * are numbered as in packed states (see blocks.ts).
 */
type ReachableRows = Uint8Array[];

/**
 * Plans the bitsets in which states are enumerated. Returns null if only breadth-first search can
 * handle the state space. That happens if some step does not add exactly one message, if value
 * symmetry reduction depends on more than the proposals made, or if the bitsets are too large.
 */
export function planSweepLayout(space: StateSpace, maxBytes: number): SweepLayout | null {
  if (
    !space.addsOneMessagePerStep ||
    space.blocks.proposalMask === 0 ||
    space.inputs.anyProposalBits !== 0
  )
    return null;
  return new LayoutPlanner(space).plan(maxBytes);
}

/**
 * Finds the acceptors' possible local states in every bitset, before any cluster state is visited.
 */
class LayoutPlanner {
  private readonly positions: AcceptorPositions;
  private readonly messageCounts: readonly Int32Array[];
  private readonly blockTransitions: BlockTransitions;
  private readonly machineCount: number;
  /** For each distinct acceptor implementation, the index of one acceptor that runs it. */
  private readonly acceptorByMachine: readonly number[];

  constructor(private readonly space: StateSpace) {
    const { machineIdOf } = space.blocks;
    this.positions = assignPositions(space);
    this.messageCounts = messageCountsByRow(space);
    this.blockTransitions = new BlockTransitions(space.blocks, space.canonicalizer);
    this.machineCount = this.messageCounts.length;
    this.acceptorByMachine = Array.from({ length: this.machineCount }, (_, machineId) =>
      machineIdOf.indexOf(machineId),
    );
  }

  plan(maxBytes: number): SweepLayout | null {
    const rowOffsets = new Int32Array(this.positions.rankInSymmetryGroup.length);
    const sentMessages = unpackState(
      this.space.layout,
      canonicalKeyOf(this.space, this.space.searchStart)!,
      0,
      rowOffsets,
    );
    const reachableRows = this.emptyReachableRows(sentMessages);
    rowOffsets.forEach(
      (rowOffset, acceptor) =>
        (reachableRows[this.space.blocks.machineIdOf[acceptor]!]![rowOffset] = 1),
    );
    let layer = new Map<number, ReachableRows>([[sentMessages, reachableRows]]);
    const layers: StateBitset[][] = [];
    let size = 0;
    while (layer.size > 0) {
      const nextLayer = new Map<number, ReachableRows>();
      const bitsets: StateBitset[] = [];
      for (const [messages, isReached] of layer) {
        const bitset = this.buildBitset(messages, isReached);
        if (
          bitset === null ||
          (size += bitset.size) > maxBytes * 8 ||
          !this.markSuccessorRows(bitset, nextLayer)
        )
          return null;
        bitsets.push(bitset);
      }
      // Sort the largest bitsets first, so that threads that arrive late get small bitsets.
      layers.push(bitsets.sort((a, b) => b.size - a.size));
      layer = nextLayer;
    }
    const bitsetByMessages = new Map(layers.flat().map((bitset) => [bitset.sentMessages, bitset]));
    const startBitset = bitsetByMessages.get(sentMessages)!;
    const maxMessages = layers
      .flat()
      .reduce((max, bitset) => Math.max(max, this.maxMessagesIn(bitset)), 0);
    const maxRows = layers.flat().reduce((max, bitset) => Math.max(max, bitset.maxRows), 0);
    return {
      positions: this.positions,
      startBitset,
      maxMessages,
      maxRows,
      startRows: rowOffsets.map(
        (rowOffset, acceptor) =>
          startBitset.rowByOffset[this.space.blocks.machineIdOf[acceptor]!]![rowOffset]!,
      ),
      layers,
      bitsetByMessages,
      size,
    };
  }

  /** Returns the number of messages in the bitset's last state. */
  private maxMessagesIn({ sentMessages, rowOffsets, block }: StateBitset): number {
    const { blocks } = this.space;
    const messagesByMachine = rowOffsets.map(
      (rows, machineId) =>
        this.messageCounts[machineId]![
          blocks.originalStateIndices[
            firstEntry(blocks, this.acceptorByMachine[machineId]!, block) + rows.at(-1)!
          ]!
        ]!,
    );
    return Array.from(
      this.positions.machineId,
      (machineId) => messagesByMachine[machineId]!,
    ).reduce((sum, messages) => sum + messages, sizeOf(sentMessages));
  }

  private emptyReachableRows(sentMessages: number): ReachableRows {
    const { blocks, inputs } = this.space;
    const block = blockOf(blocks, sentMessages >>> inputs.ballots);
    return Array.from(
      { length: this.machineCount },
      (_, machineId) => new Uint8Array(blocks.size[machineId * blocks.count + block]!),
    );
  }

  /**
   * Adds all acceptor states that are reachable from the marked states by acceptor steps, and
   * builds the bitset over them. Returns null if the bitset is too large.
   */
  private buildBitset(sentMessages: number, reachableRows: ReachableRows): StateBitset | null {
    const { blocks, inputs } = this.space;
    const availableInputs = sentMessages | inputs.spontaneousInputMask;
    const inputCount = inputs.actions.length;
    const block = blockOf(blocks, sentMessages >>> inputs.ballots);
    const rowOffsets = reachableRows.map((isReached, machineId) => {
      const baseEntry = firstEntry(blocks, this.acceptorByMachine[machineId]!, block);
      const offsets = [...isReached.keys()].filter((rowOffset) => isReached[rowOffset] === 1);
      for (const rowOffset of offsets) {
        for (
          let pendingInputs = blocks.stateChangingInputs[baseEntry + rowOffset]! & availableInputs;
          pendingInputs !== 0;
          pendingInputs &= pendingInputs - 1
        ) {
          const nextOffset =
            blocks.transitionTargets[
              (baseEntry + rowOffset) * inputCount + lowestBit(pendingInputs)
            ]!;
          if (isReached[nextOffset] === 0) offsets.push(nextOffset);
          isReached[nextOffset] = 1;
        }
      }
      const messagesAt = (rowOffset: number): number =>
        this.messageCounts[machineId]![blocks.originalStateIndices[baseEntry + rowOffset]!]!;
      return Int32Array.from(offsets.sort((a, b) => messagesAt(a) - messagesAt(b) || a - b));
    });
    const bitset = new StateBitset(this.space, this.positions, sentMessages, rowOffsets);
    return bitset.size <= MAX_BITS ? bitset : null;
  }

  /**
   * Marks the acceptor states that are reachable after a leader sends one more message, and records
   * them in `nextLayer`. Returns false if an acceptor's resulting state depends on the states of
   * other acceptors.
   */
  private markSuccessorRows(bitset: StateBitset, nextLayer: Map<number, ReachableRows>): boolean {
    const leaderMessages = possibleLeaderMessages(
      this.space,
      this.blockTransitions,
      bitset.sentMessages,
    );
    if (leaderMessages === null) return false;
    for (const { sentMessages, rowOffsets } of leaderMessages) {
      if (!nextLayer.has(sentMessages))
        nextLayer.set(sentMessages, this.emptyReachableRows(sentMessages));
      bitset.rowOffsets.forEach((rows, machineId) => {
        const reachableRows = nextLayer.get(sentMessages)![machineId]!;
        for (const rowOffset of rows) {
          const targetOffset =
            rowOffsets === null
              ? rowOffset
              : rowOffsets[this.acceptorByMachine[machineId]!]![rowOffset]!;
          if (targetOffset >= 0) reachableRows[targetOffset] = 1;
        }
      });
    }
    return true;
  }
}

/** A message that a leader may send. */
interface LeaderMessage {
  /** The message's bit index, before symmetry reduction permutes the values. */
  readonly bit: number;
  /** The canonical bit mask of all sent leader messages, including this message. */
  readonly sentMessages: number;
  /**
   * For each acceptor, maps the packed encoding of its local state before the message to the
   * encoding afterwards, or to -1 if there is none. Null if no encoding changes.
   */
  readonly rowOffsets: readonly Int32Array[] | null;
}

/**
 * Returns the messages that a leader might send next, given suitable promises. Returns null if the
 * value permutation that symmetry reduction applies would depend on the acceptors' states.
 */
export function possibleLeaderMessages(
  { inputs, leader, canonicalizer }: StateSpace,
  blockTransitions: BlockTransitions,
  sentMessages: number,
): LeaderMessage[] | null {
  const { ballots, values, prepareMask } = inputs;
  const leaderMessages: LeaderMessage[] = [];
  if (!canonicalizer.keepsValueNames(sentMessages >>> ballots)) return null;
  for (
    let unsentPrepares = ~sentMessages & prepareMask;
    unsentPrepares !== 0;
    unsentPrepares &= unsentPrepares - 1
  )
    leaderMessages.push({
      bit: lowestBit(unsentPrepares),
      sentMessages: sentMessages | (unsentPrepares & -unsentPrepares),
      rowOffsets: null,
    });
  for (let ballot = 1; ballot <= ballots; ballot++) {
    for (
      let candidateValues = leader.candidateValuesIn(ballot, sentMessages);
      candidateValues !== 0;
      candidateValues &= candidateValues - 1
    ) {
      const proposal = (ballot - 1) * values + lowestBit(candidateValues);
      const transition = blockTransitions.get(sentMessages >>> ballots, proposal);
      if (transition === null) return null;
      leaderMessages.push({
        bit: ballots + proposal,
        sentMessages: (sentMessages & prepareMask) | (transition.canonicalProposals << ballots),
        rowOffsets: transition.rowOffsets,
      });
    }
  }
  return leaderMessages;
}
