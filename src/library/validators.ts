/** Validators shared by several library functions, for protocols, runs and traces. */

import { stringifyWithBigInts } from '../base/exact-json.js';
import { isObject, isSameJson } from '../base/objects.js';
import type { JsonObject } from '../trace/parse/parse.js';
import type { Trace } from '../trace/trace.js';
import { EVENT_FIELDS, HEADER_FIELDS } from '../trace/wire/fields.js';
import { validateEvent, validateHeader } from '../trace/wire/validate.js';
import {
  type Validator,
  functionValidator,
  oneOf,
  stringValidator,
  describedObject,
  listOf,
  pickKnownFields,
  createValidator,
  integerInRange,
  objectWithFields,
} from './arguments.js';

export const acceptorValidator = describedObject(
  'an acceptor',
  { prepare: functionValidator, accept: functionValidator, restart: functionValidator },
  'an acceptor needs initial, prepare, accept and restart',
);
export const leaderValidator = describedObject(
  'a leader',
  { mayAccept: createValidator('guards', isObject), hears: functionValidator },
  'start from referenceLeader in paxcheck/model',
);
export const quorumsValidator = describedObject(
  'quorums',
  {
    acceptors: integerInRange(1),
    phase1: listOf(integerInRange(0)),
    phase2: listOf(integerInRange(0)),
  },
  'create them with majorities, flexible or grid from paxcheck/model',
);

const protocolFieldsValidator = objectWithFields({
  ballots: integerInRange(1),
  values: integerInRange(1),
  quorums: quorumsValidator,
  machines: listOf(acceptorValidator, 1),
  leader: leaderValidator,
  learner: functionValidator,
});

/** Validates a protocol, and names the invalid field if there is one. */
export const protocolValidator: Validator = (actualValue) =>
  describedObject(
    'a protocol',
    { machines: createValidator('acceptors', Array.isArray) },
    'create one with clusterOf',
  )(actualValue) ?? protocolFieldsValidator(actualValue);

export const runValidator = describedObject(
  'a run',
  {
    start: createValidator('a state', isObject),
    transitions: listOf(createValidator('a step', isObject)),
  },
  'explore returns a run for each violated property',
);

export const traceValidator = describedObject(
  'a trace',
  {
    file: stringValidator,
    header: createValidator('a header', isObject),
    events: listOf(
      objectWithFields({ line: integerInRange(0), event: createValidator('an event', isObject) }),
    ),
  },
  'read traces with readTraces',
);

/** The traces known to be valid, because the library parsed, built or already validated them. */
const validatedTraces = new WeakSet<Trace>();

export function markValidated(trace: Trace): Trace {
  validatedTraces.add(trace);
  return trace;
}

/**
 * Returns a trace that the caller built by hand as the reader would have read it. Throws TraceError
 * if it is invalid.
 */
export function toValidTrace(trace: Trace): Trace {
  if (validatedTraces.has(trace)) return trace;
  const { file } = trace;
  const context = validateHeader(toJsonObject(trace.header, HEADER_FIELDS), {
    file,
    line: trace.headerLine,
  });
  const header = originalIfSame(trace.header, context.header, HEADER_FIELDS);
  const events = trace.events.map((traced) => {
    const fields = EVENT_FIELDS.get(traced.event.kind);
    const valid = validateEvent(toJsonObject(traced.event, fields), context, {
      file,
      line: traced.line,
    });
    const event = originalIfSame(traced.event, valid, EVENT_FIELDS.get(valid.kind)!);
    return event === traced.event ? traced : { ...traced, event };
  });
  const isSame =
    header === trace.header && events.every((traced, index) => traced === trace.events[index]);
  return markValidated(isSame ? trace : { ...trace, header, events });
}

/** Results refer to the caller's own objects wherever possible. */
const originalIfSame = <Line extends object>(
  original: Line,
  valid: Line,
  fields: readonly string[],
): Line =>
  fields.every((name) => isSameJson(Reflect.get(original, name), Reflect.get(valid, name)))
    ? original
    : valid;

/** Returns a JSON copy of `value` without the unrelated fields that callers may attach. */
const toJsonObject = (value: object, fields?: readonly string[]): JsonObject =>
  JSON.parse(
    stringifyWithBigInts(fields === undefined ? value : pickKnownFields(value, fields)),
  ) as JsonObject;

/** The fields that a property of a cluster and a property of a protocol have in common. */
export const PROPERTY_FIELDS = {
  name: stringValidator,
  kind: oneOf(['state', 'step', 'possibility']),
  holds: functionValidator,
};
