/** Sorts messages into classes without knowing their protocol. A poor class only wastes steps. */

import { isObject } from '../../../base/objects.js';
import { dataOf, segmentOf } from '../../../schedule/segment.js';
import { kindOfFrames } from '../readable/http2.js';
import { attempt } from '../readable/values.js';
import type { DrivenCluster } from '../run/cluster.js';

/** Deep enough for an envelope around a tagged body. Deeper fields are mostly log entries. */
const MAX_DEPTH = 3;

const KIND_FIELD = /type|kind|tag/i;

/** Matches `prepare` and `p1a`, but no node name, client value or request id. */
const WORD = /^(?=.{2,40}$)[a-z_.-]*(\d[ab]|[a-z]{2})[a-z]*$/i;

/**
 * Returns what is left of a message without its ballots, slots and values: its kind, fields and
 * flags, and which lists are empty. An encoded message is known only by its rough length.
 */
export function shapeOf(message: unknown): string {
  if (typeof message === 'string') return String(Math.round(4 * Math.log2(message.length)));
  return outline(message, MAX_DEPTH);
}

/** On sockets, `type` names what the program has written, and the other fields are mostly TCP's. */
export const shapeIn = ({ tcpView }: Pick<DrivenCluster, 'tcpView'>, message: unknown): string =>
  tcpView !== undefined && isObject(message) && typeof message.type === 'string'
    ? kindOnSockets(message, message.type)
    : shapeOf(message);

/** In Base64, the preface of HTTP/2, or a frame of less than 16 kB. */
const HTTP2_FRONT = /^(UFJJ|A[A-D])/;

/** Of the layers, only Node's knows HTTP/2. The others take some word in the bytes for the kind. */
function kindOnSockets(message: Readonly<Record<string, unknown>>, type: string): string {
  const envelope = { from: '', to: '', message };
  const segment = /^(tcp-|http2-)/.test(type) ? undefined : segmentOf(envelope);
  const isUnread =
    HTTP2_FRONT.test(String(segment?.parts[0]?.writes[0])) &&
    !/^(\/|HTTP\/2 )/.test(String(message.text));
  const kind = isUnread ? attempt(() => kindOfFrames(dataOf(envelope))) : undefined;
  return kind === undefined ? type : `http2-${segment!.isFromDialer ? 'call' : 'reply'} ${kind}`;
}

function outline(value: unknown, depth: number): string {
  if (typeof value === 'boolean' || value === null) return String(value);
  if (typeof value === 'string') return WORD.test(value) ? value : '';
  if (Array.isArray(value)) {
    if (depth < MAX_DEPTH) return value.length === 0 ? '[]' : '[...]';
    return value.map((item) => outline(item, depth - 1)).join();
  }
  if (!isObject(value) || depth === 0) return '';
  let fields = '';
  for (const name of Object.keys(value).sort()) {
    const field = value[name];
    if (KIND_FIELD.test(name) && typeof field === 'number') fields += `${name}:${field},`;
    else if (WORD.test(name) || depth === MAX_DEPTH)
      fields += `${name}:${outline(field, depth - 1)},`;
  }
  return `{${fields}}`;
}
