/** Derives the event kinds and their fields from the JSON Schema of traces. */

import schema from '../../../spec/schema/trace.schema.json' with { type: 'json' };
import type { TraceEvent, TraceHeader } from './wire.js';

export type EventKind = TraceEvent['kind'];

/** One definition in the JSON Schema. */
export interface SchemaDefinition {
  readonly description?: string;
  readonly properties?: Readonly<Record<string, SchemaDefinition>>;
  readonly $ref?: string;
  readonly items?: SchemaDefinition;
  readonly required?: readonly string[];
  readonly oneOf?: readonly { readonly $ref: string }[];
  readonly enum?: readonly string[];
  readonly const?: string;
  readonly type?: string;
}

const definitions = schema.$defs as unknown as Readonly<Record<string, SchemaDefinition>>;
export const definitionOf = (reference: string): SchemaDefinition =>
  definitions[reference.slice('#/$defs/'.length)]!;
export const kindOf = (definition: SchemaDefinition): string => definition.properties!.kind!.const!;
export const kindsOf = (union: SchemaDefinition): string[] =>
  union.oneOf!.map(({ $ref }) => kindOf(definitionOf($ref)));

/** All event kinds of this format version, across all profiles. */
export const EVENT_KINDS = kindsOf(definitions.event!) as readonly EventKind[];

export const fieldsOf = (definition: SchemaDefinition): string[] =>
  Object.keys(definition.properties ?? {});
export const HEADER_FIELDS: readonly string[] = fieldsOf(definitions.header!);
/** The fields of each event kind, in the order in which they are written. */
export const EVENT_FIELDS: ReadonlyMap<string, readonly string[]> = new Map(
  EVENT_KINDS.map((kind) => [kind, fieldsOf(definitions[`${kind}Event`]!)]),
);

/** The required fields of each event kind. */
export const REQUIRED_FIELDS: ReadonlyMap<string, readonly string[]> = new Map(
  EVENT_KINDS.map((kind) => [kind, definitions[`${kind}Event`]!.required ?? []]),
);

/** The event kinds that cluster nodes log, as opposed to clients. */
const NODE_EVENT_KINDS: readonly TraceEvent['kind'][] = [
  'prepare',
  'promise',
  'accept',
  'accepted',
  'nack',
  'chosen',
  'decided',
  'applied',
  'crash',
  'restart',
  'configure',
  'trim',
  'snapshot',
];

/**
 * Returns a copy of the header that declares every non-client event kind to be completely logged.
 * `loggableKinds` limits this to the kinds that the trace's source can supply at all.
 */
export function withCompleteLogging(
  header: TraceHeader,
  loggableKinds?: readonly string[],
): TraceHeader {
  const kinds = NODE_EVENT_KINDS.filter((kind) => loggableKinds?.includes(kind) !== false);
  return { ...header, complete: [...new Set([...header.complete, ...kinds])] };
}
