import { describe, expect, it } from 'vitest';
import { nodeProtocol } from '../../../../../model/nodes/node-protocol.js';
import { literalOf } from '../../../../../model/nodes/text.js';
import type { NodeGroup, NodeNetwork, NodeOutcome } from '../../../../../model/nodes/types.js';
import type { Protocol } from '../../../../../model/protocol.js';
import { randomBelow, randomSequence } from '../../../../base/random.js';
import { ModelError } from '../../model-error.js';
import { StateFrontier } from '../../state-frontier.js';
import { exploreProtocol, frontierFor } from '../../protocol.js';
import type { ProtocolOptions } from '../../protocol.js';
import { interleavedHelpers } from '../../../testing/interleaved-helpers.js';
import { SymmetricFrontier } from './symmetric-frontier.js';

type Roll = (count: number) => number;

/** Returns a generator of random integers that depends only on the data. */
function diceFor(...data: unknown[]): Roll {
  const text = JSON.stringify(data);
  let hash = 0;
  for (let index = 0; index < text.length; index++)
    hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  const nextRandom = randomSequence(hash);
  return (count) => randomBelow(nextRandom, count);
}

interface Local {
  /** Each step that sends uses one credit, which keeps the model finite. */
  readonly credit: number;
  readonly peer: string | null;
  readonly seen: Readonly<Record<string, boolean>>;
}
interface Message {
  readonly flag: number;
  readonly about: string | null;
}

