/** Validates the event fields that are specific to CASPaxos-style registers (spec/registers.md). */

import { type SourcePosition, profileHints, traceError } from '../parse/errors.js';
import { showJson } from '../parse/show.js';
import type { TraceEvent } from './wire.js';

const REGISTER_FIELDS = ['does', 'expected', 'applied'] as const;

/** Throws TraceSchemaError NOT_IN_PROFILE if the event has a field of a register operation. */
export function rejectRegisterFields(
  event: TraceEvent,
  position: SourcePosition,
  profile: string,
): void {
  const field = REGISTER_FIELDS.find((name) => Object.hasOwn(event, name));
  if (field === undefined) return;
  throw traceError(
    'NOT_IN_PROFILE',
    { ...position, field },
    {
      expected: `no such field in the profile ${showJson(profile)}`,
      got: 'one',
      ...profileHints('reads and compare-and-set operations need', 'register'),
    },
  );
}
