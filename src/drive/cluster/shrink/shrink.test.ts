import { expect, test } from 'vitest';
import {
  createHarnessOf,
  createThreeNodeHarness,
} from '../../../../conformance/subjects/nodes/test-cluster.js';
import { type NodeAction, countTicks } from '../../../schedule/schedule.js';
import type { NodeModule } from '../../adapter/module/node.js';
import type { ClusterOptions } from '../options/options.js';
import { targetFor } from '../triage/failures.js';
import { AdaptedRun } from './adapted-run.js';
import { UserShrinkBudget } from './budget.js';
import { shrinkSchedule } from './shrink.js';
import type { Step } from './step.js';

test('idle firings are removed although each timer has a new id', async () => {
  // At each tick, a node decides its latest request by itself.
  const harness = await createThreeNodeHarness({
    disks: 'names',
    createNode: () => {
      let [ticks, value]: [number, unknown] = [0, undefined];
      const nextTick = () => ({ timers: [{ id: `tick-${ticks++}` }] });
      return {
        start: nextTick,
        deliver: () => undefined,
        propose: (request) => void (value = request),
        fire: () => ({
          ...nextTick(),
          events: value === undefined ? [] : [{ kind: 'decided', value }],
        }),
      };
    },
  });
  const decideLate = (node: string): NodeAction[] => {
    const fire = (tick: number): NodeAction => ({ do: 'fire', node, timer: `tick-${tick}` });
    return [
      ...Array.from({ length: 30 }, (_, tick) => fire(tick)),
      { do: 'propose', node, value: node },
      fire(30),
    ];
  };
  const run = await harness.run(['n1', 'n2'].flatMap(decideLate), 'consensus');
  const target = targetFor({ failureKind: 'consensus', run });
  const shrunk = await shrinkSchedule(
    harness,
    run,
    target,
    new UserShrinkBudget(harness.options, () => {}),
  );
  expect(shrunk.run.actions.map((action) => action.do)).toEqual([
    'propose',
    'fire',
    'propose',
    'fire',
  ]);
});

test('a lost call times out for each peer in turn, and the back-off fires as planned', async () => {
  const harness = await createThreeNodeHarness({
    disks: 'names',
    createNode: () => {
      const peers = ['n2', 'n3'];
      const callNext = () => {
        const to = peers.shift();
        return to === undefined
          ? { timers: [{ id: 'sleep-3' }, { id: 'sleep-4' }] }
          : { out: [{ to, message: 'call' }], timers: [{ id: to }] };
      };
      return { deliver: () => undefined, propose: callNext, fire: callNext };
    },
  });
  const action: NodeAction = { do: 'propose', node: 'n1', value: 'x' };
  const backOff: Step = { id: 1, action: { do: 'fire', node: 'n1', timer: 'sleep-1' } };
  const adapted = new AdaptedRun([{ id: 0, action, timesOut: true }, backOff], 'substitute');
  const { actions } = await harness.run((cluster) => adapted.actionsFor(cluster), 'consensus');
  expect(actions).toMatchObject([action, { timer: 'n2' }, { timer: 'n3' }, { timer: 'sleep-3' }]);
});

const TICKS_PER_ROUND = 20;

/** After each round of ticks, a node sends its request to the others, which decide it. */
const announcers: NodeModule = {
  disks: 'names',
  createNode: ({ node, nodes }) => {
    let [ticks, message]: [number, unknown] = [0, null];
    const timers = [{ id: 'tick' }];
    const peers = nodes.filter((peer) => peer !== node);
    return {
      start: () => ({ timers }),
      propose: (value) => void (message = value),
      fire: () => ({
        timers,
        out: ++ticks % TICKS_PER_ROUND === 0 ? peers.map((to) => ({ to, message })) : [],
      }),
      deliver: (value) => ({ events: value === null ? [] : [{ kind: 'decided', value }] }),
    };
  },
};

/** Four of five nodes take part in the disagreement, so none of them can simply be left out. */
async function shrinkAnnouncements(options: Partial<ClusterOptions>) {
  const harness = await createHarnessOf(5, announcers, options);
  const announce = (node: string, to: string): NodeAction[] => [
    { do: 'propose', node, value: node },
    ...Array<NodeAction>(3 * TICKS_PER_ROUND).fill({ do: 'fire', node, timer: 'tick' }),
    { do: 'deliver', from: node, to, message: node },
  ];
  const actions = [...announce('n5', 'n2'), ...announce('n4', 'n3')];
  const run = await harness.run(actions, 'consensus', false, { nodes: 5 });
  const target = targetFor({ failureKind: 'consensus', run });
  const budget = new UserShrinkBudget(harness.options, () => {});
  const shrunk = await shrinkSchedule(harness, run, target, budget);
  const nodeCount = shrunk.run.cluster.nodes.length;
  const replayed = await harness.run(shrunk.run.actions, 'consensus', false, { nodes: nodeCount });
  expect(target.hasSameFailure(replayed)).toBe(true);
  return shrunk;
}

test.each([3, 5])(
  'a failure of five nodes is reported with the %i that were asked for',
  { tags: 'long' },
  async (nodes) => {
    const { run } = await shrinkAnnouncements({ nodes });
    expect(run.cluster.nodes).toHaveLength(nodes);
    // Each value needs its request, a round of ticks and a delivery.
    expect(countTicks(run.actions)).toBe(2 * (TICKS_PER_ROUND + 2));
  },
);

test('the ticks of a timeout do not each cost a trial', { tags: 'long' }, async () => {
  const { run, runCount } = await shrinkAnnouncements({ nodes: 5 });
  expect(runCount).toBeLessThan(countTicks(run.actions));
});

