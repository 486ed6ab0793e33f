import { describe, expect, it } from 'vitest';
import { nodeProtocol } from '../../../../../model/nodes/node-protocol.js';
import type {
  NodeContext,
  NodeGroup,
  NodeNetwork,
  NodeState,
} from '../../../../../model/nodes/types.js';
import { randomBelow, randomSequence } from '../../../../base/random.js';
import { sampleOf, sampleSize } from '../../../../testing/sample.js';
import { exploreNaively } from '../../../reference-explorer.js';
import { runToCompletion } from '../../../search-limits.js';
import { interleavedHelpers } from '../../../testing/interleaved-helpers.js';
import { buildProtocolGraph } from '../../graph.js';
import { exploreProtocol } from '../../protocol.js';
import { walkProtocol } from '../../random/random-walk.js';

type Client = { readonly tries: number; readonly phase: number };
type State = NodeState<{ clients: Client; servers: number }, number>;

const SEED_COUNT = sampleSize(24, 300);
const NETWORKS: readonly NodeNetwork[] = ['persistent', {}, { loss: true }, { reordering: true }];
const networkOf = (seed: number): NodeNetwork => NETWORKS[seed % NETWORKS.length]!;
const spareFor = (seed: number): number => seed % 3;

interface Goal {
  readonly down?: Record<string, number>;
  readonly holds: (state: State, ...down: string[]) => boolean;
}

const isDone = ({ nodes }: State): boolean => nodes.clients.c!.phase === 2;

/** Without the client, it is enough that the servers which are up agree. */
function isSettled(state: State, ...down: string[]): boolean {
  if (!down.includes('c')) return isDone(state);
  const upServers = Object.entries(state.nodes.servers).filter(([name]) => !down.includes(name));
  return new Set(upServers.map(([, stored]) => stored)).size === 1;
}

/** Each goal comes with its sets of down nodes, smallest first. */
const GOALS: [string, Goal, string[][]][] = [
  ['no node down', { holds: isDone }, [[]]],
  ['a server down', { holds: isDone, down: { servers: 1 } }, [[], ['a'], ['b']]],
  [
    'a goal that exempts down nodes',
    { holds: isSettled, down: { servers: 1, clients: 1 } },
    [[], ['c'], ['a'], ['b'], ['c', 'a'], ['c', 'b']],
  ],
];

/** A client that retries, and two interchangeable servers. Their handlers are random tables. */
function randomModel(seed: number, maxTries: number, goal: Goal) {
  const random = randomSequence(seed);
  const tableOf = (range: number): number[] =>
    Array.from({ length: 4 }, () => randomBelow(random, range));
  const [phases, stores, replies, timers] = [tableOf(3), tableOf(2), tableOf(2), tableOf(6)];
  const clients: NodeGroup<Client, number, NodeContext> = {
    names: ['c'],
    initial: { tries: 0, phase: 0 },
    steps: {
      retry: ({ tries, phase }, { within }) =>
        timers[phase]! > 0 && within(tries + 1, maxTries)
          ? { state: { tries: tries + 1, phase }, send: { to: ['a', 'b'], message: phase % 2 } }
          : undefined,
    },
    receive: ({ tries, phase }, reply) =>
      phase === 2
        ? undefined
        : { state: { tries, phase: Math.min(2, phase + phases[2 * phase + reply]!) } },
    restart: ({ tries }) => ({ tries, phase: 0 }),
  };
  const servers: NodeGroup<number, number> = {
    names: ['a', 'b'],
    symmetric: true,
    initial: 0,
    receive: (stored, request) => ({
      state: stores[2 * stored + request]!,
      send: { to: 'c', message: replies[2 * stored + request]! },
    }),
  };
  return nodeProtocol({
    nodes: { clients, servers },
    network: networkOf(seed),
    crashes: randomBelow(random, 2),
    properties: [{ name: 'Done', kind: 'recoverable', ...goal, spare: spareFor(seed) }],
  });
}

/** Searches whole states of a model that was built with a higher limit, and remembers nothing. */
function recoversNaively(
  seed: number,
  maxTries: number,
  goal: Goal,
  down: string[],
  start: State,
): boolean {
  const { initial, next } = randomModel(seed, maxTries + spareFor(seed), goal);
  const network = networkOf(seed);
  const isLossy = network === 'persistent' || network.loss === true;
  const states = new Map([['start', isLossy ? { ...start, inboxes: initial.inboxes } : start]]);
  for (const state of states.values()) {
    if (goal.holds(state, ...down)) return true;
    for (const step of next(state))
      if (['step', 'receive'].includes(step.action.kind) && !down.includes(step.action.node))
        states.set(JSON.stringify(step.next), step.next);
  }
  return false;
}

