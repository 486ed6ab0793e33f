/** Maelstrom's wire format: one JSON object per line, with `src`, `dest` and `body`. */

import { isObject, isNestedDeeperThan } from '../../../base/objects.js';
import { memberTexts } from './exact-json.js';
import type { Message, MessageBody } from './types.js';

/** Services and clients traverse bodies recursively, so the depth must be limited. */
const MAX_NESTING_DEPTH = 500;

/** Parses a line that `from` wrote. For a line that is not a message, returns the reason. */
export function parseMessage(line: string, from: string, sentAtMs: number): Message | string {
  let envelope: unknown;
  try {
    envelope = JSON.parse(line);
  } catch {
    return 'it is not JSON';
  }
  if (!isObject(envelope)) return 'it is not a JSON object';
  const { src, dest, body } = envelope;
  if (typeof src !== 'string') return '"src" must be a string';
  if (typeof dest !== 'string') return '"dest" must be a string';
  if (!isObject(body)) return '"body" must be an object';
  if (line.length > 2 * MAX_NESTING_DEPTH && isNestedDeeperThan(envelope, MAX_NESTING_DEPTH))
    return `it is nested more than ${MAX_NESTING_DEPTH} levels deep`;
  // In valid JSON a carriage return is only spacing, but many line readers end a line there.
  const text = line.trim().replaceAll('\r', ' ');
  return { from, src, dest, body, bodyText: memberTexts(text).get('body')!, text, sentAtMs };
}

const formatAddresses = (src: string, dest: string): string =>
  `"src":${JSON.stringify(src)},"dest":${JSON.stringify(dest)}`;

/** Creates a message from a client or a service. */
export const createMessage = (
  src: string,
  dest: string,
  bodyText: string,
  sentAtMs: number,
): Message => ({
  from: src,
  src,
  dest,
  body: JSON.parse(bodyText) as MessageBody,
  bodyText,
  text: `{${formatAddresses(src, dest)},"body":${bodyText}}`,
  sentAtMs,
});

/**
 * Formats the line that the destination reads. As in Maelstrom, the envelope has a new `id`, which
 * some nodes require, and no fields of the sender's own.
 */
export const formatDelivery = (message: Message, id: number): string =>
  `{"id":${id},${formatAddresses(message.src, message.dest)},"body":${message.bodyText}}`;
