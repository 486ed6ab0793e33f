/** What the header and the events of a trace have whose logs are adopted as a whole (spec/whole-logs.md). */
import type { Place } from '../parse/errors.js';
import { traceError } from '../parse/errors.js';
import type { JsonObject } from '../parse/parse.js';
import { show } from '../parse/show.js';
import { isWhole, NEEDS_LENGTH, WHOLE } from './whole.js';
import type { TraceEvent, TraceHeader } from './wire.js';

/** What its header may leave out: nothing is asked of a line that is not there. */
export const withDefaults = (data: JsonObject): JsonObject =>
  data.profile === WHOLE
    ? { complete: [], durable: 'before-send', source: { implementation: 'not named' }, ...data }
    : data;

/** Throws TraceSchemaError MISSING_FIELD, NOT_IN_PROFILE. */
export function checkStamp({ profile, stamp }: TraceHeader, place: Place): void {
  if (isWhole({ profile }) === (stamp !== undefined)) return;
  if (stamp !== undefined)
    throw traceError(
      'NOT_IN_PROFILE',
      { ...place, field: 'stamp' },
      {
        expected: `no such field in the profile ${show(profile)}`,
        got: 'one',
        hint: `it is for logs that are adopted as a whole: "profile": "${WHOLE}"`,
      },
    );
  throw traceError(
    'MISSING_FIELD',
    { ...place, field: 'stamp' },
    {
      expected: '"entry" or "history"',
      got: 'no such field',
      hint: '"entry" for Raft, where a log is of a term with its first entry there; "history" for Viewstamped Replication, Sequence Paxos and others that adopt a log by a message of its own',
    },
  );
}

const KINDS: ReadonlySet<string> = new Set([
  'prepare',
  'promise',
  'crash',
  'restart',
  'lost',
  'propose',
  'nack',
  'applied',
  ...NEEDS_LENGTH,
]);
const NOT_HERE = ['slot', 'from', 'floor', 'votes'] as const;

/** Throws TraceSchemaError NOT_IN_PROFILE, MISSING_FIELD. */
export function checkWhole(event: TraceEvent, place: Place): void {
  if (!KINDS.has(event.kind))
    throw traceError(
      'NOT_IN_PROFILE',
      { ...place, field: 'kind' },
      {
        expected: `a kind of event of the profile "${WHOLE}"`,
        got: show(event.kind),
        hint: 'leave it out',
      },
    );
  const field = NOT_HERE.find((name) => Object.hasOwn(event, name));
  if (field !== undefined)
    throw traceError(
      'NOT_IN_PROFILE',
      { ...place, field },
      {
        expected: `no such field in the profile "${WHOLE}"`,
        got: 'one',
        hint: 'say how long the log is: "upto", and in a promise "last": [ballot, length]; if each slot is decided by itself, as in Multi-Paxos, write "profile": "multi" into the header',
      },
    );
  if (NEEDS_LENGTH.has(event.kind) && !Object.hasOwn(event, 'upto'))
    throw traceError(
      'MISSING_FIELD',
      { ...place, field: 'upto' },
      {
        expected: 'a length',
        got: 'no such field',
        hint: 'say up to which entry the log reaches, counted from 1; 0: it is empty',
      },
    );
}
