import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import epaxos from '../../../docs/examples/epaxos.js';
import multiPaxos from '../../../docs/examples/multi-paxos.js';
import paxosCommit from '../../../docs/examples/paxos-commit.js';
import paxosVariant from '../../../docs/examples/paxos-variant.js';
import paxos from '../../../docs/examples/paxos.js';
import viewstampedReplication from '../../../docs/examples/viewstamped-replication.js';
import { nodeProtocol } from '../../../model/nodes/node-protocol.js';
import type { NodeGroup, NodeNetwork, NodeState } from '../../../model/nodes/types.js';
import type { Protocol } from '../../../model/protocol.js';
import { exploreProtocol } from '../../../src/engine/general/protocol.js';
import { sampleOf } from '../../../src/testing/sample.js';
import { commitNodes, paxosNodes } from '../../../src/tools/bench/peers/node-models.js';
import {
  compareSets,
  factsOf,
  GUIDED,
  NETWORKS,
  ONLY_SETS,
  ORDINARY,
  verdictOfSets,
} from './compare-sets.js';

it.each(NETWORKS)(
  'sets agree with the ordinary search on random models (%j)',
  { tags: 'long' },
  (network) => {
    expect(compareSets(1 + NETWORKS.indexOf(network), network, 200)).toContain('compared');
  },
);

function itGives<S, A>(verdict: string, title: string, protocol: Protocol<S, A>): void {
  it(`sets give the verdict ${verdict} for ${title}`, { tags: 'long' }, () => {
    const result = exploreProtocol(protocol, { ...ONLY_SETS, watchesFields: true });
    expect(verdictOfSets(result)).toBe(verdict);
    const ordinary = exploreProtocol(protocol, { ...ORDINARY, watchesFields: true });
    expect(ordinary.verdict).toBe(verdict);
    if (verdict !== 'unsafe') expect(factsOf(result)).toEqual(factsOf(ordinary));
    else expect(exploreProtocol(protocol, GUIDED)).toMatchObject({ verdict, distinct: 1 });
  });
}

itGives('unsafe', 'Paxos with promises in memory', paxosVariant());
itGives('conforms', 'Paxos with promises on disk', paxosVariant({ syncPromises: true }));
itGives('conforms', 'Paxos with two values', paxos({ ballots: 2 }));
itGives('unsafe', 'Paxos with careless acceptors', paxosNodes(3, 2, 2, true));
itGives('conforms', 'Paxos with inbox readers', paxosNodes(3, 2, 2));
itGives('unsafe', 'two-phase commit with a hasty coordinator', commitNodes(4, true));
itGives('conforms', 'two-phase commit', commitNodes(4));
itGives('conforms', 'Paxos Commit', paxosCommit({ managers: 1 }));
itGives('conforms', 'Multi-Paxos', multiPaxos({ slots: 1, ballots: 2, nacks: true, crashes: 1 }));
itGives('unsafe', 'EPaxos with one ballot variable', epaxos());
itGives('conforms', 'EPaxos with two', epaxos({ separateBallots: true }));
itGives('unsafe', 'Viewstamped Replication with truncation', viewstampedReplication());
itGives(
  'conforms',
  'Viewstamped Replication without it',
  viewstampedReplication({ truncate: false }),
);

interface Server {
  heard: Record<string, boolean>;
  note?: unknown;
}
type State = NodeState<{ servers: Server; callers: number }, string>;

/** Each of two callers calls the server in its second step, which the ordinary search never takes. */
const calls = (
  server: Partial<NodeGroup<Server, string>>,
  holds: (state: State) => boolean = () => true,
  network: NodeNetwork = 'persistent',
) =>
  nodeProtocol<{ servers: Server; callers: number }, string>({
    network,
    crashes: server.restart ? 1 : 0,
    nodes: {
      servers: {
        names: ['s'],
        initial: { heard: {}, note: 0 },
        steps: { idle: () => [] },
        receive: (state, _, { from }) => ({
          state: { ...state, heard: { ...state.heard, [from]: true } },
        }),
        ...server,
      },
      callers: {
        names: ['a', 'b'],
        initial: 0,
        steps: {
          wake: (phase) => (phase === 0 ? { state: 1 } : []),
          call: (phase) => (phase === 1 ? { state: 2, send: { to: 's', message: 'call' } } : []),
        },
      },
    },
    properties: [{ name: 'Safe', kind: 'state', holds }],
  });

const verdictOf = <S, A>(model: Protocol<S, A>) => verdictOfSets(exploreProtocol(model, ONLY_SETS));

