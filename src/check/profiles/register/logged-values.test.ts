import { expect, it } from 'vitest';
import { buildHeader, buildTrace } from '../../../testing/traces.js';
import { checkTrace } from '../../pipeline.js';

it.each([
  ['n2 prepare 2; n2 promise 2; n2 accepted 1 x', 'a vote for "x" in ballot 1'],
  ['n1 accept 1 y', 'accept(1, "y")'],
])('names the logged value after %s', (run, got) => {
  const trace = buildTrace(
    buildHeader({ profile: 'register' }),
    `n1 prepare 1; n1,n2 promise 1; n1 accept 1 x; ${run}`,
  );
  const { first } = checkTrace(trace, 'harness');
  expect(first?.got).toBe(got);
  expect(JSON.stringify(first)).not.toContain("ballot's value");
});
