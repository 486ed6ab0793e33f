import { describe, expect, it } from 'vitest';
import { nodeProtocol } from '../../../../model/nodes/node-protocol.js';
import type { NodeAction, NodeGroup, NodeState } from '../../../../model/nodes/types.js';
import type { Protocol, ProtocolProperty } from '../../../../model/protocol.js';
import { runToCompletion } from '../../search-limits.js';
import { exploreProtocol } from '../protocol.js';
import { walkProtocol } from '../random/random-walk.js';
import { missingFieldsOf } from './missing-fields.js';

/** Allows any field, as JavaScript does. */
type Data = Readonly<Record<string, unknown>>;
type State = NodeState<{ leaders: Data; voters: Data }, Data>;
type Property = ProtocolProperty<State, NodeAction<Data>>;
interface Variant {
  readonly property?: Property;
  readonly restart?: (state: Data) => unknown;
}

const part = (value: unknown): Data => (value ?? {}) as Data;
const votersOf = ({ nodes }: State): Data[] => Object.values(nodes.voters);
const leaderOf = ({ nodes }: State): Data => nodes.leaders.leader!;
const reading = (read: (state: State) => unknown): Variant => ({
  property: { name: 'P', kind: 'state', holds: (state) => read(state) !== 'never' },
});

function election({
  property,
  restart = (state) => state,
}: Variant): Protocol<State, NodeAction<Data>> {
  const leaders: NodeGroup<Data, Data> = {
    names: ['leader'],
    initial: { acks: {}, byValue: {}, log: [], best: {} },
    steps: { ask: () => ({ send: { to: ['ann', 'bob'], message: { type: 'ask', ballot: 1 } } }) },
    receive: ({ acks }, { vote }, { from }) => ({
      state: { acks: { ...part(acks), [from]: true }, byValue: { x: 1 }, log: [vote], best: vote },
    }),
  };
  const voters: NodeGroup<Data, Data> = {
    names: ['ann', 'bob'],
    symmetric: true,
    initial: { disk: { id: 0, promised: 0 }, vote: null, unused: 0, error: undefined },
    receive(state, { ballot }) {
      if (state.busy === true && part(state.vote).value === 'x') return undefined;
      if (part(state.disk).promised !== 0) return undefined;
      const vote = { ballot, value: 'x' };
      return {
        state: { ...state, disk: { id: 0, promised: ballot }, vote, busy: true },
        send: { to: 'leader', message: { type: 'voted', vote } },
      };
    },
    restart: (state) => restart(state) as Data,
  };
  return nodeProtocol({
    nodes: { leaders, voters },
    crashes: 1,
    properties: property ? [property] : [],
  });
}

const SLIPS: [string, string, Variant][] = [
  ['a field of a record that starts empty', 'val', reading((s) => part(leaderOf(s).best).val)],
  ['a test for an own field', 'done', reading((s) => Object.hasOwn(leaderOf(s), 'done'))],
  ['a nested field', 'val', reading((s) => votersOf(s).map(({ vote }) => part(vote).val))],
  [
    'a destructured field of another level',
    'promised',
    reading((s) => votersOf(s).map(({ promised }) => promised)),
  ],
  [
    'a field of a message',
    'value',
    reading((s) => s.inboxes.leader!.map(({ message }) => message.value)),
  ],
  [
    'an envelope taken for its message',
    'type',
    reading((s) => s.inboxes.leader!.map((envelope) => part(envelope).type)),
  ],
  ['the length of a dictionary', 'length', reading((s) => part(leaderOf(s).acks).length)],
  [
    'a test for a field of a list item',
    'term',
    reading((s) => (leaderOf(s).log as Data[]).some((entry) => 'term' in entry)),
  ],
  [
    'a field of a sent message',
    'round',
    {
      property: {
        name: 'P',
        kind: 'step',
        holds: (_, { action }) => action.sent.every(({ message }) => message.round !== 1),
      },
    },
  ],
  [
    'a field in a possibility',
    'leader',
    {
      property: {
        name: 'P',
        kind: 'possibility',
        holds: (s) => votersOf(s).some((voter) => voter.leader === true),
      },
    },
  ],
  ['a dropped nested field', 'promised', { restart: (s) => ({ ...s, disk: { id: 0 } }) }],
  [
    'a dropped part of a vote',
    'value',
    { restart: (s) => ({ ...s, vote: s.vote === null ? null : { ballot: 1 } }) },
  ],
];

