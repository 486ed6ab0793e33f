/** The messages that are in flight in an AdaptedRun, and what TCP makes of them. */

import { entryOf } from '../../../base/entries.js';
import type { Envelope } from '../../../schedule/schedule.js';
import { segmentOf } from '../../../schedule/segment.js';
import { type SentMessage, linkOf } from './step.js';

interface Stream {
  lastWrite: number;
  /** The writes that have not arrived, oldest first, with their numbers. */
  readonly held: Map<SentMessage, number>;
}

const isConnect = (message: SentMessage | undefined): boolean =>
  message !== undefined && segmentOf(message)?.isConnect === true;

export class Links {
  private readonly messages = new Map<string, SentMessage[]>();
  private readonly streams = new Map<string, Stream>();

  /** Returns the messages on the envelope's link, oldest first. */
  on(envelope: Envelope): SentMessage[] {
    return entryOf(this.messages, linkOf(envelope), () => []);
  }

  add(message: SentMessage, answered: SentMessage | undefined): void {
    this.on(message).push(message);
    const segment = segmentOf(message);
    if (segment === undefined) return;
    // What a calm start has delivered may be sent again.
    const stream = entryOf(this.streams, segment.stream, () => ({
      lastWrite: segment.isResent ? segment.lastWrite : -1,
      held: new Map(),
    }));
    message.isUpkeep = segment.lastWrite <= stream.lastWrite;
    if (!message.isUpkeep) stream.held.set(message, (stream.lastWrite = segment.lastWrite));
    else message.isHandshake = segment.isConnect || (!segment.isReset && isConnect(answered));
  }

  /** Lists the writes of the message's stream that have not arrived, oldest first. */
  listHeld(message: Envelope): SentMessage[] {
    return [...(this.streams.get(segmentOf(message)?.stream ?? '')?.held.keys() ?? [])];
  }

  /** Lists the writes that a message would bring. A copy that TCP has sent again may bring several. */
  listWritesIn(message: SentMessage): SentMessage[] {
    const segment = segmentOf(message);
    if (segment === undefined) return [message];
    return [...this.streams.get(segment.stream)!.held].flatMap(([write, number]) =>
      segment.first <= number && number <= segment.lastWrite ? write : [],
    );
  }

  noteArrival(message: SentMessage): void {
    const stream = this.streams.get(segmentOf(message)?.stream ?? '');
    if (stream === undefined) return;
    for (const write of this.listWritesIn(message)) {
      stream.held.delete(write);
      const index = write === message ? -1 : this.on(write).indexOf(write);
      if (index >= 0) this.on(write)[index] = { ...write, isUpkeep: true };
    }
  }
}
