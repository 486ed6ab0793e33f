/** How the network stores and delivers the messages for one node. */
import { literalOf } from './text.js';
import type { NodeEnvelope, NodeNetwork } from './types.js';

export type Inbox = readonly NodeEnvelope<unknown>[];

/**
 * Adds a message to an inbox. The inbox is sorted, so that two orders of sending give the same state
 * unless the receiver can tell them apart.
 */
export function withEnvelope(
  network: NodeNetwork,
  inbox: Inbox,
  envelope: NodeEnvelope<unknown>,
): Inbox {
  const isFifo = network !== 'persistent' && network.reordering !== true;
  // If one copy can arrive at any time and any number of times, a second copy adds no behaviour.
  const isSet = network === 'persistent' || (!isFifo && network.duplication === true);
  let text: string | undefined;
  let position = 0;
  for (const { from, message } of inbox) {
    if (from > envelope.from) break;
    if (from === envelope.from && !isFifo) {
      text ??= literalOf(envelope.message);
      const otherText = literalOf(message);
      if (otherText === text && isSet) return inbox;
      if (otherText > text) break;
    }
    position++;
  }
  return [...inbox.slice(0, position), envelope, ...inbox.slice(position)];
}

/** Lists what can happen next to the message at `position`, each with the inbox that remains. */
export function networkEvents(
  network: NodeNetwork,
  inbox: Inbox,
  position: number,
): { readonly kind: 'receive' | 'duplicate' | 'lose'; readonly inbox: Inbox }[] {
  if (network === 'persistent') return [{ kind: 'receive', inbox }];
  const rest = inbox.filter((_, index) => index !== position);
  const canArrive =
    network.reordering === true || inbox[position - 1]?.from !== inbox[position]!.from;
  const events: ReturnType<typeof networkEvents> = [];
  if (canArrive) events.push({ kind: 'receive', inbox: rest });
  if (canArrive && network.duplication === true) events.push({ kind: 'duplicate', inbox });
  if (network.loss === true) events.push({ kind: 'lose', inbox: rest });
  return events;
}
