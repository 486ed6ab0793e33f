import { expect, test } from 'vitest';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import { RequestEntries } from './request-entries.js';

const REQUEST = { kind: 'propose', value: 'x' };
const accept = (upto: number) => ({ kind: 'accept', ballot: 2, upto });

test.each([
  ['a no-op that follows the election', [REQUEST, accept(4), accept(5), REQUEST], 0],
  ['a no-op within the first accept', [accept(5), REQUEST], 0],
  ['the only request of a term, after such a no-op', [accept(4), REQUEST, accept(5)], 1],
])('counts the requests in %s', (_, events, count) => {
  const entries = new RequestEntries(['accept']);
  for (const event of [...events, { kind: 'decided', upto: 5 }])
    entries.observe({ at: 'n1', ...event } as TraceEvent);
  expect(entries.decidedCount).toBe(count);
});
