/** Some systems store a value in another form than the request's, such as with a revision. */

import { canonicalJson } from '../trace/wire/values.js';
import type { Operation } from './operations.js';

const scalarsOf = (value: unknown): string[] =>
  typeof value === 'object' && value !== null
    ? Object.values(value).flatMap(scalarsOf)
    : [String(value)];

function repeatsRequest({ value, repliedValue }: Operation): boolean {
  if (repliedValue === undefined) return false;
  const replied = new Set(scalarsOf(repliedValue));
  return scalarsOf(value).every((scalar) => replied.has(scalar));
}

/** Returns true if reads return the form that the updates' `:ok` entries have, on all keys. */
export function repliesWithStoredValues(operations: readonly Operation[]): boolean {
  const requestByReply = new Map<string, string>();
  for (const { value, repliedValue } of operations) {
    if (repliedValue === undefined) continue;
    const [reply, request] = [canonicalJson(repliedValue), canonicalJson(value)];
    // A status such as "ok" answers different requests.
    if ((requestByReply.get(reply) ?? request) !== request) return false;
    requestByReply.set(reply, request);
  }
  const requests = new Set(requestByReply.values());
  // If only one value is written, nothing else tells its stored form from a status.
  if (requests.size < 2 && !operations.some(repeatsRequest)) return false;
  const results = operations
    .filter(({ does, outcome }) => does === 'read' && outcome === 'ok')
    .map(({ value }) => canonicalJson(value));
  return (
    results.some((result) => requestByReply.has(result)) &&
    !results.some((result) => requests.has(result))
  );
}

/** Like Knossos, takes an update's values from its `:ok` entry. */
export const withStoredValues = (operation: Operation): Operation => ({
  ...operation,
  value: operation.repliedValue ?? operation.value,
  expected: operation.repliedExpected ?? operation.expected,
});
