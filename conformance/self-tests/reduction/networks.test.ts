/** Reduced searches on the networks that consume their messages. */

import { expect, it } from 'vitest';
import { nodeProtocol } from '../../../model/nodes/node-protocol.js';
import type { NodeGroup, NodeNetwork } from '../../../model/nodes/types.js';
import { exploreProtocol } from '../../../src/engine/general/protocol.js';
import { burstModel } from '../../../src/engine/testing/burst-node-model.js';
import { CONSUMING_NETWORKS } from '../../../src/engine/testing/random-node-model.js';
import { compareSearches } from './compare-searches.js';

it.each(CONSUMING_NETWORKS)(
  'agrees with the unreduced search on random models (%j)',
  { tags: 'long' },
  (network) => {
    const situations = [1, 2, 3, 4, 5, 6].flatMap((seed) =>
      compareSearches(burstModel, seed, network),
    );
    expect(situations).toContain('fewer states');
  },
);

/** A caller sends the messages once. No alarm may reach the state 3. */
const alarmModel = (
  network: NodeNetwork,
  messages: string[],
  alarms: Partial<NodeGroup<number, string>>,
) =>
  nodeProtocol<{ callers: boolean; alarms: number }, string>({
    network,
    nodes: {
      callers: {
        names: ['c'],
        initial: false,
        steps: {
          call: (isDone) =>
            isDone
              ? []
              : {
                  state: true,
                  send: messages.map((message) => ({ to: alarms.names ?? 'a', message })),
                },
        },
      },
      alarms: { names: ['a'], initial: 0, ...alarms },
    },
    properties: [
      {
        name: 'Silent',
        kind: 'state',
        holds: ({ nodes }) => !Object.values(nodes.alarms).includes(3),
      },
    ],
  });

const runOf = (model: ReturnType<typeof alarmModel>) =>
  exploreProtocol(model, { reduce: true }).properties[0]!.run!;

const ring = (_: number, message: string) => (message === 'ring' ? { state: 3 } : []);

it.each(CONSUMING_NETWORKS)(
  'marks a run only if dead messages block its channel (%j)',
  (network) => {
    const blocked = runOf(alarmModel(network, ['hum', 'hum', 'ring'], { receive: ring }));
    expect(blocked.transitions).toHaveLength(network.reordering ? 2 : 4);
    expect('shorterMayExist' in blocked).toBe(!network.reordering);
    const direct = runOf(alarmModel(network, ['ring', 'hum'], { receive: ring }));
    expect(direct.transitions).toHaveLength(2);
    expect(direct).not.toHaveProperty('shorterMayExist');
  },
);

it('unblocks a channel for a duplicate', () => {
  const receive = (count: number, message: string) =>
    message === 'ring' && count < 3 ? { state: count + 1 } : [];
  const { transitions } = runOf(alarmModel({ duplication: true }, ['hum', 'ring'], { receive }));
  expect(transitions.map(({ action }) => action.kind).join()).toBe(
    'step,receive,duplicate,duplicate,receive',
  );
});

it('does not restore a consumed message when it revives a dropped one', () => {
  const model = alarmModel({ reordering: true }, ['once', 'late'], {
    steps: { wake: (state) => (state === 1 ? { state: 2 } : []) },
    receive(state, message) {
      if (message === 'late') return state === 2 ? { state: 4 } : [];
      return { state: state === 0 ? 1 : 3 };
    },
  });
  expect(exploreProtocol(model, { reduce: true })).toMatchObject({
    verdict: 'conforms',
    reduction: { applied: true },
  });
});

it('refuses a symmetry if two nodes consume different messages to the same effect', () => {
  const model = alarmModel({ reordering: true }, ['x', 'y'], {
    names: ['a', 'b'],
    symmetric: true,
    receive: (state, message, { self }) =>
      state === 0 ? { state: (self === 'a') === (message === 'x') ? 1 : 2 } : [],
  });
  expect(() => exploreProtocol(model, { reduce: true })).toThrow(/interchangeable/);
});

it.each([
  [false, 'conforms'],
  [true, 'unsafe'],
])('reduces the search for a recoverable property only with loss (%s)', (loss, verdict) => {
  const model = alarmModel({ loss }, ['ring'], { receive: ring });
  const holds = ({ nodes }: typeof model.initial): boolean => nodes.alarms.a === 3;
  const properties = [{ name: 'Rings', kind: 'recoverable', holds }] as const;
  expect(exploreProtocol({ ...model, properties }, { reduce: true })).toMatchObject({
    verdict,
    reduction: { applied: loss },
  });
});
