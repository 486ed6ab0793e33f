import { expect, test } from 'vitest';
import { check } from '../../check/testing/harness.js';
import { buildHeader, buildTrace, colocated } from '../../testing/traces.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import { describeCheck } from './check-report.js';

const NODES = ['n1', 'n2', 'n3'];
const complete = ['promise', 'accept', 'accepted'];

function reportOn(header: Partial<TraceHeader>, ...script: string[]): string {
  const trace = buildTrace(
    buildHeader({ profile: 'whole-log', nodes: colocated(NODES), ...header }),
    script.join(';'),
  );
  return describeCheck(check(trace, { explorations: { left: 0 }, maxErrors: 2 })).join('\n');
}

const repeat = (length: number, step: (n: number) => string): string[] =>
  Array.from({ length }, (_, index) => step(index + 1));

const ELECTION = 'n1 promise 1 votes=[]; n2 promise 1 votes=[]';
const earlyVote = (slot: number): string =>
  ['n2 accepted', 'n1 accept', 'n1 accepted']
    .map((deed) => `${deed} ballot=1 slot=${slot} value="x"`)
    .join(';');
const secondProposal = (slot: number): string => `n1 accept ballot=1 slot=${slot} value="y"`;

test('shows a new rule in a slot beyond those that are examined for the habit', () => {
  const report = reportOn(
    { profile: 'multi', complete },
    ELECTION,
    ...repeat(300, earlyVote),
    secondProposal(290),
  );
  expect(report).toMatch(/^Cause: .*\[vote-has-proposal\] at n2 in slot 1$/m);
  expect(report).toMatch(
    /^Also: .*\[one-value-per-ballot\] at n1 in slot 290\n {2}Expected: .*Actual: /m,
  );
  expect(report).toContain('at least 1 more violation (vote-has-proposal)');
});

test('prefers the slot in which two values are chosen', () =>
  expect(
    reportOn(
      { profile: 'multi', complete },
      ELECTION,
      ...repeat(5, earlyVote),
      secondProposal(3),
      secondProposal(4),
      'n3 decided slot=4 value="y"',
    ),
  ).toMatch(/^Also: .*\[one-value-per-ballot\] at n1 in slot 4$/m));

test.each(['synod', 'register'] as const)(
  'shows a new rule after many violations (%s)',
  (profile) =>
    expect(
      reportOn(
        { profile, complete },
        ...repeat(60, (ballot) => `n1 accept ballot=${ballot} value="x"`),
        'n2 promise 70 votes=[]; n2 accepted ballot=60 value="x"',
      ),
    ).toMatch(/^Also: .*\[promise-kept\] at n2$/m),
);

test('shows a new rule after many violations (whole-log)', { tags: 'long' }, () =>
  expect(
    reportOn(
      { stamp: 'entry' },
      'n1 promise 1 to=n1; n2 promise 1 to=n1',
      ...repeat(
        120,
        (n) => `n1 accept 1 ${n}; n1 accepted 1 ${n}; n1 decided ${n}; n2 accepted 1 ${n}`,
      ),
      'n3 promise 2 to=n3; n3 accepted 1 120',
    ),
  ).toMatch(/^Also: .* at n3$/m),
);
