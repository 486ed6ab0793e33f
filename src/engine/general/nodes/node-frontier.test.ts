import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { nodeProtocol } from '../../../../model/nodes/node-protocol.js';
import { literalOf } from '../../../../model/nodes/text.js';
import type { NodeGroup, NodeNetwork, NodeOutcome } from '../../../../model/nodes/types.js';
import type { Protocol } from '../../../../model/protocol.js';
import { randomBelow, randomSequence } from '../../../base/random.js';
import { sampleSize } from '../../../testing/sample.js';
import { commitNodes, paxosNodes } from '../../../tools/bench/peers/node-models.js';
import { ModelError } from '../model-error.js';
import { exploreProtocol } from '../protocol.js';
import { nodeFrontierOf } from './node-frontier.js';
import { ReadTree } from './read-tree.js';

/** Returns a generator of random integers that depends only on the seed and the data. */
function diceFor(seed: number, ...data: unknown[]): (count: number) => number {
  const text = literalOf(data);
  let hash = seed;
  for (let index = 0; index < text.length; index++)
    hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  const nextRandom = randomSequence(hash);
  return (count) => randomBelow(nextRandom, count);
}

function randomModel(seed: number, network: NodeNetwork, crashes: number) {
  const names = ['a', 'b', 'c'];
  type Pair = Record<'x' | 'y', number>;
  const pairOf = (roll: (count: number) => number): Pair =>
    roll(2) === 0 ? { x: roll(2), y: 0 } : { y: 0, x: roll(2) };
  const outcomes = (...data: unknown[]): NodeOutcome<Pair, Pair>[] => {
    const roll = diceFor(seed, data);
    return Array.from({ length: roll(5) >> 1 }, () => ({
      ...(roll(3) === 0 ? {} : { state: pairOf(roll) }),
      send: Array.from({ length: roll(3) }, () => ({
        to: names.filter(() => roll(3) === 0),
        message: pairOf(roll),
      })),
    }));
  };
  const group: Omit<NodeGroup<Pair, Pair>, 'names'> = {
    initial: { x: 0, y: 0 },
    receive: outcomes,
    steps: { tick: outcomes },
  };
  const restart = (state: Pair): Pair => pairOf(diceFor(seed, state));
  const nodes = { g: { ...group, names: ['a', 'b'], restart }, h: { ...group, names: ['c'] } };
  const protocol = nodeProtocol({ nodes, network, crashes, properties: [] });
  type State = typeof protocol.initial;
  const partsOf = (state: State): (() => unknown)[] => [
    () => state.nodes.g.a,
    () => Object.values(state.nodes.g),
    () => state.nodes.h,
    () => state.inboxes.b,
    () => state.inboxes.c,
    () => state.crashes,
  ];
  /** Reads three parts. Each value read decides which part is read next. */
  const predicate = (parts: (() => unknown)[]): boolean => {
    let roll = diceFor(seed);
    for (let count = 0; count < 3; count++) roll = diceFor(roll(99), parts[roll(parts.length)]!());
    return roll(2) === 0;
  };
  const properties: typeof protocol.properties = [
    { name: 'State', kind: 'state', holds: (state) => predicate(partsOf(state)) },
    {
      name: 'Step',
      kind: 'step',
      holds: (state, step) =>
        predicate([...partsOf(state), ...partsOf(step.next), () => step.action]),
    },
  ];
  return { ...protocol, properties };
}

/** Searches with the frontier and with `next` side by side, and compares every answer. */
function compareWithNext<S, A>(protocol: Protocol<S, A>, maxSteps: number): void {
  const frontier = nodeFrontierOf(protocol)!;
  const [expected, actual]: [boolean[], boolean[]] = [[], []];
  const states = new Map<string, S>();
  const fingerprints = new Set<string>();
  const visit = (state: S, text: string): void => {
    const fingerprint = frontier.fingerprint.join();
    expected.push(states.has(text));
    actual.push(fingerprints.has(fingerprint));
    if (states.has(text)) return;
    states.set(text, state);
    fingerprints.add(fingerprint);
    frontier.enqueue();
    for (const [index, property] of protocol.properties.entries()) {
      if (property.kind === 'step') continue;
      expected.push(property.holds(state));
      actual.push(frontier.holds(index));
    }
  };
  frontier.selectInitial();
  visit(protocol.initial, literalOf(protocol.initial));
  for (const [text, state] of states) {
    const steps = protocol.next(state);
    expect(frontier.dequeue()).toBe(steps.length);
    for (const [stepIndex, step] of steps.entries()) {
      const nextText = literalOf(step.next);
      expected.push(nextText !== text);
      actual.push(frontier.select(stepIndex));
      for (const [index, property] of protocol.properties.entries()) {
        if (property.kind !== 'step') continue;
        expected.push(property.holds(state, step));
        actual.push(frontier.holds(index));
      }
      visit(step.next, nextText);
    }
    if ((maxSteps -= steps.length) < 0) break;
  }
  expect(actual.join()).toBe(expected.join());
}

const NETWORKS: NodeNetwork[] = [
  'persistent',
  ...[0, 1, 2, 3, 4, 5, 6, 7].map((bits) => ({
    loss: (bits & 1) !== 0,
    duplication: (bits & 2) !== 0,
    reordering: (bits & 4) !== 0,
  })),
];

const isFullRun = process.env.PAXCHECK_SLOW !== undefined;

