import { expect, it } from 'vitest';
import { nodeProtocol } from '../../../../../model/nodes/node-protocol.js';
import { exploreProtocol } from '../../protocol.js';

const NODES = ['n1', 'n2', 'n3'];

/** Every node has one step with one effect, so only comparing the effects can tell them apart. */
function verdictOf(resultAt: (node: string) => number): string {
  const model = nodeProtocol<{ all: number }, never>({
    nodes: {
      all: {
        names: NODES,
        symmetric: true,
        initial: 0,
        steps: { set: (state, { self }) => (state === 0 ? { state: resultAt(self) } : undefined) },
      },
    },
    properties: [
      {
        name: 'Small',
        kind: 'state',
        holds: ({ nodes }) => Object.values(nodes.all).every((state) => state < 3),
      },
    ],
  });
  return exploreProtocol(model).verdict;
}

it('accepts a step with the same result at every node', () => {
  expect(verdictOf(() => 1)).toBe('conforms');
});

it.each(NODES)('refuses a step whose result differs only at %s', (oddNode) => {
  expect(() => verdictOf((node) => (node === oddNode ? 2 : 1))).toThrow(/not interchangeable/);
});
