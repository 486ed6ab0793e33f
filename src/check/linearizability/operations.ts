/** Parses client events into register operations, each with its request and response. */
import { allows } from '../../../model/guard.js';
import { failedHasNoEffect } from '../../../model/rules/client-rules.js';
import type { TracedEvent } from '../../trace/trace.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type { RegisterEffect } from './effect.js';
import { ANY_VALUE, NO_VALUE, UNCHANGED } from './effect.js';

/**
 * One client operation. Values are ids from `ValueIds`, and undefined means that the value is not
 * logged.
 */
export interface RegisterOperation {
  readonly type: 'read' | 'write' | 'compare-and-set';
  readonly value: number;
  readonly expected: number | undefined;
  /** The line of the invocation. */
  readonly startLine: number;
  /** The line of the response, or Infinity if the outcome is unknown. */
  readonly endLine: number;
  /**
   * The outcome. `refused` means that a compare-and-set found another value than expected. `failed`
   * means that the operation had no effect for any other reason.
   */
  readonly outcome: 'done' | 'refused' | 'failed' | 'none';
  readonly observedValue: number | undefined;
}

/** Assigns consecutive ids to values. Values with equal canonical JSON share an id. */
export class ValueIds {
  private readonly idsByJson = new Map<string, number>();

  idOf(value: unknown): number {
    const text = canonicalJson(value);
    const id = this.idsByJson.get(text) ?? this.idsByJson.size;
    this.idsByJson.set(text, id);
    return id;
  }
}

/**
 * Returns the operations in order of invocation. A response is matched to its request by `op`, or
 * else by the client's node.
 */
export function parseOperations(
  events: readonly TracedEvent[],
  valueIds: ValueIds,
): RegisterOperation[] {
  const optionalIdOf = (value: unknown): number | undefined =>
    value === undefined ? undefined : valueIds.idOf(value);
  const operations: RegisterOperation[] = [];
  /** The index of each operation that awaits its response. */
  const pendingIndices = new Map<string, number>();
  for (const { event, line } of events) {
    if (
      event.kind !== 'propose' &&
      event.kind !== 'returned' &&
      event.kind !== 'failed' &&
      event.kind !== 'unknown'
    )
      continue;
    const key = event.op === undefined ? `at ${event.at}` : `op ${event.op}`;
    if (event.kind === 'propose') {
      pendingIndices.set(key, operations.length);
      operations.push({
        type: event.does ?? 'write',
        value: valueIds.idOf(event.value),
        expected: optionalIdOf(event.expected),
        startLine: line,
        endLine: Infinity,
        outcome: 'none',
        observedValue: undefined,
      });
      continue;
    }
    const index = pendingIndices.get(key);
    pendingIndices.delete(key);
    if (index === undefined || event.kind === 'unknown') continue;
    const response: Partial<RegisterOperation> =
      event.kind === 'failed'
        ? { outcome: 'failed' }
        : {
            outcome: event.applied === false ? 'refused' : 'done',
            observedValue: optionalIdOf(event.value),
          };
    operations[index] = { ...operations[index]!, endLine: line, ...response };
  }
  return operations;
}

/**
 * Returns the operation's effect on the register. If its response is not trusted, returns the
 * effect that the operation may have had. Returns null if no other operation could observe the
 * effect.
 */
export function effectOf(
  {
    type,
    value,
    expected = ANY_VALUE,
    startLine,
    endLine,
    outcome,
    observedValue = ANY_VALUE,
  }: RegisterOperation,
  isTrusted: boolean,
): RegisterEffect | null {
  const failedAttempts = Number(isTrusted && outcome === 'failed');
  if (!allows(failedHasNoEffect, { hasEffect: true, attempts: 1, failedAttempts })) return null;
  const isCertain = isTrusted && outcome === 'done';
  if (type === 'read' || (isTrusted && outcome === 'refused')) {
    const forbiddenValue = type === 'compare-and-set' ? expected : NO_VALUE;
    return !isTrusted ||
      outcome === 'none' ||
      (observedValue === ANY_VALUE && forbiddenValue === NO_VALUE)
      ? null
      : {
          requiredValue: observedValue,
          forbiddenValue,
          writtenValue: UNCHANGED,
          startLine,
          endLine,
          isCertain: true,
        };
  }
  const requiredValue = type === 'write' ? ANY_VALUE : expected;
  if (requiredValue !== value)
    return {
      requiredValue,
      forbiddenValue: NO_VALUE,
      writtenValue: value,
      startLine,
      endLine,
      isCertain,
    };
  return isCertain
    ? {
        requiredValue,
        forbiddenValue: NO_VALUE,
        writtenValue: UNCHANGED,
        startLine,
        endLine,
        isCertain,
      }
    : null;
}