describe('the frontier of a node model', () => {
  it.each(NETWORKS)(
    'has the steps, states and answers of `next` on network %j',
    { tags: 'long' },
    async (network) => {
      await fc.assert(
        fc.property(fc.noBias(fc.integer()), fc.nat(2), (seed, crashes) => {
          const protocol = randomModel(seed, network, crashes);
          compareWithNext(protocol, 50);
          // Only without a step invariant does the frontier skip targets that it knows to be visited.
          compareWithNext({ ...protocol, properties: protocol.properties.slice(0, 1) }, 150);
        }),
        { numRuns: sampleSize(3, 25) },
      );
    },
  );

  it.runIf(isFullRun)('counts as many states as Stateright', () => {
    expect(exploreProtocol(paxosNodes(3, 3, 2))).toMatchObject({ distinct: 185_369, depth: 25 });
    expect(exploreProtocol(commitNodes(7))).toMatchObject({ distinct: 296_448, depth: 23 });
  });

  it('gives the result and the shortest counterexample of the exact search', () => {
    const commit = commitNodes(3);
    const holds = ({ nodes }: typeof commit.initial) => nodes.members.m2 !== 'committed';
    const protocol = { ...commit, properties: [{ name: 'Never', kind: 'state' as const, holds }] };
    const { distinct, transitions, properties } = exploreProtocol(protocol, {
      exact: true,
      exhaust: true,
    });
    expect(exploreProtocol(protocol, { exhaust: true })).toMatchObject({
      distinct,
      transitions,
      properties,
    });
    // Three votes, their three deliveries, the decision and its delivery.
    expect(properties[0]!.run!.transitions).toHaveLength(8);
  });

  it('explores both orders of a message and a step that the message disables', () => {
    const senders: NodeGroup<boolean, string> = {
      names: ['s'],
      initial: false,
      steps: { send: () => ({ state: true, send: { to: 'r', message: 'alive' } }) },
    };
    const receivers: NodeGroup<boolean, string> = {
      names: ['r'],
      initial: false,
      steps: { timeOut: (_, { inbox }) => (inbox.length === 0 ? { state: true } : undefined) },
    };
    const protocol = nodeProtocol({ nodes: { senders, receivers }, properties: [] });
    expect(exploreProtocol(protocol).distinct).toBe(4);
  });

  it('is not used for a copy with another initial state or other steps', () => {
    const commit = commitNodes(2);
    const initial = commit.next(commit.initial)[0]!.next;
    expect(nodeFrontierOf({ ...commit })).toBeDefined();
    expect(nodeFrontierOf({ ...commit, initial })).toBeUndefined();
    expect(nodeFrontierOf({ ...commit, next: (s) => commit.next(s).slice(1) })).toBeUndefined();
  });

  it('merges interchangeable nodes', () => {
    const switches: NodeGroup<boolean, never> = {
      names: ['a', 'b', 'c'],
      initial: false,
      steps: { flip: (isOn) => ({ state: !isOn }) },
      symmetric: true,
    };
    const protocol = nodeProtocol({ nodes: { switches }, properties: [] });
    expect(exploreProtocol(protocol)).toMatchObject({ distinct: 4, symmetry: 'verified' });
    expect(exploreProtocol(protocol, { symmetry: 'none' }).distinct).toBe(8);
  });
});

describe.each([false, true])('a faulty node model (exact: %s)', (exact) => {
  type Box = Record<string, unknown>;
  let callCount = 0;
  const sendOnce = (state: Box) =>
    state.hasSent === true
      ? undefined
      : { state: { hasSent: true }, send: { to: 'n', message: { count: 0 } } };
  const mutate = (value: object | undefined): undefined =>
    void Object.assign(value ?? {}, { count: 1 });
  const explore = (
    group: Partial<NodeGroup<Box, Box>>,
    holds: (state: Box) => boolean = () => true,
  ) => {
    const g: NodeGroup<Box, Box> = {
      names: ['n'],
      initial: {},
      ...group,
      steps: { sendOnce, ...group.steps },
    };
    const protocol = nodeProtocol({
      nodes: { g },
      crashes: g.restart ? 1 : 0,
      properties: [{ name: 'P', kind: 'state', holds: ({ nodes }) => holds(nodes.g.n!) }],
    });
    return exploreProtocol(protocol, { exact, maxStates: 100 });
  };

  it.each<[string, Partial<NodeGroup<Box, Box>>]>([
    ['modifies its state', { receive: (state) => mutate(state) }],
    ['modifies a message', { receive: (_, message) => mutate(message) }],
    ['modifies its inbox', { steps: { pop: (_, { inbox }) => void (inbox as unknown[]).pop() } }],
    ['modifies its state in a restart', { restart: (state) => Object.assign(state, { count: 1 }) }],
    ['depends on a counter', { steps: { count: () => ({ state: { count: callCount++ } }) } }],
    ['stores a Set', { receive: () => ({ state: { set: new Set() } }) }],
    ['sends NaN', { receive: () => ({ send: { to: 'n', message: { count: NaN } } }) }],
  ])('is refused if a handler %s', (_, group) => {
    expect(() => explore(group)).toThrow(ModelError);
  });

  it('is refused if a property modifies a state', () => {
    expect(() => explore({}, (state) => Object.assign(state, { count: 1 }) === state)).toThrow(
      ModelError,
    );
  });
});

describe('the memo of a property', () => {
  it('refuses a property that reads different inputs after equal values', () => {
    const tree = new ReadTree('P', { valueIdOf: () => 0 });
    tree.record([0, 1], true);
    expect(() => tree.record([0, 2], true)).toThrow(/P behaved differently/);
  });

  it.runIf(isFullRun)('stays correct and bounded when no evaluation repeats', () => {
    let value = 0;
    const tree = new ReadTree('P', { valueIdOf: () => value });
    const count = 1_200_000;
    for (; value < count; value++) tree.record([0], value % 2 === 0);
    const answers = [0, count - 2, count - 1].map((id) => ((value = id), tree.lookUp()));
    expect(answers).toEqual([undefined, true, false]);
  });
});
