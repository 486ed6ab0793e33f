/** Turns the filled-in `members` and `outgoing` templates of a `configure` event into node lists. */

import { type SourcePosition, traceError } from '../../trace/parse/errors.js';
import { showJson } from '../../trace/parse/show.js';
import { parseJson } from './request-lists.js';

export interface MemberFields {
  members?: readonly string[];
  outgoing?: readonly string[];
}

/** Replaces the event's member fields with lists of names, and removes an empty `outgoing`. */
export function parseMemberFields(event: MemberFields, position: SourcePosition): void {
  for (const field of ['members', 'outgoing'] as const)
    if (event[field] !== undefined) event[field] = namesOf(event[field], { ...position, field });
  if (event.outgoing?.length === 0) delete event.outgoing;
}

function namesOf(list: unknown, location: SourcePosition & { readonly field: string }): string[] {
  const items = typeof list === 'string' ? splitList(list) : list;
  const names = Array.isArray(items) ? items.map(nameOf) : undefined;
  if (names?.every((name) => name !== undefined) === true) return [...new Set(names)];
  throw traceError('BAD_VALUE', location, {
    expected: 'a list of node names',
    got: showJson(list),
    hint:
      'Capture a JSON array or names separated by commas or spaces, ' +
      `or write ${location.field}: [{ each: voters, name: '{node}' }] with "lists".`,
  });
}

/** Reads a JSON array, or names with optional brackets as in Go's `[1 2 3]` and Rust's `{1, 2}`. */
function splitList(text: string): unknown {
  const trimmed = text.trim();
  // Go encodes an empty slice as null.
  if (trimmed === 'null') return [];
  const inner = /^(?:\[.*\]|\{.*\}|\(.*\))$/s.test(trimmed) ? trimmed.slice(1, -1) : trimmed;
  if (/[[\]{}()]/.test(inner) || /^\s*"[^"]*"\s*:/.test(inner)) return parseJson(trimmed);
  // Splitting keeps the digits of a 64-bit id, which parsing it as a JSON number would round.
  if (!inner.includes('"')) return inner.split(/[\s,]+/).filter((name) => name !== '');
  return parseJson(`[${inner}]`);
}

function nameOf(item: unknown): string | undefined {
  const name = typeof item === 'object' && item !== null && 'name' in item ? item.name : item;
  if (Number.isSafeInteger(name)) return String(name);
  return typeof name === 'string' && name !== '' ? name : undefined;
}
