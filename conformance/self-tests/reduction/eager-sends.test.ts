/** Reduced searches that take send-only moves at once. */

import { expect, it } from 'vitest';
import { nodeProtocol } from '../../../model/nodes/node-protocol.js';
import type { NodeContext, NodeGroup, NodeNetwork } from '../../../model/nodes/types.js';
import { exploreProtocol } from '../../../src/engine/general/protocol.js';
import { sampleSize } from '../../../src/testing/sample.js';
import { chattyModel } from './chatty-model.js';
import { compareSearches, expectRealRuns, expectSameFacts } from './compare-searches.js';
import { GUIDED } from './compare-sets.js';
import { smallRaft } from './small-raft.js';

it('agrees with the unreduced search on random models', { tags: 'long' }, () => {
  const seedCount = sampleSize(100, 600);
  const situations = Array.from({ length: seedCount }, (_, seed) =>
    compareSearches(chattyModel, seed + 1, 'persistent'),
  ).flat();
  const countOf = (situation: string): number =>
    situations.filter((other) => other === situation).length;
  for (const common of ['conforms', 'unsafe', 'beat', 'restart', 'symmetry verified'])
    expect(countOf(common), common).toBeGreaterThan(seedCount / 10);
  const answers = ['Possible', 'Step', 'Recovers'].flatMap((name) => [
    `${name} true`,
    `${name} false`,
  ]);
  expect(
    [...answers, 'repeated pass', 'scan', 'detour'].filter((one) => countOf(one) === 0),
  ).toEqual([]);
});

it('keeps the verdict if sets or a guided search take over', { tags: 'long' }, () => {
  const endings = new Set<string>();
  for (let seed = 1; seed <= 60; seed++) {
    const chatty = chattyModel(seed, 'persistent');
    const model = { ...chatty, properties: chatty.properties.slice(0, 1) };
    const { verdict } = exploreProtocol(model, { maxStates: 1500 });
    if (verdict === 'inconclusive') continue;
    const result = exploreProtocol(model, { ...GUIDED, setsAfter: seed % 4 });
    expect(result.verdict, `seed ${seed}`).toBe(verdict);
    expectRealRuns(model, result, `seed ${seed}`);
    if (result.reduction?.applied === true && result.reduction.sets) endings.add('sets');
    if (result.properties[0]!.run?.shorterMayExist === true) endings.add('longer run');
  }
  expect(endings.size).toBe(2);
});

it('reaches the same local states of Raft', { tags: 'long' }, () => expectSameFacts(smallRaft()));

it('finds a vote for a stale candidate in Raft, with the one heartbeat that it needs', () => {
  const model = smallRaft({ votesForStale: true });
  const result = exploreProtocol(model, { reduce: true });
  expectRealRuns(model, result, 'Raft');
  const { transitions } = result.properties[0]!.run!;
  expect(
    transitions.filter(({ action }) => 'name' in action && action.name === 'heartbeat'),
  ).toHaveLength(1);
});

type Group = Partial<NodeGroup<number, unknown, NodeContext>>;

const FAILED = -1;
const to = (name: string, message: unknown) => ({ send: { to: name, message } });

/** By default, `s` may send three messages to `r`, which counts the first. `r` must never fail. */
const modelWith = (receiver: Group, sender: Group = {}, network: NodeNetwork = 'persistent') =>
  nodeProtocol<{ senders: number; receivers: number }, unknown>({
    network,
    crashes: sender.restart === undefined ? 0 : 1,
    nodes: {
      senders: {
        names: ['s'],
        initial: 0,
        steps: { beat: () => ['x', 'y', 'z'].map((message) => to('r', message)) },
        ...sender,
      },
      receivers: {
        names: ['r'],
        initial: 0,
        receive: (count) => (count === 0 ? { state: 1 } : { state: count, ...to('s', 'again') }),
        ...receiver,
      },
    },
    properties: [
      { name: 'Safe', kind: 'state', holds: ({ nodes }) => nodes.receivers.r !== FAILED },
    ],
  });

