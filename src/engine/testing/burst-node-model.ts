/**
 * Seeded random node models that send bursts of messages, so that dead ones wait in front of live
 * ones. Unlike most phased models, they stay small on a network that consumes its messages.
 */

import { nodeProtocol } from '../../../model/nodes/node-protocol.js';
import type { NodeContext, NodeGroup, NodeNetwork } from '../../../model/nodes/types.js';
import { diceFor } from './random-node-model.js';

/** A node sends one burst. Its phase can go in circles. */
interface Local {
  readonly phase: number;
  readonly hasSent: boolean;
}

const PHASES = 4;

function groupOf(
  seed: number,
  names: string[],
  peers: string[],
): NodeGroup<Local, string, NodeContext<string>> {
  const dice = (...situation: unknown[]) => diceFor(seed, names, situation);
  function outcomeOf(local: Local, cause: string, self: string) {
    const roll = dice('outcome', local, cause);
    const length = local.hasSent ? 0 : roll(names.length + peers.length > 2 ? 3 : 5);
    return {
      state: { phase: roll(PHASES), hasSent: local.hasSent || length > 0 },
      send: Array.from({ length }, () => ({
        to: roll(5) === 0 ? self : peers,
        message: `m${roll(3)}`,
      })),
    };
  }
  return {
    names,
    symmetric: names.length > 1,
    initial: { phase: 0, hasSent: false },
    steps: {
      timeOut: (local, { self, within }) =>
        !local.hasSent && within(local.phase, 1) ? outcomeOf(local, 'timeOut', self) : [],
      scan: (local, context) =>
        dice('scan', local)(16) === 0 && context.inbox.length === 1
          ? outcomeOf(local, 'scan', context.self)
          : [],
    },
    receive(local, message, { self }) {
      const reaction = dice('receive', local.phase, message)(6);
      if (reaction === 0) return [{}, outcomeOf(local, message, self)];
      if (reaction === 1) return outcomeOf(local, message, self);
      return reaction === 2 ? { state: { ...local } } : [];
    },
    restart: (local) => ({ ...local, phase: dice('restart', local)(2) * local.phase }),
  };
}

export function burstModel(seed: number, network: NodeNetwork) {
  const setUp = diceFor(seed);
  const names = setUp(3) === 0 ? ['a1', 'a2'] : ['a1'];
  const protocol = nodeProtocol({
    nodes: { a: groupOf(seed, names, ['c']), c: groupOf(seed, ['c'], names) },
    network,
    crashes: setUp(2),
    properties: [],
  });
  const rarely =
    (salt: string, odds: number) =>
    ({ nodes, inboxes }: typeof protocol.initial): boolean =>
      Object.entries(nodes.a).some(([name, local]) => {
        const inFlight = diceFor(seed, salt, local)(24) === 0 && inboxes[name]!.length;
        return local.hasSent && diceFor(seed, salt, local, nodes.c.c, inFlight)(odds) === 0;
      });
  const isUnsafe = rarely('Safe', 8);
  const properties: typeof protocol.properties = [
    { name: 'Safe', kind: 'state', holds: (state) => !isUnsafe(state) },
    { name: 'Possible', kind: 'possibility', holds: rarely('Possible', 3) },
    {
      name: 'Recovers',
      kind: 'recoverable',
      holds: ({ nodes }) => nodes.c.c!.hasSent && nodes.c.c!.phase > 0,
      spare: setUp(3),
    },
  ];
  return { ...protocol, properties: properties.slice(0, 2 + setUp(2)) };
}
