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
    'for a whole-log protocol (Raft, Viewstamped Replication or Sequence ' +
    `Paxos), write "profile": "${WHOLE_LOG_PROFILE}" in the header`;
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
        hint:
          'this field is for whole-log protocols such as Raft. Remove it, ' +
          `or write "profile": "${WHOLE_LOG_PROFILE}" in the header`,
      },
    );
  throw traceError(
    'MISSING_FIELD',
    { ...position, field: 'stamp' },
    {
      expected: '"entry" or "history"',
      got: 'no such field',
      hint:
        'write "entry" for Raft, where the last entry determines the ballot of a ' +
        'replicated log. Write "history" for Viewstamped Replication and Sequence ' +
        'Paxos, where a node adopts the log of the leader in a separate step',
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
const FORBIDDEN_FIELDS = ['slot', 'from', 'floor', 'votes', 'ops'] as const;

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
        expected: `an event kind of the profile "${WHOLE_LOG_PROFILE}"`,
        got: showJson(event.kind),
        hint: 'remove the event',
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
          'give the length of the replicated log with "upto", or in a promise with "last": ' +
          '[ballot, length]. For Multi-Paxos, write "profile": "multi" in the header',
      },
    );
  if (KINDS_WITH_LOG_LENGTH.has(event.kind) && !Object.hasOwn(event, 'upto'))
    throw traceError(
      'MISSING_FIELD',
      { ...position, field: 'upto' },
      {
        expected: 'a length',
        got: 'no such field',
        hint: 'add "upto", the length of the replicated log (0 if it is empty)',
      },
    );
}
