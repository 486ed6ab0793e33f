import { describe, expect, it } from 'vitest';
import type { TracedEvent } from '../../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../../trace/wire/wire.js';
import { withHeaderDefaults } from '../../checker.js';
import { checkTrace } from '../../pipeline.js';
import type { CheckResult } from '../../types/result.js';

const FIELDS_BY_KIND: Readonly<Record<string, (first: string, second?: string) => object>> = {
  write: (op, value) => ({ kind: 'propose', op, value }),
  read: (op) => ({ kind: 'propose', op, does: 'read', value: null }),
  unknown: (op) => ({ op }),
  crash: () => ({}),
  restart: () => ({}),
  returned: (op, value) => ({ op, value }),
  promise: (ballot, reported) => ({
    ballot: Number(ballot),
    ...(reported !== undefined && { votes: [{ ballot: Number(reported) }] }),
  }),
};

/**
 * A step such as "a,b accepted 2 y" stands for one event at each of the nodes. Client events name
 * their operation in place of a ballot, as in "a write w1 x".
 */
function check(
  steps: readonly string[],
  { order = 'total', ...fields }: Partial<TraceHeader> = {},
): CheckResult {
  const header = withHeaderDefaults({
    profile: 'register',
    nodes: ['a', 'b', 'c'].map((id) => ({ id, roles: ['acceptor', 'leader', 'learner'] })),
    complete: ['propose', 'accept', 'accepted', 'decided'],
    initial: null,
    ...fields,
  });
  const events: TracedEvent[] = [];
  for (const step of steps) {
    const [nodes, kind, first, second] = step.split(' ') as [string, string, string, string?];
    const details = FIELDS_BY_KIND[kind]?.(first, second) ?? { ballot: +first, value: second };
    for (const at of nodes.split(',')) {
      const i = events.filter(({ event }) => event.at === at).length;
      events.push({ event: { at, i, kind, ...details } as TraceEvent, line: events.length + 2 });
    }
  }
  const trace = { file: 'run', headerLine: 1, warnings: [], header: { ...header, order }, events };
  return checkTrace(trace, 'harness');
}

const FIRST_WRITE = ['a write w1 x', 'a,b promise 1', 'a accept 1 x'];
const SECOND_WRITE = ['a write w2 y', 'a accept 2 y'];
const LATE_VOTES = ['b,c accepted 1 x'];
const OVERWRITE = [...FIRST_WRITE, 'a unknown w1', ...SECOND_WRITE, ...LATE_VOTES];
const SECOND_CHOSEN = ['a,b accepted 2 y', 'a decided 2 y', 'a returned w2'];
const replacing = (step: string, ...replacements: readonly string[]): string[] =>
  OVERWRITE.flatMap((other) => (other === step ? replacements : [other]));

