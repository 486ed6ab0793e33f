/** Names the client requests that the harness sends to the nodes of a replicated log. */

import { shortenWithDigest } from '../../../trace/parse/show.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import { isCommandKind } from '../../../trace/wire/versions.js';
import type { HelloAnswer } from '../../../trace/wire/wire.js';
import { driveProfileOf } from '../../adapter/profiles.js';

/** Returns true if the nodes of a replicated log answer reads. */
export const wantsReads = (hello: HelloAnswer): boolean =>
  hello.caps?.reads === true && driveProfileOf(hello).hasSlots;

/**
 * Returns true if the nodes want an `op` with each request. Other nodes get none, so that
 * their commands and traces stay as they were recorded.
 */
export const wantsRequestIds = (hello: HelloAnswer): boolean =>
  driveProfileOf(hello).hasSlots &&
  (hello.caps?.requests === true ||
    wantsReads(hello) ||
    hello.complete?.some(isCommandKind) === true);

/**
 * Returns the id of the request for a value, so a repeated value is a retry. A counter would change
 * the content of later messages whenever shrinking removes a request.
 */
export const requestIdFor = (value: unknown): string => `request${suffixFor(value)}`;

/**
 * Returns an unused id for the read with this name. If two reads shared an id, the answer to the
 * first could pass for a stale answer to the second.
 */
export function readIdFor(name: unknown, usedIds: ReadonlySet<unknown>): string {
  const id = `read${suffixFor(name)}`;
  return usedIds.has(id) ? `${id}#${usedIds.size}` : id;
}

const suffixFor = (value: unknown): string =>
  typeof value === 'string' && /^\w{1,32}$/.test(value)
    ? `-${value}`
    : `:${shortenWithDigest(canonicalJson(value))}`;
