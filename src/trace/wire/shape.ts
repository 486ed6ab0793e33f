/** The shape of a line: what the JSON Schema says, with its first complaint as an error that a person can use. */
import schema from '../../../spec/schema/trace.schema.json' with { type: 'json' };
import type { Finding, Place, TraceError } from '../parse/errors.js';
import { traceError } from '../parse/errors.js';
import type { Definition } from './fields.js';
import { EVENT_FIELDS, fieldsOf, kindsOf } from './fields.js';
import { headerHint } from './first-header.js';
import { didYouMean } from '../parse/nearest.js';
import type { JsonObject } from '../parse/parse.js';
import type { Path } from '../parse/show.js';
import { show, showChoice, showPath } from '../parse/show.js';
import type { Complaint } from './schema.js';
import { Checks } from './schema.js';
import type { TraceEvent, TraceHeader } from './wire.js';

const checks = new Checks(schema.$defs);

/** The data as a header. Throws TraceSchemaError MISSING_FIELD, UNKNOWN_FIELD or BAD_VALUE. */
export const headerShape = (data: JsonObject, place: Place): TraceHeader =>
  shaped('header', data, place) as unknown as TraceHeader;

/** The data as an event. Throws TraceSchemaError MISSING_FIELD, UNKNOWN_FIELD or BAD_VALUE. */
export const eventShape = (data: JsonObject, place: Place): TraceEvent =>
  shaped(
    EVENT_FIELDS.has(data.kind as string) ? `${data.kind as string}Event` : 'event',
    data,
    place,
  ) as unknown as TraceEvent;

function shaped(definition: string, data: JsonObject, place: Place): JsonObject {
  const complaint = checks.named(definition)(data);
  if (complaint !== null) throw explain(complaint, place);
  return data;
}

function explain(
  { keyword, instancePath, params, parentSchema, data }: Complaint,
  place: Place,
): TraceError {
  const path = pathOf(instancePath);
  const at = (...more: string[]): Place & { field: string } => ({
    ...place,
    field: showPath([...path, ...more]),
  });
  const definition = parentSchema as Definition;
  if (keyword === 'required') {
    const { missingProperty } = params as { missingProperty: string };
    return traceError('MISSING_FIELD', at(missingProperty), {
      expected: 'a value',
      got: 'no such field',
      hint:
        path.length === 0 && 'format' in (data as JsonObject)
          ? headerHint(data as JsonObject)
          : MISSING_HINT,
    });
  }
  if (keyword === 'additionalProperties') {
    const { additionalProperty } = params as { additionalProperty: string };
    const fields = fieldsOf(definition);
    return traceError('UNKNOWN_FIELD', at(additionalProperty), {
      expected: `one of the fields ${fields.join(', ')}`,
      got: show(additionalProperty),
      hint: didYouMean(
        additionalProperty,
        fields,
        'remove it, or let its name start with "x-": such fields are ignored',
      ),
    });
  }
  if (keyword === 'discriminator') {
    const { kind } = data as { kind?: unknown };
    return traceError('BAD_VALUE', at('kind'), chosenOf(kindsOf(definition), kind));
  }
  if (definition.enum) return traceError('BAD_VALUE', at(), chosenOf(definition.enum, data));
  return traceError('BAD_VALUE', at(), {
    expected: expectation(definition),
    got: show(data),
    hint: hintFor(data, definition),
  });
}

/** JSON pointer to path; a member name that looks like an index is shown as one. */
const pathOf = (pointer: string): Path =>
  pointer
    .split('/')
    .slice(1)
    .map((step) =>
      /^\d+$/.test(step) ? Number(step) : step.replaceAll('~1', '/').replaceAll('~0', '~'),
    );

const MISSING_HINT = 'add it; spec/trace-format.md has a table of the fields';

const chosenOf = (choices: readonly string[], got: unknown): Finding => ({
  expected: showChoice(choices),
  got: show(got),
  hint: didYouMean(got, choices, 'write one of these'),
});

function expectation({
  description,
  const: constant,
  type,
  ...rest
}: Definition & { pattern?: string }): string {
  if (constant !== undefined) return show(constant);
  if (description !== undefined && type !== 'object') return description;
  if (rest.pattern !== undefined) return `a string that matches ${rest.pattern}`;
  return type === undefined ? 'another value' : `${/^[aeiou]/.test(type) ? 'an' : 'a'} ${type}`;
}

function hintFor(got: unknown, { description = '' }: Definition): string {
  if (got === null)
    return 'leave the field out if it was not logged, write [] for none: null is not used';
  if (typeof got === 'number' && got > 0x7fffffff && description.includes('decimal string'))
    return `write integers over 31 bits as strings: "${got}"`;
  return 'correct the value; spec/trace-format.md has a table of the fields';
}
