/** Calls a model's `convertEvent` export, which turns a logged event into the model's form. */

import { exactNumber, exactNumberText, isExactNumber } from '../../../base/exact-json.js';
import { hasFields, isObject } from '../../../base/objects.js';
import { ModelError } from '../../../engine/general/model-error.js';
import { isPlainObject } from '../../../engine/general/plain-data.js';
import type { SourcePosition } from '../../../trace/parse/errors.js';
import type { JsonObject } from '../../../trace/parse/parse.js';

export type ConvertEvent = (event: unknown) => unknown;

const HINT =
  'convertEvent(event) must return an event of JSON data, such as { node, to, message }, or null to ignore it. See docs/guides/model-traces.md.';

export function asConvertEvent(exported: unknown): ConvertEvent | undefined {
  if (exported === undefined || typeof exported === 'function')
    return exported as ConvertEvent | undefined;
  throw new ModelError('MODULE_SHAPE', 'The export convertEvent is not a function.', HINT);
}

/** Copies arrays and plain objects, without undefined fields, and maps everything else. */
function mapLeaves(value: unknown, map: (leaf: unknown) => unknown): unknown {
  if (Array.isArray(value)) return Array.from(value, (item) => mapLeaves(item, map));
  if (!hasFields(value) || !isPlainObject(value)) return map(value);
  return Object.fromEntries(
    Object.entries(value)
      .filter(([, field]) => field !== undefined)
      .map(([key, field]) => [key, mapLeaves(field, map)]),
  );
}

/** As a bigint, a wide integer can be unpacked exactly. */
const toArgumentLeaf = (leaf: unknown): unknown =>
  isExactNumber(leaf) ? BigInt(exactNumberText(leaf)) : leaf;

function toJsonLeaf(leaf: unknown): unknown {
  if (leaf === null || typeof leaf === 'string' || typeof leaf === 'boolean') return leaf;
  if (typeof leaf === 'bigint')
    return Number.isSafeInteger(Number(leaf)) ? Number(leaf) : exactNumber(String(leaf));
  if (typeof leaf !== 'number')
    throw new TypeError(
      `The result holds ${Object.prototype.toString.call(leaf)}, which is not JSON data.`,
    );
  if (Math.abs(leaf) <= Number.MAX_SAFE_INTEGER) return leaf;
  throw new RangeError(`The result holds ${leaf}, which is not a number below 2^53 or a bigint.`);
}

/** Returns undefined for an ignored event. `validate` throws unless its argument is an event. */
export function applyConvertEvent<T>(
  convertEvent: ConvertEvent,
  logged: object,
  { file, line }: SourcePosition,
  validate: (converted: JsonObject) => T,
): T | undefined {
  try {
    const result = convertEvent(mapLeaves(logged, toArgumentLeaf));
    if (result === null) return undefined;
    // A rejection would otherwise end the process before the error below is reported.
    if (result instanceof Promise) result.catch(() => undefined);
    // A forgotten `return` must not hide events.
    if (!isObject(result)) throw new TypeError('The result is neither an event nor null.');
    return validate(mapLeaves(result, toJsonLeaf) as JsonObject);
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    const place = `${file}:${line}`;
    const message = `convertEvent failed at ${place}: ${reason.replace(`${place}: `, '')}`;
    throw Object.assign(new ModelError('CONVERSION_FAILED', message, HINT), { cause });
  }
}
