import { expect, test } from 'vitest';
import { stringifyExactJson } from '../../base/exact-json.js';
import { withExactNumbers } from './exact-answer.js';
import type { AnsweringRole } from './validate.js';

const WIDE = '9007199254740993';

const read = (json: string, role: AnsweringRole = 'node'): unknown =>
  withExactNumbers(JSON.parse(json), json, role);

test.each([
  ['node', `{"out":[{"to":"n1","message":[${WIDE},1.0]}]}`],
  ['node', `{"state":${WIDE}}`],
  ['acceptor', `{"snapshot":[${WIDE},1.0]}`],
] as const)('keeps the opaque data of the %s answer %s', (role, json) => {
  expect(stringifyExactJson(read(json, role))).toBe(json);
});

test('reads the numbers that paxcheck interprets by their value', () => {
  expect(read('{"id":1.0,"timers":[{"after":50.0}],"events":[{"slot":2.0,"value":0.0}]}')).toEqual({
    id: 1,
    timers: [{ after: 50 }],
    events: [{ slot: 2, value: 0 }],
  });
});

test('writes events and the no-op in the notation of traces', () => {
  const vote = `{"ballot":[4294967296,"n1"],"value":{"ballot":4294967296,"id":${WIDE}}}`;
  expect(read(`{"events":[{"ballot":${WIDE},"votes":[${vote}]}]}`)).toEqual({
    events: [
      {
        ballot: WIDE,
        votes: [{ ballot: ['4294967296', 'n1'], value: { ballot: 4294967296, id: WIDE } }],
      },
    ],
  });
  expect(read(`{"noop":${WIDE}}`)).toEqual({ noop: WIDE });
});
