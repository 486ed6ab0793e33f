/** Seeded random node models with symmetric groups, for comparing searches with each other. */

import { nodeProtocol } from '../../../model/nodes/node-protocol.js';
import type { NodeGroup, NodeNetwork, NodeOutcome } from '../../../model/nodes/types.js';
import { randomBelow, randomSequence } from '../../base/random.js';

/** Every network other than the persistent one. */
export const CONSUMING_NETWORKS = [false, true].flatMap((reordering) =>
  [false, true].flatMap((loss) =>
    [false, true].map((duplication) => ({ reordering, loss, duplication })),
  ),
);

type Roll = (count: number) => number;

/** Returns a generator of random integers that depends only on the data. */
export function diceFor(...data: unknown[]): Roll {
  const text = JSON.stringify(data);
  let hash = 0;
  for (let index = 0; index < text.length; index++)
    hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  const nextRandom = randomSequence(hash);
  return (count) => randomBelow(nextRandom, count);
}

export interface Local {
  /** Each step that sends uses one credit, which keeps the model finite. */
  readonly credit: number;
  readonly peer: string | null;
  readonly seen: Readonly<Record<string, boolean>>;
}
export interface Message {
  readonly flag: number;
  readonly about: string | null;
}

/** The part of a model that singles out the node `a1`, in some of its situations. */
export type Flaw = 'none' | 'step' | 'receive' | 'restart' | 'state property' | 'step property';
export const FLAWS: Flaw[] = ['step', 'receive', 'restart', 'state property', 'step property'];

/** The sizes of the symmetric groups `a` and `b`, and of the ordinary group `c`. */
const SHAPES = [
  [2, 0, 0],
  [2, 0, 1],
  [3, 0, 0],
  [3, 0, 1],
  [2, 2, 0],
  [4, 0, 0],
];

/** The dice never see a name, only its group and whether it equals another name. */
export const patternOf = (...names: (string | null)[]): unknown[] =>
  names.map((name) => [name?.[0], names.indexOf(name)]);

export function randomGroups(seed: number, flaw: Flaw) {
  const setUp = diceFor(seed);
  const shape = SHAPES[setUp(SHAPES.length)]!;
  const [aNames, bNames, cNames] = ['a', 'b', 'c'].map((group, index) =>
    Array.from({ length: shape[index]! }, (_, number) => `${group}${number + 1}`),
  ) as [string[], string[], string[]];
  const lists = [aNames, bNames, cNames].filter(({ length }) => length > 0);
  const biasOf = (part: Flaw, name: string | null, ...situation: unknown[]): boolean =>
    flaw !== 'none' && flaw === part && name === 'a1' && diceFor(seed, situation)(2) === 0;

  function outcomes(roll: Roll, local: Local, names: (string | null)[]) {
    const pick = (): string | null => names[roll(names.length)]!;
    const receiversOf = (): string | string[] => pick() ?? lists[roll(lists.length)]!;
    return Array.from({ length: roll(3) }, (): NodeOutcome<Local, Message> => {
      const sendCount = local.credit > 0 ? roll(3) : 0;
      const noted = roll(4) === 0 ? pick() : null;
      return {
        state: {
          credit: local.credit - Math.min(1, sendCount),
          peer: roll(2) === 0 ? pick() : local.peer,
          seen: noted === null ? local.seen : { ...local.seen, [noted]: true },
        },
        send: Array.from({ length: sendCount }, () => ({
          to: receiversOf(),
          message: { flag: roll(2), about: roll(2) === 0 ? pick() : null },
        })),
      };
    });
  }
  const groupOf = (names: string[], symmetric: boolean): NodeGroup<Local, Message> => ({
    names,
    symmetric,
    initial: { credit: names.length > 3 ? 0 : setUp(2), peer: null, seen: {} },
    steps: {
      choose(local, { self, inbox }) {
        if (local.peer !== null) return undefined;
        return aNames.flatMap((chosen) => {
          const situation = [patternOf(self, chosen), local.credit, inbox.length > 0];
          const roll = diceFor(seed, situation, biasOf('step', chosen, situation));
          if (roll(3) === 0) return [{ state: { ...local, peer: chosen } }];
          return local.credit > 0 ? outcomes(roll, local, [self, chosen, null]) : [];
        });
      },
    },
    receive(local, { flag, about }, { self, from }) {
      const known = [self, from, about, local.peer];
      const situation = [patternOf(...known), local.credit, flag, local.seen[from]];
      const roll = diceFor(seed, situation, biasOf('receive', from, situation));
      return outcomes(roll, local, known);
    },
    restart: (local, { self }) => ({
      ...local,
      peer: biasOf('restart', local.peer, patternOf(self, local.peer)) ? self : null,
    }),
  });
  const groups = { c: groupOf(cNames, false), a: groupOf(aNames, true), b: groupOf(bNames, true) };
  return { groups, setUp, biasOf };
}

export function randomModel(seed: number, network: NodeNetwork, flaw: Flaw) {
  const { groups, setUp, biasOf } = randomGroups(seed, flaw);
  const protocol = nodeProtocol({
    nodes: groups,
    network,
    crashes: flaw === 'restart' ? 1 : setUp(2),
    properties: [],
  });
  type State = typeof protocol.initial;
  /** Stops at the first unusual node, and reads an inbox only for some local states. */
  const isUsual = (part: Flaw, salt: unknown, { nodes, inboxes }: State): boolean =>
    groups.a.names.every((name) => {
      const { credit, peer } = nodes.a[name]!;
      if (peer === null) return true;
      const situation = [salt, credit, patternOf(name, peer)];
      if (diceFor(seed, situation)(2) === 0) return true;
      const detail = [inboxes[peer]!.length, nodes.a[peer]?.peer === name];
      return diceFor(seed, situation, detail, biasOf(part, name, situation, detail))(4) > 0;
    });
  const properties: typeof protocol.properties = [
    { name: 'State', kind: 'state', holds: (state) => isUsual('state property', 1, state) },
    { name: 'Possible', kind: 'possibility', holds: (state) => !isUsual('none', 2, state) },
    {
      name: 'Step',
      kind: 'step',
      holds(state, { action, next }) {
        const names = [action.node, 'from' in action ? action.from : null];
        const situation = [action.kind, patternOf(...names), state.crashes];
        const salt = [situation, biasOf('step property', action.node, situation)];
        return state.nodes.a[action.node]?.peer === null || isUsual('none', salt, next);
      },
    },
  ];
  // Only without a step invariant does the frontier skip commuting moves.
  const hasStepInvariant = flaw === 'step property' || setUp(2) === 0;
  return { ...protocol, properties: properties.slice(0, hasStepInvariant ? 3 : 2) };
}