type Model = ReturnType<typeof modelWith>;

const reduced = (model: Model) => exploreProtocol(model, { reduce: true, maxStates: 300 });
const IGNORES: Group = { receive: () => undefined };

it('makes no states of the subsets of heartbeats and replies', () => {
  expect(reduced(modelWith({}, IGNORES))).toMatchObject({ verdict: 'conforms', distinct: 2 });
});

it('prints the chain of replies that a violation needs, and no other send-only step', () => {
  const model = modelWith(
    { receive: (_, message) => (message === 'last' ? { state: FAILED } : to('s', message)) },
    { receive: (_, message) => to('r', message === 'y' ? 'last' : message) },
  );
  const run = reduced(model).properties[0]!.run!;
  expect(run.transitions.map(({ action }) => action.sent[0]?.message)).toEqual([
    'y',
    'y',
    'last',
    undefined,
  ]);
  expect(run.shorterMayExist).toBe(true);
});

it('calls a run shortest if it needs no send-only step', () => {
  const run = reduced(modelWith({ steps: { fail: () => ({ state: FAILED }) } })).properties[0]!
    .run!;
  expect(run.transitions).toHaveLength(1);
  expect(run).not.toHaveProperty('shorterMayExist');
});

it("keeps a step that waits for a message's absence, and first does so late", () => {
  const receiver: Group = {
    steps: {
      scan: (count, context) =>
        count === 1 && context.inbox.length === 1 ? { state: FAILED } : [],
    },
  };
  expect(reduced(modelWith(receiver))).toMatchObject({ verdict: 'unsafe' });
});

it.each<[string, Model['properties'][number]]>([
  [
    'state invariant reads an inbox late',
    {
      name: 'P',
      kind: 'state',
      holds: (s) => s.nodes.receivers.r === 0 || s.inboxes.r!.length !== 2,
    },
  ],
  [
    'step invariant reads an inbox',
    {
      name: 'P',
      kind: 'step',
      holds: (s, { next }) => s.inboxes.r!.length === next.inboxes.r!.length,
    },
  ],
  [
    'step invariant reads the action',
    {
      name: 'P',
      kind: 'step',
      holds: (s, step) => s.nodes.receivers.r === 0 || step.action.kind !== 'step',
    },
  ],
  [
    'step invariant forbids waiting',
    {
      name: 'P',
      kind: 'step',
      holds: (s, { next }) => s.nodes.receivers.r !== 0 || next.nodes.receivers.r !== 0,
    },
  ],
  [
    'goal needs a message that is never sent again',
    { name: 'P', kind: 'recoverable', holds: (s) => s.inboxes.r!.length > 3 },
  ],
  [
    'goal has everyRun',
    {
      name: 'P',
      kind: 'recoverable',
      everyRun: { timers: [] },
      holds: (s) => s.nodes.receivers.r === 2,
    },
  ],
])('finds the violation if a %s', (_, property) => {
  expect(reduced({ ...modelWith({}, IGNORES), properties: [property] }).verdict).toBe('unsafe');
});

it('finds a state that needs an empty inbox', () => {
  const holds = ({ inboxes }: Model['initial']): boolean => inboxes.r!.length === 0;
  const properties = [{ name: 'P', kind: 'possibility', holds }] as const;
  expect(reduced({ ...modelWith({}), properties }).verdict).toBe('conforms');
});

it('takes no send at once on a network that consumes messages', () => {
  const receive: Group['receive'] = (_, message) =>
    message === 'z' ? { state: FAILED } : to('r', 'w');
  const run = reduced(modelWith({ receive }, {}, {})).properties[0]!.run!;
  expect(run.transitions).toHaveLength(2);
  expect(run).not.toHaveProperty('shorterMayExist');
});

it('keeps what a node sent before its crash', () => {
  const sender: Group = { steps: { beat: (life) => to('r', life) }, restart: () => 1 };
  const receive: Group['receive'] = (count, life) =>
    life === 1 - count ? { state: count === 0 ? 1 : FAILED } : [];
  expect(reduced(modelWith({ receive }, sender)).verdict).toBe('unsafe');
});

