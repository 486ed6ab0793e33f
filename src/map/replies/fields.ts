/** The event kind and the fields that only maps have, because replies never reach a trace. */

import type { MapFile } from '../../trace/wire/wire.js';

/** The fields that a map may add to those of the trace format, by event kind. */
export const REPLY_FIELDS: ReadonlyMap<string, readonly string[]> = new Map([
  ['reply', ['kind', 'at', 'sender', 'ballot', 'voted', 'decided', 'purges', 'ambiguous']],
  ['promise', ['address']],
]);

export const REQUIRED_REPLY_FIELDS: readonly string[] = ['sender', 'voted'];

export const hasReplies = ({ lines }: MapFile): boolean =>
  lines.some(({ events = [] }) => events.some(({ kind }) => kind === 'reply'));
