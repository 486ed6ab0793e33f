import { describe, expect, test } from 'vitest';
import { describeCheck } from '../../report/check/check.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { checkAsLog } from '../testing/harness.js';
import type { CheckResult } from '../types/result.js';

const header: TraceHeader = {
  format: 'paxos-trace',
  version: '1.1',
  profile: 'multi',
  nodes: ['a', 'b', 'c'].map((id) => ({ id, roles: ['acceptor', 'learner'] })),
  quorums: { kind: 'majority' },
  ballots: { kind: 'integer' },
  order: 'total',
  complete: ['promise', 'accepted', 'decided'],
  durable: 'before-send',
  source: { implementation: 'by hand' },
};

const judged = (lines: readonly TraceEvent[], since?: number): CheckResult =>
  checkAsLog({
    file: 'log',
    header: { ...header, ...(since !== undefined && { since }) },
    headerLine: 1,
    warnings: [],
    events: lines.map((event, at) => ({ event, line: at + 2 })),
  });

const vote = (at: string, slot: number, value = `v${slot}`, ballot = 1): TraceEvent => ({
  at,
  kind: 'accepted',
  slot,
  ballot,
  value,
});
const decision = (at: string, slot: number, value = `v${slot}`): TraceEvent => ({
  at,
  kind: 'decided',
  slot,
  value,
});
const whole = (slot: number): TraceEvent[] => [
  vote('a', slot),
  vote('b', slot),
  vote('c', slot),
  decision('a', slot),
];

/** The vote of a or b in slot 11 was cast before their logs begin. */
const cut = [vote('c', 11), decision('c', 11), ...whole(12), ...whole(13)];

describe('a log that begins in the middle', () => {
  test('is judged without the slots that may have begun before, and they are counted', () => {
    const result = judged(cut);
    expect(result).toMatchObject({
      verdict: 'conforms',
      since: 12,
      log: { slots: 2, begunBefore: 1 },
    });
    expect(describeCheck(result).join('\n')).toContain(
      'below slot 12 happened before the logs start',
    );
  });

  test('claims nothing of rules that only those slots put to the test', () => {
    const reported: TraceEvent = {
      at: 'c',
      kind: 'promise',
      slot: 11,
      ballot: 2,
      votes: [{ ballot: 1, value: 'v11' }],
    };
    expect(judged([...cut.slice(0, 2), reported, ...cut.slice(2)])).toMatchObject({
      verdict: 'conforms',
      notTested: expect.arrayContaining(['promise-reports-highest-vote']) as unknown,
    });
  });

  test('is not called broken, nor right, if most of its slots may have begun before', () => {
    expect(judged(cut.slice(0, -4))).toMatchObject({
      verdict: 'inconclusive',
      since: 12,
      first: undefined,
      evidence: { gaps: [{ kind: 'mostly-excused', excused: 1, checked: 1 }] },
    });
  });

  test('conforms if it says so: slots that began before are left out and counted', () => {
    expect(judged(cut, 12)).toMatchObject({
      verdict: 'conforms',
      log: { slots: 2, begunBefore: 1 },
    });
  });

  test('is unsafe if it says that it begins at the beginning', () => {
    expect(judged(cut, 0)).toMatchObject({ verdict: 'unsafe', first: { slot: 11 } });
  });

  test('may have promises that report votes of slots left out, and of no other may they leave one out', () => {
    const promise = {
      at: 'a',
      kind: 'promise' as const,
      ballot: 2,
      votes: [
        { slot: 11, ballot: 1, value: 'v11' },
        { slot: 12, ballot: 1, value: 'v12' },
        { slot: 13, ballot: 1, value: 'v13' },
      ],
    };
    expect(judged([...cut, promise], 12).verdict).toBe('conforms');
    expect(judged([...cut, { ...promise, votes: promise.votes.slice(0, 2) }], 12)).toMatchObject({
      verdict: 'deviates',
      first: { slot: 13, rule: 'promise-covers-slots' },
    });
  });
});

describe('what is wrong inside a log is found, wherever it begins', () => {
  const wrong = [vote('a', 14), decision('a', 14)];
  test.each<readonly [string, readonly TraceEvent[], number | undefined]>([
    [
      'a decision without votes in a log that says where it begins',
      [...cut, ...wrong, ...whole(15)],
      12,
    ],
    [
      'two values chosen before the others begin',
      [
        vote('c', 11),
        vote('a', 11),
        vote('c', 11, 'other', 2),
        vote('a', 11, 'other', 2),
        ...whole(12),
      ],
      undefined,
    ],
    [
      'a decision without votes in the first slot',
      [vote('c', 1), decision('c', 1), ...whole(2), ...whole(3)],
      undefined,
    ],

    [
      'a promise that leaves out a vote of the log',
      [
        vote('a', 11),
        { at: 'a', kind: 'promise', ballot: 2, from: 11, votes: [] },
        ...whole(12).slice(1, 3),
      ],
      undefined,
    ],
  ])('%s', (_, lines, since) => {
    expect(judged(lines, since).verdict).toBe('unsafe');
  });
});

describe('a decision without votes after the start', () => {
  const late = [vote('a', 14), decision('a', 14), ...whole(15)];

  test('is not excused, but unresolved while its proposal is not logged', () => {
    expect(judged([...cut, ...late])).toMatchObject({
      verdict: 'inconclusive',
      evidence: { gaps: [{ kind: 'unresolved', slot: 14, needs: ['accepted'] }] },
    });
  });

  test('is a violation if it names a logged proposal, because the votes must follow that', () => {
    const proposal: TraceEvent = { at: 'a', kind: 'accept', ballot: 1, slot: 14, value: 'v14' };
    const chosen: TraceEvent = { at: 'a', kind: 'chosen', ballot: 1, slot: 14, value: 'v14' };
    // Without a ballot, the decision may rest on the votes of an earlier one.
    expect(judged([...cut, proposal, ...late]).verdict).toBe('inconclusive');
    expect(judged([...cut, proposal, vote('a', 14), chosen, ...whole(15)])).toMatchObject({
      verdict: 'unsafe',
      first: { rule: 'decision-has-quorum', slot: 14 },
    });
  });
});
