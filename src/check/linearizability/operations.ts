/** Parses client events into register operations, each with its request and response. */
import type { TracedEvent } from '../../trace/trace.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type { Effect } from './effect.js';
import { ANY, NONE, SAME } from './effect.js';

/**
 * One client operation. Values are ids from `ValueIds`, and undefined means that the value is not
 * logged.
 */
export interface Operation {
  readonly does: 'read' | 'write' | 'compare-and-set';
  readonly value: number;
  readonly expected: number | undefined;
  /** The line of the invocation. */
  readonly begun: number;
  /** The line of the response, or Infinity if the outcome is unknown. */
  readonly ended: number;
  /**
   * The outcome. `refused` means that a compare-and-set found another value than expected. `failed`
   * means that the operation had no effect for any other reason.
   */
  readonly answer: 'done' | 'refused' | 'failed' | 'none';
  readonly found: number | undefined;
}

/** Assigns consecutive ids to values. Values with equal canonical JSON share an id. */
export class Numbers {
  private readonly known = new Map<string, number>();

  of(value: unknown): number {
    const text = canonicalJson(value);
    const id = this.known.get(text) ?? this.known.size;
    this.known.set(text, id);
    return id;
  }
}

/**
 * Returns the operations in order of invocation. A response is matched to its request by `op`, or
 * else by the client's node.
 */
export function operationsIn(events: readonly TracedEvent[], valueIds: Numbers): Operation[] {
  const optionalIdOf = (value: unknown): number | undefined =>
    value === undefined ? undefined : valueIds.of(value);
  const operations: Operation[] = [];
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
        does: event.does ?? 'write',
        value: valueIds.of(event.value),
        expected: optionalIdOf(event.expected),
        begun: line,
        ended: Infinity,
        answer: 'none',
        found: undefined,
      });
      continue;
    }
    const index = pendingIndices.get(key);
    pendingIndices.delete(key);
    if (index === undefined || event.kind === 'unknown') continue;
    const response: Partial<Operation> =
      event.kind === 'failed'
        ? { answer: 'failed' }
        : {
            answer: event.applied === false ? 'refused' : 'done',
            found: optionalIdOf(event.value),
          };
    operations[index] = { ...operations[index]!, ended: line, ...response };
  }
  return operations;
}

/**
 * Returns the operation's effect if its response is trusted, and otherwise the effect that it may
 * have had. Returns null if the effect is unobservable.
 */
export function effectOf(
  { does, value, expected = ANY, begun, ended, answer, found = ANY }: Operation,
  isTrusted: boolean,
): Effect | null {
  if (isTrusted && answer === 'failed') return null;
  const isCertain = isTrusted && answer === 'done';
  if (does === 'read' || (isTrusted && answer === 'refused')) {
    const forbiddenValue = does === 'compare-and-set' ? expected : NONE;
    return !isTrusted || answer === 'none' || (found === ANY && forbiddenValue === NONE)
      ? null
      : { needs: found, not: forbiddenValue, gives: SAME, begun, ended, isSure: true };
  }
  const requiredValue = does === 'write' ? ANY : expected;
  if (requiredValue !== value)
    return { needs: requiredValue, not: NONE, gives: value, begun, ended, isSure: isCertain };
  return isCertain
    ? { needs: requiredValue, not: NONE, gives: SAME, begun, ended, isSure: isCertain }
    : null;
}
