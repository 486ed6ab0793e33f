/** Interprets a node's reply to a `lin-kv` request, following Maelstrom's doc/protocol.md. */

import type { MessageBody } from './network/types.js';
import type { MaelstromOperation, OperationCounts } from './types.js';

const KEY_DOES_NOT_EXIST = 20;
/** After any other code, including a node's own codes, the operation may still take effect. */
const DEFINITE_ERROR_CODES: ReadonlySet<number> = new Set([1, 10, 11, 12, 14, 20, 21, 22, 30]);
const MAX_ERROR_TEXT_LENGTH = 200;

export interface Completion extends Pick<MaelstromOperation, 'outcome' | 'error'> {
  readonly countedAs: keyof OperationCounts;
  /** The result of a successful read. Null means that the key does not exist. */
  readonly readValue?: number | null;
  /** `value` means that a read returned neither a number nor null. */
  readonly malformed?: 'reply' | 'value';
}

export type Counts = Record<keyof OperationCounts, number>;

export const newCounts = (): Counts => ({ succeeded: 0, failed: 0, timedOut: 0, indefinite: 0 });

/**
 * `reply` is undefined after a timeout. As in Maelstrom, errors 20 and 22 of a cas say only that the
 * cas had no effect. Error 20 of a read is the protocol's way to return a missing key, so it is
 * judged like any other result.
 */
export function interpretReply(
  type: MaelstromOperation['type'],
  reply: MessageBody | undefined,
): Completion {
  // A read changes nothing, so a read without a result might as well have failed.
  const unknownOutcome = type === 'read' ? 'fail' : 'info';
  if (reply === undefined) return { outcome: unknownOutcome, countedAs: 'timedOut' };
  const { type: replyType, code, text, value } = reply;
  if (replyType === 'error' && typeof code === 'number' && Number.isSafeInteger(code)) {
    const error = {
      code,
      ...(typeof text === 'string' && { text: text.slice(0, MAX_ERROR_TEXT_LENGTH) }),
    };
    if (type === 'read' && code === KEY_DOES_NOT_EXIST)
      return { outcome: 'ok', countedAs: 'succeeded', readValue: null, error };
    return DEFINITE_ERROR_CODES.has(code)
      ? { outcome: 'fail', countedAs: 'failed', error }
      : { outcome: unknownOutcome, countedAs: 'indefinite', error };
  }
  if (replyType !== `${type}_ok` || (type === 'read' && value === undefined))
    return { outcome: unknownOutcome, countedAs: 'indefinite', malformed: 'reply' };
  if (type !== 'read') return { outcome: 'ok', countedAs: 'succeeded' };
  return value === null || (typeof value === 'number' && Number.isFinite(value))
    ? { outcome: 'ok', countedAs: 'succeeded', readValue: value }
    : { outcome: 'fail', countedAs: 'indefinite', malformed: 'value' };
}
