/** Imports a run in the Informal Trace Format (ITF), as written by Apalache, Quint or paxcheck. */

import { isObject } from '../base/objects.js';
import { traceError } from '../trace/parse/errors.js';
import type { JsonObject } from '../trace/parse/parse.js';
import { showJson } from '../trace/parse/show.js';
import type { Trace } from '../trace/trace.js';
import { validateEvent, validateHeader } from '../trace/wire/validate.js';
import { type ImportedTrace, type ImportOptions, traceOfStates } from './from-states.js';

export const isItf = (document: unknown): document is JsonObject =>
  isObject(document) && 'states' in document;

/** Strips the module and instance names that Quint puts before a variable's name. */
const unqualifiedName = (name: string): string => name.split('::').at(-1)!;

const jsonPathOfState = (index: number): string => `states[${index}]`;

function statesIn(document: unknown, file: string): readonly JsonObject[] {
  const states = isItf(document) ? document.states : undefined;
  if (!Array.isArray(states)) {
    throw traceError(
      'UNKNOWN_FORMAT',
      { file, field: 'states' },
      {
        expected: 'an ITF trace: an object with an array "states"',
        got: showJson(isItf(document) ? states : document),
        hint:
          'write an ITF file with --output-traces in Apalache or ' +
          "--out-itf in Quint. For TLC's JSON output, use --from tlc",
      },
    );
  }
  return states.map((state: unknown, index) => {
    if (isObject(state)) return state;
    throw traceError(
      'BAD_VALUE',
      { file, field: jsonPathOfState(index) },
      {
        expected: 'a state: an object with the variables',
        got: showJson(state),
        hint: 'generate the file again with the original tool',
      },
    );
  });
}

const eventOf = (state: JsonObject | undefined): unknown =>
  isObject(state?.['#meta']) ? state['#meta'].event : undefined;

/**
 * Recovers the original trace from the `#meta` fields of an ITF file that paxcheck exported.
 * Returns undefined for ITF files from other tools.
 */
function recoverExportedTrace(
  { '#meta': meta }: JsonObject,
  states: readonly JsonObject[],
  file: string,
): Trace | undefined {
  const header = isObject(meta) ? meta['paxos-trace'] : undefined;
  if (header === undefined) return undefined;
  if (!isObject(header))
    throw traceError(
      'BAD_VALUE',
      { file, field: '#meta.paxos-trace' },
      { expected: 'a trace header', got: showJson(header), hint: 'export the trace again' },
    );
  const context = validateHeader(header, { file });
  // The first ITF state is normally the initial state and has no event. It does have one if another
  // tool cut off the start of the run.
  const firstEventState = eventOf(states[0]) === undefined ? 1 : 0;
  const events = states.slice(firstEventState).map((state, index) => {
    const event = eventOf(state);
    const position = { file, line: index + 2 };
    if (!isObject(event))
      throw traceError(
        'MISSING_FIELD',
        { file, field: `${jsonPathOfState(index + firstEventState)}.#meta.event` },
        {
          expected: 'the event that led to the state',
          got: showJson(event),
          hint: 'export the trace again',
        },
      );
    return { event: validateEvent(event, context, position), line: position.line };
  });
  return {
    file,
    header: {
      ...context.header,
      ...(context.header.events !== undefined && { events: events.length }),
    },
    headerLine: 1,
    events,
    warnings: [],
  };
}

/** Quint states the outcome of a run. Apalache shows it only in the file's name. */
function isViolation({ '#meta': meta }: JsonObject, file: string): boolean {
  const status = isObject(meta) ? meta.status : undefined;
  return status === undefined
    ? /(?:violation|counterexample)[^/\\]*$/i.test(file)
    : status === 'violation';
}

/**
 * Converts an ITF document to a trace. Throws TraceSchemaError UNKNOWN_FORMAT if it is not ITF, and
 * MISSING_FIELD, BAD_VALUE or LIMIT if it is not a Paxos run.
 */
export function fromItf(
  document: unknown,
  file: string,
  options: ImportOptions = {},
): ImportedTrace {
  const states = statesIn(document, file);
  const exportedTrace = recoverExportedTrace(document as JsonObject, states, file);
  if (exportedTrace !== undefined) return exportedTrace;
  const unqualifiedStates = states.map((state) =>
    Object.fromEntries(
      Object.entries(state).map(([name, value]) => [unqualifiedName(name), value]),
    ),
  );
  return traceOfStates(
    {
      file,
      implementation: 'a run in ITF',
      states: unqualifiedStates,
      jsonPathOfState,
      isViolation: isViolation(document as JsonObject, file),
    },
    options,
  );
}
