/** Samples realistic states for the microbenchmarks from complete random runs. */

import { randomBelow, randomSequence } from '../../../base/random.js';
import { blockOf, rowOffsetInBlock } from '../../../engine/paxos/space/blocks.js';
import {
  type TabulatedState,
  type StateSpace,
  canonicalKeyOf,
  stateFromKey,
} from '../../../engine/paxos/space/space.js';
import { successorsOf } from '../../../engine/paxos/space/successors.js';

/** Returns `count` successors of canonical states. The successors are not canonicalized. */
export function successorSample(space: StateSpace, count: number): TabulatedState[] {
  const random = randomSequence(2);
  const sample: TabulatedState[] = [];
  let state = space.start;
  while (sample.length < count) {
    const successors = successorsOf(space, state.sentMessages, state.rows);
    if (successors.length === 0) {
      state = space.start;
      continue;
    }
    const { sentMessages, rows } = successors[randomBelow(random, successors.length)]!;
    sample.push({ sentMessages, rows });
    state = stateFromKey(space, canonicalKeyOf(space, { sentMessages, rows })!);
  }
  return sample;
}

/**
 * Canonicalizes the state under symmetry. Returns its sent messages and, for each acceptor, the
 * index of the acceptor's local state in the engine's transition arrays (see
 * engine/paxos/space/blocks.ts).
 */
export function canonicalEntriesOf(
  space: StateSpace,
  state: TabulatedState,
): { readonly sentMessages: number; readonly entries: Int32Array } {
  const { blocks, inputs } = space;
  const { sentMessages, rows } = stateFromKey(space, canonicalKeyOf(space, state)!);
  const block = blockOf(blocks, sentMessages >>> inputs.ballots);
  return {
    sentMessages,
    entries: rows.map(
      (row, acceptor) =>
        blocks.blockStartIndices[blocks.machineIdOf[acceptor]! * blocks.count + block]! +
        rowOffsetInBlock(blocks, acceptor, block, row),
    ),
  };
}
