import { describe, expect, it } from 'vitest';
import { clusterBehind, nodeProtocol } from '../../../../../model/nodes/node-protocol.js';
import type { NodeGroup, NodeState } from '../../../../../model/nodes/types.js';
import type { Protocol } from '../../../../../model/protocol.js';
import { sampleOf } from '../../../../testing/sample.js';
import { runToCompletion } from '../../../search-limits.js';
import { burstModel } from '../../../testing/burst-node-model.js';
import { phasedModel } from '../../../testing/phased-node-model.js';
import { CONSUMING_NETWORKS, randomModel } from '../../../testing/random-node-model.js';
import { walkProtocol } from '../../random/random-walk.js';
import { StateWalker, type Walker } from '../../random/walker.js';
import { NodeWalker } from './node-walker.js';

const OPTIONS = { runs: 8, depth: 20, seed: 1, exhaust: true, watchesFields: true };

const walk = <S, A>(protocol: Protocol<S, A>, walker?: Walker<S, A>, options = {}) =>
  runToCompletion(walkProtocol(protocol, { ...OPTIONS, ...options }, 'swarm', walker));

const cachedWalker = <S, A>(protocol: Protocol<S, A>, maxBytes?: number) =>
  new NodeWalker(protocol, clusterBehind(protocol)!, OPTIONS, maxBytes);

/** Compares the results and, if `recordsSteps`, every step that was tried. */
function expectSameRuns<S, A>(model: Protocol<S, A>, seed: number, recordsSteps: boolean): void {
  const steps: string[] = [];
  const properties = model.properties.filter(({ kind }) => kind !== 'recoverable');
  if (recordsSteps)
    properties.push({
      name: 'Recorder',
      kind: 'step',
      holds: (source, step) => steps.push(JSON.stringify([source, step])) > 0,
    });
  const protocol = { ...model, properties };
  // The watch for missing fields repeats a sample of the evaluations.
  const outcomeOf = (walker: Walker<S, A>) => [
    walk(protocol, walker, { seed }),
    [...new Set(steps.splice(0))],
  ];
  const expected = outcomeOf(new StateWalker(protocol, OPTIONS));
  for (const maxBytes of [undefined, 60_000])
    expect(outcomeOf(cachedWalker(protocol, maxBytes)), `seed ${seed}`).toEqual(expected);
}

describe.each(sampleOf(1, ['persistent' as const, ...CONSUMING_NETWORKS]))(
  'on the network %j',
  (network) => {
    it('a seed has the same runs and coverage with and without the cache', () => {
      expectSameRuns(burstModel(2, network), 2, true);
    });

    it('so it does in more models', { tags: 'long' }, () => {
      for (let seed = 1; seed <= 2; seed++) {
        expectSameRuns(burstModel(seed, network), seed, false);
        expectSameRuns(phasedModel(seed, network), seed, seed % 2 === 0);
        expectSameRuns(randomModel(seed, network, 'none'), seed, seed % 2 === 1);
      }
    });
  },
);

type Local = { count: number; marks: number[] };
type State = NodeState<{ counters: Local }, number>;
type Step = NonNullable<NodeGroup<Local, number>['steps']>[string];

const add = ({ count }: Local, amount = 1) => ({ state: { count: count + amount, marks: [] } });

const counter = (step: Step, holds: (state: State) => boolean = () => true) =>
  nodeProtocol<{ counters: Local }, number>({
    network: {},
    nodes: { counters: { names: ['n'], initial: { count: 0, marks: [] }, steps: { step } } },
    properties: [{ name: 'Holds', kind: 'state', holds }],
  });

const ONE_LONG_RUN = { runs: 1, depth: 400 };
/** No sample includes the state with this count. */
const LATE = 301;

it('calls a handler once for each local state, apart from a sample', () => {
  let calls = 0;
  const protocol = counter((local) => (++calls > 0 ? add(local) : []));
  expect(walk(protocol, undefined, { runs: 100 }).steps).toBe(2000);
  expect(calls).toBeLessThan(300);
});

it('bounds the cache even within one run', { tags: 'long' }, () => {
  const protocol = counter((local) => add(local));
  const walker = cachedWalker(protocol, 200_000);
  walk(protocol, walker, { runs: 1, depth: 2000 });
  expect(walker.cache.values[0]!.values.length).toBeLessThan(300);
});

it('forgets the answers of properties with the cache', () => {
  const protocol = counter(
    (local) => add(local),
    ({ nodes }) => nodes.counters.n!.count !== LATE,
  );
  expect(walk(protocol, cachedWalker(protocol, 60_000), ONE_LONG_RUN).verdict).toBe('unsafe');
});

it(
  'sets the cache aside if local states do not repeat, and keeps the runs and the coverage',
  { tags: 'long' },
  () => {
    const amounts = Array.from({ length: 8 }, (_, power) => 50 ** power);
    const protocol = counter((local) => amounts.map((amount) => add(local, amount)));
    const walker = cachedWalker(protocol);
    const result = walk(protocol, walker, { runs: 30 });
    expect(result).toEqual(walk(protocol, new StateWalker(protocol, OPTIONS), { runs: 30 }));
    expect(result.coverage).toMatchObject([{ taken: 600 }]);
    expect(walker.coverage()[0]!.taken).toBeLessThan(300);
  },
);

it('evaluates a property again if only an inbox has changed', () => {
  const protocol = counter(
    () => ({ send: { to: ['n', 'n'], message: 1 } }),
    ({ inboxes }) => inboxes.n!.length < 2,
  );
  expect(walk(protocol).verdict).toBe('unsafe');
});

describe.each([undefined, 200_000])('with a cache of %s bytes, a walk refuses', (maxBytes) => {
  it.each<[string, (state: State) => unknown]>(
    sampleOf(1, [
      ['a local state', ({ nodes }) => nodes.counters.n!.marks.push(1)],
      ['a group', ({ nodes }) => Object.assign(nodes.counters, { n: null })],
      ['an inbox', ({ inboxes }) => (inboxes.n as unknown[]).push(1)],
    ]),
  )('a property that modifies %s once', (_, modify) => {
    const protocol = counter(
      (local) => add(local),
      (state) => {
        if (state.nodes.counters.n?.count === LATE) modify(state);
        return true;
      },
    );
    expect(() => walk(protocol, cachedWalker(protocol, maxBytes), ONE_LONG_RUN)).toThrow(
      /modified/,
    );
  });

  it('a handler that modifies an earlier state', () => {
    let previous: Local | undefined;
    const protocol = counter((local) => {
      if (local.count === LATE) previous!.marks.push(1);
      return add((previous = local));
    });
    expect(() => walk(protocol, cachedWalker(protocol, maxBytes), { runs: 1, depth: 700 })).toThrow(
      /modified/,
    );
  });
});

it('refuses a handler whose answer changes after it was cached', () => {
  let calls = 0;
  const protocol = counter((local) => add(local, ++calls > 6 ? 2 : 1));
  expect(() => walk(protocol, undefined, { depth: 1 })).toThrow(/not deterministic/);
});
