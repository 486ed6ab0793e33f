/** Some systems store a value in another form than the request's, such as with a revision. */

import { canonicalJson } from '../trace/wire/values.js';
import type { Operation } from './operations.js';

/** Like Knossos, takes an update's values from its `:ok` entry, but only if reads return that form. */
export function withStoredValues(operations: Operation[]): Operation[] {
  const requestByReply = new Map<string, string>();
  for (const { value, repliedValue } of operations) {
    if (repliedValue === undefined) continue;
    const [reply, request] = [canonicalJson(repliedValue), canonicalJson(value)];
    // A status such as "ok" answers different requests.
    if ((requestByReply.get(reply) ?? request) !== request) return operations;
    requestByReply.set(reply, request);
  }
  if (requestByReply.size === 0) return operations;
  const requests = new Set(requestByReply.values());
  const results = operations
    .filter(({ does, outcome }) => does === 'read' && outcome === 'ok')
    .map(({ value }) => canonicalJson(value));
  const isStoredForm =
    results.some((result) => requestByReply.has(result)) &&
    !results.some((result) => requests.has(result));
  if (!isStoredForm) return operations;
  return operations.map((operation) => ({
    ...operation,
    value: operation.repliedValue ?? operation.value,
    expected: operation.repliedExpected ?? operation.expected,
  }));
}
