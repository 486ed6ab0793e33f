/** The distinct messages that one node has sent, by which a retransmission is recognised. */

import { isSameJson } from '../../base/objects.js';
import { ABSENT, PairMap } from '../../engine/general/tables.js';
import type { ModelSend } from './types.js';
import { hashOf } from './values.js';

export class SentMessages {
  private readonly messages: unknown[] = [];
  /** For each receiver, the indices in `messages`, by hash and by rank among equal hashes. */
  private readonly indicesByReceiver = new Map<string, PairMap>();
  private lastHash = 0;

  /** Returns false if this receiver has been sent the message before. */
  add({ to, message }: ModelSend): boolean {
    const { messages, indicesByReceiver } = this;
    if (!indicesByReceiver.has(to)) indicesByReceiver.set(to, new PairMap());
    const indices = indicesByReceiver.get(to)!;
    // The copies of a broadcast share one entry.
    const isCopy = isSameJson(messages.at(-1), message);
    const hash = isCopy ? this.lastHash : hashOf(message);
    let rank = 0;
    for (; indices.get(hash, rank) !== ABSENT; rank++)
      if (isSameJson(messages[indices.get(hash, rank)], message)) return false;
    if (!isCopy) messages.push(message);
    this.lastHash = hash;
    indices.add(hash, rank, messages.length - 1);
    return true;
  }
}
