/** Validates the fields that are specific to Fast Paxos traces (spec/fast-ballots.md). */

import { type SourcePosition, type TraceError, profileHints, traceError } from '../parse/errors.js';
import { showJson } from '../parse/show.js';
import type { TraceEvent, TraceHeader } from './wire.js';

/**
 * Checks that the header has `fastQuorums` if `isRequired` is true, and lacks that field otherwise.
 * Throws TraceSchemaError MISSING_FIELD or NOT_IN_PROFILE.
 */
export function checkFastQuorums(
  { profile, fastQuorums }: TraceHeader,
  isRequired: boolean,
  position: SourcePosition,
): void {
  if (isRequired === (fastQuorums !== undefined)) return;
  if (fastQuorums !== undefined) throw fastOnlyFieldError('fastQuorums', profile, position);
  const hint =
    'add "fastQuorums" in the same form as "quorums". For 4 ' +
    'acceptors, write {"kind":"flexible","phase1":3,"phase2":3}';
  throw traceError(
    'MISSING_FIELD',
    { ...position, field: 'fastQuorums' },
    { expected: 'the quorums of fast ballots', got: 'no such field', hint },
  );
}

const fastOnlyFieldError = (field: string, profile: string, position: SourcePosition): TraceError =>
  traceError(
    'NOT_IN_PROFILE',
    { ...position, field },
    {
      expected: `no such field in the profile ${showJson(profile)}`,
      got: 'one',
      ...profileHints('this field is for Fast Paxos; remove it, or write', 'fast'),
    },
  );

/** Throws TraceSchemaError NOT_IN_PROFILE if the event has the Fast Paxos field `any`. */
export function rejectFastFields(
  event: TraceEvent,
  position: SourcePosition,
  profile: string,
): void {
  if ('any' in event) throw fastOnlyFieldError('any', profile, position);
}

/**
 * Checks that an event states its values explicitly. A fast ballot can have several values, so an
 * omitted one cannot be inferred. Throws TraceSchemaError MISSING_FIELD or BAD_VALUE.
 */
export function checkFastEvent(event: TraceEvent, position: SourcePosition): void {
  const missingFieldError = (field: string, hint: string): TraceError =>
    traceError(
      'MISSING_FIELD',
      { ...position, field },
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
      { ...position, field: 'any' },
      {
        expected: 'either "value" or "any", not both',
        got: 'true',
        hint: 'keep "value" if the leader proposes a value, or "any" if it lets clients propose',
      },
    );
  if (any === undefined && value === undefined && KINDS_WITH_VALUE.has(kind))
    throw missingFieldError(
      'value',
      kind === 'accept'
        ? 'add the proposed "value", or "any": true if clients may propose'
        : 'add "value", because a fast ballot may have several values',
    );
  if (event.kind === 'promise' && event.votes === undefined)
    throw missingFieldError('votes', 'add "votes" with the reported vote, or [] for no vote');
  const { votes = [] } = event as { readonly votes?: readonly { readonly value?: unknown }[] };
  const valuelessVoteIndex = votes.findIndex((vote) => vote.value === undefined);
  if (valuelessVoteIndex >= 0)
    throw missingFieldError(
      `votes[${valuelessVoteIndex}].value`,
      'add "value", because a fast ballot may have several values',
    );
}

const KINDS_WITH_VALUE: ReadonlySet<string> = new Set(['accept', 'accepted', 'chosen', 'decided']);
