/** Names the client requests that the harness sends to Multi-Paxos nodes. */
import { shortenWithDigest } from '../../trace/parse/show.js';
import { canonicalJson } from '../../trace/wire/values.js';
import { isCommandKind } from '../../trace/wire/versions.js';
import type { HelloAnswer } from '../../trace/wire/wire.js';
import { driveProfileOf } from '../adapter/profiles.js';

/**
 * Returns true if Multi-Paxos nodes want an `op` with each request. Other nodes get none, so that
 * their commands and traces stay as they were recorded.
 */
export const wantsRequestIds = (hello: HelloAnswer): boolean =>
  driveProfileOf(hello).hasSlots &&
  (hello.caps?.requests === true || hello.complete?.some(isCommandKind) === true);

/**
 * Returns the id of the request for a value, so a repeated value is a retry. A counter would change
 * the content of later messages whenever shrinking removes a request.
 */
export const requestIdFor = (value: unknown): string =>
  typeof value === 'string' && /^\w{1,32}$/.test(value)
    ? `request-${value}`
    : `request:${shortenWithDigest(canonicalJson(value))}`;
