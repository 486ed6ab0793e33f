/** Seeded random models of peers, in which many steps and replies only send. */

import { nodeProtocol } from '../../../model/nodes/node-protocol.js';
import type { NodeContext, NodeGroup, NodeNetwork } from '../../../model/nodes/types.js';
import { diceFor } from '../../../src/engine/testing/random-node-model.js';

const LAST_PHASE = 3;
const TYPE_COUNT = 3;

interface Message {
  readonly type: string;
}

/** A local state is a phase, which only a restart lowers. */
function groupOf(
  seed: number,
  names: readonly string[],
  recipients: readonly (readonly string[])[],
): NodeGroup<number, Message, NodeContext<Message>> {
  const dice = (...situation: unknown[]) => diceFor(seed, names, situation);
  const typeFrom = (roll: (count: number) => number): string => `type${roll(TYPE_COUNT)}`;
  const sendFrom = (roll: (count: number) => number) => ({
    to: recipients[roll(recipients.length)]!,
    message: { type: typeFrom(roll) },
  });
  return {
    names,
    symmetric: names.length > 1,
    initial: 0,
    steps: {
      timeOut: (phase, { within }) =>
        dice('timer', phase)(3) > 0 && within(phase + 1, 1) ? { state: phase + 1 } : undefined,
      beat(phase) {
        const roll = dice('beat', phase);
        return Array.from({ length: roll(phase === 0 ? 2 : 3) }, () => ({ send: sendFrom(roll) }));
      },
      // It first reads the inbox late, and waits for a message's absence.
      scan(phase, context) {
        const roll = dice('scan');
        if (roll(4) > 0 || phase !== 1) return undefined;
        const type = typeFrom(roll);
        if (context.inbox.some(({ message }) => message.type === type)) return undefined;
        return roll(3) > 0 ? { state: LAST_PHASE } : { send: sendFrom(roll) };
      },
    },
    receive(phase, { type }, { self, from }) {
      const roll = dice('receive', phase, type, from[0], from === self);
      const reaction = roll(6);
      if (reaction < 2) return { send: { to: from, message: { type: typeFrom(roll) } } };
      if (reaction > 3 || phase === LAST_PHASE) return undefined;
      return { state: phase + 1, send: reaction === 2 ? [] : [sendFrom(roll)] };
    },
    restart: (phase) => (dice('restart', phase)(2) === 0 ? 0 : phase),
  };
}

export function chattyModel(seed: number, network: NodeNetwork) {
  const setUp = diceFor(seed, 'set-up');
  const peers = setUp(3) === 0 ? ['a1'] : ['a1', 'a2'];
  const recipients = [peers, peers, ['b'], ['b'], ['b', 'log']];
  const model = nodeProtocol({
    nodes: {
      a: groupOf(seed, peers, recipients),
      b: groupOf(seed, ['b'], recipients),
      log: { names: ['log'], initial: 0 },
    },
    network,
    crashes: setUp(2),
    properties: [],
  });
  type State = typeof model.initial;
  const isRare = (salt: string, { nodes, inboxes }: State, before?: State): boolean => {
    const phases = [Object.values(nodes.a).sort(), nodes.b.b!] as const;
    if (phases[0].at(-1)! + phases[1] < 3) return false;
    const isEmpty = diceFor(seed, salt)(8) === 0 && inboxes.b!.length === 0;
    return diceFor(seed, salt, phases, isEmpty, before?.nodes.b)(8) === 0;
  };
  const others: typeof model.properties = [
    { name: 'Possible', kind: 'possibility', holds: (state) => isRare('Possible', state) },
    {
      name: 'Step',
      kind: 'step',
      holds: (state, { next }) =>
        state.nodes.b.b === next.nodes.b.b || !isRare('Step', next, state),
    },
    { name: 'Recovers', kind: 'recoverable', holds: ({ nodes }) => nodes.b.b! > 1, spare: 1 },
  ];
  const properties: typeof model.properties = [
    { name: 'Safe', kind: 'state', holds: (state) => !isRare('Safe', state) },
    ...others.filter(() => setUp(3) === 0),
  ];
  return { ...model, properties };
}
