/** Turns the filled-in `ops` template of a mapped event into a list of request ids. */

import { parseLogJson } from '../../trace/log-lines/json-lines.js';
import { type SourcePosition, traceError } from '../../trace/parse/errors.js';
import { showJson } from '../../trace/parse/show.js';

const MAX_ID_LENGTH = 128;

/** Returns a request id as a string. Throws a TraceError if a trace could not hold it. */
export function requestIdOf(id: unknown, position: SourcePosition): string {
  const text = Number.isSafeInteger(id) ? String(id) : id;
  if (typeof text === 'string' && text !== '' && Array.from(text).length <= MAX_ID_LENGTH)
    return text;
  throw traceError(
    'BAD_VALUE',
    { ...position, field: 'op' },
    {
      expected: `a request id of 1 to ${MAX_ID_LENGTH} characters`,
      got: showJson(id ?? null),
      hint: "Capture only what identifies the request, as in op: '{client}.{sequence}'.",
    },
  );
}

/**
 * Returns the ids in a list whose items are ids or `{ op }` objects, or in the JSON text of such a
 * list. Throws a TraceError for anything else.
 */
export function requestIdsOf(ops: unknown, position: SourcePosition): string[] {
  const items = typeof ops === 'string' ? parseJson(ops) : ops;
  if (!Array.isArray(items))
    throw traceError(
      'BAD_VALUE',
      { ...position, field: 'ops' },
      {
        expected: 'a list of request ids',
        got: showJson(ops),
        hint: "Write ops: ['{id}'] for one request, or ops: [{ each: batch, op: '{id}' }] with \"lists\".",
      },
    );
  return items.map((item: unknown) =>
    requestIdOf(
      typeof item === 'object' && item !== null && 'op' in item ? item.op : item,
      position,
    ),
  );
}

/** Returns undefined if the text is not JSON. */
export function parseJson(text: string): unknown {
  try {
    return parseLogJson(text);
  } catch {
    return undefined;
  }
}