/** The part of a model that singles out the node `a1`, in some of its situations. */
type Flaw = 'none' | 'step' | 'receive' | 'restart' | 'state property' | 'step property';
const FLAWS: Flaw[] = ['step', 'receive', 'restart', 'state property', 'step property'];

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
function randomModel(seed: number, network: NodeNetwork, flaw: Flaw) {
  const setUp = diceFor(seed);
  const shape = SHAPES[setUp(SHAPES.length)]!;
  const [aNames, bNames, cNames] = ['a', 'b', 'c'].map((group, index) =>
    Array.from({ length: shape[index]! }, (_, number) => `${group}${number + 1}`),
  ) as [string[], string[], string[]];
  const lists = [aNames, bNames, cNames].filter(({ length }) => length > 0);
  const patternOf = (...names: (string | null)[]): unknown[] =>
    names.map((name) => [name?.[0], names.indexOf(name)]);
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
  const protocol = nodeProtocol({
    nodes: { c: groupOf(cNames, false), a: groupOf(aNames, true), b: groupOf(bNames, true) },
    network,
    crashes: flaw === 'restart' ? 1 : setUp(2),
    properties: [],
  });
  type State = typeof protocol.initial;
  /** Stops at the first unusual node, and reads an inbox only for some local states. */
  const isUsual = (part: Flaw, salt: unknown, { nodes, inboxes }: State): boolean =>
    aNames.every((name) => {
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

const MAX_STATES = 700;

/** Visits every state without any reduction, and only then counts the classes. */
function searchNaively<S, A>({ initial, next, properties, exchanges = [] }: Protocol<S, A>) {
  const visited = new Map([[literalOf(initial), { state: initial, distance: 0 }]]);
  const lengths = properties.map((): number | undefined => undefined);
  const successors = new Map<string, string[]>();
  for (const [text, { state, distance }] of visited) {
    if (visited.size > MAX_STATES) return undefined;
    const steps = next(state);
    for (const [index, property] of properties.entries()) {
      if (property.kind !== 'step') {
        if (property.holds(state) === (property.kind === 'possibility'))
          lengths[index] ??= distance;
      } else if (steps.some((step) => !property.holds(state, step)))
        lengths[index] ??= distance + 1;
    }
    const texts = steps.map((step) => literalOf(step.next));
    successors.set(text, texts);
    for (const [index, nextText] of texts.entries())
      if (!visited.has(nextText))
        visited.set(nextText, { state: steps[index]!.next, distance: distance + 1 });
  }
  const images = exchanges.map(
    (exchange) =>
      new Map([...visited].map(([text, { state }]) => [text, literalOf(exchange(state))])),
  );
  const hasSymmetricSteps = images.every((image) =>
    [...successors].every(([text, texts]) =>
      texts.every((target) => successors.get(image.get(text)!)?.includes(image.get(target)!)),
    ),
  );
  const counted = new Set<string>();
  let [distinct, transitions] = [0, 0];
  for (const [text, texts] of hasSymmetricSteps ? successors : []) {
    if (counted.has(text)) continue;
    distinct++;
    transitions += texts.filter((target) => target !== text).length;
    const orbit = new Set([text]);
    for (const member of orbit) for (const image of images) orbit.add(image.get(member)!);
    for (const member of orbit) counted.add(member);
  }
  return { hasSymmetricSteps, outcome: { distinct, transitions, lengths } };
}

/** Returns undefined if the search refuses the symmetry. */
function outcomeOf<S, A>(protocol: Protocol<S, A>, given: ProtocolOptions, threadSeed?: number) {
  const options = { ...given, exhaust: true };
  const helpers =
    threadSeed === undefined ? undefined : interleavedHelpers(protocol, options, threadSeed);
  try {
    const result = exploreProtocol(protocol, { ...options, helpers });
    const lengths = result.properties.map(({ run }) => run?.transitions.length);
    return { distinct: result.distinct, transitions: result.transitions, lengths };
  } catch (error) {
    if (error instanceof ModelError && error.code === 'NOT_A_SYMMETRY') return undefined;
    throw error;
  }
}

const NETWORKS: NodeNetwork[] = [
  'persistent',
  ...[0, 1, 2, 3, 4, 5, 6, 7].map((bits) => ({
    loss: (bits & 1) !== 0,
    duplication: (bits & 2) !== 0,
    reordering: (bits & 4) !== 0,
  })),
];

const MODELS_PER_CASE = process.env.PAXCHECK_SLOW === undefined ? 3 : 40;

/** Yields the first models that are neither trivial nor too large for the naive search. */
function* smallModels(firstSeed: number, networkOf: (seed: number) => NodeNetwork, flaw: Flaw) {
  // A flaw often stays out of reach, so it needs more models.
  const modelCount = flaw === 'none' ? MODELS_PER_CASE : 2 * MODELS_PER_CASE;
  for (let seed = firstSeed, count = 0; count < modelCount; seed++) {
    const protocol = randomModel(seed, networkOf(seed), flaw);
    const options = { symmetry: 'none', exhaust: true, maxStates: MAX_STATES } as const;
    const { distinct } = exploreProtocol(protocol, options);
    const naive = distinct >= 20 && distinct <= MAX_STATES ? searchNaively(protocol) : undefined;
    if (naive === undefined) continue;
    count++;
    yield { seed, protocol, ...naive };
  }
}

describe('symmetry reduction of a random node model', { timeout: 120_000 }, () => {
  it.each([...NETWORKS.entries()])(
    'finds the classes and shortest runs of the naive search (%i: network %j)',
    (index, network) => {
      for (const { seed, protocol, outcome } of smallModels(1000 * index, () => network, 'none')) {
        expect(outcomeOf(protocol, {}), `seed ${seed}`).toEqual(outcome);
        expect(outcomeOf(protocol, {}, seed), `seed ${seed}, threads`).toEqual(outcome);
        expect(outcomeOf(protocol, { exact: true }), `seed ${seed}, exact`).toEqual(outcome);
        expect(outcomeOf(protocol, { symmetry: 'assume' }), `seed ${seed}`).toEqual(outcome);
      }
    },
  );

  it.each(FLAWS)('refuses a %s that singles out a node, unless no result changes', (flaw) => {
    const networkOf = (seed: number): NodeNetwork => NETWORKS[seed % NETWORKS.length]!;
    let refusalCount = 0;
    for (const model of smallModels(0, networkOf, flaw)) {
      const { seed, protocol, hasSymmetricSteps, outcome } = model;
      for (const actual of [outcomeOf(protocol, {}), outcomeOf(protocol, {}, seed)]) {
        if (actual === undefined) refusalCount++;
        else expect([hasSymmetricSteps, actual], `seed ${seed}`).toEqual([true, outcome]);
      }
    }
    expect(refusalCount).toBeGreaterThan(0);
  });
});

describe('symmetry reduction of a node model', () => {
  type Counters = { nodes: { counters: Readonly<Record<string, number>> } };
  const countersWith = (
    limitOf: (self: string) => number,
    holds: (state: Counters) => boolean = () => true,
  ) => {
    const counters: NodeGroup<number, never> = {
      names: ['a', 'b', 'c'],
      initial: 0,
      symmetric: true,
      steps: { count: (n, { self }) => (n < limitOf(self) ? { state: n + 1 } : undefined) },
    };
    return nodeProtocol({ nodes: { counters }, properties: [{ name: 'P', kind: 'state', holds }] });
  };

  it('keeps memoisation, unless the user has replaced the exchanges', () => {
    const protocol = countersWith(() => 2);
    const edited = { ...protocol, exchanges: protocol.exchanges!.slice(1) };
    expect(frontierFor(protocol, {}).frontier).toBeInstanceOf(SymmetricFrontier);
    expect(frontierFor(edited, {}).frontier).toBeInstanceOf(StateFrontier);
    expect(exploreProtocol(protocol).distinct).toBe(10);
    expect(exploreProtocol(edited).distinct).toBe(18);
  });

  it('names the group, the nodes and the step that differs', () => {
    expect(() => exploreProtocol(countersWith((self) => (self === 'c' ? 3 : 2)))).toThrow(
      'The group counters has symmetric: true, but b and c are not interchangeable. ' +
        'When c has state 2 and inbox [], this step leads to state 3: c takes step count. ' +
        'The same step with the two names exchanged is missing when b has state 2 and inbox [].',
    );
  });

  it.each<[string, (state: Counters) => boolean]>([
    ['a node that the explored states leave behind', ({ nodes }) => nodes.counters.c! < 1],
    ['the first node', ({ nodes }) => Object.values(nodes.counters)[0]! < 2],
    [
      'the second node only for some states of the first',
      ({ nodes: { counters } }) => counters.a !== 0 || counters.b !== 2,
    ],
  ])('refuses a property that reads %s', (_, holds) => {
    const protocol = countersWith(() => 2, holds);
    const message = /are not interchangeable\. .*\bP\b/;
    expect(() => exploreProtocol(protocol)).toThrow(message);
    const withGeneralFrontier = { ...protocol, next: protocol.next.bind(null) };
    expect(() => exploreProtocol(withGeneralFrontier)).toThrow(message);
  });

  it('verifies only the first classes if the symmetry is assumed, and says so', () => {
    const protocol = countersWith((self) => (self === 'c' ? 31 : 30));
    expect(() => exploreProtocol(protocol)).toThrow(/not interchangeable/);
    expect(exploreProtocol(protocol, { symmetry: 'assume' }).symmetry).toBe('assumed');
    const small = countersWith(() => 2);
    expect(exploreProtocol(small, { symmetry: 'assume' }).symmetry).toBe('verified');
  });

  it('tells apart states in which all nodes have the same signature', () => {
    const names = ['a', 'b', 'c', 'd', 'e'];
    const pointers: NodeGroup<string | null, never> = {
      names,
      initial: null,
      symmetric: true,
      steps: { point: (peer) => (peer === null ? names.map((state) => ({ state })) : undefined) },
    };
    // The number of partial functions on five unlabelled points (OEIS A126285).
    expect(exploreProtocol(nodeProtocol({ nodes: { pointers }, properties: [] })).distinct).toBe(
      121,
    );
  });
});
