/** What several functions want: a protocol, a run of it, a trace. */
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

const protocolParts = withFields({
  ballots: wholeNumber(1),
  values: wholeNumber(1),
  quorums: someQuorums,
  machines: listOf(aMachine, 1),
  leader: aLeader,
  learner: aFunction,
});

/** If one of its parts is wrong, that one is named. */
export const isProtocol: Want = (given) =>
  having(
    'a protocol',
    { machines: want('acceptors', Array.isArray) },
    'clusterOf makes one',
  )(given) ?? protocolParts(given);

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

/** Traces that were read, or made here: they are as the format wants them. */
const sound = new WeakSet<Trace>();

export function asSound(trace: Trace): Trace {
  sound.add(trace);
  return trace;
}

/** Throws TraceError if the trace was put together by hand, and is none. */
export function mustBeSound(trace: Trace): void {
  if (sound.has(trace)) return;
  const context = validateHeader(asData(trace.header, HEADER_FIELDS), {
    file: trace.file,
    line: trace.headerLine,
  });
  for (const { event, line } of trace.events)
    validateEvent(asData(event, EVENT_FIELDS.get(event.kind)), context, { file: trace.file, line });
  sound.add(trace);
}

/** What JSON has of it. Programs note things of their own beside what the format has. */
const asData = (value: object, fields?: readonly string[]): JsonObject =>
  JSON.parse(JSON.stringify(fields === undefined ? value : ownFields(value, fields))) as JsonObject;
