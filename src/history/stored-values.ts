/** Some systems store a value in another form than the request's, such as with a revision. */

import { canonicalJson, scalarsIn } from '../trace/wire/values.js';
import type { Operation } from './operations.js';

function repeatsRequest({ value, repliedValue = [] }: Operation): boolean {
  const requested = scalarsIn(value).map(String);
  const replied = new Set(scalarsIn(repliedValue).map(String));
  return requested.length > 0 && requested.every((scalar) => replied.has(scalar));
}

/** Returns true if reads return the form that the updates' `:ok` entries have. */
export function hasStoredForm(operations: readonly Operation[], hasItElsewhere = false): boolean {
  const requestByReply = new Map<string, string>();
  for (const { value, repliedValue } of operations) {
    if (repliedValue === undefined) continue;
    const [reply, request] = [canonicalJson(repliedValue), canonicalJson(value)];
    // A status such as "ok" answers different requests.
    if ((requestByReply.get(reply) ?? request) !== request) return false;
    requestByReply.set(reply, request);
  }
  const requests = new Set(requestByReply.values());
  if (requests.size === 0) return false;
  // With only one request, that test cannot tell a status from a stored form.
  if (requests.size === 1 && !hasItElsewhere && !operations.some(repeatsRequest)) return false;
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
