/**
 * On a FIFO channel with duplication and no loss, a repeated receive is either a duplicate or the
 * delivery of an equal send. Each such send needs a receive of its own before a different message
 * can arrive, so only the surplus can be duplicates. Taking those first never blocks another node.
 */

import { isSameJson } from '../../base/objects.js';
import { loggedSendsOf, type Move } from './candidates.js';
import type { MoveCursor } from './order.js';
import type { Reader } from './reader.js';

async function* movesAhead({ head, follower }: MoveCursor, reader: Reader): AsyncGenerator<Move> {
  for (let move = head, offset = 0; move !== undefined; move = follower.moves.at(offset++)) {
    yield move;
    while (!follower.advance(offset + 1)) await reader.readFor(follower);
  }
}

/** Returns Infinity if no different message follows, because the sends may then stay in flight. */
async function countEqualReceives(cursor: MoveCursor, reader: Reader): Promise<number> {
  const { from, message } = cursor.head!.event.data;
  let count = 0;
  for await (const { kind, event } of movesAhead(cursor, reader)) {
    if (event.data.from !== from || ['step', 'crash', 'queue'].includes(kind)) continue;
    if (!isSameJson(event.data.message, message)) return count;
    count++;
  }
  return Infinity;
}

async function countEqualSends({ head, sender }: MoveCursor, reader: Reader): Promise<number> {
  const { node, data } = head!.event;
  let count = 0;
  for await (const move of movesAhead(sender!, reader))
    for (const { to, message } of loggedSendsOf(move)) {
      if (!to.includes(node)) continue;
      if (!isSameJson(message, data.message)) return count;
      count += to.filter((receiver) => receiver === node).length;
    }
  return count;
}

/** Reads ahead to the next different message on the cursor's channel, which must be empty. */
export const countSpareRepeats = async (cursor: MoveCursor, reader: Reader): Promise<number> =>
  (await countEqualReceives(cursor, reader)) - (await countEqualSends(cursor, reader));
