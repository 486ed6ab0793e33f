/**
 * Validates the header and event fields that are specific to whole-log traces, in which nodes adopt
 * the leader's entire log as in Raft (spec/whole-logs.md).
 */
import type { SourcePosition } from '../parse/errors.js';
import { traceError } from '../parse/errors.js';
import { showJson } from '../parse/show.js';
import type { TraceEvent, TraceHeader } from './wire.js';

const WHOLE_LOG_PROFILE = 'whole-log';

/** The event kinds that must state a log length in `upto`. */
export const KINDS_WITH_LOG_LENGTH: ReadonlySet<string> = new Set([
  'accept',
  'accepted',
  'chosen',
  'decided',
]);

/**
 * Throws TraceSchemaError NOT_IN_PROFILE if the event has a field that is allowed only in traces of
 * Raft-style (whole-log) protocols.
 */
export function rejectWholeLogFields(
  event: TraceEvent,
  position: SourcePosition,
  profile: string,
): void {
  const wholeLogField =
    (['last', 'to', 'log'] as const).find((name) => Object.hasOwn(event, name)) ??
    (event.kind !== 'accepted' &&
    KINDS_WITH_LOG_LENGTH.has(event.kind) &&
    Object.hasOwn(event, 'upto')
      ? 'upto'
      : undefined);
  if (wholeLogField === undefined) return;
  const hint =
    'if nodes adopt the log of another one as a whole, as in Raft, Viewstamped Replication or ' +
    `Sequence Paxos, write "profile": "${WHOLE_LOG_PROFILE}" into the header`;
  throw traceError(
    'NOT_IN_PROFILE',
    { ...position, field: wholeLogField },
    { expected: `no such field in the profile ${showJson(profile)}`, got: 'one', hint },
  );
}

/**
 * Checks that the header has a `stamp` field if `isRequired` is true, and lacks it otherwise. In
 * Raft-style protocols, `stamp` says how the ballot of a replicated log is determined. Throws
 * TraceSchemaError MISSING_FIELD or NOT_IN_PROFILE.
 */
export function checkStamp(
  { profile, stamp }: TraceHeader,
  isRequired: boolean,
  position: SourcePosition,
): void {
  if (isRequired === (stamp !== undefined)) return;
  if (stamp !== undefined)
    throw traceError(
      'NOT_IN_PROFILE',
      { ...position, field: 'stamp' },
      {
        expected: `no such field in the profile ${showJson(profile)}`,
        got: 'one',
        hint: `it is for logs that are adopted as a whole: "profile": "${WHOLE_LOG_PROFILE}"`,
      },
    );
  throw traceError(
    'MISSING_FIELD',
    { ...position, field: 'stamp' },
    {
      expected: '"entry" or "history"',
      got: 'no such field',
      hint:
        '"entry" for Raft, where a log is of a term with its first entry ' +
        'there; "history" for Viewstamped Replication, Sequence Paxos and ' +
        'others that adopt a log by a message of its own',
    },
  );
}

const WHOLE_LOG_KINDS: ReadonlySet<string> = new Set([
  'prepare',
  'promise',
  'crash',
  'restart',
  'lost',
  'propose',
  'nack',
  'applied',
  ...KINDS_WITH_LOG_LENGTH,
]);
const FORBIDDEN_FIELDS = ['slot', 'from', 'floor', 'votes'] as const;

/**
 * Validates an event in a trace of a Raft-style (whole-log) protocol. Throws TraceSchemaError
 * NOT_IN_PROFILE or MISSING_FIELD.
 */
export function checkWholeLogEvent(event: TraceEvent, position: SourcePosition): void {
  if (!WHOLE_LOG_KINDS.has(event.kind))
    throw traceError(
      'NOT_IN_PROFILE',
      { ...position, field: 'kind' },
      {
        expected: `a kind of event of the profile "${WHOLE_LOG_PROFILE}"`,
        got: showJson(event.kind),
        hint: 'leave it out',
      },
    );
  const field = FORBIDDEN_FIELDS.find((name) => Object.hasOwn(event, name));
  if (field !== undefined)
    throw traceError(
      'NOT_IN_PROFILE',
      { ...position, field },
      {
        expected: `no such field in the profile "${WHOLE_LOG_PROFILE}"`,
        got: 'one',
        hint:
          'say how long the log is: "upto", and in a promise "last": [ballot, ' +
          'length]; if each slot is decided by itself, as in Multi-Paxos, ' +
          'write "profile": "multi" into the header',
      },
    );
  if (KINDS_WITH_LOG_LENGTH.has(event.kind) && !Object.hasOwn(event, 'upto'))
    throw traceError(
      'MISSING_FIELD',
      { ...position, field: 'upto' },
      {
        expected: 'a length',
        got: 'no such field',
        hint: 'say up to which entry the log reaches, counted from 1; 0: it is empty',
      },
    );
}
