import { inspect } from 'node:util';
import { expect, it } from 'vitest';
import { nodeProtocol } from '../../../../model/nodes/node-protocol.js';
import { exploreProtocol } from '../protocol.js';

interface Counter {
  readonly x: number;
  readonly y: number;
  readonly done?: undefined;
}

function hasThirdKey(counter: Counter): boolean {
  try {
    return Object.keys(counter).length > 2;
  } catch {
    return false;
  }
}

it.each<[string, (a: Counter, b: Counter) => boolean]>([
  ['one field', (a, b) => a.x + b.x === 5],
  ['a second field only later', (a, b) => a.x === 2 && b.x === 0 && b.y === 1],
  ['whether a key is present', (a) => 'done' in a],
  ['whether a key is its own', (a) => Object.hasOwn(a, 'done')],
  ['the keys, and catches exceptions', hasThirdKey],
  ['a description', (a) => inspect(a).includes('y: 2')],
  ['the sign of a zero', (a) => Object.is(a.x, -0)],
  ['a copy', (a) => structuredClone(a).y === 2],
])('finds the shortest violation of a property that reads %s', (_, isBad) => {
  const model = nodeProtocol<{ counters: Counter }, never>({
    nodes: {
      counters: {
        names: ['a', 'b'],
        initial: { x: 0, y: 0 },
        steps: {
          right: (state) => (state.x < 3 ? { state: { ...state, x: state.x + 1 } } : []),
          up: ({ x, y }) => ({ state: y < 2 ? { x, y: y + 1 } : { x: -0, y: 3, done: undefined } }),
        },
      },
    },
    properties: [
      {
        name: 'Good',
        kind: 'state',
        holds: ({ nodes: { counters } }) => !isBad(counters.a!, counters.b!),
      },
    ],
  });
  expect(exploreProtocol(model, { reduce: true })).toMatchObject({
    verdict: 'unsafe',
    properties: exploreProtocol(model).properties,
  });
});
