// A writer sends one value to a store, which acknowledges it with that value.

import { nodeProtocol } from 'paxcheck/model';

export default nodeProtocol({
  nodes: {
    writers: {
      names: ['w'],
      initial: 'idle',
      steps: {
        put: (state, { choose }) =>
          choose(['x'], (message) => message.value)
            .filter(() => state === 'idle')
            .map((value) => ({
              state: 'sent',
              send: { to: 's', message: { type: 'put', n: 1, value } },
            })),
      },
      receive: () => undefined,
    },
    stores: {
      names: ['s'],
      initial: 0,
      receive: (_, { n, value }) => ({
        state: n,
        send: { to: 'w', message: { type: 'ok', n, value } },
      }),
    },
  },
  properties: [
    {
      name: 'StoredWasSent',
      kind: 'state',
      holds: ({ nodes }) => nodes.stores.s === 0 || nodes.writers.w === 'sent',
    },
  ],
});
