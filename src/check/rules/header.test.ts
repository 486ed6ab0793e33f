import { describe, expect, it } from 'vitest';
import { nodesWith, SYNOD_HEADER } from '../../trace-generator/headers.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import { outcomesOf } from '../profiles/whole-log/testing/scripts.js';
import { check } from '../testing/harness.js';

const flexible = (phase1: number, phase2: number) =>
  ({ kind: 'flexible', phase1, phase2 }) as const;

describe("the header's quorums [quorums-intersect]", () => {
  it.each<Partial<TraceHeader>>([
    { profile: 'whole-log', stamp: 'entry', quorums: flexible(1, 2) },
    { profile: 'register', quorums: flexible(1, 2) },
    { profile: 'fast', quorums: flexible(1, 2), fastQuorums: flexible(3, 3) },
    { profile: 'fast', quorums: flexible(2, 2), fastQuorums: flexible(2, 2) },
  ])('are unsafe without any events in %j', { tags: 'long' }, (fields) => {
    const nodes = nodesWith(['acceptor', 'leader', 'learner'], ['n1', 'n2', 'n3']);
    const header = { ...SYNOD_HEADER, nodes, ...fields };
    expect(check({ file: 'log', header, headerLine: 4, events: [], warnings: [] })).toMatchObject({
      verdict: 'unsafe',
      first: { rule: 'quorums-intersect', line: 4 },
    });
  });

  it.each(['entry', 'history'] as const)(
    'decide a unanimous run with the stamp %s',
    { tags: 'long' },
    (stamp) => {
      const run = `
      n1 promise 1 to=n1 last=[0,0]; n2 promise 1 to=n1 last=[0,0]; n3 promise 1 to=n1 last=[0,0]
      n1 accept 1 0; n1 accept 1 2; n1 accepted 1 2; n2 accepted 1 2; n3 accepted 1 2
      n1 chosen 1 2`;
      for (const phase1 of [1, 2, 3])
        for (const phase2 of [1, 2, 3])
          for (const outcome of outcomesOf(run, { stamp, quorums: flexible(phase1, phase2) }))
            expect(outcome).toMatch(
              phase1 + phase2 > 3 ? /^conforms$/ : /^unsafe quorums-intersect/,
            );
    },
  );

  it('count only if a leader uses them before they are replaced', () => {
    const configuration = ['n1', 'n2', 'n3']
      .map((node) => `${node} configure members=[n1,n2,n3] from=0`)
      .join('; ');
    const election = `
      n1 promise 1 to=n1 last=[0,0]; n2 promise 1 to=n1 last=[0,0]
      n1 accept 1 0; n1 accept 1 1; n1 accepted 1 1; n2 accepted 1 1; n1 chosen 1 1`;
    const fields = { version: '1.6', quorums: flexible(1, 2) };
    for (const outcome of outcomesOf(`${configuration}; ${election}`, fields))
      expect(outcome).toBe('conforms');
    for (const outcome of outcomesOf(`${election}; ${configuration}`, fields))
      expect(outcome).toMatch(/^unsafe quorums-intersect/);
  });
});
