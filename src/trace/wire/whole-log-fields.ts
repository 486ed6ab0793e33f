/**
 * Validates the header and event fields that are specific to whole-log traces, in which nodes adopt
 * the leader's entire log as in Raft (spec/whole-logs.md).
 */

import { type SourcePosition, profileHints, traceError } from '../parse/errors.js';
import { showJson } from '../parse/show.js';
import { checkSafeInteger } from './slots.js';
import type { ConfigureEvent, SnapshotEvent, TraceEvent, TraceHeader } from './wire.js';

const WHOLE_LOG_PROFILE = 'whole-log';

/** The event kinds that must state a log length in `upto`. */
export const KINDS_WITH_LOG_LENGTH: ReadonlySet<string> = new Set([
  'accept',
  'accepted',
  'chosen',
  'decided',
]);

const WHOLE_LOG_FIELDS = ['last', 'to', 'log', 'outgoing', 'pending'] as const;

function findWholeLogField(event: TraceEvent): string | undefined {
  const field = WHOLE_LOG_FIELDS.find((name) => Object.hasOwn(event, name));
  if (field !== undefined) return field;
  if (event.kind === 'snapshot') return event.ballot === undefined ? undefined : 'ballot';
  const statesLength =
    event.kind !== 'accepted' &&
    KINDS_WITH_LOG_LENGTH.has(event.kind) &&
    Object.hasOwn(event, 'upto');
  return statesLength ? 'upto' : undefined;
}

/**
 * Throws TraceSchemaError NOT_IN_PROFILE if the event has a field that is allowed only in traces of
 * Raft-style (whole-log) protocols.
 */
export function rejectWholeLogFields(
  event: TraceEvent,
  position: SourcePosition,
  profile: string,
): void {
  const wholeLogField = findWholeLogField(event);
  if (wholeLogField === undefined) return;
  const hints = profileHints(
    'for a whole-log protocol (Raft, Viewstamped Replication or Sequence Paxos), write',
    WHOLE_LOG_PROFILE,
  );
  const mayShareBallots = event.kind === 'promise' && wholeLogField === 'to';
  const alternative = mayShareBallots
    ? '; if leaders only compete for ballots, add "shared": true under "ballots" instead'
    : '';
  throw traceError(
    'NOT_IN_PROFILE',
    { ...position, field: wholeLogField },
    {
      expected: `no such field in the profile ${showJson(profile)}`,
      got: 'one',
      hint: hints.hint + alternative,
      adapterHint: hints.adapterHint! + alternative,
    },
  );
}

/**
 * Checks that a whole-log header has a `stamp`, and that no other header has `stamp`,
 * `activation` or `configuration`. Throws TraceSchemaError MISSING_FIELD or NOT_IN_PROFILE.
 */
