/**
 * Decides what a zero means in an untagged Go struct, which writes every field whether or not the
 * program has set it.
 */

import { hasFields } from '../../base/objects.js';
import { type SourcePosition, type TraceError, traceError } from '../parse/errors.js';
import type { JsonObject } from '../parse/parse.js';
import { showJson } from '../parse/show.js';
import { fieldNameOf, isGoName } from './field-names.js';
import { EVENT_FIELDS, REQUIRED_FIELDS } from './fields.js';
import { type TraceProfile, traceProfileOf } from './profiles.js';
import { SLOT_KINDS } from './slots.js';
import { KINDS_WITH_LOG_LENGTH, KINDS_WITH_POSITION } from './whole-log-fields.js';
import type { TraceHeader } from './wire.js';

export const isZeroValue = (data: unknown): boolean =>
  hasFields(data) ? Object.values(data).every(isZeroValue) : !data;

export const mayBeUnset = (data: unknown, key: string): boolean =>
  data === null || (isGoName(key) && isZeroValue(data));

/**
 * Returns the optional fields of `event` that the program has not set. Throws TraceSchemaError
 * BAD_VALUE if that cannot be told.
 */
export function unsetFieldsOf(
  written: JsonObject,
  event: JsonObject,
  header: TraceHeader,
  position: SourcePosition,
): string[] {
  const kind = event.kind as string;
  const fields = EVENT_FIELDS.get(kind)!;
  const isOfOtherKind = (key: string): boolean =>
    isGoName(key) && !fields.includes(fieldNameOf(key));
  const unset: string[] = [];
  for (const key in written) {
    if (!mayBeUnset(written[key], key)) continue;
    const name = fieldNameOf(key);
    if (!(name in event) || !fields.includes(name) || REQUIRED_FIELDS.get(kind)!.includes(name))
      continue;
    const meaning = meaningOfZero(name, event, traceProfileOf(header));
    if (meaning === 'stated') continue;
    if (meaning === 'ambiguous') {
      // A struct for this kind alone has only the fields that the program sets.
      if (!Object.keys(written).some(isOfOtherKind)) continue;
      if (name !== 'slot') throw ambiguousZeroError(key, showJson(written[key]), position);
      recordSlotUse(header, kind, false, position);
    }
    unset.push(name);
  }
  if (!isZeroValue(written.Slot)) recordSlotUse(header, kind, true, position);
  return unset;
}

/** For each trace, whether the events of each kind have set their `Slot`. */
const slotUseByTrace = new WeakMap<TraceHeader, Map<string, boolean>>();

/** A `Slot` that is 0 in all events of a kind is unset. Among other slots, 0 may be either. */
function recordSlotUse(
  header: TraceHeader,
  kind: string,
  isSet: boolean,
  position: SourcePosition,
): void {
  const isSetByKind = slotUseByTrace.get(header) ?? new Map<string, boolean>();
  if (isSetByKind.get(kind) === isSet) return;
  if (isSetByKind.has(kind)) throw ambiguousZeroError('Slot', `0 in some ${kind} events`, position);
  slotUseByTrace.set(header, isSetByKind.set(kind, isSet));
}

/**
 * A zero is `unset` if it is invalid there, or if omitting the field only claims less. It is
 * `ambiguous` if omitting the field claims something else.
 */
type ZeroMeaning = 'stated' | 'unset' | 'ambiguous';

const statedIf = (isStated: boolean): ZeroMeaning => (isStated ? 'stated' : 'unset');

/** Returns the meaning of a zero in an optional field of the event's kind. */
function meaningOfZero(name: string, event: JsonObject, profile: TraceProfile): ZeroMeaning {
  switch (name) {
    case 'value':
      return statedIf(!excludesValue(event, profile));
    case 'expected':
      return statedIf(profile.hasMutableValue);
    case 'applied':
      return profile.hasMutableValue ? 'ambiguous' : 'unset';
    case 'ballot':
      return statedIf(!('value' in event || event.kind === 'snapshot' || profile.adoptsWholeLogs));
    case 'slot':
      return meaningOfSlotZero(event, profile);
    case 'upto':
      return meaningOfUptoZero(event, profile);
    case 'from':
      return statedIf(event.kind === 'configure');
    case 'last':
      return statedIf(profile.adoptsWholeLogs && event.kind === 'promise');
    case 'promised':
      return statedIf(Array.isArray(event.promised) && event.promised.length === 0);
    default:
      // An unset slice is null, so a list was set.
      return statedIf(ALWAYS_STATED.has(name) || Array.isArray(event[name]));
  }
}

const ALWAYS_STATED: ReadonlySet<string> = new Set(['i', 'incarnation', 'epoch', 'result']);

const excludesValue = ({ kind, any, upto, slot }: JsonObject, profile: TraceProfile): boolean =>
  (profile.hasFastBallots && any === true) ||
  (profile.hasSlots &&
    kind === 'accepted' &&
    upto !== undefined &&
    (upto !== 0 || slot === undefined));

function meaningOfSlotZero(
  { kind, from, floor, upto, votes, decided }: JsonObject,
  profile: TraceProfile,
): ZeroMeaning {
  if (profile.adoptsWholeLogs)
    return KINDS_WITH_POSITION.has(kind as string) ? 'ambiguous' : 'unset';
  if (!profile.hasSlots || !isZeroValue([from, floor, upto])) return 'unset';
  const hasSlotlessEntry = [votes, decided]
    .flat()
    .some((entry) => hasFields(entry) && !('slot' in entry));
  return SLOT_KINDS.has(kind as string) || hasSlotlessEntry ? 'stated' : 'ambiguous';
}

function meaningOfUptoZero({ kind, slot }: JsonObject, profile: TraceProfile): ZeroMeaning {
  if (kind === 'read') return 'ambiguous';
  if (profile.adoptsWholeLogs) return statedIf(KINDS_WITH_LOG_LENGTH.has(kind as string));
  if (!profile.hasSlots || slot !== undefined) return 'unset';
  return kind === 'promise' ? 'ambiguous' : statedIf(kind === 'accepted');
}

const ambiguousZeroError = (key: string, zero: string, position: SourcePosition): TraceError =>
  traceError(
    'BAD_VALUE',
    { ...position, field: key },
    {
      expected: 'a field that shows whether it was set',
      got: `${zero}, which Go also writes for an unset field`,
      hint: `make ${key} a pointer with the tag \`json:"${fieldNameOf(key)}"\`, and leave it nil where it does not apply`,
    },
  );
