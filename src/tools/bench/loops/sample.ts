/** Samples realistic states for the microbenchmarks from complete random runs. */
import { blockOf, placeOf } from '../../../engine/space/blocks.js';
import { successorsOf } from '../../../engine/space/successors.js';
import type { Place, Space } from '../../../engine/space/space.js';
import { keyOf, placeAt } from '../../../engine/space/space.js';
import { below, randomSequence } from '../../../base/random.js';

/** Returns `count` successors of canonical states. The successors are not canonicalized. */
export function successorSample(space: Space, count: number): Place[] {
  const random = randomSequence(2);
  const sample: Place[] = [];
  let state = space.start;
  while (sample.length < count) {
    const successors = successorsOf(space, state.sent, state.rows);
    if (successors.length === 0) {
      state = space.start;
      continue;
    }
    const { sent: sentMessages, rows } = successors[below(random, successors.length)]!;
    sample.push({ sent: sentMessages, rows });
    state = placeAt(space, keyOf(space, { sent: sentMessages, rows })!);
  }
  return sample;
}

/** Returns the block entries (see engine/space/blocks.ts) of the state's canonical form. */
export function entriesOf(
  space: Space,
  state: Place,
): { readonly sent: number; readonly entries: Int32Array } {
  const { blocks, inputs } = space;
  const { sent: sentMessages, rows } = placeAt(space, keyOf(space, state)!);
  const block = blockOf(blocks, sentMessages >>> inputs.ballots);
  return {
    sent: sentMessages,
    entries: rows.map(
      (row, acceptor) =>
        blocks.base[blocks.kindOf[acceptor]! * blocks.count + block]! +
        placeOf(blocks, acceptor, block, row),
    ),
  };
}
