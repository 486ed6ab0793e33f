import { expect, test } from 'vitest';
import { eventOf } from '../../../trace-generator/notation.js';
import { commit, ENTRY_CHOSEN, nodesOf } from '../../../trace-generator/whole-log/runs.js';
import type { TraceHeader } from '../../../trace/wire/wire.js';
import { withHeaderDefaults } from '../../checker.js';
import { type CheckResult, checkTrace } from '../../pipeline.js';

const RULE = 'decided-only-grows';
const BALLOT_KINDS = ['promise', 'accept', 'accepted'];
const START = [...ENTRY_CHOSEN, ...commit('n1', 1, ['n2'], 2), 'n2 decided 2'];

/** Checks the lines that follow n2's decision of two entries. */
function check(lines: readonly string[], fields: Partial<TraceHeader> = {}): CheckResult {
  const header = withHeaderDefaults({
    profile: 'whole-log',
    stamp: 'entry',
    nodes: nodesOf(3),
    complete: [...BALLOT_KINDS, 'decided', 'restart'],
    ...fields,
  });
  const events = [...START, ...lines].map((text, index) => ({
    event: eventOf('whole-log', text),
    line: index + 1,
  }));
  return checkTrace({ file: 'trace', header, headerLine: 0, warnings: [], events }, 'log');
}

test('a decrease deviates, and cites the earlier decision', () => {
  expect(check(['n2 decided 0'])).toMatchObject({
    verdict: 'deviates',
    first: { rule: RULE, at: 'n2', line: START.length + 1, because: [START.length] },
  });
});

test.each([
  ['n2 restart', []],
  ['n2 lost', []],
  ['n1 restart', [RULE]],
  ['n1 lost', [RULE]],
  ['n2 promise 2 n3', [RULE]],
])('after "%s", a decrease at n2 violates %j', (line, rules) => {
  expect(check([line, 'n2 decided 1']).findings.map(({ rule }) => rule)).toEqual(rules);
});

test.each<[string, Partial<TraceHeader>]>([
  ['decisions are not complete', { complete: [...BALLOT_KINDS, 'restart'] }],
  ['restarts are not complete', { complete: [...BALLOT_KINDS, 'decided'] }],
  ['it precedes the boundary', { since: 3 }],
])('a decrease conforms if %s', (_, fields) => {
  expect(check(['n2 decided 1'], fields).verdict).toBe('conforms');
});

test('the result says that the rule needs restarts', () => {
  const { lacking } = check([], { complete: [...BALLOT_KINDS, 'decided'] });
  expect(lacking).toContainEqual({ rule: RULE, kinds: ['restart'] });
});

test('many decreases do not hide a later safety violation', () => {
  const decreases = Array.from({ length: 300 }, (_, index) => `n2 decided ${index % 2}`);
  expect(check([...decreases, 'n3 accepted 1 2', 'n1 accept 1 3', 'n1 chosen 1 3'])).toMatchObject({
    verdict: 'unsafe',
    first: { rule: 'chosen-has-votes' },
  });
});
