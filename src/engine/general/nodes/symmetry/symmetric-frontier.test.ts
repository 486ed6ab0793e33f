import { describe, expect, it } from 'vitest';
import { nodeProtocol } from '../../../../../model/nodes/node-protocol.js';
import { literalOf } from '../../../../../model/nodes/text.js';
import type { NodeGroup, NodeNetwork } from '../../../../../model/nodes/types.js';
import type { Protocol } from '../../../../../model/protocol.js';
import { sampleSize } from '../../../../testing/sample.js';
import { interleavedHelpers } from '../../../testing/interleaved-helpers.js';
import { FLAWS, randomModel, type Flaw } from '../../../testing/random-node-model.js';
import { ModelError } from '../../model-error.js';
import { exploreProtocol, frontierFor, type ProtocolOptions } from '../../protocol.js';
import { StateFrontier } from '../../state-frontier.js';
import { SymmetricFrontier } from './symmetric-frontier.js';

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

const MODELS_PER_CASE = sampleSize(3, 40);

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
    { tags: 'long' },
    (index, network) => {
      for (const { seed, protocol, outcome } of smallModels(1000 * index, () => network, 'none')) {
        expect(outcomeOf(protocol, {}), `seed ${seed}`).toEqual(outcome);
        expect(outcomeOf(protocol, {}, seed), `seed ${seed}, threads`).toEqual(outcome);
        expect(outcomeOf(protocol, { exact: true }), `seed ${seed}, exact`).toEqual(outcome);
        expect(outcomeOf(protocol, { symmetry: 'assume' }), `seed ${seed}`).toEqual(outcome);
      }
    },
  );

  it.each(FLAWS)(
    'refuses a %s that singles out a node, unless no result changes',
    { tags: 'long' },
    (flaw) => {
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
    },
  );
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

  it(
    'verifies only the first classes if the symmetry is assumed, and says so',
    { tags: 'long' },
    () => {
      const protocol = countersWith((self) => (self === 'c' ? 31 : 30));
      expect(() => exploreProtocol(protocol)).toThrow(/not interchangeable/);
      expect(exploreProtocol(protocol, { symmetry: 'assume' }).symmetry).toBe('assumed');
      const small = countersWith(() => 2);
      expect(exploreProtocol(small, { symmetry: 'assume' }).symmetry).toBe('verified');
    },
  );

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
