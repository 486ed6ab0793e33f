import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { nodeProtocol } from '../../../../../model/nodes/node-protocol.js';
import type { NodeEnvelope, NodeGroup, NodeNetwork } from '../../../../../model/nodes/types.js';
import { sampleOf, sampleSize } from '../../../../testing/sample.js';
import { exploreNaively } from '../../../reference-explorer.js';
import { interleavedHelpers } from '../../../testing/interleaved-helpers.js';
import { canonicalText } from '../../plain-data.js';
import { exploreProtocol } from '../../protocol.js';

type Values = Record<string, number>;
type Message = number | Values;

const READERS = {
  lowest: (values: Values) => Math.min(...Object.values(values)),
  first: (values: Values) => Object.values(values)[0]!,
  last: (values: Values) => Object.values(values).at(-1)!,
  stableSort: (values: Values) => Object.values(values).sort((a, b) => (a & 1) - (b & 1))[0]!,
  json: (values: Values) => (JSON.stringify(values).startsWith('{"c0"') ? 1 : 0),
};
const PLACES = ['receive', 'step', 'restart', 'message', 'inbox', 'property', 'action'] as const;

/** Clients send their values to a collector. The code at `place` reads the collected object. */
function collector(
  inputs: readonly number[],
  reader: keyof typeof READERS,
  place: (typeof PLACES)[number],
  forbidden: number,
) {
  const read = READERS[reader];
  const names = inputs.map((_, index) => `c${index}`);
  const isFull = (values: Values) => Object.keys(values).length === inputs.length;
  const clients: NodeGroup<boolean, Message> = {
    names,
    initial: false,
    steps: {
      submit: (isSent, { self }) =>
        isSent ? [] : { state: true, send: { to: 'r', message: inputs[names.indexOf(self)]! } },
    },
  };
  type Collector = { values: Values; result: number | null; isDone: boolean };
  const readAt = (here: string, state: Collector): Collector =>
    place === here && isFull(state.values) ? { ...state, result: read(state.values) } : state;
  const collectors: NodeGroup<Collector, Message> = {
    names: ['r'],
    initial: { values: {}, result: null, isDone: false },
    receive: (state, value, { from }) => ({
      state: readAt('receive', { ...state, values: { ...state.values, [from]: value as number } }),
    }),
    steps: {
      finish: (state) =>
        state.isDone || !isFull(state.values)
          ? []
          : {
              state: readAt('step', { ...state, isDone: true }),
              send: { to: 'o', message: state.values },
            },
    },
    restart: (state) => readAt('restart', state),
  };
  const observers: NodeGroup<number | null, Message> = {
    names: ['o'],
    initial: null,
    receive: (_, values) => (place === 'message' ? { state: read(values as Values) } : []),
    steps: {
      look: (_, { inbox }) =>
        place === 'inbox' ? inbox.map(({ message }) => ({ state: read(message as Values) })) : [],
    },
  };
  return nodeProtocol({
    nodes: { clients, collectors, observers },
    crashes: place === 'restart' ? 1 : 0,
    properties: [
      place === 'action'
        ? {
            name: 'Allowed',
            kind: 'step',
            holds: (_, { action }) =>
              action.node !== 'r' ||
              action.sent.every(({ message }) => read(message as Values) !== forbidden),
          }
        : {
            name: 'Allowed',
            kind: 'state',
            holds: ({ nodes }) =>
              readAt('property', nodes.collectors.r!).result !== forbidden &&
              nodes.observers.o !== forbidden,
          },
    ],
  });
}

