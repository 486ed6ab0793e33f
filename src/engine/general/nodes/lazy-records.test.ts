import { deepStrictEqual } from 'node:assert';
import { format, inspect, isDeepStrictEqual } from 'node:util';
import { deserialize, serialize } from 'node:v8';
import { MessageChannel, receiveMessageOnPort } from 'node:worker_threads';
import { describe, expect, it } from 'vitest';
import { nodeProtocol } from '../../../../model/nodes/node-protocol.js';
import type { NodeState } from '../../../../model/nodes/types.js';
import { runToCompletion } from '../../search-limits.js';
import { exploreProtocol } from '../protocol.js';
import { walkProtocol } from '../random/random-walk.js';

type Locals = { counters: { count: number }; listeners: null };
type State = NodeState<Locals, number>;

const modelWith = (
  holds: (state: State, step?: object) => boolean,
  kind: 'state' | 'step' = 'state',
) =>
  nodeProtocol<Locals, number>({
    nodes: {
      counters: {
        names: ['c'],
        initial: { count: 0 },
        steps: {
          up: ({ count }) =>
            count < 4 ? { state: { count: count + 1 }, send: { to: 'l', message: count } } : [],
        },
      },
      listeners: { names: ['l'], initial: null, receive: () => [] },
    },
    properties: [{ name: 'Safe', kind, holds }],
  });

const plain = modelWith(() => true);
const stepAfter = (count: number): ReturnType<typeof plain.next>[number] =>
  plain.next(count === 0 ? plain.initial : stepAfter(count - 1).next)[0]!;
const LAST_STEP = stepAfter(3);

const walk = (model: typeof plain) =>
  runToCompletion(walkProtocol(model, { runs: 1, depth: 9, seed: 1 }));

function orNull(read: () => unknown): unknown {
  try {
    return read();
  } catch {
    return null;
  }
}

const savedClone = structuredClone;

function copyThroughPort(value: object): unknown {
  const { port1, port2 } = new MessageChannel();
  try {
    port1.postMessage(value);
    return receiveMessageOnPort(port2)!.message;
  } finally {
    port1.close();
  }
}

const alikeIn = (read: (value: object) => unknown) => (value: object, other: object) =>
  JSON.stringify(read(value)) === JSON.stringify(read(other));

describe.each<[string, (value: object, other: object) => boolean]>([
  ['inspect', alikeIn((value) => inspect(value, { depth: null }))],
  [
    'inspect without hooks',
    alikeIn((value) => inspect(value, { depth: null, customInspect: false })),
  ],
  ['inspect in a try block', alikeIn((value) => orNull(() => inspect(value, { depth: null })))],
  ['format', alikeIn((value) => format('%s %o', value, value))],
  ['descriptors', alikeIn(Object.getOwnPropertyDescriptors)],
  [
    'own keys',
    alikeIn((value) =>
      Reflect.ownKeys(value).map((key): unknown => key in value && Reflect.get(value, key)),
    ),
  ],
  ['a spread', alikeIn((value) => ({ ...value }))],
  ['freeze', alikeIn(Object.freeze)],
  ['structuredClone', alikeIn(structuredClone)],
  ['structuredClone in a try block', alikeIn((value) => orNull(() => structuredClone(value)))],
  ['serialize', alikeIn((value) => deserialize(serialize(value)))],
  ['a saved structuredClone in a try block', alikeIn((value) => orNull(() => savedClone(value)))],
  ['serialize in a try block', alikeIn((value) => orNull(() => deserialize(serialize(value))))],
  ['a message port in a try block', alikeIn((value) => orNull(() => copyThroughPort(value)))],
  ['a copy that nothing watches', alikeIn((detail) => performance.mark('copy', { detail }).detail)],
  ['isDeepStrictEqual', isDeepStrictEqual],
  ['an assertion', (value, other) => orNull(() => deepStrictEqual(value, other)) !== null],
])('every search finds the violation of a property that uses %s', (_, areAlike) => {
  it.each<[string, (state: State) => object]>([
    ['the state', (state) => state],
    ['the nodes', ({ nodes }) => nodes],
    ['a group', ({ nodes }) => nodes.counters],
    ['a local state', ({ nodes }) => nodes.counters.c!],
    ['the inboxes', ({ inboxes }) => inboxes],
  ])('on %s', (_, partOf) => {
    const holds = (state: State): boolean => !areAlike(partOf(state), partOf(LAST_STEP.next));
    // This one needs plain data only late, which then changes the order of its reads.
    const holdsEarly = (state: State): boolean =>
      state.crashes + state.nodes.counters.c!.count < 3 || holds(state);
    for (const model of [modelWith(holds), modelWith(holdsEarly)]) {
      for (const result of [
        exploreProtocol(model),
        exploreProtocol(model, { reduce: true }),
        walk(model),
      ])
        expect(result.properties[0]!.run?.transitions).toHaveLength(4);
      const onSets = exploreProtocol(model, { reduce: true, setsAfter: 0, maxStates: 1 });
      expect(onSets.reduction).toMatchObject({ violatedBeyondLimit: 'Safe' });
    }
  });

  it('on a step', () => {
    const model = modelWith((_, step) => !areAlike(step!, LAST_STEP), 'step');
    for (const result of [exploreProtocol(model), walk(model)])
      expect(result.properties[0]!.run?.transitions).toHaveLength(4);
  });
});

it.each([0, Infinity])(
  'a property that clones the nodes reads no inbox (sets after %d states)',
  (setsAfter) => {
    const clone = structuredClone;
    const model = modelWith(({ nodes }) => structuredClone(nodes).counters.c!.count < 5);
    expect(exploreProtocol(model, { reduce: true, setsAfter })).toMatchObject({
      verdict: 'conforms',
      // The counter has no `receive`.
      reduction: { wholeInboxes: expect.not.arrayContaining(['l']) as unknown },
    });
    expect(structuredClone).toBe(clone);
  },
);

it('leaves the results and errors of native copies as they are', () => {
  const buffer = new ArrayBuffer(8);
  expect(structuredClone(buffer, { transfer: [buffer] }).byteLength).toBe(8);
  expect(buffer.byteLength).toBe(0);
  expect(() => structuredClone(Symbol())).toThrow(DOMException);
  expect(() => serialize(Symbol())).toThrow(/not be cloned/);
});

it('reports a clone that fails on plain data too', () => {
  const model = modelWith(
    ({ nodes }) => nodes.counters.c!.count < 3 || structuredClone(() => true)(),
  );
  expect(() => exploreProtocol(model, { reduce: true, setsAfter: 0 })).toThrow(/not be cloned/);
  expect(() => walk(model)).toThrow(/not be cloned/);
});
