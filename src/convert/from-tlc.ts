/** Imports a counterexample that TLC wrote with `-dumpTrace json`. */

import { isObject } from '../base/objects.js';
import { type TraceError, traceError } from '../trace/parse/errors.js';
import type { JsonObject } from '../trace/parse/parse.js';
import { showJson } from '../trace/parse/show.js';
import { type ImportedTrace, type ImportOptions, traceOfStates } from './from-states.js';

const unknownFormatError = (
  file: string,
  field: string,
  expectedText: string,
  actualValue: unknown,
): TraceError =>
  traceError(
    'UNKNOWN_FORMAT',
    { file, field },
    {
      expected: expectedText,
      got: showJson(actualValue),
      hint:
        'provide the console output of TLC, or the file from -dumpTrace json ' +
        'FILE (TLC 1.8 or later). For Apalache and Quint, use --from itf',
    },
  );

/**
 * Converts TLC's JSON output to a trace. TLC writes each state as a pair: the 1-based state number
 * and the variables. A plain array of states, as JsonSerialize writes it, is accepted too.
 */
export function fromTlc(
  document: unknown,
  file: string,
  options: ImportOptions = {},
): ImportedTrace {
  const counterexample =
    isObject(document) && isObject(document.counterexample) ? document.counterexample : document;
  const states = isObject(counterexample) ? counterexample.state : counterexample;
  if (!Array.isArray(states))
    throw unknownFormatError(
      file,
      'state',
      'a TLC trace: an object with an array "state"',
      isObject(counterexample) ? states : document,
    );
  const numberedStates = states.map((entry: unknown, index): readonly [number, JsonObject] => {
    if (isObject(entry)) return [index + 1, entry];
    const [number, state] = Array.isArray(entry) ? (entry as unknown[]) : [];
    if (typeof number === 'number' && isObject(state)) return [number, state];
    throw unknownFormatError(file, `state[${index}]`, '[number, {variable: value, ...}]', entry);
  });
  numberedStates.sort(([a], [b]) => a - b);
  return traceOfStates(
    {
      file,
      implementation: 'a run of TLC',
      states: numberedStates.map(([, state]) => state),
      jsonPathOfState: (index) => `state ${numberedStates[index]?.[0] ?? 1}`,
      isViolation: isObject(counterexample),
    },
    options,
  );
}