export function checkWholeLogHeader(
  header: TraceHeader,
  isWholeLog: boolean,
  position: SourcePosition,
): void {
  const { profile, stamp } = header;
  const field = (['stamp', 'activation', 'configuration'] as const).find(
    (name) => header[name] !== undefined,
  );
  if (!isWholeLog && field !== undefined)
    throw traceError(
      'NOT_IN_PROFILE',
      { ...position, field },
      {
        expected: `no such field in the profile ${showJson(profile)}`,
        got: 'one',
        ...profileHints(
          'this field is for whole-log protocols such as Raft. Remove it, or write',
          WHOLE_LOG_PROFILE,
        ),
      },
    );
  if (!isWholeLog || stamp !== undefined) return;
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

/** Throws TraceSchemaError BAD_VALUE or LIMIT. */
export function checkStartConfiguration(
  { configuration, since }: TraceHeader,
  position: SourcePosition,
): void {
  if (configuration === undefined) return;
  checkMembershipChange(configuration, position);
  const lowestSince = Math.max(2, Number(configuration.from ?? 0) + 1);
  if (Number(since ?? 0) >= lowestSince) return;
  throw traceError(
    'BAD_VALUE',
    { ...position, field: 'since' },
    {
      expected: `at least ${lowestSince}, because "configuration" describes the entries below it`,
      got: since === undefined ? 'no such field' : showJson(since),
      hint:
        'set "since" to the first entry that is logged in full. If logging began with ' +
        'the run, remove "configuration" and log a "configure" event with "from": 0',
    },
  );
}

/** The event kinds whose `slot` is the position of an entry in the replicated log. */
export const KINDS_WITH_POSITION: ReadonlySet<string> = new Set([
  'propose',
  'returned',
  'unknown',
  'failed',
  'applied',
  'executed',
  'skipped',
]);

/** Returns the event's first field that has a meaning only in Multi-Paxos. */
function findMultiPaxosField(event: TraceEvent): string | undefined {
  if ('slot' in event && !KINDS_WITH_POSITION.has(event.kind)) return 'slot';
  if ('from' in event && event.kind !== 'configure') return 'from';
  if ('upto' in event && event.kind === 'promise') return 'upto';
  if ('floor' in event) return 'floor';
  return 'votes' in event ? 'votes' : undefined;
}

/**
 * Validates an event in a trace of a Raft-style (whole-log) protocol. Throws TraceSchemaError
 * NOT_IN_PROFILE, MISSING_FIELD, BAD_VALUE or LIMIT.
 */
export function checkWholeLogEvent(event: TraceEvent, position: SourcePosition): void {
  if (event.kind === 'state')
    throw traceError(
      'NOT_IN_PROFILE',
      { ...position, field: 'kind' },
      {
        expected: `an event kind of the profile "${WHOLE_LOG_PROFILE}"`,
        got: showJson(event.kind),
        hint: 'remove the event',
      },
    );
  const field = findMultiPaxosField(event);
  if (field !== undefined)
    throw traceError(
      'NOT_IN_PROFILE',
      { ...position, field },
      {
        expected: `no such field in the profile "${WHOLE_LOG_PROFILE}"`,
        got: 'one',
        ...profileHints(
          'give the length of the replicated log with "upto", or in a promise with "last": ' +
            '[ballot, length]. For Multi-Paxos, write',
          'multi',
        ),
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
  if ('slot' in event) checkSafeInteger(event.slot, ['slot'], position);
  if (event.kind === 'configure') checkMembershipChange(event, position);
  else if (event.kind === 'snapshot') checkSnapshot(event, position);
  else if (event.kind === 'trim' || event.kind === 'read')
    checkSafeInteger(event.upto, ['upto'], position);
}

function checkMembershipChange(event: Partial<ConfigureEvent>, position: SourcePosition): void {
  const { members, outgoing, quorums, pending } = event;
  checkSafeInteger(event.epoch, ['epoch'], position);
  checkSafeInteger(event.from, ['from'], position);
  const mayOmitMembers = pending === true && outgoing === undefined && quorums === undefined;
  if (members === undefined && !mayOmitMembers)
    throw traceError(
      'MISSING_FIELD',
      { ...position, field: 'members' },
      {
        expected: 'the list of voters',
        got: 'no such field',
        hint: 'add "members". Only a "pending" change without "outgoing" and "quorums" may omit it',
      },
    );
  const isJoint = outgoing !== undefined && outgoing.length > 0;
  if (isJoint && quorums !== undefined && quorums.kind !== 'majority')
    throw traceError(
      'BAD_VALUE',
      { ...position, field: 'quorums' },
      {
        expected: 'majorities in a joint configuration',
        got: showJson(quorums.kind),
        hint: 'remove "quorums" or "outgoing"',
      },
    );
}

function checkSnapshot(event: SnapshotEvent, position: SourcePosition): void {
  checkSafeInteger(event.upto, ['upto'], position);
  checkSafeInteger(event.last, ['last'], position);
  if (event.last === undefined) return;
  const location = { ...position, field: 'last' };
  if (event.installed !== true)
    throw traceError('BAD_VALUE', location, {
      expected: 'no "last" in a snapshot that the node took itself',
      got: showJson(event.last),
      hint: 'add "installed": true if the node received the snapshot, or remove "last"',
    });
  if (Number(event.last) < Number(event.upto))
    throw traceError('BAD_VALUE', location, {
      expected: `at least ${event.upto} ("upto")`,
      got: showJson(event.last),
      hint: '"last" is the length of the replicated log, including the entries in the snapshot',
    });
}