function orTrue(test: () => boolean): boolean {
  try {
    return test();
  } catch {
    return true;
  }
}

describe('sets find the violation of an invariant that', () => {
  it.each<[string, (state: State) => boolean]>(
    sampleOf(2, [
      ['reads a node only late', ({ nodes }) => nodes.callers.a !== 2 || !nodes.servers.s!.heard.b],
      [
        'reads an inbox only late',
        ({ nodes, inboxes }) => !nodes.servers.s!.heard.a || inboxes.s!.length < 2,
      ],
      ['catches exceptions', ({ nodes }) => orTrue(() => !nodes.servers.s!.heard.b)],
      ['clones a state', ({ nodes }) => !structuredClone(nodes.servers.s!).heard.b],
      ['lists the fields', ({ nodes }) => !JSON.stringify(nodes.servers.s).includes('true')],
      ['inspects a state', ({ nodes }) => !inspect(nodes.servers.s).includes('true')],
      [
        'fails in one key order',
        ({ nodes }) => Object.keys(nodes.servers.s!.heard).join() !== 'a,b',
      ],
      ['fails in the other', ({ nodes }) => Object.keys(nodes.servers.s!.heard).join() !== 'b,a'],
    ]),
  )('%s', (_, holds) => {
    expect(verdictOf(calls({}, holds))).toBe('unsafe');
  });
});

it('sets compare the key orders of local states that agree on what a property reads', () => {
  // The note 1 comes with one order only. The note 2 comes with that order first.
  const states = [
    { heard: {}, note: 0 },
    { heard: { a: true, b: true }, note: 1 },
    { heard: { a: true, b: true }, note: 2 },
    { heard: { b: true, a: true }, note: 2 },
  ];
  const model = calls(
    {
      receive: ({ note }) =>
        states.filter((state) => state.note - 1 === note).map((state) => ({ state })),
    },
    ({ nodes }) => Object.keys(nodes.servers.s!.heard)[0] !== 'b',
  );
  expect(verdictOf(model)).toBe('unsafe');
});

describe.each(['property', 'step'])('if a %s depends on the order of keys', (reader) => {
  const firstKeyOf = (keys: object) => Object.keys(keys)[0] ?? '';
  // The sender announces its first key, so the invariant holds.
  const model = nodeProtocol<
    { senders: { keys: object; first: string } | number; receivers: string },
    string
  >({
    nodes: {
      senders: {
        names: ['s'],
        initial: 0,
        steps: {
          go(state) {
            if (typeof state === 'object')
              return reader === 'step'
                ? { state: { ...state, first: firstKeyOf(state.keys) } }
                : [];
            if (state < 3) return { state: state + 1 };
            return [
              { a: 1, b: 1 },
              { b: 1, a: 1 },
            ].map((keys) => ({
              state: { keys, first: '' },
              send: { to: 'r', message: firstKeyOf(keys) },
            }));
          },
        },
      },
      receivers: { names: ['r'], initial: '', receive: (_, state) => ({ state }) },
    },
    properties: [
      {
        name: 'Safe',
        kind: 'state',
        holds({ nodes }) {
          const { s } = nodes.senders;
          if (typeof s !== 'object' || nodes.receivers.r !== 'b') return true;
          return (reader === 'step' ? s.first : firstKeyOf(s.keys)) !== 'a';
        },
      },
    ],
  });

  it('sets are repeated with each order, and name no false violation', () => {
    expect(exploreProtocol(model, ONLY_SETS)).toMatchObject({
      verdict: 'conforms',
      keyOrder: 'explored',
    });
  });
});

describe('a pass that has dropped a live message', () => {
  /** "lock" seems dead until the door is open. The violation needs "enter" to overtake it. */
  const door = (network: NodeNetwork, lock: () => string) =>
    nodeProtocol<{ doors: string; callers: number }, string>({
      network,
      nodes: {
        doors: {
          names: ['d'],
          initial: 'closed',
          receive(state, message) {
            if (message === 'open' && state === 'closed') return { state: 'open' };
            if (message === 'lock' && state === 'open') return { state: lock() };
            return message === 'enter' && state !== 'locked' ? { state: 'entered' } : [];
          },
        },
        callers: {
          names: ['c'],
          initial: 0,
          steps: {
            wake: (phase) => (phase === 0 ? { state: 1 } : []),
            call: (phase) =>
              phase === 1
                ? {
                    state: 2,
                    send: ['open', 'lock', 'enter'].map((message) => ({ to: 'd', message })),
                  }
                : [],
          },
        },
      },
      properties: [
        { name: 'Safe', kind: 'state', holds: ({ nodes }) => nodes.doors.d !== 'entered' },
      ],
    });

  it('names no violation on a FIFO network', () => {
    expect(verdictOf(door({}, () => 'locked'))).toBe('conforms');
  });

  it('ends the sets at a violation on any other, before a second pass delivers that message', () => {
    expect(verdictOf(door({ reordering: true }, () => expect.unreachable()))).toBe('unsafe');
  });
});

