/** What a step of a history wants of which register. */
import type { TraceError } from '../../trace/parse/errors.js';
import { traceError } from '../../trace/parse/errors.js';
import { show } from '../../trace/parse/show.js';
import type { Step } from './step.js';

export interface Operation {
  /** Of its register; '' if there is only one. */
  readonly key: string;
  readonly wanted: {
    readonly kind: 'propose';
    readonly does: Does;
    readonly value: unknown;
    readonly expected?: unknown;
  };
  /** Where its value is in what a step tells. */
  readonly form: 'plain' | 'keyed' | 'transaction';
}

type Does = 'read' | 'write' | 'compare-and-set';

const FUNCTIONS: ReadonlyMap<unknown, Does> = new Map([
  [':read', 'read'],
  [':write', 'write'],
  [':cas', 'compare-and-set'],
]);
/** Those of a transaction. */
const SHORT: ReadonlyMap<unknown, Does> = new Map([
  [':r', 'read'],
  [':w', 'write'],
]);

const isPair = (value: unknown): value is readonly [unknown, unknown] =>
  Array.isArray(value) && value.length === 2;

/** Many registers, with `[key value]` for a value: then reads begin with `[key nil]`. */
export function areKeyed(steps: readonly Step[]): boolean {
  const begun = steps.filter(({ type }) => type === ':invoke');
  const reads = begun.filter(({ f }) => f === ':read');
  if (reads.length > 0) return reads.every(({ value }) => isPair(value) && value[1] === null);
  const swaps = begun.filter(({ f }) => f === ':cas');
  return swaps.length > 0 && swaps.every(({ value }) => isPair(value) && isPair(value[1]));
}

/** What a client wants that begins an operation; null: nothing. Throws TraceError for what registers do not do. */
export function operationOf(step: Step, isKeyed: boolean, file: string): Operation | null {
  const refuse = (expected: string, hint: string): TraceError =>
    traceError(
      'BAD_VALUE',
      { file, line: step.line },
      { expected, got: `${show(step.f)} of ${show(step.value)}`, hint },
    );
  if (step.f === ':txn') {
    const parts = Array.isArray(step.value) ? (step.value as unknown[]) : [];
    if (parts.length === 0) return null;
    const [does, key, value] = Array.isArray(parts[0]) ? (parts[0] as unknown[]) : [];
    if (parts.length > 1 || !SHORT.has(does))
      throw refuse(
        'a transaction of a single :r or :w',
        'what transactions of several operations see is judged by Elle (https://github.com/jepsen-io/elle)',
      );
    return { key: keyText(key), wanted: wantedBy(SHORT.get(does)!, value), form: 'transaction' };
  }
  const does = FUNCTIONS.get(step.f);
  if (does === undefined)
    throw refuse(
      'an operation of a register: :read, :write or :cas',
      'other objects than registers are not judged',
    );
  if (isKeyed && !isPair(step.value))
    throw refuse(
      '[key value], as in the reads of this history',
      'all registers of a history have keys, or it has a single one',
    );
  const value: unknown = isKeyed ? (step.value as readonly unknown[])[1] : step.value;
  if (does === 'compare-and-set' && !isPair(value))
    throw refuse('[expected new]', 'a :cas puts the second value in place of the first');
  return {
    key: isKeyed ? keyText((step.value as readonly unknown[])[0]) : '',
    wanted: wantedBy(does, value),
    form: isKeyed ? 'keyed' : 'plain',
  };
}

function wantedBy(does: Does, value: unknown): Operation['wanted'] {
  if (does === 'read') return { kind: 'propose', does, value: null };
  if (does === 'write') return { kind: 'propose', does, value };
  const [expected, next] = value as readonly [unknown, unknown];
  return { kind: 'propose', does, value: next, expected };
}

const keyText = (key: unknown): string => (typeof key === 'string' ? key : JSON.stringify(key));

/** What a read found, by the step that ends it. */
export function foundBy({ form }: Operation, { value }: Step): unknown {
  if (form === 'plain') return value;
  const told = form === 'transaction' && Array.isArray(value) ? (value as unknown[])[0] : value;
  return Array.isArray(told) ? ((told as unknown[]).at(-1) ?? null) : null;
}
