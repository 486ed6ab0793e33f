import { expect, test } from 'vitest';
import { buildHeader, buildTrace, colocated } from '../../testing/traces.js';
import { decisionsBesidePromise, promiseOfLogEnd } from './promise-readings.js';
import type { Cause } from './reading.js';

const HISTORY = `n1 accepted ballot=1 slot=1 value="x"; n1 decided slot=1 value="x"
  n1 accepted ballot=1 slot=2 value="y"`;

function fittingReadings(promises: string, rule: Cause['rule'] = 'promise-covers-slots') {
  const trace = buildTrace(
    buildHeader({ nodes: colocated(['n1']), profile: 'multi' }),
    `${HISTORY}; ${promises}`,
  );
  const cause = { rule, line: 5, at: 'n1', expected: '', because: [] };
  return [decisionsBesidePromise, promiseOfLogEnd].filter((read) =>
    read({ ...trace, cause, adapter: undefined }),
  );
}

test.each([
  ['n1 promise 2 votes=[]', [promiseOfLogEnd]],
  ['n1 promise 2 slot=1 votes=[]', [decisionsBesidePromise]],
  ['n1 promise 2 slot=1 votes=[]; n1 promise 3 votes=[]', []],
  ['n1 promise 2 floor=3 votes=[]', []],
  ['n1 promise ballot=2', []],
])('a reading must fit all that is omitted in: %s', (promises, readings) =>
  expect(fittingReadings(promises)).toEqual(readings),
);

test('no reading is spent on the violation of another rule', () =>
  expect(fittingReadings('n1 promise 2 votes=[]', 'promise-kept')).toEqual([]));
