import { expect, test } from 'vitest';
import { buildHeader, buildTrace } from '../testing/traces.js';
import { specWarningFor } from './convert-spec.js';

const HEADER = buildHeader({ complete: ['prepare', 'promise', 'accept', 'accepted'] });

const warningFor = (phase2: string): string | undefined =>
  specWarningFor(buildTrace(HEADER, `n1 prepare 1; n1,n2 promise 1; ${phase2}; n1 decided x`));

test('warns that the module rejects a correct leader that stores first', () => {
  expect(warningFor('n1 accepted 1 x; n1 accept 1 x; n2 accepted 1 x')).toContain(
    'record 4 ("accepted" at n1, run:5)',
  );
});

test('does not warn if the leader sends first', () => {
  expect(warningFor('n1 accept 1 x; n1,n2 accepted 1 x')).toBeUndefined();
});

test('does not excuse a trace that violates a rule', () => {
  expect(warningFor('n1 accepted 1 x; n1 accept 1 x')).toBeUndefined();
});
