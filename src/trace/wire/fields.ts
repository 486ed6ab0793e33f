/** The kinds of events and their fields, as the JSON Schema has them. */
import schema from '../../../spec/schema/trace.schema.json' with { type: 'json' };
import type { TraceEvent, TraceHeader } from './wire.js';

export type EventKind = TraceEvent['kind'];

/** A part of the schema. */
export interface Definition {
  readonly description?: string;
  readonly properties?: Readonly<Record<string, { readonly const?: string }>>;
  readonly required?: readonly string[];
  readonly oneOf?: readonly { readonly $ref: string }[];
  readonly enum?: readonly string[];
  readonly const?: string;
  readonly type?: string;
}

const definitions = schema.$defs as unknown as Readonly<Record<string, Definition>>;
const definitionOf = (reference: string): Definition =>
  definitions[reference.slice('#/$defs/'.length)]!;
const kindOf = (definition: Definition): string => definition.properties!.kind!.const!;
export const kindsOf = (union: Definition): string[] =>
  union.oneOf!.map(({ $ref }) => kindOf(definitionOf($ref)));

/** All kinds of events of this version of the format, whatever the profile. */
export const EVENT_KINDS = kindsOf(definitions.event!) as readonly EventKind[];

export const fieldsOf = (definition: Definition): string[] =>
  Object.keys(definition.properties ?? {});
export const HEADER_FIELDS: readonly string[] = fieldsOf(definitions.header!);
/** The fields of a kind of event, in the order in which they are written. */
export const EVENT_FIELDS: ReadonlyMap<string, readonly string[]> = new Map(
  EVENT_KINDS.map((kind) => [kind, fieldsOf(definitions[`${kind}Event`]!)]),
);

/** Those of them that it must have. */
export const REQUIRED_FIELDS: ReadonlyMap<string, readonly string[]> = new Map(
  EVENT_KINDS.map((kind) => [kind, definitions[`${kind}Event`]!.required ?? []]),
);

/** What the nodes of a cluster do. What its clients do is nobody's to know but theirs. */
const DONE_BY_NODES: readonly TraceEvent['kind'][] = [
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

/** The header of a log that is taken for complete although it does not say so: nothing that nodes do is missing. */
export const asComplete = (header: TraceHeader): TraceHeader => ({
  ...header,
  complete: [...new Set([...header.complete, ...DONE_BY_NODES])],
});
