/** How the network stores and delivers the messages for one node. */

import { literalOf } from './text.js';
import type { NodeEnvelope, NodeNetwork } from './types.js';

export type Inbox = readonly NodeEnvelope<unknown>[];

/** True if the messages from one sender arrive in the order in which they were sent. */
export const isFifo = (network: NodeNetwork): boolean =>
  network !== 'persistent' && network.reordering !== true;

/** If one copy can arrive at any time and any number of times, a second copy adds no behaviour. */
export const keepsOneCopy = (network: NodeNetwork): boolean =>
  network === 'persistent' || (network.reordering === true && network.duplication === true);

/**
 * Adds a message to an inbox. The inbox is sorted, so that two orders of sending give the same state
 * unless the receiver can tell them apart.
 */
export function withEnvelope<E extends NodeEnvelope<unknown>>(
  network: NodeNetwork,
  inbox: readonly E[],
  envelope: E,
): readonly E[] {
  const isSorted = !isFifo(network);
  let text: string | undefined;
  let position = 0;
  for (const other of inbox) {
    if (other.from > envelope.from) break;
    if (other.from === envelope.from && isSorted) {
      text ??= literalOf(envelope.message);
      const otherText = literalOf(other.message);
      if (otherText === text && keepsOneCopy(network)) return inbox;
      if (otherText > text) break;
    }
    position++;
  }
  return [...inbox.slice(0, position), envelope, ...inbox.slice(position)];
}

export interface NetworkEvent<E> {
  readonly kind: 'receive' | 'duplicate' | 'lose';
  /** The inbox that remains. */
  readonly inbox: readonly E[];
}

/** Lists what can happen next to the message at `position`. */
export function networkEvents<E extends NodeEnvelope<unknown>>(
  network: NodeNetwork,
  inbox: readonly E[],
  position: number,
): NetworkEvent<E>[] {
  if (network === 'persistent') return [{ kind: 'receive', inbox }];
  const rest = inbox.filter((_, index) => index !== position);
  const canArrive = !isFifo(network) || inbox[position - 1]?.from !== inbox[position]!.from;
  const events: NetworkEvent<E>[] = [];
  if (canArrive) events.push({ kind: 'receive', inbox: rest });
  if (canArrive && network.duplication === true) events.push({ kind: 'duplicate', inbox });
  if (network.loss === true) events.push({ kind: 'lose', inbox: rest });
  return events;
}
