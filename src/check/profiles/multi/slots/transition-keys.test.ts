import { expect, test } from 'vitest';
import { buildHeader } from '../../../../testing/traces.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import { NodeFacts } from '../../../rules/node-facts.js';
import { keyOfValue, StreamingSymbols } from '../../../symbols/streaming-symbols.js';
import { type TransitionKey, TransitionKeys } from './transition-keys.js';

const HEADER = buildHeader({ profile: 'multi', complete: ['propose'] });

/** Returns the event's key in a slot that has seen these ballots and values. */
function keyOf(
  fields: object,
  { ballots = [20, 40], values = ['x', 'y'], requested = 'none' } = {},
): TransitionKey {
  const wasProposed = (key: string): boolean => key === keyOfValue(requested);
  const symbols = new StreamingSymbols(HEADER, wasProposed);
  const event = { at: 'n1', ...fields } as TraceEvent;
  return new TransitionKeys(symbols, new NodeFacts(), wasProposed).keyOf(
    event,
    ballots.map((ballot) => symbols.ranks.rankOf(ballot)),
    symbols.ballotsOf(event),
    (value) => values.indexOf(value as string),
  );
}

const VOTE = { kind: 'accepted', ballot: 40, value: 'x' };
const PROPOSAL = { ...VOTE, kind: 'accept' };
const EMPTY_PROMISE = { kind: 'promise', ballot: 40, votes: [] };
const PROMISE = { ...EMPTY_PROMISE, votes: [{ ballot: 20, value: 'x' }] };
const NACK = { kind: 'nack', ballot: 20 };

test.each([VOTE, PROMISE])('the key of $kind shows where its ballot falls in the slot', (event) => {
  const keys = [10, 20, 30, 40, 50].map((ballot) => keyOf({ ...event, ballot }));
  expect(new Set(keys).size).toBe(5);
});

test.each([VOTE, PROMISE])('the key of $kind shows whether its value was requested', (event) => {
  expect(keyOf(event, { requested: 'x' })).not.toBe(keyOf(event));
});

test('a key ignores the names of ballots and values', () => {
  const slot = { ballots: [7, 9], values: ['z'] };
  expect(keyOf({ ...VOTE, ballot: 9, value: 'z' }, slot)).toBe(keyOf(VOTE));
  const votes = [{ ballot: 7, value: 'z' }];
  expect(keyOf({ ...PROMISE, ballot: 9, votes }, slot)).toBe(keyOf(PROMISE));
});

test.each<[string, object, unknown[]]>([
  ['kind', VOTE, ['accept', 'accepted', 'decided']],
  ['at', VOTE, ['n1', 'n2']],
  ['at', PROMISE, ['n1', 'n2']],
  ['value', VOTE, ['x', 'y']],
  ['value', { ...PROPOSAL, quorum: [] }, ['x', 'y']],
  ['quorum', PROPOSAL, [undefined, ['n1'], ['n2']]],
  ['leader', PROPOSAL, [undefined, 'restarted once', 'restarted twice']],
  ['votes', PROMISE, [undefined, [], PROMISE.votes, [{ ballot: 20, value: 'y' }]]],
  ['to', EMPTY_PROMISE, [undefined, 'n2', 'n3']],
  ['floor', EMPTY_PROMISE, [undefined, 2]],
  ['floor', PROMISE, [undefined, 2]],
  ['of', NACK, ['prepare', 'accept']],
  ['promised', NACK, [undefined, 20, 40]],
  ['promised', { kind: 'restart' }, [undefined, [], 20]],
  ['decided', { kind: 'state' }, [undefined, [{ value: 'x' }], [{ value: 'y' }]]],
])('a key covers the field %s of %j', (field, event, variants) => {
  const keys = variants.map((variant) => keyOf({ ...event, [field]: variant }));
  expect(new Set(keys).size).toBe(variants.length);
});
