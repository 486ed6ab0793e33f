/** Traces: read, written, made of runs of the model. */
import type { Synod } from '../../model/synod.js';
import { describeEvent as eventText } from '../report/text/event.js';
import type { RunLike, RunTraceOptions } from '../trace/from-run.js';
import { traceOfRun as traceOf } from '../trace/from-run.js';
import type { ReadLimits, Trace } from '../trace/trace.js';
import { readTraces as read } from '../trace/trace.js';
import { EVENT_KINDS } from '../trace/wire/fields.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import { writeTrace as write } from '../trace/write.js';
import {
  aFlag,
  aLimit,
  aText,
  anything,
  expectArguments,
  given,
  isObject,
  oneOf,
  releasedOptionsOf,
  want,
  withFields,
} from './arguments.js';
import { aRun, asSound, isProtocol } from './wanted.js';

/** Text or bytes, whole or in pieces: a stream of Node, the body of a response. */
export type TraceInput =
  string | Uint8Array | Iterable<string | Uint8Array> | AsyncIterable<string | Uint8Array>;

const isIterable = (input: unknown): boolean =>
  typeof input === 'string' ||
  (typeof input === 'object' &&
    input !== null &&
    (Symbol.iterator in input || Symbol.asyncIterator in input));
const anInput = want('text, bytes, or a stream of them', isIterable);

async function* bytesOf(input: TraceInput): AsyncGenerator<Uint8Array> {
  const encoder = new TextEncoder();
  for await (const piece of typeof input === 'string' || input instanceof Uint8Array
    ? [input]
    : input) {
    expectArguments('readTraces', {
      'a piece of input': [
        piece,
        want('text or bytes', (each) => typeof each === 'string' || each instanceof Uint8Array),
      ],
    });
    yield typeof piece === 'string' ? encoder.encode(piece) : piece;
  }
}

async function* soundTraces(traces: AsyncIterable<Trace>): AsyncGenerator<Trace> {
  for await (const trace of traces) yield asSound(trace);
}

/**
 * The traces of a log, each as soon as it is complete; at least one. `file` is its name in messages: for the file itself give
 * `createReadStream(file)`. Throws TraceError for the first line that is wrong.
 *
 * ```ts
 * import { readTraces } from 'paxcheck';
 *
 * const log = [
 *   '{"format":"paxos-trace","version":"1.0","profile":"synod","nodes":[{"id":"a1","roles":["acceptor"]}],"quorums":{"kind":"majority"},' +
 *     '"ballots":{"kind":"integer"},"order":"total","complete":[],"durable":"before-send","source":{"implementation":"mine"}}',
 *   '{"at":"a1","kind":"promise","ballot":1,"votes":[]}',
 * ].join('\n');
 * for await (const trace of readTraces(log + '\n', 'run.ndjson')) {
 *   trace.events.length; // => 1
 * }
 * ```
 */
export function readTraces(
  input: TraceInput,
  file: string,
  limits: ReadLimits = {},
): AsyncGenerator<Trace> {
  expectArguments('readTraces', {
    input: [input, anInput],
    file: [file, aText],
    limits: [limits, releasedOptionsOf({ lineBytes: aLimit, events: aLimit, live: aFlag })],
  });
  return soundTraces(read(bytesOf(input), file, given(limits)));
}

const anEvent = withFields({ at: aText, kind: oneOf(EVENT_KINDS) });

/**
 * A trace as text, a line for its header and one for each event; equal traces give equal text. It does not say whether the trace is a
 * valid one: `readTraces` does.
 *
 * ```ts
 * import { clusterOf, explore, traceOfRun, writeTrace } from 'paxcheck';
 *
 * const cluster = clusterOf({ ballots: 2, mutant: 'A4' });
 * const broken = explore(cluster).properties.find(({ name }) => name === 'Agreement');
 * const [header, ...events] = traceOfRun(cluster, broken!.run!);
 * writeTrace(header, events).split('\n').length === events.length + 2; // => true
 * ```
 */
export function writeTrace(header: TraceHeader, events: Iterable<TraceEvent>): string {
  expectArguments('writeTrace', {
    header: [header, want('a header', isObject)],
    events: [
      events,
      want('a list of events', (list) => isIterable(list) && typeof list !== 'string'),
    ],
  });
  const all = [...events];
  for (const [index, event] of all.entries())
    expectArguments('writeTrace', { [`events[${index}]`]: [event, anEvent] });
  return write(header, all);
}

/**
 * What the nodes would have logged of a run of the model: the header, then the events.
 *
 * ```ts
 * import { clusterOf, explore, traceOfRun } from 'paxcheck';
 *
 * const cluster = clusterOf({ ballots: 2, mutant: 'A4' });
 * const broken = explore(cluster).properties.find(({ name }) => name === 'Agreement');
 * const [header, first] = traceOfRun(cluster, broken!.run!, { id: 'two values' });
 * header.id; // => 'two values'
 * first!.kind; // => 'prepare'
 * ```
 */
export function traceOfRun(
  protocol: Synod,
  run: RunLike,
  options: RunTraceOptions = {},
): [TraceHeader, ...TraceEvent[]] {
  expectArguments('traceOfRun', {
    protocol: [protocol, isProtocol],
    run: [run, aRun],
    options: [options, releasedOptionsOf({ id: aText, title: aText, quorums: anything })],
  });
  return traceOf(protocol, run, given(options));
}

/**
 * An event in a few words.
 *
 * ```ts
 * import { describeEvent } from 'paxcheck';
 *
 * describeEvent({ at: 'a1', kind: 'accepted', ballot: 1, value: 'x' }); // => 'a1 accepted 1 "x"'
 * ```
 */
export function describeEvent(event: TraceEvent): string {
  expectArguments('describeEvent', { event: [event, anEvent] });
  return eventText(event);
}
