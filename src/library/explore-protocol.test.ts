import { expect, it } from 'vitest';
import { nodeProtocol } from '../../model/nodes/node-protocol.js';
import { exploreProtocol } from './explore-protocol.js';

it('drops dead messages only with the option reduce', () => {
  const protocol = nodeProtocol({
    nodes: {
      servers: {
        names: ['a', 'b'],
        initial: null,
        steps: { ping: () => ({ send: { to: 'a', message: 'ping' } }) },
        receive: () => undefined,
      },
    },
    properties: [],
  });
  expect(exploreProtocol(protocol).distinct).toBe(4);
  expect(exploreProtocol(protocol, { reduce: true })).toMatchObject({
    distinct: 1,
    reduction: { applied: true },
  });
});
