/** Models that would pass only because the search cannot see a part of them must be refused. */

import { describe, expect, it } from 'vitest';
import { nodeProtocol } from '../../../model/nodes/node-protocol.js';
import { exploreProtocol } from './protocol.js';

const KEY = Symbol('count');
class Counts extends Array<number> {}

describe.each<[string, (count: number) => unknown]>([
  ['the key Symbol(count)', (count) => ({ [KEY]: count })],
  ['an array with the field a1', (count) => Object.assign([0], { a1: count })],
  ['an array with the field -1', (count) => Object.assign([], { [-1]: count })],
  ['the non-enumerable field n', (count) => Object.defineProperty({}, 'n', { value: count })],
  ['the inherited field n', (count) => Object.create({ n: count }) as unknown],
  ['Counts', () => new Counts()],
])('a state that contains %s', (description, hide) => {
  const [initial, next] = [{ part: hide(0) }, { part: hide(1) }];
  const message = `not ${description} in part.`;

  it.each([false, true])('is refused with exact: %s', (exact) => {
    const protocol = { initial, next: () => [{ action: 'count', next }], properties: [] };
    expect(() => exploreProtocol(protocol, { exact })).toThrow(message);
  });

  it('is refused in a node model', () => {
    const group = { names: ['n'], initial, steps: { count: () => ({ state: next }) } };
    const protocol = nodeProtocol({ nodes: { group }, properties: [] });
    expect(() => exploreProtocol(protocol)).toThrow(message);
  });
});

it.each([
  ['function', () => () => false],
  [
    'generator',
    function* () {
      yield false;
    },
  ],
])('refuses an invariant that returns a %s', (kind, holds) => {
  const properties = [{ name: 'Never', kind: 'state' as const, holds: holds as never }];
  expect(() => exploreProtocol({ initial: 0, next: () => [], properties })).toThrow(
    `The property Never returned a ${kind} instead of true or false.`,
  );
});

it('refuses a handler that adds a field to an array in place', () => {
  const vote = (votes: number[]) => ({ state: Object.assign(votes, { a1: 1 }) });
  const group = { names: ['n'], initial: [] as number[], steps: { vote } };
  const protocol = nodeProtocol({ nodes: { group }, properties: [] });
  expect(() => exploreProtocol(protocol)).toThrow('not an array with the field a1.');
});

it('names the form of a step if its target is missing', () => {
  const next = () => [{ action: 'count', state: 1 } as never];
  expect(() => exploreProtocol({ initial: 0, next, properties: [] })).toThrow('{ action, next }');
});
