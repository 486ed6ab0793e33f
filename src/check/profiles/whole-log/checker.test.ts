import { expect, it } from 'vitest';
import { sampleOf } from '../../../testing/sample.js';
import { buildHeader, buildTrace } from '../../../testing/traces.js';
import { checkTrace } from '../../pipeline.js';

const HEADER = buildHeader({ profile: 'whole-log', stamp: 'entry', since: 0 });
const ELECTION = 'n1,n2 promise 1 n1 [0,0]; n1 accept 1 1';

it.each(
  sampleOf(1, [
    ['deviates', ''],
    ['unsafe', 'n1 accept 1 2; n1,n2 accepted 1 2'],
  ]),
)('assesses the violations that follow many harmless ones: %s', (verdict, end) => {
  const script = `${ELECTION}; n1,n2,n3 accepted 1 1; n2,n3 promise 2 n3 [1,1]
    ${'n2 accepted 1 1;'.repeat(110)} ${end}`;
  expect(checkTrace(buildTrace(HEADER, script), 'log').verdict).toBe(verdict);
});

it.each([
  [1, []],
  [2, [['accepted']]],
])('names a rule whose finding needs unlogged votes: decided up to %i', (upto, expected) => {
  const header = { ...HEADER, complete: ['promise', 'accept'] };
  const script = `${ELECTION}; n1 chosen 1 1; n1 decided 1; n1 accept 1 2; n1 decided ${upto}`;
  const { verdict, lacking } = checkTrace(buildTrace(header, script), 'log');
  expect(verdict).toBe('conforms');
  expect(
    lacking.filter(({ rule }) => rule === 'decided-is-chosen').map(({ kinds }) => kinds),
  ).toEqual(expected);
});
