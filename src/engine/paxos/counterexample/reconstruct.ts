/**
 * Reconstructs a shortest path to a state without parent pointers, using only the breadth-first
 * level of each visited state. Each step generates all candidate predecessors and keeps those that
 * were visited one level lower and really lead to the state. The smallest remaining predecessor is
 * chosen, so the path does not depend on the search order.
 */

import { combinationsOf } from '../../../../model/util/lists.js';
import type { LevelFilter } from '../bfs/level-queue.js';
import { isKeyGreater } from '../invariants/property-monitor.js';
import { blockOf, rowOffsetInBlock, entryRange, representativeRow } from '../space/blocks.js';
import { deliverableInputs, lowestBit } from '../space/inputs.js';
import {
  type TabulatedState,
  type StateSpace,
  canonicalKeyOf,
  stateFromKey,
} from '../space/space.js';
import { successorsOf } from '../space/successors.js';

/**
 * Returns the packed states on a shortest path to the state `key`, which is in breadth-first level
 * `level`. The start state is omitted.
 */
export function reconstructPath(
  space: StateSpace,
  filterInLevel: LevelFilter,
  key: Uint32Array,
  level: number,
): Uint32Array[] {
  const path: Uint32Array[] = [];
  for (let state = key; level > 0; level--) {
    path.unshift(state);
    state = findPredecessor(space, filterInLevel, state, level - 1);
  }
  return path;
}

function findPredecessor(
  space: StateSpace,
  filterInLevel: LevelFilter,
  key: Uint32Array,
  level: number,
): Uint32Array {
  const candidateKeys = [...candidatePredecessors(space, stateFromKey(space, key))].flatMap(
    (candidate) => canonicalKeyOf(space, candidate) ?? [],
  );
  const targetKey = key.join();
  const smallestPredecessor = filterInLevel(candidateKeys, level)
    .sort((a, b) => (isKeyGreater(a, 0, b) ? 1 : -1))
    .find((state) => {
      const { sentMessages, rows } = stateFromKey(space, state);
      return successorsOf(space, sentMessages, rows).some(
        (successor) => canonicalKeyOf(space, successor)?.join() === targetKey,
      );
    });
  if (smallestPredecessor === undefined)
    throw new Error(`no state of level ${level} leads to ${targetKey}`);
  return smallestPredecessor;
}

/** Yields a superset of the state's predecessors. */
function* candidatePredecessors(
  space: StateSpace,
  { sentMessages, rows }: TabulatedState,
): Generator<TabulatedState> {
  const { inputs, tables, blocks } = space;
  for (let bit = 0; bit < inputs.ballots + inputs.proposals.length; bit++) {
    if ((sentMessages >>> bit) & 1)
      for (const unmergedRows of unmergeRows(space, sentMessages, rows, sentMessages & ~(1 << bit)))
        yield { sentMessages: sentMessages & ~(1 << bit), rows: unmergedRows };
  }
  const inputCount = inputs.actions.length;
  const availableInputs = deliverableInputs(inputs, sentMessages) | inputs.spontaneousInputMask;
  const block = blockOf(blocks, sentMessages >>> inputs.ballots);
  for (const [acceptor, row] of rows.entries()) {
    const table = tables[acceptor]!;
    const { first, end } = entryRange(blocks, acceptor, block);
    for (let entry = first; entry < end; entry++) {
      const previousRow = blocks.originalStateIndices[entry]!;
      if (previousRow === row) continue;
      for (
        let pendingInputs = table.stateChangingInputs[previousRow]! & availableInputs;
        pendingInputs !== 0;
        pendingInputs &= pendingInputs - 1
      ) {
        if (
          representativeRow(
            blocks,
            acceptor,
            block,
            table.transitionTargets[previousRow * inputCount + lowestBit(pendingInputs)]!,
          ) !== row
        )
          continue;
        yield {
          sentMessages,
          rows: rows.map((oldRow, index) => (index === acceptor ? previousRow : oldRow)),
        };
        break;
      }
    }
  }
}

/**
 * Reverses the state-space reduction for one proposal. A proposal can make several acceptor states
 * equivalent, and the search stores only one of them. Returns every combination of the acceptors'
 * local states that could have preceded the proposal.
 */
function unmergeRows(
  { blocks, inputs, canonicalizer }: StateSpace,
  sentMessages: number,
  rows: Int32Array,
  previousMessages: number,
): Int32Array[] {
  const renaming = canonicalizer.uniqueRenaming(previousMessages >>> inputs.ballots);
  if (blocks.representatives === null || renaming === null) return [rows];
  const [block, previousBlock] = [
    blockOf(blocks, sentMessages >>> inputs.ballots),
    blockOf(blocks, renaming.image),
  ];
  const choices = Array.from(rows, (row, acceptor) => {
    const representatives =
      blocks.representatives![blocks.machineIdOf[acceptor]! * blocks.count + block]!;
    const memberByOffset = new Map<number, number>();
    representatives.forEach(
      (representative, member) =>
        representative === row &&
        memberByOffset.set(
          rowOffsetInBlock(blocks, acceptor, previousBlock, renaming.rowMaps[acceptor]![member]!),
          member,
        ),
    );
    memberByOffset.delete(-1);
    return [...memberByOffset.values()];
  });
  return combinationsOf(choices).map((combination) => Int32Array.from(combination));
}
