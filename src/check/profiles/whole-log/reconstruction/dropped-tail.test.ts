import { expect, it } from 'vitest';
import { buildHeader, buildTrace } from '../../../../testing/traces.js';
import { checkTrace } from '../../../pipeline.js';
import { exceptionsIn } from '../../../precheck/precheck.js';

const complete = ['promise', 'accept', 'accepted', 'decided', 'crash', 'restart'];
/** n1 has three entries, and the leader of ballot 2 has adopted only the first. */
const ELECTED =
  'n1,n2 promise 1 to=n1 last=[0,0]; n1 accept 1 0; n1 accept 1 3; n1 accepted 1 3; n2 accepted 1 1; ' +
  'n2 promise 2 to=n2 last=[1,1]; n3 promise 2 to=n2 last=[0,0]; n2 accept 2 1';
const CONFLICT = `${ELECTED}; n2 accept 2 2`;

function outcomeOf(run: string, stamp: 'entry' | 'history' = 'entry'): string {
  const result = checkTrace(
    buildTrace(buildHeader({ profile: 'whole-log', stamp, complete }), run),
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
  expect(outcomeOf(`${CONFLICT}; n1 promise 3 to=n1 last=[1,1]`, 'history')).toBe(
    'promise-reports-log',
  );
});

it('blames a node that reports the dropped entries again', () => {
  const run = `${CONFLICT}; n1 promise 3 to=n1 last=[1,1]; n1 promise 4 to=n1 last=[1,3]`;
  expect(outcomeOf(run)).toBe('promise-reports-log');
});