const CORRECT: [string, Variant][] = [
  ['a field that is always undefined', reading((s) => votersOf(s).map(({ error }) => error))],
  ['an optional field', reading((s) => votersOf(s).map(({ busy }) => busy))],
  ['a field of one group', reading((s) => [leaderOf(s), ...votersOf(s)].map(({ vote }) => vote))],
  [
    'absent entries',
    reading((s) => [
      part(leaderOf(s).acks).leader,
      part(leaderOf(s).byValue).y,
      part(leaderOf(s).log)[7],
    ]),
  ],
  ['copies of the state', reading((s) => [JSON.stringify(s), structuredClone(s)])],
  ['dropping optional and unread fields', { restart: ({ disk, vote }) => ({ disk, vote }) }],
];

describe.each(['verify', 'none', 'random'] as const)('missing fields (%s)', (mode) => {
  function missingIn(variant: Variant): string[] {
    const protocol = election(variant);
    const { missingFields } =
      mode === 'random'
        ? runToCompletion(
            walkProtocol(protocol, { runs: 10, depth: 10, seed: 1, watchesFields: true }),
          )
        : exploreProtocol(protocol, { symmetry: mode, watchesFields: true });
    return missingFields!.map(({ field }) => field);
  }

  it.each(SLIPS)('names %s', { tags: 'long' }, (_, field, variant) => {
    expect(missingIn(variant)).toEqual([field]);
  });

  it.each(CORRECT)('allows %s', { tags: 'long' }, (_, variant) => {
    expect(missingIn(variant)).toEqual([]);
  });
});

it('allows a field of one deep state of a plain protocol, and finds a slip behind it', () => {
  const counter: Protocol<{ count: number; rare?: Data }, string> = {
    initial: { count: 0 },
    next: ({ count }) => [
      {
        action: 'tick',
        next: { count: (count + 1) % 5000, ...(count === 4321 && { rare: { ok: 1 } }) },
      },
    ],
    properties: [{ name: 'P', kind: 'state', holds: ({ rare }) => rare?.okay !== 0 }],
  };
  expect(exploreProtocol(counter, { watchesFields: true }).missingFields).toEqual([
    { kind: 'property', reader: 'P', place: 'state.rare', field: 'okay', present: ['ok'] },
  ]);
});

it('names a field in the goal of a recoverable property', () => {
  const protocol = election({
    property: { name: 'P', kind: 'recoverable', holds: (s) => leaderOf(s).waiting !== true },
  });
  expect(exploreProtocol(protocol, { watchesFields: true }).missingFields).toMatchObject([
    { field: 'waiting' },
  ]);
});

it('allows a field that only another thread saw', () => {
  const place = { path: 'state', fields: [], mayBeDictionary: false, hasMixedTypes: false };
  const read = { kind: 'property', reader: 'P', place: 'state', field: 'x', segment: 'x' } as const;
  const first = { places: [place], reads: [read] };
  expect(missingFieldsOf([first])).toHaveLength(1);
  expect(missingFieldsOf([first, { places: [{ ...place, fields: ['x'] }], reads: [] }])).toEqual(
    [],
  );
});

describe('a restart that returns a list', () => {
  const explore = (initial: unknown, restart: (state: unknown) => unknown) =>
    exploreProtocol(
      nodeProtocol({
        nodes: { all: { names: ['n'], initial, restart } },
        crashes: 1,
        properties: [],
      }),
    );

  it.each([[{ term: 1 }], [1], [null], [[1]]])('is refused as alternatives to %j', (initial) => {
    expect(() => explore(initial, (state) => [state, initial])).toThrow('list of alternatives');
  });

  it.each([
    [[1, 2], [1]],
    [null, []],
    [
      [[1], [2]],
      [[1], []],
    ],
  ])('may turn %j into %j', (initial, after) => {
    expect(explore(initial, () => after).distinct).toBe(2);
  });
});