it('sets name an exception that lies beyond the limit', () => {
  const receive = (): never => {
    throw new Error('out of order');
  };
  expect(exploreProtocol(calls({ receive }), ONLY_SETS)).toMatchObject({
    verdict: 'inconclusive',
    reduction: { thrownBeyondLimit: 'out of order' },
  });
});

it('sets show a property every inbox, also of messages that a node sent to itself', () => {
  const remind = ({ heard }: Server) => (heard.a ? { send: { to: 's', message: 'note' } } : []);
  const model = calls({ steps: { remind } }, ({ inboxes }) =>
    inboxes.s!.every(({ from }) => from !== 's'),
  );
  expect(verdictOf(model)).toBe('unsafe');
});

it.each<[NodeNetwork, string[]]>([
  [{}, ['xy']],
  [{ duplication: true }, ['xx', 'xy']],
  [{ duplication: true, loss: true }, ['xx', 'xy', 'yy']],
  [{ reordering: true }, ['xy', 'yx']],
  ['persistent', ['xx', 'xy', 'yx', 'yy']],
])('on the network %j, sets deliver x and y through a channel as %j', (network, expected) => {
  const send = ['x', 'y'].map((message) => ({ to: 'r', message }));
  const model = nodeProtocol<{ senders: boolean; receivers: string }, string>({
    network,
    nodes: {
      senders: {
        names: ['s'],
        initial: false,
        steps: { go: (hasSent) => (hasSent ? [] : { state: true, send }) },
      },
      // The step puts this node above the sender.
      receivers: {
        names: ['r'],
        initial: '',
        steps: { idle: () => [] },
        receive: (text, message) => ({ state: (text + message).slice(0, 2) }),
      },
    },
    properties: ['xx', 'xy', 'yx', 'yy'].map((name) => ({
      name,
      kind: 'possibility',
      holds: ({ nodes }) => nodes.receivers.r === name,
    })),
  });
  const { properties } = exploreProtocol(model, ONLY_SETS);
  expect(properties.filter(({ holds }) => holds === true).map(({ name }) => name)).toEqual(
    expected,
  );
});

it('sets go on after a step that needs an empty inbox', () => {
  const model = calls(
    {
      steps: {
        giveUp: (state, { inbox }) => (inbox.length === 0 ? { state: { ...state, note: 1 } } : []),
      },
    },
    ({ nodes }) => !(nodes.servers.s!.note === 1 && nodes.servers.s!.heard.a),
  );
  expect(verdictOf(model)).toBe('unsafe');
});

describe('sets refuse', () => {
  let ticks = 0;
  const changeLate = ({ nodes }: State): boolean => {
    if (nodes.servers.s!.heard.a) nodes.servers.s!.heard.c = true;
    return true;
  };
  it.each([
    [
      'a handler that modifies its state',
      /modified/,
      calls({ receive: (state) => void (state.note = 1) }),
    ],
    ['a property that does so', /modified/, calls({}, changeLate)],
    [
      'a handler with a counter',
      /not deterministic/,
      calls({ receive: (state) => ({ state: { ...state, note: 1 + (ticks++ % 2) } }) }),
    ],
    [
      'a property with a counter',
      /not deterministic/,
      calls({}, ({ nodes }) => nodes.callers.a !== 2 || ticks++ % 2 === 0),
    ],
    [
      'a property that needs a sorted inbox',
      /order of an inbox/,
      calls({}, ({ inboxes }) => inboxes.s![1]?.from !== 'a'),
    ],
  ])('%s', (_, message, model) => {
    expect(() => verdictOf(model)).toThrow(message);
  });
});

