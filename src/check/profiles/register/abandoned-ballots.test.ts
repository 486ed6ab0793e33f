import { describe, expect, it } from 'vitest';
import { sampleOf } from '../../../testing/sample.js';
import { buildTrace } from '../../../testing/traces.js';
import { eventsOf } from '../../../trace-generator/notation.js';
import type { TraceHeader } from '../../../trace/wire/wire.js';
import { withHeaderDefaults } from '../../checker.js';
import { checkTrace } from '../../pipeline.js';
import type { CheckResult } from '../../types/result.js';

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
  const events = eventsOf('register', steps).map((event, index, all) => ({
    ...event,
    i: all.slice(0, index).filter(({ at }) => at === event.at).length,
  }));
  return checkTrace(buildTrace({ ...header, order }, events), 'harness');
}

const FIRST_WRITE = ['a propose x op=w1', 'a,b promise ballot=1', 'a accept 1 x'];
const SECOND_WRITE = ['a propose y op=w2', 'a accept 2 y'];
const LATE_VOTES = ['b,c accepted 1 x'];
const OVERWRITE = [...FIRST_WRITE, 'a unknown w1', ...SECOND_WRITE, ...LATE_VOTES];
const SECOND_CHOSEN = ['a,b accepted 2 y', 'a decided y ballot=2', 'a returned w2'];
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
      ['a propose x op=w1', 'a unknown w1', 'a propose y op=w2', 'a accepted 2 y', ...LATE_VOTES],
      { complete: ['propose', 'accepted'] },
    ],
    [
      'it stores the first update, and sends it only after the second',
      [
        ...['a propose x op=w1', 'a,b promise ballot=1', 'a accepted 1 x', 'a unknown w1'],
        ...['a propose y op=w2', 'a accepted 2 y', 'a accept 2 y', 'a accept 1 x', ...LATE_VOTES],
      ],
    ],
    [
      'it abandons two ballots in a row',
      replacing(
        'a accept 2 y',
        'a accept 2 y',
        'a unknown w2',
        'a propose z op=w3',
        'a accept 3 z',
      ),
    ],
    [
      'a later ballot completes the abandoned update, and a client reads it',
      [
        ...OVERWRITE,
        ...[
          'c propose null op=r does=read',
          'b,c promise ballot=3',
          'c accept 3 x',
          'b,c accepted 3 x',
          'c returned r x',
        ],
      ],
    ],
    [
      "it abandons a read of another leader's unanswered write",
      [
        ...['c propose x op=w0', 'b,c promise ballot=1', 'c accept 1 x', 'b accepted 1 x'],
        ...['a propose null op=r does=read', 'a,b promise ballot=2', 'a accept 2 x', 'a unknown r'],
        ...['a propose y op=w2', 'a accept 3 y', 'b,c accepted 2 x'],
      ],
    ],
  ])('deviates if %s', (_, steps, header) => {
    expect(check(steps, header).verdict).toBe('deviates');
  });

  it.each<[string, readonly string[], Partial<TraceHeader>?]>(
    sampleOf(4, [
      ['the client still waits', replacing('a unknown w1')],
      ['the client was told of success', [...replacing('a unknown w1'), 'a returned w1']],
      ['success follows "unknown"', [...OVERWRITE, 'a returned w1']],
      ['another client waits for a write of the same value', ['a propose x op=w0', ...OVERWRITE]],
      ['the write was forwarded, and its client still waits', ['c propose x op=w0', ...OVERWRITE]],
      ['a node decided the update', [...OVERWRITE, 'c decided x ballot=1']],
      [
        'a client read the update',
        [...OVERWRITE, 'c propose null op=r does=read', 'c returned r x'],
      ],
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
          'c propose x op=w1',
          'c prepare 1',
          'b,c promise ballot=1',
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
      [
        'the leader began a new phase 1',
        replacing('a accept 2 y', 'a promise ballot=2', 'a accept 2 y'),
      ],
      ['no request names the value', replacing('a propose x op=w1', 'a propose other op=w1')],
      ['requests may be unlogged', OVERWRITE, { complete: ['accept', 'accepted', 'decided'] }],
      ['clients may read learned values', OVERWRITE, { finishes: true }],
      [
        'the abandoned ballot had no quorum of promises either',
        [
          ...['c propose v op=w0', 'b,c promise ballot=1', 'c accept 1 v'],
          ...[
            'a propose x op=w1',
            'a accept 2 x',
            'a unknown w1',
            'a propose y op=w2',
            'a accept 3 y',
          ],
          'b,c accepted 1 v',
        ],
      ],
      [
        'an acceptor returns to the abandoned ballot',
        [...OVERWRITE, ...SECOND_CHOSEN, 'a accepted 1 x'],
      ],
      [
        'a quorum later reports the abandoned ballot, although the next one was decided',
        [
          ...OVERWRITE,
          'a decided y ballot=2',
          'b,c promise ballot=3 votes=[{ballot:1}]',
          'c accept 3 z',
          'c decided z ballot=3',
        ],
        { complete: ['propose', 'promise', 'accept'] },
      ],
      [
        'the client was told of success, and the acceptors have logged fewer events than the leader',
        [
          ...[
            'a propose null op=r does=read',
            'a unknown r',
            'a propose x op=w1',
            'b,c promise ballot=1',
            'a accept 1 x',
          ],
          ...[...LATE_VOTES, 'a returned w1', ...SECOND_WRITE],
        ],
        { order: 'per-node', complete: ['propose', 'promise', 'accept', 'accepted'] },
      ],
    ]),
  )('is unsafe if %s', (_, steps, header) => {
    expect(check(steps, header).verdict).toBe('unsafe');
  });
});
