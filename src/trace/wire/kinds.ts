/** Kinds of events that the format does not have: some are passed over, some are mistakes. */
import type { Place } from '../parse/errors.js';
import { traceError } from '../parse/errors.js';
import { didYouMean, nearest } from '../parse/nearest.js';
import { show } from '../parse/show.js';
import type { EventKind } from './fields.js';
import { EVENT_KINDS } from './fields.js';

export const isExtension = (kind: unknown): boolean =>
  typeof kind === 'string' && kind.startsWith('x-');

export const isUnknown = (kind: string): boolean =>
  !isExtension(kind) && !(EVENT_KINDS as readonly string[]).includes(kind);

export const unknownKind = (kind: string): string =>
  `${show(kind)}, which is no kind of event (${didYouMean(kind, EVENT_KINDS, `the kinds are ${EVENT_KINDS.join(', ')}`)})`;

/** Letters alone, whatever their case and width. */
const lettersOf = (kind: string): string =>
  kind
    .normalize('NFKC')
    .toLowerCase()
    .replace(/[^\p{L}]/gu, '');

/** What somebody meant who wrote an unknown kind. A later version may have kinds that are like ours, but for more than their letter case. */
function meant(kind: string, isOurs: boolean): EventKind | undefined {
  const letters = lettersOf(kind);
  return (
    EVENT_KINDS.find((known) => known === letters) ??
    (isOurs ? (nearest(kind, EVENT_KINDS) as EventKind | undefined) : undefined)
  );
}

/** A kind of this text, or one that somebody misspelled. */
export const isLikeKind = (kind: string): boolean =>
  !isUnknown(kind) || meant(kind, true) !== undefined;

/** Throws TraceSchemaError BAD_VALUE for an unknown kind that is a known one misspelled: a vote that is passed over is a vote that nobody judges. `isOurs`: the trace is of the version of this reader. */
export function refuseMisspelled(
  kind: string,
  isOurs: boolean,
  location: Place & { readonly field: string },
): void {
  const known = meant(kind, isOurs);
  if (known === undefined) return;
  throw traceError('BAD_VALUE', location, {
    expected: 'a kind of event as the format writes it',
    got: show(kind),
    hint: `did you mean ${show(known)}? a kind of your own begins with "x-", and is ignored`,
  });
}
