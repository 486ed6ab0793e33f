/**
 * Classifies event kinds that the format does not define: extensions and unknown kinds are ignored,
 * and misspellings are errors.
 */

import { type SourcePosition, traceError } from '../parse/errors.js';
import { showJson } from '../parse/show.js';
import { didYouMean, findClosestWord } from '../parse/spelling.js';
import { type EventKind, EVENT_KINDS } from './fields.js';
import { isKnownVersion } from './validate.js';
import { isCommandKind, predatesCommands } from './versions.js';

export const isExtensionKind = (kind: unknown): boolean =>
  typeof kind === 'string' && kind.startsWith('x-');

export const isUnknownKind = (kind: string): boolean =>
  !isExtensionKind(kind) && !(EVENT_KINDS as readonly string[]).includes(kind);

export const describeUnknownKind = (kind: string): string =>
  `the unknown event kind ${showJson(kind)} ` +
  `(${didYouMean(kind, EVENT_KINDS, `the known kinds are ${EVENT_KINDS.join(', ')}`)})`;

/** Reduces a kind to its letters, in lower case and normalized form. */
const lettersOf = (kind: string): string =>
  kind
    .normalize('NFKC')
    .toLowerCase()
    .replace(/[^\p{L}]/gu, '');

/**
 * Returns the known event kind that `kind` probably misspells. If the trace uses a newer format
 * version, a similar name may be a new kind. In that case only differences in case, punctuation and
 * other non-letters count as misspellings.
 */
function findIntendedKind(kind: string, allowsTypos: boolean): EventKind | undefined {
  const letters = lettersOf(kind);
  return (
    EVENT_KINDS.find((knownKind) => knownKind === letters) ??
    (allowsTypos ? (findClosestWord(kind, EVENT_KINDS) as EventKind | undefined) : undefined)
  );
}

/** Returns true for a known kind, an extension kind or a misspelling of a known kind. */
export const resemblesEventKind = (kind: string): boolean =>
  !isUnknownKind(kind) || findIntendedKind(kind, true) !== undefined;

/**
 * Throws TraceSchemaError BAD_VALUE if an unknown kind is a misspelling of a known one, because
 * ignoring it would leave, say, a vote unchecked.
 */
export function rejectMisspelledKind(
  kind: string,
  version: string,
  location: SourcePosition & { readonly field: string },
): void {
  const knownKind = findIntendedKind(kind, isKnownVersion(version));
  // A name that resembles a later kind was valid when the trace's version was current.
  if (knownKind === undefined || (isCommandKind(knownKind) && predatesCommands(version))) return;
  throw traceError('BAD_VALUE', location, {
    expected: 'a known event kind',
    got: showJson(kind),
    hint:
      `did you mean ${showJson(knownKind)}? A custom event kind ` +
      'must start with "x-", and paxcheck ignores it',
  });
}
