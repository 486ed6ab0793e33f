/** Whether a trace is of logs that are adopted as a whole, and what no other trace has. */
import type { Place } from '../parse/errors.js';
import { traceError } from '../parse/errors.js';
import { show } from '../parse/show.js';
import type { TraceEvent, TraceHeader } from './wire.js';

export const WHOLE = 'whole-log';

export const isWhole = ({ profile }: Pick<TraceHeader, 'profile'>): boolean => profile === WHOLE;

/** The kinds that say how long a log is. */
export const NEEDS_LENGTH: ReadonlySet<string> = new Set([
  'accept',
  'accepted',
  'chosen',
  'decided',
]);

/** Throws TraceSchemaError NOT_IN_PROFILE for what only such a trace has. */
export function refuseWhole(event: TraceEvent, { profile }: TraceHeader, place: Place): void {
  const own =
    (['last', 'to', 'log'] as const).find((name) => Object.hasOwn(event, name)) ??
    (event.kind !== 'accepted' && NEEDS_LENGTH.has(event.kind) && Object.hasOwn(event, 'upto')
      ? 'upto'
      : undefined);
  if (own === undefined) return;
  const hint = `if nodes adopt the log of another one as a whole, as in Raft, Viewstamped Replication or Sequence Paxos, write "profile": "${WHOLE}" into the header`;
  throw traceError(
    'NOT_IN_PROFILE',
    { ...place, field: own },
    { expected: `no such field in the profile ${show(profile)}`, got: 'one', hint },
  );
}
