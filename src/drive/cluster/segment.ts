/** Reads the TCP segments of a program's simulated sockets. They are opaque to every verdict. */

import { isObject } from '../../base/objects.js';
import type { Envelope } from '../../schedule/schedule.js';

/**
 * What the policies of a run see of TCP. With `calls`, a connect for which a program waits stands for
 * the write that follows it, so that dialing fails wherever the policy holds a message back.
 */
export type TcpView = 'segments' | 'writes' | 'calls';

interface Segment {
  /** Names one direction of a connection. */
  readonly stream: string;
  /** The number, within the stream, of its last part with data, or -1. */
  readonly lastWrite: number;
  /** True if its sender waits to learn whether the peer listens. */
  readonly isConnect: boolean;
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
  readonly parts?: readonly { readonly data?: string }[];
  readonly to?: unknown;
  readonly wantsAnswer?: boolean;
}

/** Returns undefined for a datagram, or any other message. */
export function segmentOf({ from, to, message }: Envelope): Segment | undefined {
  const wire = isObject(message) && isObject(message.wire) ? (message.wire as Wire) : undefined;
  if (wire?.connection === undefined) return undefined;
  const lastWrite = listDataFlags(wire).lastIndexOf(true);
  const asksForListener =
    wire.tcp === undefined
      ? wire.to !== undefined && wire.wantsAnswer === true
      : wire.tcp === 'connect';
  return {
    stream: JSON.stringify([from, to, wire.connection, wire.fromDialer ?? wire.dials ?? false]),
    lastWrite: lastWrite < 0 ? -1 : (wire.first ?? 0) + lastWrite,
    isConnect: asksForListener && lastWrite < 0,
  };
}

function listDataFlags({ parts, segments }: Wire): boolean[] {
  if (Array.isArray(parts)) return parts.map((part) => isObject(part) && 'data' in part);
  return Array.isArray(segments)
    ? segments.map((part) => Array.isArray(part) && part.length > 1)
    : [];
}
