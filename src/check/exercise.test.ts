/** Follows "Check an exercise" in the teaching guide. */

import { expect, it } from 'vitest';
import { buildHeader, buildTrace } from '../testing/traces.js';
import { checkTrace } from './pipeline.js';

const checkStates = (states: string) =>
  checkTrace(buildTrace(buildHeader({ complete: [], since: 0 }), `${states}; ${states}`), 'log');

const X = 'votes=[{ballot:1,value:x}]';
const Y = 'votes=[{ballot:2,value:y}]';

it.each([
  ['', 'a state with a vote for "y" in ballot 2'],
  [' promised=3', 'a state with promise 3 and a vote for "y" in ballot 2'],
])('shows the vote of an unreachable state%s', (promise, got) => {
  expect(checkStates(`n1,n2 state ${X}; n3 state ${Y}${promise}`).findings).toMatchObject([
    { rule: 'accept-takes-highest-vote', got },
  ]);
});

it('passes a reachable state', () => {
  expect(checkStates(`n1 state ${X}; n2 state votes=[]; n3 state ${Y}`).verdict).toBe('conforms');
});
