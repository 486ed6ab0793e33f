import { describe, expect, test } from 'vitest';
import { logModule } from '../../../../conformance/subjects/log-node.js';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import { raftModule } from '../../../../conformance/subjects/nodes/raft.js';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import {
  TIMER_HABITS,
  combined,
  housekeeping,
  oneTick,
} from '../../../../conformance/subjects/nodes/timer-habits.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { learnTraits } from '../probes/probes.js';
import { createPlainNetwork } from '../scripts/plain-network.js';
import { splitClusterRuns } from '../scripts/split-cluster.js';
import { DelayBoundedSearch } from '../search/systematic.js';
import type { TimeFaults } from './node-time.js';
import { ALL_WAVES, Waves } from './policies/waves.js';
import { numberRun } from './run-id.js';
import { simulateRun } from './simulator.js';

async function start(module: NodeModule, faults?: TimeFaults) {
  const harness = await createThreeNodeHarness(module, { quietSteps: 0 });
  harness.traits = await learnTraits(harness);
  const cluster = await harness.createCluster();
  const network = createPlainNetwork(harness, cluster, faults);
  const countEvents = (wanted: string) =>
    cluster.recorder.events.filter(({ kind }) => kind === wanted).length;
  const listFired = () =>
    cluster.performedActions.flatMap((action) => (action.do === 'fire' ? action.timer : []));
  return { harness, cluster, network, waves: new Waves(network), countEvents, listFired };
}

const REQUEST = { do: 'propose', node: 'n1', value: 'x' } as const;
const BOUNDS = { runs: 1, sizes: [3] };

test.each(Object.entries(TIMER_HABITS))(
  'with %s, a node campaigns once, and four waves decide',
  { tags: 'long' },
  async (_, habit) => {
    const { cluster, network, waves, countEvents } = await start(habit(logModule()));
    expect(await network.waitFor('campaign', 'n2')).toBe(false);
    await network.perform(REQUEST);
    waves.holdAll();
    expect(await network.waitFor('campaign', 'n1')).toBe(true);
    await waves.spread(cluster.nodes, 4);
    expect([countEvents('prepare'), countEvents('decided')]).toEqual([2, 1]);
  },
);

test(
  "hundreds of ticks take few steps, and the tick's other messages do not end the wait",
  { tags: 'long' },
  async () => {
    const habit = combined(housekeeping({ id: 'ping', after: 40 }, true), oneTick(1));
    const { network, countEvents, listFired } = await start(
      habit(raftModule('right', { profile: 'whole-log' })),
    );
    await network.waitFor('campaign', 'n1');
    expect(countEvents('promise')).toBe(1);
    expect(listFired().length).toBeGreaterThanOrEqual(150);
    expect(network.stepCount).toBeLessThanOrEqual(30);
  },
);

test("a leader's heartbeat is not its shortest timer", async () => {
  const { cluster, network, waves, listFired } = await start(
    TIMER_HABITS['frequent housekeeping'](raftModule('right')),
  );
  await network.waitFor('campaign', 'n1');
  await waves.spread(cluster.nodes, ALL_WAVES);
  await network.waitFor('heartbeat', 'n1');
  expect(listFired()).toEqual(['election', 'heartbeat']);
});

test('housekeeping can fire before a campaign', async () => {
  const faults: TimeFaults = { holdsWork: () => false, pickAside: (timers) => timers[0] };
  const { network, listFired } = await start(
    TIMER_HABITS['housekeeping that sends'](raftModule('right')),
    faults,
  );
  await network.waitFor('campaign', 'n1');
  expect(listFired()).toEqual(['metrics', 'election']);
});

test('held work stays pending until the waves need it', async () => {
  const { cluster, network, waves, countEvents } = await start(
    TIMER_HABITS['group commit'](logModule()),
    { holdsWork: () => true },
  );
  await network.perform(REQUEST);
  expect(countEvents('prepare')).toBe(0);
  await waves.spread(cluster.nodes, 4, () => true);
  expect(countEvents('prepare')).toBe(0);
  await waves.spread(cluster.nodes, 4);
  expect(countEvents('decided')).toBe(1);
});