type Counters = NodeGroup<number, string, NodeContext>;

/** Counts up to a bound of 2. The goal is that some node has the given count. */
const counter = (goal: number, spare: number, changes: Partial<Counters> = {}) => {
  const counters: Counters = {
    names: ['n'],
    initial: 0,
    steps: { add: (count, { within }) => (within(count + 1, 2) ? { state: count + 1 } : []) },
    ...changes,
  };
  return nodeProtocol({
    nodes: { counters },
    crashes: counters.restart === undefined ? 0 : 1,
    properties: [
      {
        name: 'Goal',
        kind: 'recoverable',
        spare,
        holds: ({ nodes }) => Object.values(nodes.counters).includes(goal),
      },
    ],
  });
};

describe('a recoverable property', () => {
  it.each(GOALS)(
    'agrees with a naive search, in every mode of search: %s',
    { tags: 'long' },
    (_, goal, sets) => {
      let outageCount = 0;
      const lengths = new Set<number | undefined>();
      let threadedCount = 0;
      for (let seed = 1; seed <= SEED_COUNT; seed++) {
        const maxTries = seed % 5 === 0 ? 2 : 1;
        const protocol = randomModel(seed, maxTries, goal);
        const stuckSetOf = (state: State): string[] | undefined =>
          sets.find((down) => !recoversNaively(seed, maxTries, goal, down, state));
        const holds = (state: State): boolean => stuckSetOf(state) === undefined;
        const naive = exploreNaively({
          ...protocol,
          properties: [{ name: 'Done', kind: 'state', holds }],
        });
        const length = naive.shortestLengths.get('Done');
        lengths.add(length);
        for (const symmetry of ['none', 'verify'] as const)
          for (const mode of [
            {},
            { helpers: interleavedHelpers(protocol, { symmetry }, seed) },
            { reduce: true },
          ]) {
            const { verdict, properties, threads } = exploreProtocol(protocol, {
              symmetry,
              ...mode,
            });
            const { run } = properties[0]!;
            expect(verdict, `seed ${seed}`).toBe(length === undefined ? 'conforms' : 'unsafe');
            if (run?.shorterMayExist === true)
              expect(run.transitions.length).toBeGreaterThanOrEqual(length!);
            else expect(run?.transitions.length, `seed ${seed}`).toBe(length);
            if (run !== undefined)
              expect(run.down ?? []).toEqual(stuckSetOf(run.transitions.at(-1)?.next ?? run.start));
            if (run?.down !== undefined) outageCount++;
            if (threads > 1) threadedCount++;
          }
      }
      expect(outageCount > 0).toBe(sets.length > 1);
      expect(lengths).toContain(undefined);
      expect(lengths.size).toBeGreaterThan(3);
      expect(threadedCount).toBeGreaterThan(SEED_COUNT / 4);
    },
  );

  it.each([1, 1000])('exceeds a bound by exactly the spare %i', (spare) => {
    expect(exploreProtocol(counter(2 + spare, spare)).verdict).toBe('conforms');
    expect(exploreProtocol(counter(3 + spare, spare)).verdict).toBe('unsafe');
  });

  it.each(sampleOf(1, [1, 2, 3]))(
    'keeps the shortest run if recoveries take many slices (seed %i)',
    (seed) => {
      // Both nodes must count past 1.
      const protocol = counter(1, 30, { names: ['m', 'n'] });
      const { properties } = exploreProtocol(protocol, {
        helpers: interleavedHelpers(protocol, {}, seed),
      });
      expect(properties[0]!.run!.transitions).toHaveLength(4);
    },
  );

  it('does not rely on a crash', () => {
    const { properties } = exploreProtocol(counter(0, 1, { restart: () => 0 }));
    expect(properties[0]!.run!.transitions).toHaveLength(1);
  });

  it('keeps the inbox of a node without handlers', () => {
    const senders: Counters = {
      names: ['n'],
      initial: 0,
      steps: {
        tell: (count) => (count === 0 ? { state: 1, send: { to: 'log', message: 'x' } } : []),
      },
    };
    const logs = { names: ['log'], initial: null };
    const protocol = nodeProtocol({
      nodes: { senders, logs },
      properties: [{ name: 'Told', kind: 'recoverable', holds: (s) => s.inboxes.log!.length > 0 }],
    });
    expect(exploreProtocol(protocol).verdict).toBe('conforms');
  });

  it('is undecided if a limit ends a recovery', { tags: 'long' }, () => {
    let pollCount = 0;
    const limits = {
      states: { maxStates: 500 },
      memory: { maxBytes: 2 ** 20 },
      time: { interrupted: () => (++pollCount > 3 ? ('time' as const) : null) },
    };
    for (const [limit, options] of Object.entries(limits))
      expect(exploreProtocol(counter(1, 1e9), options)).toMatchObject({
        verdict: 'inconclusive',
        complete: false,
        limit,
        properties: [{ holds: null }],
      });
  });

  it('refuses a symmetry that fails only beyond the bounds', () => {
    const protocol = counter(3, 1, {
      names: ['m', 'n'],
      symmetric: true,
      steps: {
        add: (count, { self, within }) =>
          within(count + 1, 2) && (count < 2 || self === 'm') ? { state: count + 1 } : [],
      },
    });
    expect(() => exploreProtocol(protocol)).toThrow(/interchangeable/);
  });

  it('refuses a stuck state that only the bound causes', () => {
    const protocol = counter(3, 1, {
      steps: {
        add: (count, { within }) => ({
          state: count >= 0 && within(count + 1, 2) ? count + 1 : -1,
        }),
      },
    });
    expect(() => exploreProtocol(protocol)).toThrow(/another effect at a bound/);
  });

  it('refuses a bad spare, a hand-written protocol and random runs', () => {
    const protocol = counter(3, 1);
    const handWritten: typeof protocol = { ...protocol, next: (state) => protocol.next(state) };
    const walks = walkProtocol(protocol, { runs: 1, depth: 1, seed: 1 });
    expect(() => exploreProtocol(counter(3, -1))).toThrow(/expected a whole number, got -1/);
    expect(() => exploreProtocol(handWritten)).toThrow(/exhaustive search of a node model/);
    expect(() => runToCompletion(walks)).toThrow(/exhaustive search of a node model/);
  });

  it('leaves the state graph within the bounds', () => {
    expect(runToCompletion(buildProtocolGraph(counter(3, 1))).states).toHaveLength(3);
  });
});

