/**
 * Rewrites a line as a serializer wrote it, with nulls, Go's field names and wide integers, to the
 * form that the schema describes. It follows the schema, so it never looks inside a user's value.
 * Whatever it does not understand is left for validation to report.
 */

import { roundExactNumber } from '../../base/exact-json.js';
import { isObject } from '../../base/objects.js';
import type { SourcePosition } from '../parse/errors.js';
import type { JsonObject } from '../parse/parse.js';
import { fieldNameOf, fieldOf, isGoName } from './field-names.js';
import { type SchemaDefinition, definitionOf, EVENT_FIELDS, fieldsOf, kindOf } from './fields.js';
import { traceProfileOf } from './profiles.js';
import { quoteInteger, quoteWideInteger } from './wide-numbers.js';
import type { TraceHeader } from './wire.js';
import { mayBeUnset, unsetFieldsOf } from './zero-values.js';

/** Returns its argument itself if that is in normal form, and undefined for an absent field. */
type Normalizer = (data: unknown) => unknown;

const listOf =
  (normalizeItem: (item: unknown, index: number) => unknown): Normalizer =>
  (data) => {
    if (!Array.isArray(data)) return data;
    const items = data.map(normalizeItem);
    return items.every((item, index) => item === data[index]) ? (data as unknown) : items;
  };

const pairOf = (first: Normalizer, second: Normalizer): Normalizer =>
  listOf((item, index) => (index === 0 ? first(item) : second(item)));

const normalizeBallotPair = pairOf(quoteWideInteger, quoteInteger);
const normalizeBallot: Normalizer = (data) => normalizeBallotPair(quoteWideInteger(data));
const keep: Normalizer = (data) => data;

const NORMALIZER_BY_REFERENCE: Readonly<Record<string, Normalizer>> = {
  '#/$defs/value': keep,
  '#/$defs/index': quoteWideInteger,
  '#/$defs/operation': quoteInteger,
  '#/$defs/ballot': normalizeBallot,
  '#/$defs/promised': normalizeBallot,
  '#/$defs/logEnd': pairOf(normalizeBallot, quoteWideInteger),
};

function normalizerOf(definition: SchemaDefinition): Normalizer {
  const { $ref, oneOf, properties, items } = definition;
  if ($ref !== undefined) return NORMALIZER_BY_REFERENCE[$ref] ?? normalizerOf(definitionOf($ref));
  if (oneOf !== undefined) return unionOf(oneOf.map((member) => definitionOf(member.$ref)));
  if (properties !== undefined) return objectOf(definition);
  // An exact number must not pass for a string.
  return items === undefined ? roundExactNumber : listOf(normalizerOf(items));
}

function unionOf(members: readonly SchemaDefinition[]): Normalizer {
  const allFields = new Set(members.flatMap(fieldsOf));
  const byKind = new Map<unknown, Normalizer>(
    members.map((member) => [kindOf(member), objectOf(member, allFields)]),
  );
  const normalizeUnknownKind = objectOf({ properties: { kind: {} }, required: ['kind'] });
  return (data) =>
    isObject(data) ? (byKind.get(fieldOf(data, 'kind')) ?? normalizeUnknownKind)(data) : data;
}

type FieldNormalizer = (data: unknown, key: string) => unknown;

function fieldNormalizerOf(definition: SchemaDefinition, isRequired: boolean): FieldNormalizer {
  const normalize = normalizerOf(definition);
  if (normalize === keep) return keep;
  if (isRequired) return definition.type === 'array' ? (data) => normalize(data ?? []) : normalize;
  const zero = definition.const === undefined ? '' : false;
  return (data, key) =>
    data === null || (data === zero && isGoName(key)) ? undefined : normalize(data);
}

/** One class or struct for all kinds also writes `fieldsOfAllKinds`, which are dropped if unset. */
function objectOf(
  { properties = {}, required = [] }: SchemaDefinition,
  fieldsOfAllKinds: ReadonlySet<string> = new Set(),
): Normalizer {
  const fields = new Map(
    Object.entries(properties).map(([name, field]) => [
      name,
      fieldNormalizerOf(field, required.includes(name)),
    ]),
  );
  const isNormal = (data: JsonObject): boolean => {
    for (const key in data) {
      const value = data[key];
      if (isGoName(key) || value === null || (fields.get(key) ?? keep)(value, key) !== value)
        return false;
    }
    return true;
  };
  return (data) => {
    if (!isObject(data) || isNormal(data)) return data;
    const copy: Record<string, unknown> = {};
    for (const key in data) {
      const name = fieldNameOf(key);
      const isRepeated = name !== key && (name in data || name in copy);
      const normalize = isRepeated ? undefined : fields.get(name);
      if (normalize !== undefined) {
        const value = normalize(data[key], key);
        if (value !== undefined) copy[name] = value;
      } else if (isRepeated || !fieldsOfAllKinds.has(name) || !mayBeUnset(data[key], key))
        copy[key] = data[key];
    }
    return copy;
  };
}

const normalizeHeaderFields = normalizerOf({ $ref: '#/$defs/header' });
const normalizeEventFields = normalizerOf({ $ref: '#/$defs/event' });

export const normalizeHeader = (written: JsonObject): JsonObject =>
  normalizeHeaderFields(written) as JsonObject;

/** Throws TraceSchemaError BAD_VALUE for a zero whose meaning would have to be guessed. */
export function normalizeEvent(
  written: JsonObject,
  header: TraceHeader,
  position: SourcePosition,
): JsonObject {
  const event = normalizeEventFields(written) as JsonObject;
  if (event === written || !EVENT_FIELDS.has(event.kind as string)) return event;
  // Fast Paxos requires the votes, so there a null list can only be an empty one.
  const hasNoVotes =
    traceProfileOf(header).hasFastBallots &&
    event.kind === 'promise' &&
    fieldOf(written, 'votes') === null;
  const unset = unsetFieldsOf(written, event, header, position);
  const stated =
    unset.length === 0
      ? event
      : Object.fromEntries(Object.entries(event).filter(([name]) => !unset.includes(name)));
  return hasNoVotes ? { ...stated, votes: [] } : stated;
}
