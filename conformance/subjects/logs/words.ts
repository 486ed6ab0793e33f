/** What is said of a log, in the numbers of the model (model/slots.ts). */
import { slotOf, valuesInSlot } from '../../../model/slots.js';
import type { Reply, Slots, Value } from '../../../model/words.js';
import type { DriveReply } from '../../../src/trace/wire/wire.js';

export const NOOP = 'noop';

/** The last value of a slot is the no-op. */
const TOKENS = ['x', 'y', 'z', NOOP];

/** More slots than anybody is asked about. */
export const ALL: Slots = { slots: 6, values: 6 * TOKENS.length };

/** `slot`: from 0. */
export const valueAt = (slot: number, token: unknown): Value =>
  slot * valuesInSlot(ALL) + TOKENS.indexOf(token as string);
export const tokenOf = (value: Value): string => TOKENS[value % valuesInSlot(ALL)]!;
export const slotValue = (value: Value): { readonly slot: number; readonly value: string } => ({
  slot: slotOf(ALL, value) + 1,
  value: tokenOf(value),
});

/** Of a promise there is one for each vote that it reports. */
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
