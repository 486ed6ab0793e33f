/** Models in which a message only seems dead, for reasons that random models rarely produce. */

import { describe, expect, it } from 'vitest';
import { nodeProtocol } from '../../../model/nodes/node-protocol.js';
import type { NodeContext, NodeGroup } from '../../../model/nodes/types.js';
import { exploreProtocol } from '../../../src/engine/general/protocol.js';

type Flags = Readonly<Record<string, boolean>>;
type Group = NodeGroup<Flags, string>;

/** The receivers must never get the flag `failed`. The sender picks one, and then sends to it. */
function modelWith(handlers: Partial<Group>) {
  const receivers: Group = { names: ['r'], initial: {}, ...handlers };
  const senders: NodeGroup<string, string, NodeContext<string>> = {
    names: ['s'],
    initial: 'idle',
    steps: {
      pick: (state) => (state === 'idle' ? receivers.names.map((name) => ({ state: name })) : []),
      // Only a recovery can take this step.
      close: (state, { within }) => (state === 'done' && within(1, 0) ? { state: 'closed' } : []),
      send: (to) =>
        receivers.names.includes(to) ? { state: 'done', send: { to, message: 'm' } } : [],
    },
  };
  return nodeProtocol({
    nodes: { senders, receivers },
    crashes: receivers.restart === undefined ? 0 : 1,
    properties: [
      {
        name: 'NoFailure',
        kind: 'state',
        holds: ({ nodes }) => Object.values(nodes.receivers).every(({ failed }) => failed !== true),
      },
    ],
  });
}

const FAIL = { state: { failed: true } };

describe.each([false, true])('a reduced search (exact: %s)', (exact) => {
  const explore = (handlers: Partial<Group>) =>
    exploreProtocol(modelWith(handlers), { exact, reduce: true });

  it('keeps a message that is live until a crash, and again some time after it', () => {
    const { verdict } = explore({
      receive({ asleep, awake }) {
        if (asleep === true) return undefined;
        return awake === true
          ? FAIL
          : { state: { served: true }, send: { to: 's', message: 'ack' } };
      },
      restart: (flags) => (flags.served === true ? { asleep: true } : flags),
      steps: { wake: ({ asleep }) => (asleep === true ? { state: { awake: true } } : []) },
    });
    expect(verdict).toBe('unsafe');
  });

  it.each(['x,y', 'y,x'])('keeps a message that only the key order %s reacts to', (order) => {
    const { verdict } = explore({
      steps: { add: (flags) => ['x', 'y'].map((key) => ({ state: { ...flags, [key]: true } })) },
      receive: (flags) => (Object.keys(flags).join() === order ? FAIL : []),
    });
    expect(verdict).toBe('unsafe');
  });

  it.each(['r1', 'r2', 'r3'])('refuses a symmetry if only %s reacts to a message', (name) => {
    const receivers: Partial<Group> = {
      names: ['r1', 'r2', 'r3'],
      symmetric: true,
      receive: (_flags, _message, { self }) => (self === name ? FAIL : []),
    };
    expect(() => explore(receivers)).toThrow(/interchangeable/);
  });

  it('keeps the outputs that only the goal of a recovery reads', () => {
    const model = modelWith({});
    const holds = ({ nodes, inboxes }: typeof model.initial): boolean =>
      nodes.senders.s === 'closed' && inboxes.r!.length > 0;
    const properties = [{ name: 'Told', kind: 'recoverable', holds }] as const;
    expect(exploreProtocol({ ...model, properties }, { exact, reduce: true }).verdict).toBe(
      'conforms',
    );
  });
});