describe('a node model that reads the order of keys', () => {
  it(
    'has the verdict of a naive search that tells all orders apart, on any threads',
    { tags: 'long' },
    async () => {
      const keyOrders = new Set<string>();
      await fc.assert(
        fc.property(
          fc.array(fc.nat(3), { minLength: 2, maxLength: 3 }),
          fc.constantFrom(...(Object.keys(READERS) as (keyof typeof READERS)[])),
          fc.constantFrom(...PLACES),
          fc.nat(3),
          fc.constantFrom('plain', 'exact', 'threads'),
          (inputs, reader, place, forbidden, mode) => {
            const protocol = collector(inputs, reader, place, forbidden);
            const { shortestLengths } = exploreNaively(protocol, JSON.stringify);
            const result = exploreProtocol(protocol, {
              exact: mode === 'exact',
              helpers: mode === 'threads' ? interleavedHelpers(protocol, {}, forbidden) : undefined,
            });
            keyOrders.add(result.keyOrder);
            expect(result.verdict).toBe(shortestLengths.size > 0 ? 'unsafe' : 'conforms');
          },
        ),
        { numRuns: sampleSize(60, 600) },
      );
      expect([...keyOrders].sort()).toEqual(['compared', 'explored', 'unchecked']);
    },
  );

  it.each(PLACES)('is unsafe if only the merged order violates the property (%s)', (place) => {
    const result = exploreProtocol(collector([1, 2, 3], 'first', place, 3));
    expect(result).toMatchObject({ verdict: 'unsafe', keyOrder: 'explored' });
  });

  it.each(sampleOf(1, PLACES))(
    'keeps its merged states if the order does not matter (%s)',
    (place) => {
      const protocol = collector([1, 2, 3], 'lowest', place, 2);
      const { distinct, transitions } = exploreProtocol(protocol);
      expect(exploreProtocol(protocol).keyOrder).toBe('compared');
      expect(distinct).toBe(exploreNaively(protocol, canonicalText).distinct);
      expect(transitions).toBe(exploreNaively(protocol, canonicalText).transitions);
    },
  );

  /** A leader collects every vote. It goes wrong only if the last two voters come first. */
  function leaderOf(voterCount: number, isFaulty: boolean) {
    const names = Array.from({ length: voterCount }, (_, index) => `v${index}`);
    const voters: NodeGroup<boolean, null> = {
      names,
      initial: false,
      steps: {
        vote: (isSent) => (isSent ? [] : { state: true, send: { to: 'l', message: null } }),
      },
    };
    const leaders: NodeGroup<{ votes: Values; isWrong: boolean }, null> = {
      names: ['l'],
      initial: { votes: {}, isWrong: false },
      receive: (state, _, { from }) => ({
        state: { ...state, votes: { ...state.votes, [from]: 1 } },
      }),
      steps: {
        decide({ votes }) {
          const [first, second, ...rest] = Object.keys(votes);
          if (rest.length + 2 < voterCount) return [];
          const isWrong = isFaulty && first === names.at(-1) && second === names.at(-2);
          return { state: { votes, isWrong } };
        },
      },
    };
    return nodeProtocol({
      nodes: { voters, leaders },
      properties: [{ name: 'Right', kind: 'state', holds: (s) => !s.nodes.leaders.l!.isWrong }],
    });
  }

  it.each([6, 7])(
    'is unsafe if few orders of %i keys violate the property',
    { tags: 'long' },
    (voterCount) => {
      expect(exploreProtocol(leaderOf(voterCount, true)).verdict).toBe('unsafe');
    },
  );

  it('compares every order of six keys, and of seven in an exact search', { tags: 'long' }, () => {
    expect(exploreProtocol(leaderOf(6, false)).keyOrder).toBe('compared');
    expect(exploreProtocol(leaderOf(7, false), { exact: true }).keyOrder).toBe('compared');
  });

  it('counts an undefined field as a key', () => {
    const g: NodeGroup<{ field?: undefined }, never> = {
      names: ['n'],
      initial: {},
      steps: { clear: () => ({ state: { field: undefined } }) },
    };
    const protocol = nodeProtocol({
      nodes: { g },
      properties: [
        { name: 'Empty', kind: 'state', holds: (s) => Object.keys(s.nodes.g.n!).length === 0 },
      ],
    });
    expect(exploreProtocol(protocol).verdict).toBe('unsafe');
  });

  it('is inconclusive if a limit interrupts the comparison', () => {
    let isLate = false;
    const protocol = collector([1, 2, 3], 'lowest', 'step', 2);
    const result = exploreProtocol(protocol, {
      progress: ({ queue }) => void (isLate = queue === 0),
      interrupted: () => (isLate ? 'time' : null),
    });
    expect(result).toMatchObject({ verdict: 'inconclusive', keyOrder: 'unchecked' });
  });
});

