import { describe, expect, it } from 'vitest';
import { type CheckResult, checkTrace } from '../../check/pipeline.js';
import { withSlips } from '../../check/slips/slips.js';
import { logHeader } from '../../trace-generator/headers.js';
import { validateEvent, validateHeader } from '../../trace/wire/validate.js';
import { textReporter } from '../formats/check-text.js';
import { checkJson, describeCheck } from './check-report.js';

const NODES = ['n1', 'n2'];

function check(fields: object, events: readonly object[]): CheckResult {
  const header = {
    ...logHeader('', ['promise', 'accept', 'accepted']),
    version: '1.7',
    since: 0,
    nodes: NODES.map((id) => ({ id, roles: ['leader', 'acceptor', 'learner'] })),
    ...fields,
  };
  const file = 'run.ndjson';
  const context = validateHeader(header, { file, line: 1 });
  const lines = events.map((data, index) => {
    const line = index + 2;
    return { line, event: validateEvent({ ...data }, context, { file, line }) };
  });
  const trace = { file, header: context.header, headerLine: 1, events: lines, warnings: [] };
  return withSlips(checkTrace(trace, 'log'), trace, 'log');
}

const round = (ballot: number, report: object, proposal: object): object[] => [
  ...NODES.map((at) => ({ at, kind: 'promise', ballot, ...report })),
  { at: `n${ballot}`, kind: 'accept', ballot, ...proposal },
  ...NODES.map((at) => ({ at, kind: 'accepted', ballot, ...proposal })),
];

const rounds = (proposal: object): [object[], object[]] => [
  round(1, { votes: [] }, proposal),
  round(2, { votes: [{ ballot: 1, ...proposal }] }, proposal),
];

function countNotices(...results: CheckResult[]): number {
  const reporter = textReporter({ quiet: false }, () => undefined);
  for (const result of results) reporter.result(result);
  return reporter.end().split('recovery by a new leader was not tested').length - 1;
}

describe.each([
  [{ profile: 'synod' }, 'accept-takes-highest-vote', rounds({ value: 'x' })],
  [{ profile: 'multi' }, 'accept-takes-highest-vote', rounds({ slot: 0, value: 'x' })],
  [{ profile: 'register' }, 'promise-reports-highest-vote', rounds({ value: 'x' })],
  [
    { profile: 'whole-log', stamp: 'entry' },
    'leader-has-chosen',
    [round(1, { to: 'n1' }, { upto: 1 }), round(2, { to: 'n2' }, { upto: 2 })],
  ],
])('a pass of %j', (header, rule, [first, second]) => {
  const stable = check(header, first);
  const takeover = check(header, [...first, ...second]);

  it('says that one leader tests no recovery', () => {
    expect(countNotices(stable)).toBe(1);
    expect(describeCheck(stable).join('\n')).toMatch(/was not tested.*\n {2}To fix: (?!log)/);
    expect(checkJson(stable)).toHaveProperty('untestedRecovery.rules.0', rule);
  });

  it('does not say so after a takeover', () => {
    expect(takeover.verdict).toBe('conforms');
    expect(checkJson(takeover)).not.toHaveProperty('untestedRecovery');
  });

  it('says so once for many runs, unless one of them has a takeover', () => {
    expect(countNotices(stable, stable)).toBe(1);
    expect(countNotices(stable, takeover, stable)).toBe(0);
  });
});

describe('the advice on pages', () => {
  const voteIn = (slot: number) => ({ slot, ballot: 1, value: 'x' });
  const page = (range: object, ...slots: number[]) => ({
    at: 'n1',
    kind: 'promise',
    ballot: 2,
    ...range,
    votes: slots.map(voteIn),
  });
  const report = (...pages: object[]): string =>
    describeCheck(
      check({}, [
        ...round(1, { votes: [] }, voteIn(1)),
        ...round(1, {}, voteIn(2)).slice(NODES.length),
        ...pages,
      ]),
    ).join('\n');

  it('names "upto" if the reports stop early, and that cures the trace', () => {
    expect(report(page({}, 1))).toContain('"upto"');
    expect(report(page({}), page({ from: 1 }, 1, 2))).toContain('"upto"');
    expect(report(page({ upto: 1 }, 1), page({ from: 2 }, 2))).toMatch(/^CONFORMS/);
  });

  it.each([page({}), page({}, 2), page({ upto: 2 }, 1)])('is absent for %j', (promise) => {
    expect(report(promise)).toContain('[promise-covers-slots]');
    expect(report(promise)).not.toContain('"upto"');
  });

  it('refuses contradictory slots', () => {
    expect(() => report(page({ upto: 1 }, 1, 2))).toThrow('at least 2');
    expect(() => report(page({ from: 3, upto: 2 }))).toThrow('at least 3');
    expect(() => report(page({ slot: 1 }, 2))).toThrow("the event's slot 1");
  });
});
