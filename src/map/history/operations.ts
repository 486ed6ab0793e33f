/** Interprets the steps of a Jepsen history as register operations. */
import type { TraceError } from '../../trace/parse/errors.js';
import { traceError } from '../../trace/parse/errors.js';
import { showJson } from '../../trace/parse/show.js';
import type { HistoryStep } from './step.js';

export interface Operation {
  /** The register's key, or '' if the history has only one register. */
  readonly key: string;
  readonly request: {
    readonly kind: 'propose';
    readonly does: OperationType;
    readonly value: unknown;
    readonly expected?: unknown;
  };
  /**
   * The layout of the Jepsen entry's `:value`: a plain value, a `[key value]` pair, or a
   * transaction.
   */
  readonly valueLayout: 'plain' | 'keyed' | 'transaction';
}

type OperationType = 'read' | 'write' | 'compare-and-set';

const OPERATION_TYPES: ReadonlyMap<unknown, OperationType> = new Map([
  [':read', 'read'],
  [':write', 'write'],
  [':cas', 'compare-and-set'],
]);
/** Maps the operation keywords used inside a Jepsen transaction to register operation types. */
const TRANSACTION_OPERATION_TYPES: ReadonlyMap<unknown, OperationType> = new Map([
  [':r', 'read'],
  [':w', 'write'],
]);

const isPair = (value: unknown): value is readonly [unknown, unknown] =>
  Array.isArray(value) && value.length === 2;

/**
 * Returns true if the Jepsen history covers many registers, so that each `:value` has the form
 * `[key value]`. In such a history, reads are invoked with `[key nil]`.
 */
export function isKeyedHistory(steps: readonly HistoryStep[]): boolean {
  const invocations = steps.filter(({ type }) => type === ':invoke');
  const reads = invocations.filter(({ f }) => f === ':read');
  if (reads.length > 0) return reads.every(({ value }) => isPair(value) && value[1] === null);
  const casInvocations = invocations.filter(({ f }) => f === ':cas');
  return (
    casInvocations.length > 0 &&
    casInvocations.every(({ value }) => isPair(value) && isPair(value[1]))
  );
}

/**
 * Returns the operation that a step invokes, or null for an empty transaction. Throws a TraceError
 * if it is not a register operation.
 */
export function operationOf(step: HistoryStep, isKeyed: boolean, file: string): Operation | null {
  const createError = (expected: string, hint: string): TraceError =>
    traceError(
      'BAD_VALUE',
      { file, line: step.line },
      { expected, got: `${showJson(step.f)} of ${showJson(step.value)}`, hint },
    );
  if (step.f === ':txn') {
    const microOperations = Array.isArray(step.value) ? (step.value as unknown[]) : [];
    if (microOperations.length === 0) return null;
    const [operationType, key, value] = Array.isArray(microOperations[0])
      ? (microOperations[0] as unknown[])
      : [];
    if (microOperations.length > 1 || !TRANSACTION_OPERATION_TYPES.has(operationType))
      throw createError(
        'a transaction with a single :r or :w',
        'To check transactions with several operations, use Elle (https://github.com/jepsen-io/elle).',
      );
    return {
      key: formatKey(key),
      request: createRequest(TRANSACTION_OPERATION_TYPES.get(operationType)!, value),
      valueLayout: 'transaction',
    };
  }
  const operationType = OPERATION_TYPES.get(step.f);
  if (operationType === undefined)
    throw createError(
      'a register operation: :read, :write or :cas',
      'paxcheck can check only histories of registers.',
    );
  if (isKeyed && !isPair(step.value))
    throw createError(
      '[key value], as in the reads of this history',
      'Either every operation in a history has a key, or none does.',
    );
  const value: unknown = isKeyed ? (step.value as readonly unknown[])[1] : step.value;
  if (operationType === 'compare-and-set' && !isPair(value))
    throw createError(
      '[expected new]',
      'A :cas needs two values: the expected value and the new value.',
    );
  return {
    key: isKeyed ? formatKey((step.value as readonly unknown[])[0]) : '',
    request: createRequest(operationType, value),
    valueLayout: isKeyed ? 'keyed' : 'plain',
  };
}

function createRequest(operationType: OperationType, value: unknown): Operation['request'] {
  if (operationType === 'read') return { kind: 'propose', does: operationType, value: null };
  if (operationType === 'write') return { kind: 'propose', does: operationType, value };
  const [expected, newValue] = value as readonly [unknown, unknown];
  return { kind: 'propose', does: operationType, value: newValue, expected };
}

const formatKey = (key: unknown): string => (typeof key === 'string' ? key : JSON.stringify(key));

/** Returns the value that a read observed, given its completion step. */
export function readResultOf({ valueLayout }: Operation, { value }: HistoryStep): unknown {
  if (valueLayout === 'plain') return value;
  const keyedValue =
    valueLayout === 'transaction' && Array.isArray(value) ? (value as unknown[])[0] : value;
  return Array.isArray(keyedValue) ? ((keyedValue as unknown[]).at(-1) ?? null) : null;
}