test('further inputs join the held work', async () => {
  let draws = 0;
  const { network, listFired } = await start(TIMER_HABITS['group commit'](logModule()), {
    holdsWork: () => draws++ === 0,
  });
  await network.perform(REQUEST);
  await network.perform(REQUEST);
  expect(listFired()).toEqual([]);
});

test('the work of a timeout is never held', { tags: 'long' }, async () => {
  const { network, listFired } = await start(TIMER_HABITS['an outbox'](raftModule('right')), {
    holdsWork: () => true,
  });
  await network.waitFor('campaign', 'n1');
  expect(listFired()).toEqual(['election', 'flush']);
});

test('a node with nothing to campaign for runs its housekeeping once', async () => {
  const { network, listFired } = await start(TIMER_HABITS['silent housekeeping'](logModule()));
  await network.waitFor('campaign', 'n1');
  expect(listFired()).toEqual(['metrics']);
});

test.each([
  [false, 4],
  [true, 2],
])(
  'a silent node is polled no longer than it was seen to need (only requests: %s)',
  async (onlyRequests, polls) => {
    const idle = { propose: () => undefined, deliver: () => undefined };
    const habit = housekeeping({ id: 'poll', after: 5 }, false);
    const harness = await createThreeNodeHarness(
      habit({
        createNode: () => ({ ...idle, start: () => ({ out: [{ to: 'n1', message: 1 }] }) }),
      }),
    );
    const kind = {
      name: 'poll',
      minMs: 5,
      maxMs: 5,
      maxSilentSteps: 1,
      polls: { withinMs: 10, onlyRequests },
    };
    harness.traits = { ...harness.traits, timers: { ...harness.traits.timers, kinds: [kind] } };
    const network = createPlainNetwork(harness, await harness.createCluster());
    await network.perform(REQUEST);
    await network.deliverOldest(1);
    expect(network.cluster.performedActions.filter((action) => action.do === 'fire')).toHaveLength(
      polls,
    );
  },
);

test('frequent housekeeping leaves a timed run its steps', async () => {
  const { harness } = await start(
    housekeeping({ id: 'poll', after: 1 }, false)(raftModule('right')),
  );
  const { actions } = await simulateRun(harness, BOUNDS, numberRun({ kind: 'timed' }));
  const polls = actions.filter((action) => action.do === 'fire' && action.timer === 'poll');
  expect(polls.length).toBeGreaterThan(0);
  expect(polls.length).toBeLessThan(actions.length / 2);
});

describe('behind an outbox', () => {
  const outbox = TIMER_HABITS['an outbox'];

  test('the first systematic schedule decides', async () => {
    const { harness } = await start(outbox(nodeModule('right')));
    await new DelayBoundedSearch(harness).runs(() => undefined).next();
    expect(harness.reached).toMatchObject({ runs: 1, decisions: 1 });
  });

  test('the larger part of a split cluster decides', async () => {
    const { harness } = await start(outbox(nodeModule('right')));
    await splitClusterRuns(harness).next();
    expect(harness.reached).toMatchObject({ runs: 1, decisions: 1 });
  });

  test('a simulated run depends on the probe', { tags: 'long' }, async () => {
    const { harness } = await start(outbox(logModule()));
    const unprobed = await createThreeNodeHarness(outbox(logModule()), { quietSteps: 0 });
    const run = numberRun({ kind: 'leaderships' });
    const { actions } = await simulateRun(unprobed, BOUNDS, run);
    expect((await simulateRun(harness, BOUNDS, run)).actions).not.toEqual(actions);
  });
});

test('systematic schedules elect a node that counts ticks', async () => {
  const { harness } = await start(oneTick(20)(raftModule('right')));
  const runs = new DelayBoundedSearch(harness).runs(() => undefined);
  for (let count = 0; count < 20; count++) await runs.next();
  expect(harness.reached.decisions).toBeGreaterThan(0);
});
