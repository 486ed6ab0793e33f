/** Decodes the binary messages of a program for its report. */

import { isObject } from '../../../base/objects.js';
import { truncateText } from '../../../base/truncate-text.js';
import type { Envelope } from '../../../schedule/schedule.js';
import { bytesOf, datagramOf, segmentOf } from '../../../schedule/segment.js';
import { beginsHttp2, type Call, Http2Sender } from './http2.js';
import { showPayload } from './payload.js';
import { attempt, MAX_TEXT_LENGTH } from './values.js';

interface Transfer {
  /** Only what is sent for the first time. */
  readonly bytes: Buffer;
  readonly tcp?: {
    readonly connection: string;
    readonly stream: string;
    readonly isFromDialer: boolean;
  };
}

function listTransfers(sent: readonly Envelope[]): Transfer[] {
  const partCounts = new Map<string, number>();
  return sent.map((envelope) => {
    const segment = segmentOf(envelope);
    if (segment === undefined) return { bytes: bytesOf([datagramOf(envelope)]) };
    const { stream, first, parts, isFromDialer } = segment;
    const count = partCounts.get(stream) ?? 0;
    if (parts.length > 0) partCounts.set(stream, Math.max(count, first + parts.length));
    const bytes = bytesOf(parts.slice(Math.max(count - first, 0)).flatMap(({ writes }) => writes));
    const ends = isFromDialer ? [envelope.from, envelope.to] : [envelope.to, envelope.from];
    const connection = JSON.stringify([...ends, segment.connection]);
    return { bytes, tcp: { connection, stream, isFromDialer } };
  });
}

const toOneLine = (text: string): string =>
  truncateText(text, MAX_TEXT_LENGTH).replaceAll(/[\p{C}\p{Zl}\p{Zp}]/gu, ' ');

/** Takes a run's messages in the order of sending. A text is undefined if the layer's is as good. */
export function readableTextsOf(sent: readonly Envelope[]): (string | undefined)[] {
  const transfers = listTransfers(sent);
  // A server may send its settings before the client's preface has identified the protocol.
  const callsByConnection = new Map<string, Map<number, Call>>();
  for (const { bytes, tcp } of transfers)
    if (tcp !== undefined && beginsHttp2(bytes)) callsByConnection.set(tcp.connection, new Map());
  const senders = new Map<string, Http2Sender>();

  function show({ bytes, tcp }: Transfer, { message }: Envelope): string | undefined {
    const calls = tcp && callsByConnection.get(tcp.connection);
    if (tcp === undefined || calls === undefined)
      return showPayload(bytes, isObject(message) ? String(message.text) : '');
    const sender = senders.get(tcp.stream) ?? new Http2Sender(calls, tcp.isFromDialer);
    senders.set(tcp.stream, sender);
    return sender.show(bytes);
  }

  return transfers.map((transfer, index) => {
    const text =
      transfer.bytes.length === 0 ? undefined : attempt(() => show(transfer, sent[index]!));
    return text === undefined ? undefined : toOneLine(text);
  });
}
