/**
 * Translates the slots and values of Multi-Paxos messages into the model's numbering
 * (model/slots.ts).
 */

import { slotOf, valuesInSlot } from '../../../model/slots.js';
import type { Reply, Slots, Value } from '../../../model/types.js';
import { UNEQUAL_WORDS } from '../../../src/drive/acceptor/alternative-namings.js';
import type { DriveReply } from '../../../src/trace/wire/wire.js';

export const NOOP = 'noop';

/** The values that can be proposed in each slot. The last value is the no-op. */
const VALUE_TOKENS = ['x', 'y', 'z', 'w', ...UNEQUAL_WORDS.slice(0, 2), NOOP];

/**
 * The number of slots and encoded values in the model's replicated log. It has more slots than any
 * test uses.
 */
export const SLOT_LAYOUT: Slots = { slots: 6, values: 6 * VALUE_TOKENS.length };

/** Returns the model's integer encoding of the value `token` in the given zero-based slot. */
export const valueAt = (slot: number, token: unknown): Value =>
  slot * valuesInSlot(SLOT_LAYOUT) + VALUE_TOKENS.indexOf(token as string);
export const tokenOf = (value: Value): string => VALUE_TOKENS[value % valuesInSlot(SLOT_LAYOUT)]!;
export const slotValue = (value: Value): { readonly slot: number; readonly value: string } => ({
  slot: slotOf(SLOT_LAYOUT, value) + 1,
  value: tokenOf(value),
});

/** Converts a message to model replies. A promise becomes one reply per reported vote. */
export function repliesOf(message: DriveReply): Reply[] {
  const ballot = Number(message.ballot);
  switch (message.kind) {
    case 'promise': {
      const votes = message.votes.map((vote) => ({
        ballot: Number(vote.ballot),
        value: valueAt(vote.slot! - 1, vote.value),
      }));
      return (votes.length > 0 ? votes : [null]).map((vote) => ({
        kind: 'promise',
        ballot,
        vote,
        ...(message.floor !== undefined && { floor: message.floor - 1 }),
      }));
    }
    case 'accepted':
      return [{ kind: 'accepted', ballot, value: valueAt(message.slot! - 1, message.value) }];
    case 'nack':
      return [{ kind: 'nack', ballot, of: message.of }];
  }
}
