/** Validates the fields of the result files that `paxcheck merge` reads. */

import type { Verdict } from '../../../model/rules/rules.js';
import { parseShard } from '../../base/shard.js';
import { type SourcePosition, traceError } from '../../trace/parse/errors.js';
import type { JsonObject } from '../../trace/parse/parse.js';
import { showJson } from '../../trace/parse/show.js';

export const INVALID_LINE_HINT =
  'pass only the unmodified output of "paxcheck check --json" or "paxcheck drive --json"';

export const VERDICT_NAMES: readonly Verdict[] = ['conforms', 'deviates', 'unsafe', 'inconclusive'];

export const isVerdict = (value: unknown): value is Verdict =>
  VERDICT_NAMES.includes(value as Verdict);
export const isBoolean = (value: unknown): value is boolean => typeof value === 'boolean';
export const isShard = (value: unknown): value is string =>
  typeof value === 'string' && parseShard(value) !== null;
export const isList = (value: unknown): value is unknown[] => Array.isArray(value);
export const isCount = (value: unknown): value is number =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;

/** Returns a function that reads one field of `data`, and throws TraceError if it is invalid. */
export const fieldReader =
  (data: JsonObject, sourcePosition: SourcePosition) =>
  <T>(name: string, isValid: (value: unknown) => value is T, expected: string): T => {
    const value = data[name];
    if (isValid(value)) return value;
    throw traceError(
      value === undefined ? 'MISSING_FIELD' : 'BAD_VALUE',
      { ...sourcePosition, field: name },
      { expected, got: showJson(value), hint: INVALID_LINE_HINT },
    );
  };
