/** Parses client events into register operations, each with its request and response. */

import { allows } from '../../../model/guard.js';
import { failedHasNoEffect } from '../../../model/rules/client-rules.js';
import type { TracedEvent } from '../../trace/trace.js';
import { canonicalJson } from '../../trace/wire/values.js';
import { type RegisterEffect, ANY_VALUE, NO_VALUE, UNCHANGED } from './effect.js';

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
  /** The line that reports an unknown outcome, if there is one. */
  readonly timeoutLine: number | undefined;
  /**
   * The outcome. `refused` means that a compare-and-set found another value than expected. `failed`
   * means that the operation had no effect for any other reason.
   */
  readonly outcome: 'done' | 'refused' | 'failed' | 'none';
  readonly observedValue: number | undefined;
}

/** Assigns consecutive ids to values. Values with equal canonical JSON share an id. */
export class ValueIds {
  /** Numbers, the usual values, are their own keys. Any other key is canonical JSON. */
  private readonly ids = new Map<string | number, number>();

  idOf(value: unknown): number {
    const key = Number.isFinite(value) ? (value as number) : canonicalJson(value);
    const id = this.ids.get(key) ?? this.ids.size;
    if (id === this.ids.size) this.ids.set(key, id);
    return id;
  }
}

type OpenOperation = { -readonly [Field in keyof RegisterOperation]: RegisterOperation[Field] };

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
  const pendingByOp = new Map<string, OpenOperation>();
  const pendingByNode = new Map<string, OpenOperation>();
  for (const { event, line } of events) {
    if (
      event.kind !== 'propose' &&
      event.kind !== 'returned' &&
      event.kind !== 'failed' &&
      event.kind !== 'unknown'
    )
      continue;
    const pending = event.op === undefined ? pendingByNode : pendingByOp;
    const key = event.op ?? event.at;
    if (event.kind === 'propose') {
      const request: OpenOperation = {
        type: event.does ?? 'write',
        value: valueIds.idOf(event.value),
        expected: optionalIdOf(event.expected),
        startLine: line,
        endLine: Infinity,
        timeoutLine: undefined,
        outcome: 'none',
        observedValue: undefined,
      };
      pending.set(key, request);
      operations.push(request);
      continue;
    }
    const operation = pending.get(key);
    if (operation === undefined) continue;
    pending.delete(key);
    if (event.kind === 'unknown') operation.timeoutLine = line;
    else operation.endLine = line;
    if (event.kind === 'failed') operation.outcome = 'failed';
    if (event.kind === 'returned') {
      operation.outcome = event.applied === false ? 'refused' : 'done';
      operation.observedValue = optionalIdOf(event.value);
    }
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
