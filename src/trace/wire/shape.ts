/**
 * Validates a line against the JSON Schema and turns the first violation into a readable
 * TraceError.
 */

import {
  type ErrorDetails,
  type SourcePosition,
  type TraceError,
  traceError,
} from '../parse/errors.js';
import type { JsonObject } from '../parse/parse.js';
import { type FieldPath, showJson, showChoice, showPath } from '../parse/show.js';
import { didYouMean } from '../parse/spelling.js';
import { type SchemaDefinition, fieldsOf, kindsOf } from './fields.js';
import { type SchemaValidator, type SchemaViolation, isEvent, isHeader } from './validators.js';
import type { TraceEvent, TraceHeader } from './wire.js';

/**
 * Validates `data` as a header. Throws TraceSchemaError MISSING_FIELD, UNKNOWN_FIELD or BAD_VALUE.
 */
export const validateHeaderShape = (data: JsonObject, position: SourcePosition): TraceHeader =>
  validateShape(isHeader, data, position);

/**
 * Validates `data` as an event. Throws TraceSchemaError MISSING_FIELD, UNKNOWN_FIELD or BAD_VALUE.
 */
export const validateEventShape = (data: JsonObject, position: SourcePosition): TraceEvent =>
  validateShape(isEvent, data, position);

function validateShape<Line>(
  isValid: SchemaValidator<Line>,
  data: JsonObject,
  position: SourcePosition,
): Line {
  if (isValid(data)) return data;
  // Ajv stops at the first violation. For `anyOf`, it first lists why each alternative failed.
  throw toTraceError(isValid.errors!.at(-1)!, position);
}

const isLeadersProposal = (data: JsonObject): boolean =>
  data.kind === 'propose' && 'ballot' in data;

const ACCEPT_HINT =
  `for a leader's proposal in a ballot (phase 2a), write "kind": "accept"; ` +
  `"propose" is a client's request, and has no ballot`;

function toTraceError(
  { keyword, instancePath, params, parentSchema, data }: SchemaViolation,
  position: SourcePosition,
): TraceError {
  const path = pathOf(instancePath);
  const locationOf = (...subpath: string[]): SourcePosition & { field: string } => ({
    ...position,
    field: showPath([...path, ...subpath]),
  });
  const definition = parentSchema as SchemaDefinition;
  if (keyword === 'required') {
    const { missingProperty } = params as { missingProperty: string };
    return traceError('MISSING_FIELD', locationOf(missingProperty), {
      expected: 'a value',
      got: 'no such field',
      hint: MISSING_HINT,
    });
  }
  if (keyword === 'additionalProperties') {
    const { additionalProperty } = params as { additionalProperty: string };
    const fields = fieldsOf(definition);
    return traceError('UNKNOWN_FIELD', locationOf(additionalProperty), {
      expected: `one of the fields ${fields.join(', ')}`,
      got: showJson(additionalProperty),
      hint: isLeadersProposal(data as JsonObject)
        ? ACCEPT_HINT
        : didYouMean(
            additionalProperty,
            fields,
            'remove the field, or prefix its name with "x-" so that paxcheck ignores it',
          ),
    });
  }
  if (keyword === 'discriminator') {
    const { kind } = data as { kind?: unknown };
    return traceError(
      'BAD_VALUE',
      locationOf('kind'),
      invalidChoiceDetails(kindsOf(definition), kind),
    );
  }
  if (definition.enum)
    return traceError('BAD_VALUE', locationOf(), invalidChoiceDetails(definition.enum, data));
  return traceError('BAD_VALUE', locationOf(), {
    expected: describeExpectedValue(definition),
    got: showJson(data),
    hint: hintFor(data),
  });
}

/**
 * Converts a JSON pointer to a path. A member name that consists of digits becomes an array index.
 */
const pathOf = (pointer: string): FieldPath =>
  pointer
    .split('/')
    .slice(1)
    .map((step) =>
      /^\d+$/.test(step) ? Number(step) : step.replaceAll('~1', '/').replaceAll('~0', '~'),
    );

const MISSING_HINT = 'add the field; spec/trace-format.md lists the fields';

const invalidChoiceDetails = (choices: readonly string[], actualValue: unknown): ErrorDetails => ({
  expected: showChoice(choices),
  got: showJson(actualValue),
  hint: didYouMean(actualValue, choices, 'use one of the expected values'),
});

function describeExpectedValue({
  description,
  const: constant,
  type,
  ...otherKeywords
}: SchemaDefinition & { pattern?: string }): string {
  if (constant !== undefined) return showJson(constant);
  if (description !== undefined && type !== 'object') return description;
  if (otherKeywords.pattern !== undefined) return `a string that matches ${otherKeywords.pattern}`;
  return type === undefined ? 'another value' : `${/^[aeiou]/.test(type) ? 'an' : 'a'} ${type}`;
}

function hintFor(actualValue: unknown): string {
  if (actualValue === null)
    return 'do not use null here. Give a value, or omit the field if it is optional';
  if (typeof actualValue === 'number' && actualValue < 0)
    return 'log a number that is not negative. If it stands for "none", omit the field or the vote';
  if (typeof actualValue === 'string' && /^[[{]/.test(actualValue))
    return 'the logger wrote this field as a string. Log the whole event as JSON in the message';
  return 'correct the value; spec/trace-format.md lists the fields';
}
