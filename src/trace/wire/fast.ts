/** What a trace with fast ballots has, and no other (spec/fast-ballots.md). */
import type { Place, TraceError } from '../parse/errors.js';
import { traceError } from '../parse/errors.js';
import { show } from '../parse/show.js';
import type { TraceEvent, TraceHeader } from './wire.js';

export const isFast = ({ profile }: Pick<TraceHeader, 'profile'>): boolean => profile === 'fast';

/** Throws TraceSchemaError MISSING_FIELD, NOT_IN_PROFILE. */
export function checkFastQuorums({ profile, fastQuorums }: TraceHeader, place: Place): void {
  if (isFast({ profile }) === (fastQuorums !== undefined)) return;
  if (fastQuorums !== undefined) throw notHere('fastQuorums', profile, place);
  const hint =
    'say how many acceptors suffice where clients propose, as for "quorums": of 4 acceptors {"kind":"flexible","phase1":3,"phase2":3}';
  throw traceError(
    'MISSING_FIELD',
    { ...place, field: 'fastQuorums' },
    { expected: 'the quorums of fast ballots', got: 'no such field', hint },
  );
}

const notHere = (field: string, profile: string, place: Place): TraceError =>
  traceError(
    'NOT_IN_PROFILE',
    { ...place, field },
    {
      expected: `no such field in the profile ${show(profile)}`,
      got: 'one',
      hint: 'it is for ballots in which clients propose: "profile": "fast"',
    },
  );

/** Throws TraceSchemaError NOT_IN_PROFILE. */
export function refuseAny(event: TraceEvent, { profile }: TraceHeader, place: Place): void {
  if ('any' in event) throw notHere('any', profile, place);
}

/** A ballot has several values, so that nobody can tell which one is meant where it is left out. Throws TraceSchemaError MISSING_FIELD, BAD_VALUE. */
export function checkTold(event: TraceEvent, place: Place): void {
  const missing = (field: string, hint: string): TraceError =>
    traceError(
      'MISSING_FIELD',
      { ...place, field },
      { expected: 'a value', got: 'no such field', hint },
    );
  const { kind, any, value } = event as {
    readonly kind: string;
    readonly any?: true;
    readonly value?: unknown;
  };
  if (any !== undefined && value !== undefined)
    throw traceError(
      'BAD_VALUE',
      { ...place, field: 'any' },
      {
        expected: 'no such field beside a value',
        got: 'true',
        hint: 'a leader proposes a value, or lets clients propose: leave one of the two out',
      },
    );
  if (any === undefined && value === undefined && OF_VALUE.has(kind))
    throw missing(
      'value',
      kind === 'accept'
        ? 'say what was proposed, or "any": true if clients may propose'
        : 'say which value: a fast ballot may have several',
    );
  if (event.kind === 'promise' && event.votes === undefined)
    throw missing('votes', 'say which vote was reported; []: none');
  const { votes = [] } = event as { readonly votes?: readonly { readonly value?: unknown }[] };
  const place_ = votes.findIndex((vote) => vote.value === undefined);
  if (place_ >= 0)
    throw missing(`votes[${place_}].value`, 'say which value: a fast ballot may have several');
}

const OF_VALUE: ReadonlySet<string> = new Set(['accept', 'accepted', 'chosen', 'decided']);