describe('a node model that reads an inbox', () => {
  type Inbox = readonly NodeEnvelope<number>[];
  const messagesIn = (inbox: Inbox) => inbox.map(({ message }) => message);
  /** Each sender sends 1 and then 2, times its own factor. */
  const explore = (
    network: NodeNetwork,
    pick: (inbox: Inbox) => readonly number[],
    holds: (inbox: Inbox) => boolean = () => true,
  ) => {
    const senders: NodeGroup<number, number> = {
      names: ['a', 'b'],
      initial: 1,
      steps: {
        send: (next, { self }) =>
          next > 2
            ? []
            : { state: next + 1, send: { to: 'r', message: self === 'a' ? next : 10 * next } },
      },
    };
    const readers: NodeGroup<number, number> = {
      names: ['r'],
      initial: 0,
      steps: { pick: (_, { inbox }) => pick(inbox).map((state) => ({ state })) },
    };
    return exploreProtocol(
      nodeProtocol({
        nodes: { senders, readers },
        network,
        properties: [{ name: 'P', kind: 'state', holds: ({ inboxes }) => holds(inboxes.r!) }],
      }),
    );
  };
  const refusal = (subject: string) =>
    expect.objectContaining({
      code: 'DEPENDS_ON_INBOX_ORDER',
      message: expect.stringContaining(subject) as string,
    }) as Error;
  const firstOfA = (inbox: Inbox) =>
    messagesIn(inbox.filter(({ from }) => from === 'a').slice(0, 1));

  it('is refused if a step takes the first message', () => {
    expect(() => explore('persistent', (inbox) => messagesIn(inbox).slice(0, 1))).toThrow(
      refusal('Step pick of r'),
    );
  });

  it('is refused if a property takes the first message', () => {
    const isSorted = (inbox: Inbox) => inbox.length < 4 || inbox[0]!.from === 'a';
    expect(() => explore({}, () => [], isSorted)).toThrow(refusal('Property P'));
  });

  it('conforms if only the order of outcomes differs', () => {
    expect(explore('persistent', messagesIn)).toMatchObject({
      verdict: 'conforms',
      inboxOrder: 'compared',
    });
  });

  it("may rely on the order of one sender's messages only in a FIFO network", () => {
    expect(explore({}, firstOfA).verdict).toBe('conforms');
    expect(() => explore({ reordering: true }, firstOfA)).toThrow(refusal('Step pick of r'));
  });
});

describe('a property that reads a further node in another order', () => {
  it.each([false, true])('of keys is checked on all states of that node (reduce: %s)', (reduce) => {
    const fill = (table: object | null) =>
      table ? [] : [{ state: { x: 0, y: 0 } }, { state: { y: 0, x: 0 } }];
    const model = nodeProtocol<{ tables: object | null; flags: boolean }, never>({
      nodes: {
        tables: { names: ['t'], initial: null, steps: { fill } },
        flags: { names: ['f'], initial: false, steps: { raise: () => ({ state: true }) } },
      },
      properties: [
        {
          name: 'Safe',
          kind: 'state',
          holds: ({ nodes }) => Object.keys(nodes.tables.t ?? {})[0] !== 'y' || !nodes.flags.f,
        },
      ],
    });
    expect(exploreProtocol(model, { reduce }).verdict).toBe('unsafe');
  });

  it('of an inbox is not refused', () => {
    const call = () => ({ state: true, send: { to: 'a', message: 1 } });
    const model = nodeProtocol<{ callers: boolean }, number>({
      nodes: { callers: { names: ['a', 'b'], initial: false, steps: { call } } },
      properties: [
        {
          name: 'Safe',
          kind: 'state',
          holds: ({ nodes, inboxes }) =>
            inboxes.a!.length === 0 || inboxes.a!.some(({ from }) => nodes.callers[from]),
        },
      ],
    });
    expect(exploreProtocol(model).verdict).toBe('conforms');
  });
});