describe('a leader that overwrites an update without a new phase 1', () => {
  it('deviates if it has abandoned the update, and the report says why', () => {
    expect(check(OVERWRITE)).toMatchObject({
      verdict: 'deviates',
      first: { rule: 'accept-has-quorum' },
      consequence: {
        consequence: {
          kind: 'none',
          reason: expect.stringContaining('no client can observe') as string,
        },
      },
    });
  });

  it.each<[string, readonly string[], Partial<TraceHeader>?]>([
    ['both ballots are chosen', [...OVERWRITE, ...SECOND_CHOSEN]],
    [
      'promises are complete',
      [...FIRST_WRITE, 'a,b accepted 1 x', 'a unknown w1', ...SECOND_WRITE, ...SECOND_CHOSEN],
      { complete: ['propose', 'promise', 'accept', 'accepted'] },
    ],
    [
      'only votes are logged',
      ['a write w1 x', 'a unknown w1', 'a write w2 y', 'a accepted 2 y', ...LATE_VOTES],
      { complete: ['propose', 'accepted'] },
    ],
    [
      'it stores the first update, and sends it only after the second',
      [
        ...['a write w1 x', 'a,b promise 1', 'a accepted 1 x', 'a unknown w1'],
        ...['a write w2 y', 'a accepted 2 y', 'a accept 2 y', 'a accept 1 x', ...LATE_VOTES],
      ],
    ],
    [
      'it abandons two ballots in a row',
      replacing('a accept 2 y', 'a accept 2 y', 'a unknown w2', 'a write w3 z', 'a accept 3 z'),
    ],
    [
      'a later ballot completes the abandoned update, and a client reads it',
      [
        ...OVERWRITE,
        ...['c read r', 'b,c promise 3', 'c accept 3 x', 'b,c accepted 3 x', 'c returned r x'],
      ],
    ],
    [
      "it abandons a read of another leader's unanswered write",
      [
        ...['c write w0 x', 'b,c promise 1', 'c accept 1 x', 'b accepted 1 x'],
        ...['a read r', 'a,b promise 2', 'a accept 2 x', 'a unknown r'],
        ...['a write w2 y', 'a accept 3 y', 'b,c accepted 2 x'],
      ],
    ],
  ])('deviates if %s', (_, steps, header) => {
    expect(check(steps, header).verdict).toBe('deviates');
  });

  it.each<[string, readonly string[], Partial<TraceHeader>?]>([
    ['the client still waits', replacing('a unknown w1')],
    ['the client was told of success', [...replacing('a unknown w1'), 'a returned w1']],
    ['success follows "unknown"', [...OVERWRITE, 'a returned w1']],
    ['another client waits for a write of the same value', ['a write w0 x', ...OVERWRITE]],
    ['the write was forwarded, and its client still waits', ['c write w0 x', ...OVERWRITE]],
    ['a node decided the update', [...OVERWRITE, 'c decided 1 x']],
    ['a client read the update', [...OVERWRITE, 'c read r', 'c returned r x']],
    ['a ballot lies between the two', replacing('a accept 2 y', 'a accept 3 y')],
    ['another leader overwrites it', replacing('a accept 2 y', 'c accept 2 y')],
    [
      'the leader has restarted',
      replacing('a unknown w1', 'a unknown w1', 'a crash', 'a restart'),
      { complete: ['propose', 'promise', 'accept', 'accepted'] },
    ],
    [
      "it overwrites another leader's update, which is stored but not yet sent",
      [
        'c write w1 x',
        'c prepare 1',
        'b,c promise 1',
        'c accepted 1 x',
        'c unknown w1',
        ...SECOND_WRITE,
      ],
      { complete: ['propose', 'promise', 'accept', 'accepted'] },
    ],
    [
      'the leader has restarted between storing and sending the first update',
      replacing('a accept 1 x', 'a accepted 1 x', 'a crash', 'a restart', 'a accept 1 x'),
      { complete: ['propose', 'promise', 'accept', 'accepted'] },
    ],
    ['the leader began a new phase 1', replacing('a accept 2 y', 'a promise 2', 'a accept 2 y')],
    ['no request names the value', replacing('a write w1 x', 'a write w1 other')],
    ['requests may be unlogged', OVERWRITE, { complete: ['accept', 'accepted', 'decided'] }],
    ['clients may read learned values', OVERWRITE, { finishes: true }],
    [
      'the abandoned ballot had no quorum of promises either',
      [
        ...['c write w0 v', 'b,c promise 1', 'c accept 1 v'],
        ...['a write w1 x', 'a accept 2 x', 'a unknown w1', 'a write w2 y', 'a accept 3 y'],
        'b,c accepted 1 v',
      ],
    ],
    [
      'an acceptor returns to the abandoned ballot',
      [...OVERWRITE, ...SECOND_CHOSEN, 'a accepted 1 x'],
    ],
    [
      'a quorum later reports the abandoned ballot, although the next one was decided',
      [...OVERWRITE, 'a decided 2 y', 'b,c promise 3 1', 'c accept 3 z', 'c decided 3 z'],
      { complete: ['propose', 'promise', 'accept'] },
    ],
    [
      'the client was told of success, and the acceptors have logged fewer events than the leader',
      [
        ...['a read r', 'a unknown r', 'a write w1 x', 'b,c promise 1', 'a accept 1 x'],
        ...[...LATE_VOTES, 'a returned w1', ...SECOND_WRITE],
      ],
      { order: 'per-node', complete: ['propose', 'promise', 'accept', 'accepted'] },
    ],
  ])('is unsafe if %s', (_, steps, header) => {
    expect(check(steps, header).verdict).toBe('unsafe');
  });
});