test('a crash becomes a plain one if the failure needs no unsynced write', async () => {
  // A node decides the first request after each start.
  const harness = await createThreeNodeHarness({
    capabilities: { crash: true, unsynced: true },
    disks: 'names',
    createNode: () => {
      let first: unknown;
      return {
        propose: (value) => ({ events: [{ kind: 'decided', value: (first ??= value) }] }),
        deliver: () => undefined,
        keepWrites: () => undefined,
      };
    },
  });
  const run = await harness.run(
    [
      { do: 'propose', node: 'n1', value: 'x' },
      { do: 'crash', node: 'n1', keeps: 'writes' },
      { do: 'restart', node: 'n1' },
      { do: 'propose', node: 'n1', value: 'y' },
    ],
    'consensus',
  );
  const target = targetFor({ failureKind: 'consensus', run });
  const budget = new UserShrinkBudget(harness.options, () => {});
  const shrunk = await shrinkSchedule(harness, run, target, budget);
  expect(shrunk.run.actions).toContainEqual({ do: 'crash', node: 'n1' });
});

test('the steps of a chain of messages do not each cost a trial', async () => {
  // A request passes 20 times between n1 and n2, and is then decided.
  const harness = await createThreeNodeHarness({
    disks: 'names',
    createNode: () => ({
      propose: (value) => ({ out: [{ to: 'n2', message: { kind: 'first', value, hops: 1 } }] }),
      deliver: (message, from) => {
        const { value, hops } = message as { value: string; hops: number };
        return hops === 20
          ? { events: [{ kind: 'decided', value }] }
          : { out: [{ to: from, message: { kind: `after ${hops}`, value, hops: hops + 1 } }] };
      },
    }),
  });
  const run = await harness.run(function* (cluster): Generator<NodeAction> {
    for (const value of ['x', 'y']) {
      yield { do: 'propose', node: 'n1', value };
      while (cluster.inFlightMessages.length > 0) {
        const { from, to, message } = cluster.inFlightMessages[0]!;
        yield { do: 'deliver', from, to, message };
      }
    }
  }, 'consensus');
  const target = targetFor({ failureKind: 'consensus', run });
  const budget = new UserShrinkBudget(harness.options, () => {});
  const shrunk = await shrinkSchedule(harness, run, target, budget);
  expect(shrunk.run.actions).toHaveLength(42);
  expect(shrunk.runCount).toBeLessThan(10);
});

test('the messages of a link go together, if the failure needs all or none', async () => {
  // n2 decides its request and sends six messages. n1 decides its own at the sixth tick, unless it
  // has received only some of them.
  const messages = ['a', 'b', 'c', 'd', 'e', 'f'].map((kind) => ({ kind }));
  const harness = await createThreeNodeHarness({
    disks: 'names',
    createNode: ({ node }) => {
      let [ticks, received, value]: [number, number, unknown] = [0, 0, undefined];
      const timers = [{ id: 'tick' }];
      return {
        propose(request) {
          value = request;
          const out = messages.map((message) => ({ to: 'n1', message }));
          return node === 'n1' ? { timers } : { out, events: [{ kind: 'decided', value }] };
        },
        deliver: () => {
          received++;
        },
        fire: () =>
          ++ticks === 6 && received % 6 === 0
            ? { events: [{ kind: 'decided', value }] }
            : { timers },
      };
    },
  });
  const tick: NodeAction = { do: 'fire', node: 'n1', timer: 'tick' };
  const run = await harness.run(
    [
      { do: 'propose', node: 'n1', value: 'x' },
      { do: 'propose', node: 'n2', value: 'y' },
      ...messages.flatMap((message): NodeAction[] => [
        { do: 'deliver', from: 'n2', to: 'n1', message },
        tick,
      ]),
    ],
    'consensus',
  );
  const target = targetFor({ failureKind: 'consensus', run });
  const budget = new UserShrinkBudget({ ...harness.options, shrinkRuns: 8 }, () => {});
  const shrunk = await shrinkSchedule(harness, run, target, budget);
  expect(shrunk.run.actions.slice(2)).toEqual(Array(6).fill(tick));
});

test('a history ends with its failure, wherever shrinking stops', async () => {
  // A node answers from its own copy, which a write reaches later. No write returns before x, so
  // only the delivery of x can go. The first read is then stale too.
  const harness = await createThreeNodeHarness({
    profiles: ['register'],
    complete: ['returned'],
    disks: 'names',
    createNode: () => {
      let copy: unknown = null;
      let hasWrittenX = false;
      return {
        deliver: (value) => void (copy = value),
        propose(value, operation) {
          const { does, op } = operation!;
          if (does === 'read') return { events: [{ kind: 'returned', op, value: copy }] };
          hasWrittenX ||= value === 'x';
          if (!hasWrittenX) return undefined;
          return { out: [{ to: 'n2', message: value }], events: [{ kind: 'returned', op }] };
        },
      };
    },
  });
  const read: NodeAction = { do: 'propose', node: 'n2', value: null, does: 'read' };
  const run = await harness.run(
    [
      { do: 'propose', node: 'n1', value: 'x', does: 'write' },
      { do: 'deliver', from: 'n1', to: 'n2', message: 'x' },
      read,
      { do: 'propose', node: 'n1', value: 'y', does: 'write' },
      read,
    ],
    'consensus',
  );
  const target = targetFor({ failureKind: 'consensus', run });
  for (let shrinkRuns = 1; shrinkRuns <= 10; shrinkRuns++) {
    const budget = new UserShrinkBudget({ ...harness.options, shrinkRuns }, () => {});
    const { run: shrunk } = await shrinkSchedule(harness, run, target, budget);
    const failingStep = shrunk.cluster.recorder.stepOf(target.findingOf(shrunk)!);
    expect(failingStep).toBe(shrunk.actions.length - 1);
  }
});
