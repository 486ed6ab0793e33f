import { expect, test } from 'vitest';
import { NO_COVERAGE } from '../progress/coverage.js';
import { listUnjudgedChecks } from './unjudged-checks.js';

test('a stall that was excused for a lack of members is listed as untested', () => {
  const coverage = { ...NO_COVERAGE, unjudgedChecks: { members: 1 } };
  expect(listUnjudgedChecks(coverage, false)).toEqual([
    'recovery from some stalls (too few members were known to be up to date)',
  ]);
});
