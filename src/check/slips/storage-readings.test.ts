import { expect, test } from 'vitest';
import { buildHeader, buildTrace, colocated } from '../../testing/traces.js';
import { promiseBeforeVote } from './storage-readings.js';

test.each([
  ['promise', ['accept', 'accepted', 'promise']],
  ['accepted', ['accept', 'accepted', 'promise']],
  ['accept', undefined],
])('a late vote is moved only if it or its promise is the cause (%s)', (kindOfCause, kinds) => {
  const trace = buildTrace(
    buildHeader({ nodes: colocated(['n1', 'n2', 'n3']) }),
    'n1 accept 1 x; n2 promise 2 votes=[{ballot:1,value:x}]; n2 accepted 1 x',
  );
  const { line } = trace.events.find(({ event }) => event.kind === kindOfCause)!;
  const reading = promiseBeforeVote({
    ...trace,
    cause: { rule: 'promise-kept', line, at: undefined, expected: '', because: [] },
    adapter: undefined,
  });
  expect(reading?.events?.map(({ event }) => event.kind)).toEqual(kinds);
});