it.each(['a,b', 'b,a'])('finds a failure that needs the key order %s in a message', (order) => {
  const beat = () => [to('r', { a: 0, b: 0 }), to('r', { b: 0, a: 0 })];
  const receive: Group['receive'] = (count, message) =>
    count === 0 ? { state: Object.keys(message as object).join() === order ? FAILED : 1 } : [];
  expect(reduced(modelWith({ receive }, { steps: { beat } })).verdict).toBe('unsafe');
});

it.each(['a,b', 'b,a'])(
  'finds a failure that needs the key order %s in one of two replies',
  (order) => {
    const reply: Group['receive'] = (_, request) =>
      request === 'short'
        ? to('r', { a: 0, b: 0 })
        : { send: [{ b: 0, a: 0 }, 'z'].map((message) => to('r', message).send) };
    const receive: Group['receive'] = (count, message) => {
      if (message === 'z') return count === 1 ? { state: FAILED } : [];
      return count === 0 && Object.keys(message as object).join() === order ? { state: 1 } : [];
    };
    for (const requests of [
      ['short', 'long'],
      ['long', 'short'],
    ]) {
      const steps = { ask: () => requests.map((request) => to('s', request)) };
      const model = modelWith({ receive, steps }, { receive: reply, steps: {} });
      const result = reduced(model);
      expect(result.verdict).toBe('unsafe');
      expectRealRuns(model, result, requests.join());
    }
  },
);

it('stops replies that double in size after a few hops', () => {
  let longest = 0;
  const receive: Group['receive'] = (_, text, { from }) => {
    longest = Math.max(longest, (text as string).length);
    return longest > 1e5 ? [] : to(from, (text as string).repeat(2));
  };
  const model = modelWith(
    { receive, steps: { fail: () => ({ state: FAILED }) } },
    { receive, steps: { serve: () => to('r', 'x') } },
  );
  expect(reduced(model).verdict).toBe('unsafe');
  expect(longest).toBeLessThan(1000);
});

it.each([
  [Infinity, { verdict: 'inconclusive', limit: 'states' }],
  [280, { verdict: 'unsafe' }],
])('ends an endless chain of replies that fails at %s', { tags: 'long' }, (last, expected) => {
  const receive: Group['receive'] = (_, count, { from }) =>
    count === last ? { state: FAILED } : to(from, (count as number) + 1);
  const model = modelWith({ receive }, { receive, steps: { serve: () => to('r', 0) } });
  expect(reduced(model)).toMatchObject(expected);
});

it('reports a violation in a state whose handlers would throw', () => {
  const receive: Group['receive'] = (count) => {
    if (count === FAILED) throw new Error('broken');
    return { state: FAILED };
  };
  expect(reduced(modelWith({ receive })).verdict).toBe('unsafe');
});

it('reports the run to an exception with the send-only step that causes it', () => {
  const receive: Group['receive'] = (_, message) => {
    if (message === 'z') throw new Error('broken');
    return undefined;
  };
  const runs: (readonly number[])[] = [];
  const onFailure = (run: readonly number[]): void => void runs.push(run);
  expect(() => exploreProtocol(modelWith({ receive }), { reduce: true, onFailure })).toThrow(
    'broken',
  );
  expect(runs).toEqual([[2]]);
});

it("reports the run to a property's exception with the send-only step that it needs", () => {
  const holds = ({ nodes }: Model['initial']): boolean => {
    if (nodes.receivers.r === 1) throw new Error('broken');
    return true;
  };
  const properties = [{ name: 'P', kind: 'state', holds }] as const;
  const runs: (readonly number[])[] = [];
  const onFailure = (run: readonly number[]): void => void runs.push(run);
  expect(() =>
    exploreProtocol({ ...modelWith({}), properties }, { reduce: true, onFailure }),
  ).toThrow('broken');
  expect(runs).toEqual([[0]]);
});
