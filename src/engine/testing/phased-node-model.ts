/**
 * Adds phases to the nodes of a random model. A phase ignores some types of message, so a message can
 * be useless forever, or only until a timeout, a restart or another message changes the phase.
 */

import { nodeProtocol } from '../../../model/nodes/node-protocol.js';
import type {
  NodeContext,
  NodeGroup,
  NodeNetwork,
  NodeOutcome,
} from '../../../model/nodes/types.js';
import { diceFor, patternOf, randomGroups, type Local, type Message } from './random-node-model.js';

type Phased = Local & { readonly phase: number };
type Typed = Message & { readonly type: string };
type Outcome = NodeOutcome<Phased, Typed>;

const LAST_PHASE = 2;
/** Only a restart leads to this phase. */
const RECOVERING = 3;
const NACK: Typed = { type: 'nack', flag: 0, about: null };

function withPhases(
  seed: number,
  group: NodeGroup<Local, Message>,
  recipients: readonly (readonly string[])[],
): NodeGroup<Phased, Typed, NodeContext<Typed>> {
  const dice = (...situation: unknown[]) => diceFor(seed, group.names, situation);
  /** Announces the new phase. The node forgets its choice, so only the inboxes tell runs apart. */
  const enter = (phase: number, local: Local, choice = 0): Outcome => {
    const roll = dice('enter', phase, local.peer === null);
    const message = { type: `type${(roll(3) + choice) % 3}`, flag: 0, about: null };
    return {
      state: { ...local, phase },
      send: { to: recipients[roll(recipients.length)]!, message },
    };
  };
  return {
    ...group,
    initial: { ...group.initial, credit: 0, phase: 0 },
    steps: {
      timeOut: (local, { within }) =>
        dice('timer', local.phase)(local.phase === 0 ? 12 : 3) > 0 && within(local.phase + 1, 1)
          ? [0, 1].map((choice) => enter(local.phase + 1, local, choice))
          : undefined,
      rejoin: (local) =>
        local.phase === RECOVERING
          ? { state: { ...local, phase: 1, peer: null, seen: { restarted: true } } }
          : undefined,
      // It first reads the inbox late, when messages may have been dropped.
      scan(local, context) {
        const roll = dice('scan');
        if (roll(group.symmetric === true ? 8 : 2) > 0 || local.phase !== 1) return undefined;
        const awaited = `type${roll(3)}`;
        const hasArrived = context.inbox.some(({ message }) => message.type === awaited);
        return hasArrived === roll(3) > 0 ? enter(LAST_PHASE, local) : undefined;
      },
    },
    receive(local, message, context) {
      const { phase, peer } = local;
      const { self, from } = context;
      const roll = dice('receive', phase, message.type, patternOf(self, from, peer));
      // Most reactions come in the middle phase, after a first pass has dropped their message.
      const reacts =
        dice('listens', phase, message.type, local.seen.restarted)(8) < (phase === 1 ? 4 : 1) &&
        roll(4) > 0;
      if (!reacts) return roll(4) === 0 ? { state: local } : undefined;
      if (roll(8) === 0) return { send: { to: from, message: NACK } };
      if (phase < LAST_PHASE && roll(4) > 0) return enter(phase + 1, { ...local, peer: from });
      const outcomes = [group.receive!(local, message, context) ?? []].flat();
      return outcomes.map(({ state }) => ({ state: { ...state!, phase } }));
    },
    restart: (local, context) => ({
      ...group.restart!(local, context),
      phase: [local.phase, local.phase, 0, RECOVERING][dice('restart', local.phase)(4)]!,
    }),
  };
}

export function phasedModel(seed: number, network: NodeNetwork = 'persistent') {
  const { groups, setUp } = randomGroups(seed, 'none');
  const log = { names: ['log'], initial: null };
  const recipients = [groups.a, groups.b, groups.c].flatMap(({ names }) =>
    names.length > 0 ? [names, names, [...names, 'log']] : [],
  );
  const protocol = nodeProtocol({
    nodes: {
      c: withPhases(seed, groups.c, recipients),
      a: withPhases(seed, groups.a, recipients),
      b: withPhases(seed, groups.b, recipients),
      log,
    },
    network,
    crashes: setUp(2),
    properties: [],
  });
  type State = typeof protocol.initial;
  const isRare = (salt: string, odds: number, { nodes, inboxes, crashes }: State): boolean =>
    Object.entries(nodes.a).some(([name, { phase, peer, seen }]) => {
      if (phase === 0) return false;
      const readsInbox = phase === LAST_PHASE && diceFor(seed, salt)(8) === 0;
      const situation = [phase, patternOf(name, peer), Object.keys(seen).length, crashes];
      return diceFor(seed, salt, situation, readsInbox && inboxes[name]!.length)(odds) === 0;
    });
  const goalReadsLog = setUp(2) === 0;
  const isDone = ({ nodes, inboxes }: State): boolean =>
    goalReadsLog
      ? inboxes.log!.length > 0
      : Object.values(nodes.a).some(({ phase }) => phase >= LAST_PHASE);
  const properties: typeof protocol.properties = [
    { name: 'Safe', kind: 'state', holds: (state) => !isRare('Safe', 5, state) },
    { name: 'Possible', kind: 'possibility', holds: (state) => isRare('Possible', 3, state) },
    {
      name: 'Recovers',
      kind: 'recoverable',
      holds: isDone,
      spare: setUp(2),
      down: { a: setUp(2) },
    },
  ];
  return { ...protocol, properties: properties.slice(0, 2 + setUp(2)) };
}
