import { expect, it } from 'vitest';
import { clusterBehind, nodeProtocol } from '../../../../../model/nodes/node-protocol.js';
import { EMPTY_INBOX } from '../inboxes.js';
import { Views } from '../views.js';
import { orderOf } from './layout.js';

it('puts peers that broadcast in a step first, and then those that do so on a message', () => {
  const names = ['leader', 'relay', 'repeater', 'silent'];
  const broadcast = { to: names, message: 'hello' };
  const toLeader = { to: 'leader', message: 'hello' };
  const protocol = nodeProtocol<{ peers: number }, string>({
    nodes: {
      peers: {
        names,
        initial: 0,
        steps: {
          lead: (state, { self }) => (self === 'leader' && state === 0 ? { send: broadcast } : []),
          repeat: (_, { self }) => (self === 'repeater' ? { send: [toLeader, toLeader] } : []),
        },
        receive: (_state, _message, { self }) => (self === 'relay' ? { send: broadcast } : []),
      },
    },
    properties: [],
  });
  const cluster = clusterBehind(protocol)!;
  const { calls, locals, inboxes } = new Views(cluster, false, false);
  const envelope = inboxes.envelopes.idOf({ from: 'leader', message: 'hello' });
  for (const node of names.keys()) {
    for (const state of [0, 1]) {
      const local = locals[node]!.idOf(state);
      calls.step(node, 'lead', local, EMPTY_INBOX);
      calls.step(node, 'repeat', local, EMPTY_INBOX);
      calls.receive(node, local, envelope);
    }
  }
  const order = orderOf(cluster, calls).map((node) => names[node]);
  expect(order).toEqual(['leader', 'relay', 'silent', 'repeater']);
});
