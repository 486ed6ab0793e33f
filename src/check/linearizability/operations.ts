/** What clients of a register wanted, and what they were told. */
import type { TracedEvent } from '../../trace/trace.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type { Effect } from './effect.js';
import { ANY, NONE, SAME } from './effect.js';

/** Values are numbers; undefined: not logged. */
export interface Operation {
  readonly does: 'read' | 'write' | 'compare-and-set';
  readonly value: number;
  readonly expected: number | undefined;
  /** Lines. */
  readonly begun: number;
  /** Infinity: nobody was told how it ended. */
  readonly ended: number;
  /** `refused`: another value was there than the one expected. `failed`: it had no effect, for whatever reason. */
  readonly answer: 'done' | 'refused' | 'failed' | 'none';
  readonly found: number | undefined;
}

/** Numbers for values: equal ones have the same. */
export class Numbers {
  private readonly known = new Map<string, number>();

  of(value: unknown): number {
    const text = canonicalJson(value);
    const number = this.known.get(text) ?? this.known.size;
    this.known.set(text, number);
    return number;
  }
}

/** By their beginning. Lines of an operation follow each other at a client, or have the same `op`. */
export function operationsIn(events: readonly TracedEvent[], numbers: Numbers): Operation[] {
  const numberOf = (value: unknown): number | undefined =>
    value === undefined ? undefined : numbers.of(value);
  const all: Operation[] = [];
  /** Their places. */
  const open = new Map<string, number>();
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
      open.set(key, all.length);
      all.push({
        does: event.does ?? 'write',
        value: numbers.of(event.value),
        expected: numberOf(event.expected),
        begun: line,
        ended: Infinity,
        answer: 'none',
        found: undefined,
      });
      continue;
    }
    const at = open.get(key);
    open.delete(key);
    if (at === undefined || event.kind === 'unknown') continue;
    const answered =
      event.kind === 'failed'
        ? { answer: 'failed' as const }
        : {
            answer: event.applied === false ? ('refused' as const) : ('done' as const),
            found: numberOf(event.value),
          };
    all[at] = { ...all[at]!, ended: line, ...answered };
  }
  return all;
}

/** What it does if the answer is believed; otherwise what it may have done before that. Null: nothing that anybody could notice. */
export function effectOf(
  { does, value, expected = ANY, begun, ended, answer, found = ANY }: Operation,
  isBelieved: boolean,
): Effect | null {
  if (isBelieved && answer === 'failed') return null;
  const isSure = isBelieved && answer === 'done';
  if (does === 'read' || (isBelieved && answer === 'refused')) {
    const not = does === 'compare-and-set' ? expected : NONE;
    return !isBelieved || answer === 'none' || (found === ANY && not === NONE)
      ? null
      : { needs: found, not, gives: SAME, begun, ended, isSure: true };
  }
  const needs = does === 'write' ? ANY : expected;
  if (needs !== value) return { needs, not: NONE, gives: value, begun, ended, isSure };
  return isSure ? { needs, not: NONE, gives: SAME, begun, ended, isSure } : null;
}
