/** Validators shared by several library functions, for protocols, runs and traces. */
import type { JsonObject } from '../trace/parse/parse.js';
import type { Trace } from '../trace/trace.js';
import { EVENT_FIELDS, HEADER_FIELDS } from '../trace/wire/fields.js';
import { validateEvent, validateHeader } from '../trace/wire/validate.js';
import type { Want } from './arguments.js';
import {
  aFunction,
  aText,
  having,
  isObject,
  listOf,
  ownFields,
  want,
  wholeNumber,
  withFields,
} from './arguments.js';

export const aMachine = having(
  'an acceptor',
  { prepare: aFunction, accept: aFunction, restart: aFunction },
  'it has initial, prepare, accept and restart',
);
export const aLeader = having(
  'a leader',
  { mayAccept: want('guards', isObject), hears: aFunction },
  'referenceLeader of paxcheck/model is one',
);
export const someQuorums = having(
  'quorums',
  { acceptors: wholeNumber(1), phase1: listOf(wholeNumber(0)), phase2: listOf(wholeNumber(0)) },
  'majorities, flexible and grid of paxcheck/model make them',
);

const protocolFieldsValidator = withFields({
  ballots: wholeNumber(1),
  values: wholeNumber(1),
  quorums: someQuorums,
  machines: listOf(aMachine, 1),
  leader: aLeader,
  learner: aFunction,
});

/** Validates a protocol, and names the invalid field if there is one. */
export const isProtocol: Want = (actual) =>
  having(
    'a protocol',
    { machines: want('acceptors', Array.isArray) },
    'clusterOf makes one',
  )(actual) ?? protocolFieldsValidator(actual);

export const aRun = having(
  'a run',
  { start: want('a state', isObject), transitions: listOf(want('a step', isObject)) },
  'explore has one for each property that is broken',
);

export const aTrace = having(
  'a trace',
  {
    file: aText,
    header: want('a header', isObject),
    events: listOf(withFields({ line: wholeNumber(0), event: want('an event', isObject) })),
  },
  'readTraces reads them',
);

/** The traces known to be valid, because the library parsed, built or already validated them. */
const validatedTraces = new WeakSet<Trace>();

export function asSound(trace: Trace): Trace {
  validatedTraces.add(trace);
  return trace;
}

/** Validates a trace that the caller built by hand, and throws TraceError if it is invalid. */
export function mustBeSound(trace: Trace): void {
  if (validatedTraces.has(trace)) return;
  const context = validateHeader(toJsonObject(trace.header, HEADER_FIELDS), {
    file: trace.file,
    line: trace.headerLine,
  });
  for (const { event, line } of trace.events)
    validateEvent(toJsonObject(event, EVENT_FIELDS.get(event.kind)), context, {
      file: trace.file,
      line,
    });
  validatedTraces.add(trace);
}

/** Returns a JSON copy of `value` without the unrelated fields that callers may attach. */
const toJsonObject = (value: object, fields?: readonly string[]): JsonObject =>
  JSON.parse(JSON.stringify(fields === undefined ? value : ownFields(value, fields))) as JsonObject;