describe('a recoverable property in a reduced search', () => {
  type Locals = { senders: number; others: number };

  /** The sender tells each of its counts once. */
  function explore(
    changes: Partial<Counters>,
    holds: (state: NodeState<Locals, string>) => boolean,
  ) {
    const senders: Counters = {
      names: ['n'],
      initial: 0,
      steps: {
        tell: (count, { within }) =>
          within(count + 1, 1) ? { state: count + 1, send: { to: 'm', message: `${count}` } } : [],
      },
    };
    const protocol = nodeProtocol<Locals, string>({
      nodes: { senders, others: { names: ['m'], initial: 0, ...changes } },
      properties: [{ name: 'Goal', kind: 'recoverable', holds }],
    });
    const result = exploreProtocol(protocol, { reduce: true });
    expect(result.reduction?.applied).toBe(true);
    return result;
  }

  it('keeps an output that the goal reads only beyond the bounds', () => {
    const { verdict } = explore({}, (s) => s.nodes.senders.n === 2 && s.inboxes.m!.length === 2);
    expect(verdict).toBe('conforms');
  });

  it('is stuck because of an output that the goal reads only beyond the bounds', () => {
    const senders: Counters = {
      names: ['n'],
      initial: 0,
      steps: {
        fail: () => ({ send: { to: 'log', message: 'error' } }),
        finish: (_, { within }) => (within(1, 0) ? { state: 1 } : []),
      },
    };
    const protocol = nodeProtocol({
      nodes: { senders, logs: { names: ['log'], initial: null } },
      properties: [
        {
          name: 'Clean',
          kind: 'recoverable',
          holds: (s) => s.nodes.senders.n === 1 && s.inboxes.log!.length === 0,
        },
      ],
    });
    expect(exploreProtocol(protocol, { reduce: true }).verdict).toBe('unsafe');
  });

  it('delivers a message that is dead within the bounds', () => {
    const receive: Counters['receive'] = (_, __, { within }) => (within(1, 0) ? { state: 1 } : []);
    expect(explore({ receive }, (s) => s.nodes.others.m === 1).verdict).toBe('conforms');
  });

  it('reports a run of the unreduced model, with its dead messages', () => {
    const { properties } = explore({ receive: () => [] }, (s) => s.nodes.senders.n === 0);
    expect(properties[0]!.run!.transitions).toMatchObject([
      { next: { inboxes: { m: [{ from: 'n', message: '0' }] } } },
    ]);
  });
});
