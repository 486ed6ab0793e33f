/** Reads the TCP segments of a program's simulated sockets. They are opaque to every verdict. */

import { isObject } from '../base/objects.js';
import type { Envelope } from './schedule.js';

export interface Segment {
  /** Names one direction of a connection. */
  readonly stream: string;
  /** Identifies a connection among those from one dialer to one peer. */
  readonly connection: unknown;
  readonly isFromDialer: boolean;
  /** The number, within the stream, of its first part. */
  readonly first: number;
  readonly parts: readonly Part[];
  /** The number of its last part with data, or -1. */
  readonly lastWrite: number;
  /** True if its sender waits to learn whether the peer listens. */
  readonly isConnect: boolean;
  /** True if its sender refuses the connection, or no longer has it. */
  readonly isReset: boolean;
  /** True if its sender has sent these parts before. */
  readonly isResent: boolean;
}

interface Part {
  readonly hasData: boolean;
  /** Its writes, each in Base64. */
  readonly writes: readonly unknown[];
  /** False for a shutdown, after which the sender still reads. */
  readonly isClose: boolean;
}

/** The `wire` of a segment. */
interface Wire {
  readonly connection?: unknown;
  readonly first?: number;

  // As in Python's tcp.py:
  readonly tcp?: string;
  readonly dials?: boolean;
  readonly segments?: readonly (readonly string[])[];

  // As in Go's link.go:
  readonly fromDialer?: boolean;
  readonly parts?: readonly { readonly data?: string; readonly end?: string }[];
  readonly to?: unknown;
  readonly wantsAnswer?: boolean;
  readonly unknown?: boolean;
}

/** Returns undefined for a datagram, or any other message. */
export function segmentOf({ from, to, message }: Envelope): Segment | undefined {
  const wire = isObject(message) && isObject(message.wire) ? (message.wire as Wire) : undefined;
  if (wire?.connection === undefined) return undefined;
  const { connection, first = 0 } = wire;
  const isFromDialer = wire.fromDialer ?? wire.dials ?? false;
  const parts = listParts(wire);
  const lastWrite = parts.map(({ hasData }) => hasData).lastIndexOf(true);
  const asksForListener =
    wire.tcp === undefined
      ? wire.to !== undefined && wire.wantsAnswer === true
      : wire.tcp === 'connect';
  return {
    stream: JSON.stringify([from, to, connection, isFromDialer]),
    connection,
    isFromDialer,
    first,
    parts,
    lastWrite: lastWrite < 0 ? -1 : first + lastWrite,
    isConnect: asksForListener && lastWrite < 0,
    isReset: wire.unknown === true || wire.tcp === 'reset' || wire.tcp === 'refuse',
    isResent:
      wire.tcp === undefined
        ? String((message as { text?: unknown }).text).endsWith(' (resent)')
        : wire.tcp === 'retry' || wire.tcp === 'ack',
  };
}

/** Returns a datagram's data in Base64, or undefined for any other message. */
export function datagramOf({ message }: Envelope): unknown {
  if (!isObject(message)) return undefined;
  if (isObject(message.datagram)) return message.datagram.data;
  return isObject(message.wire) ? message.wire.udp : undefined;
}

export const bytesOf = (writes: readonly unknown[]): Buffer =>
  Buffer.concat(writes.map((data) => Buffer.from(typeof data === 'string' ? data : '', 'base64')));

/** Returns the bytes that a segment or datagram carries. */
export function dataOf(envelope: Envelope): Buffer {
  const writes = segmentOf(envelope)?.parts.flatMap((part) => part.writes);
  return bytesOf(writes ?? [datagramOf(envelope)]);
}

function listParts({ parts, segments }: Wire): Part[] {
  if (Array.isArray(parts))
    return parts.map((part) =>
      isObject(part) ? partOf('data' in part ? [part.data] : [], part.end) : partOf([]),
    );
  return (Array.isArray(segments) ? segments : []).map((part) =>
    Array.isArray(part) ? partOf(part.slice(1), part[0]) : partOf([]),
  );
}

const partOf = (writes: readonly unknown[], ending: unknown = ''): Part => ({
  hasData: writes.length > 0,
  writes,
  isClose: ending !== '' && ending !== 'shutdown',
});