it('sets report an idle step, a misspelt field, and a field that a restart drops', () => {
  const model = calls(
    {
      receive: ({ note }) => (note === 0 ? { state: { heard: { a: true }, note } } : []),
      restart: (state) => (state.heard.a ? { heard: state.heard } : state),
    },
    ({ nodes }) => nodes.callers.a !== 2 || Reflect.get(nodes.servers.s!, 'haerd') === undefined,
  );
  const { coverage, missingFields } = exploreProtocol(model, { ...ONLY_SETS, watchesFields: true });
  expect(coverage.filter(({ effective }) => effective === 0)).toMatchObject([{ name: 'idle' }]);
  expect(missingFields!.map(({ field }) => field).sort()).toEqual(['haerd', 'note']);
});

it('sets report a dropped field that a step reads only with two messages in its inbox', () => {
  const model = calls({
    steps: {
      tally: (state, { inbox }) => (inbox.length === 2 && state.note === 0 ? { state } : []),
    },
    receive: () => [],
    restart: ({ heard }) => ({ heard }),
  });
  const { missingFields } = exploreProtocol(model, { ...ONLY_SETS, watchesFields: true });
  expect(missingFields).toMatchObject([{ field: 'note' }]);
});

describe('the ordinary search', () => {
  const eager = { reduce: true, setsAfter: 0, statesForShortest: 300_000 };

  it('gives the counterexample to a violation that sets found', () => {
    const model = commitNodes(3, true);
    expect(exploreProtocol(model, eager)).toEqual({
      ...exploreProtocol(model, ORDINARY),
      bytes: expect.any(Number) as number,
    });
  });

  it(
    'does not overrule that violation by a symmetry that is wrongly assumed',
    { tags: 'long' },
    () => {
      const counters = (names: string[], max: number): NodeGroup<number, never> => ({
        names,
        initial: 0,
        steps: { count: (value) => (value < max ? { state: value + 1 } : []) },
      });
      const model = nodeProtocol<{ twins: number; clocks: number }, never>({
        nodes: {
          twins: { ...counters(['a', 'b'], 1), symmetric: true },
          clocks: counters(['c'], 100),
        },
        properties: [
          {
            name: 'Safe',
            kind: 'state',
            holds: ({ nodes: { twins, clocks } }) => clocks.c! < 100 || twins.a! >= twins.b!,
          },
        ],
      });
      expect(exploreProtocol(model, { ...eager, symmetry: 'assume' }).verdict).toBe('unsafe');
    },
  );

  it('gives the run to an exception that sets met', () => {
    const runs: (readonly number[])[] = [];
    const model = calls({ receive: () => JSON.parse('broken') as never });
    expect(() => exploreProtocol(model, { ...eager, onFailure: (run) => runs.push(run) })).toThrow(
      SyntaxError,
    );
    expect(runs[0]).toHaveLength(2);
  });

  it.each(['step', 'recoverable'] as const)('checks a %s property', (kind) => {
    const holds = ({ nodes }: State): boolean => nodes.callers.a !== 2;
    const model = { ...calls({}), properties: [{ name: 'Other', kind, holds }] };
    expect(exploreProtocol(model, eager).verdict).toBe('unsafe');
  });

  it('finishes a model that repeats a dead message forever', () => {
    const model = nodeProtocol({
      network: {},
      nodes: {
        senders: {
          names: ['a'],
          initial: false,
          steps: { nag: () => ({ state: true, send: { to: 'b', message: 1 } }) },
        },
        receivers: { names: ['b'], initial: 0, steps: { idle: () => [] }, receive: () => [] },
      },
      properties: [],
    });
    expect(exploreProtocol(model, eager)).toMatchObject({ complete: true, distinct: 2 });
  });

  it('has the last word if the sets need too much memory', { tags: 'long' }, () => {
    const result = exploreProtocol(paxosNodes(5, 3, 2), { ...eager, maxBytes: 2 ** 20 });
    expect(result).toMatchObject({ verdict: 'inconclusive', limit: 'memory' });
  });
});

it('sets show their progress, and stop when they are interrupted', () => {
  let shown = 0;
  const result = exploreProtocol(paxosNodes(5, 3, 2), {
    ...ONLY_SETS,
    progress: ({ states }) => (shown = states),
    interrupted: () => (shown > 1000 ? 'interrupt' : null),
  });
  expect(result).toMatchObject({ verdict: 'inconclusive', limit: 'interrupt', complete: false });
});

it(
  'a large search goes on with sets by itself, and has the count of Stateright',
  { tags: 'long' },
  () => {
    expect(exploreProtocol(paxosNodes(3, 4, 1), { reduce: true, maxStates: 30_000 })).toMatchObject(
      {
        verdict: 'conforms',
        distinct: 2_825_761,
        collisionProbability: 0,
        reduction: { sets: {} },
      },
    );
  },
);
