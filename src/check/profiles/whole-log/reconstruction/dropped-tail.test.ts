import { expect, it } from 'vitest';
import { buildHeader, buildNodeTraces, buildTrace } from '../../../../testing/traces.js';
import { checkNodeTraces, checkTrace } from '../../../pipeline.js';
import { exceptionsIn } from '../../../precheck/precheck.js';

const complete = ['promise', 'accept', 'accepted', 'decided', 'crash', 'restart'];
/** n1 has three entries, and the leader of ballot 2 has adopted only the first. */
const ELECTED =
  'n1,n2 promise 1 to=n1 last=[0,0]; n1 accept 1 0; n1 accept 1 3; n1 accepted 1 3; n2 accepted 1 1; ' +
  'n2 promise 2 to=n2 last=[1,1]; n3 promise 2 to=n2 last=[0,0]; n2 accept 2 1';
const CONFLICT = `${ELECTED}; n2 accept 2 2`;

function outcomeOf(run: string, fields = {}): string {
  const result = checkTrace(
    buildTrace(buildHeader({ profile: 'whole-log', stamp: 'entry', complete, ...fields }), run),
    'harness',
  );
  return result.first?.rule ?? exceptionsIn(result).join();
}

it.each([
  [
    'promise-reports-log',
    (length: number) => `n1 promise 3 to=n1 last=[${Math.min(1, length)},${length}]`,
  ],
  ['vote-keeps-log', (length: number) => `n1 accepted 2 0 last=${length}`],
  [
    'restart-remembers',
    (length: number) => `n1 crash; n1 restart promised=2 log=${length ? `[[1,${length}]]` : '[]'}`,
  ],
])('%s allows a node to drop entries from a conflict on', (rule, showing) => {
  expect(outcomeOf(`${CONFLICT}; ${showing(3)}`)).toBe('');
  expect(outcomeOf(`${CONFLICT}; ${showing(2)}`)).toBe('conflicting-tail');
  expect(outcomeOf(`${CONFLICT}; ${showing(1)}`)).toBe('conflicting-tail');
  expect(outcomeOf(`${CONFLICT}; ${showing(0)}`)).toBe(rule);
  expect(outcomeOf(`${ELECTED}; ${showing(1)}`)).toBe(rule);
});

it('does not allow it because of an older leader, or with the stamp history', () => {
  const obeysOlder = `${CONFLICT}; n2 accepted 2 2; n2 promise 3 to=n2 last=[1,1]`;
  expect(outcomeOf(obeysOlder)).toBe('promise-reports-log');
  expect(outcomeOf(`${CONFLICT}; n1 promise 3 to=n1 last=[1,1]`, { stamp: 'history' })).toBe(
    'promise-reports-log',
  );
});

it('blames a node that reports the dropped entries again', () => {
  const run = `${CONFLICT}; n1 promise 3 to=n1 last=[1,1]; n1 promise 4 to=n1 last=[1,3]`;
  expect(outcomeOf(run)).toBe('promise-reports-log');
});

it('blames a leader that drops its own entries and goes on in their ballot', () => {
  const run = `${CONFLICT}; n1 crash; n1 restart promised=1 log=[[1,1]]; n1 accept 1 4`;
  expect(outcomeOf(run)).toBe('leader-only-appends');
});

/** As in figure 8 of the Raft paper, ballot 3 takes up the entries that ballot 2 contradicts. */
const REVIVED =
  'n1,n2,n3 promise 1 to=n1 last=[0,0]; n1 accept 1 0; n1 accept 1 3; n1,n2 accepted 1 3; n3,n4,n5 accepted 1 1; ' +
  'n3,n4,n5 promise 2 to=n5 last=[1,1]; n5 accept 2 1; n5 accept 2 2; ' +
  'n1 promise 3 to=n1 last=[1,3]; n3,n4 promise 3 to=n1 last=[1,1]; n1 accept 3 3; n1 accept 3 4';
const COMMITTED = `${REVIVED}; n1,n3,n4 accepted 3 4`;

it.each([
  ['a vote for the next leader', `${REVIVED}; n2 accepted 3 2 last=2`, 'conflicting-tail'],
  [
    'a restart after others have chosen the entries',
    `${COMMITTED}; n2 crash; n2 restart promised=2 log=[[1,1]]`,
    'conflicting-tail',
  ],
  [
    'a promise after it has decided them itself',
    `${COMMITTED}; n2 decided 3; n2 promise 4 to=n2 last=[1,1]`,
    'promise-reports-log',
  ],
])('judges a drop that first shows in %s', (_, run, outcome) => {
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'].map((id) => ({
    id,
    roles: ['acceptor', 'leader', 'learner'],
  }));
  expect(outcomeOf(run, { nodes })).toBe(outcome);
});

it.each([
  [
    'restart-remembers',
    (length: number) => `n1 crash; n1 restart promised=2 log=${length ? '[[1,1]]' : '[]'}`,
  ],
  ['vote-keeps-log', (length: number) => `n1 accepted 2 0 last=${length}`],
])('in per-node order, %s waits for the proposal that conflicts', (rule, showing) => {
  const header = buildHeader({ profile: 'whole-log', stamp: 'entry', complete });
  const check = (length: number) =>
    checkNodeTraces(buildNodeTraces(header, `${CONFLICT}; ${showing(length)}`), 'harness');
  expect([check(1).verdict, exceptionsIn(check(1))]).toEqual(['conforms', ['conflicting-tail']]);
  expect(check(0).first?.rule).toBe(rule);
});

it('blames a node that also drops a shared entry that is not yet chosen', () => {
  const unchosen = CONFLICT.replace('n1 accepted 1 3; ', '');
  expect(outcomeOf(`${unchosen}; n1 promise 3 to=n1 last=[1,1]`)).toBe('conflicting-tail');
  expect(outcomeOf(`${unchosen}; n1 promise 3 to=n1 last=[0,0]`)).toBe('promise-reports-log');
});

const checkLog = (run: string, kinds = complete) =>
  checkTrace(
    buildTrace(buildHeader({ profile: 'whole-log', stamp: 'entry', complete: kinds }), run),
    'log',
  );

it('blames a node that drops chosen entries for a faulty leader', () => {
  const chosen = CONFLICT.replace('n2 accepted 1 1', 'n2 accepted 1 1; n3 accepted 1 3');
  const { findings } = checkLog(`${chosen}; n1 crash; n1 restart promised=2 log=[[1,1]]`);
  expect(findings.map(({ rule }) => rule)).toContain('restart-remembers');
});

it.each([
  [
    'the entries are older than the log',
    `${CONFLICT.slice(CONFLICT.indexOf('n1 accept 1 3'))}; n1 promise 3 to=n1 last=[1,1]`,
    complete,
  ],
  [
    "only a vote shows the leader's entries",
    'n1,n2 promise 1 to=n1 last=[0,0]; n1 accept 1 0; n1 accept 1 3; n1,n2 accepted 1 1; ' +
      'n2 promise 2 to=n2 last=[1,1]; n2 accepted 2 2; n1 promise 3 to=n1 last=[1,1]',
    ['accepted', 'decided', 'crash', 'restart'],
  ],
  [
    'the node has other entries in their place',
    `${CONFLICT}; n1 crash; n1 restart promised=2 log=[[1,1],[2,2]]`,
    complete,
  ],
])('does not take a shorter log for a dropped tail if %s', (_, run, kinds) => {
  expect(exceptionsIn(checkLog(run, kinds))).not.toContain('conflicting-tail');
});
