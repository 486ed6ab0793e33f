/** Holds the oracle to histories whose answer follows from the definition of linearizability. */

import { describe, expect, it } from 'vitest';
import type { Event, Run } from './events.js';
import { type Knowledge, historyOf } from './history.js';
import { type Rule, isLinearizable, RULES } from './oracle.js';

const propose = (op: string, at = 'c1'): Event => ({ at, kind: 'propose', op, value: 'x' });
const failed = (op: string): Event => ({ at: 'c1', kind: 'failed', op });
const returned = (op: string, slot?: number): Event => ({
  at: 'c1',
  kind: 'returned',
  op,
  ...(slot && { slot }),
});
const readStart = (): Event => ({ at: 'c2', kind: 'read', op: 'q' });
const readEnd = (upto: number): Event => ({ at: 'c2', kind: 'read', op: 'q', upto });
const executed = (op: string, slot: number): Event => ({
  at: 'n1',
  kind: 'executed',
  op,
  slot,
  result: 'ok',
});
const skipped = (op: string, slot: number, result = 'ok'): Event => ({
  at: 'n1',
  kind: 'skipped',
  op,
  slot,
  result,
});
const chosen = (slot: number, ops?: string[]): Event[] => [
  { at: 'n1', kind: 'accept', slot, value: 'x', ...(ops && { ops }) },
  { at: 'n1', kind: 'accepted', slot },
  { at: 'n2', kind: 'accepted', slot },
];

type Script = readonly (Event | Event[])[];

/** Returns `linearizable`, or the rules whose waiver would make the history so. */
function judge(script: Script, knowledge?: Knowledge): string {
  const events = script.flat().map((event) => ({ ...event }));
  const logsCommands = events.some(({ kind }) => kind === 'executed' || kind === 'skipped');
  const run: Run = {
    profile: 'multi',
    complete: ['accepted', ...(logsCommands ? ['executed'] : [])],
    events,
  };
  const history = historyOf(run, knowledge);
  if (isLinearizable(history)) return 'linearizable';
  return RULES.filter((rule) => isLinearizable(history, [rule])).join();
}

const WRITE = [propose('a'), chosen(1, ['a']), returned('a', 1)];
const EXECUTED_WRITE = [propose('a'), chosen(1, ['a']), executed('a', 1), returned('a', 1)];
const OVERTAKING = [
  propose('a'),
  chosen(2, ['a']),
  returned('a', 2),
  propose('b', 'c2'),
  chosen(1, ['b']),
];

describe('the oracle', () => {
  it.each<[string, Script]>([
    ['a read that overlaps the write that it misses', [readStart(), ...WRITE, readEnd(0)]],
    ['a retried read with its first answer', [readStart(), ...WRITE, readStart(), readEnd(0)]],
    [
      'a read that misses a no-op',
      [chosen(1, []), readStart(), readEnd(1), readStart(), readEnd(0)],
    ],
    [
      'overlapping writes in either order',
      [propose('b', 'c2'), propose('a'), chosen(2, ['a']), returned('a', 2), chosen(1, ['b'])],
    ],
    ['a retry after a failure', [propose('a'), failed('a'), ...WRITE]],
    [
      "a failed request's value from another request",
      [propose('a'), propose('b'), failed('a'), chosen(1)],
    ],
    [
      'another result for which nobody waits',
      [...EXECUTED_WRITE, chosen(2, ['a']), skipped('a', 2, 'expired')],
    ],
    [
      'a client that names a lower slot',
      [...OVERTAKING.slice(0, 3), { ...propose('b'), slot: 1 }, chosen(1, ['b'])],
    ],
  ])('accepts %s', (_, script) => {
    expect(judge(script)).toBe('linearizable');
  });

  it.each<[string, Rule, Script]>([
    [
      'an answer without a slot before the votes',
      'reply-is-chosen',
      [propose('a'), returned('a'), chosen(1, ['a'])],
    ],
    [
      'a success that is only skipped',
      'reply-is-chosen',
      [propose('a'), chosen(1, ['a']), skipped('a', 1), returned('a', 1)],
    ],
    [
      'two successes from one entry',
      'reply-is-chosen',
      [propose('a'), propose('b'), chosen(1), returned('a', 1), returned('b', 1)],
    ],
    [
      'a value whose requests all fail',
      'failed-has-no-effect',
      [propose('a'), propose('b'), chosen(1), failed('b'), failed('a')],
    ],
    ['a write below an answered one', 'write-follows-reply', OVERTAKING],
    ['a stale read', 'read-is-fresh', [...WRITE, readStart(), readEnd(0)]],
    [
      'a read that goes back',
      'read-is-fresh',
      [propose('a'), chosen(1, ['a']), readStart(), readEnd(1), readStart(), readEnd(0)],
    ],
    ['two executions', 'executed-once', [...EXECUTED_WRITE, chosen(2, ['a']), executed('a', 2)]],
    [
      'an answer with another result',
      'same-commands',
      [
        ...EXECUTED_WRITE,
        propose('a'),
        chosen(2, ['a']),
        skipped('a', 2, 'expired'),
        returned('a', 2),
      ],
    ],
    [
      'replicas with different results',
      'same-commands',
      [...EXECUTED_WRITE, { ...executed('a', 1), at: 'n2', result: 'no' }],
    ],
    [
      'a read of an unchosen slot',
      'snapshot-is-chosen',
      [propose('a'), readStart(), readEnd(1), chosen(1, ['a'])],
    ],
  ])('rejects %s [%s]', (_, rule, script) => {
    expect(judge(script)).toBe(rule);
  });

  it("accepts an overtaking write if two clients' events are unordered, or its start may be cut", () => {
    expect(judge(OVERTAKING, { isPerNode: true })).toBe('linearizable');
    expect(judge(OVERTAKING, { cutBelowSlot: 1 })).toBe('linearizable');
  });
});
