import { expect, test } from 'vitest';
import { raftModule } from '../../../../conformance/subjects/nodes/raft.js';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import { oneTick } from '../../../../conformance/subjects/nodes/timer-habits.js';
import { formatNodeAction, listTimers } from '../../../report/schedule/action-text.js';
import { findActionProblem } from '../../../schedule/action-fields.js';
import { readSchedule, serializeSchedule } from '../../../schedule/schedule-file.js';
import { countTicks, setupOf, ticksOf } from '../../../schedule/schedule.js';
import type { Effects, NodeModule } from '../../adapter/module/node.js';
import { runLivenessPhase } from '../liveness/phase.js';
import { learnTraits } from '../probes/probes.js';
import { createPlainNetwork } from '../scripts/plain-network.js';
import { numberRun } from '../simulation/run-id.js';
import { simulateRun } from '../simulation/simulator.js';
import { scheduleOfRun } from './steps.js';
import { splitTicks } from './ticks.js';

const TICK = { id: 'tick', after: 10 };
const FIRE = { do: 'fire', node: 'n1', timer: 'tick' } as const;

/** Each node's fourth tick has the given effects. */
async function startTicking(fourth: Effects) {
  const harness = await createThreeNodeHarness({
    createNode() {
      let count = 0;
      return {
        start: () => ({ timers: [TICK] }),
        propose: () => undefined,
        deliver: () => undefined,
        fire: () => (++count === 4 ? fourth : { timers: [TICK] }),
      };
    },
  });
  return harness.createCluster();
}

test.each<[string, Effects]>([
  ['sends', { timers: [TICK], out: [{ to: 'n2', message: 'beat' }] }],
  ['reports', { timers: [TICK], events: [{ kind: 'prepare', ballot: 1 }] }],
  ['sets another timer too', { timers: [TICK, { id: 'retry', after: 10 }] }],
  ['sets another timer instead', { timers: [{ id: 'retry', after: 10 }] }],
  ['lengthens its delay', { timers: [{ id: 'tick', after: 5000 }] }],
  ['sets no timer', {}],
])('ticks end with the first that %s', async (_, fourth) => {
  const cluster = await startTicking(fourth);
  await cluster.apply({ ...FIRE, ticks: 9 });
  expect([cluster.performedActions, cluster.nowMs]).toEqual([[{ ...FIRE, ticks: 4 }], 40]);
});

test('a shorter delay, such as the rest of one, does not end the ticks', async () => {
  const cluster = await startTicking({ timers: [{ id: 'tick', after: 1 }] });
  await cluster.apply({ ...FIRE, ticks: 6 });
  expect([cluster.performedActions, cluster.nowMs]).toEqual([[{ ...FIRE, ticks: 6 }], 51]);
});

test('silent ticks end at their number, which a single one omits', async () => {
  const cluster = await startTicking({});
  for (const ticks of [3, 5]) await cluster.apply({ ...FIRE, ticks });
  expect(cluster.performedActions).toStrictEqual([{ ...FIRE, ticks: 3 }, FIRE]);
  expect(await cluster.apply({ ...FIRE, ticks: 2 })).toBe(false);
});

test('a node may fire no more and no longer ticks than it was asked for', () => {
  for (const delays of [[10, 10, 10], [11]])
    expect(() => splitTicks({ node: 'n1', afterMs: 10 }, { id: 1, out: [], delays }, 3)).toThrow(
      'at most 3 ticks of 10 ms',
    );
});

test.each([0, 1.5, '2', 1_000_001])('a schedule may not have %j ticks', (ticks) => {
  expect(findActionProblem({ ...FIRE, ticks }, ['n1'])).toContain('"ticks" must be a number');
});

test('a report counts the firings', () => {
  const action = { ...FIRE, ticks: 7 };
  expect(findActionProblem(action, ['n1'])).toBeNull();
  expect(formatNodeAction(action)).toBe('fire timer "tick" of n1 (7 times)');
  expect(listTimers([action, FIRE])).toBe('"tick" of n1 (8 times)');
});

/** Its election timeout takes 150 to 300 ms, in ticks of 2 ms. A module answers each tick alone. */
async function learnTickingRaft(ticks: boolean) {
  const module = oneTick(2)(raftModule('right', { profile: 'whole-log' }));
  const capabilities = { ...module.capabilities, ticks };
  const harness = await createThreeNodeHarness({ ...module, capabilities });
  harness.traits = await learnTraits(harness);
  return harness;
}

test('a wait takes the same ticks and steps in few actions, each shorter than a timeout', async () => {
  const waits = [];
  for (const ticks of [false, true]) {
    const harness = await learnTickingRaft(ticks);
    const cluster = await harness.createCluster();
    const network = createPlainNetwork(harness, cluster);
    expect(await network.waitFor('campaign', 'n1')).toBe(true);
    const actions = cluster.performedActions;
    waits.push({ actions, counts: [countTicks(actions), network.stepCount] });
  }
  const { actions, counts } = waits[1]!;
  expect(counts).toEqual(waits[0]!.counts);
  expect(actions.length).toBeLessThanOrEqual(5);
  expect(2 * Math.max(...actions.map(ticksOf))).toBeLessThan(150);
});

test('a simulated run saves how far its ticks run ahead, and replays', async () => {
  const harness = await learnTickingRaft(true);
  const { cluster } = await simulateRun(
    harness,
    { runs: 1, sizes: [3] },
    numberRun({ kind: 'rolling' }),
  );
  const schedule = readSchedule(serializeSchedule(scheduleOfRun(cluster)));
  if (typeof schedule === 'string') throw new Error(schedule);
  expect(schedule.runAheadMs).toBeGreaterThanOrEqual(150 / 6);
  expect(schedule.runAheadMs).toBeLessThanOrEqual(300 / 6);
  const replayed = await harness.run(schedule.actions, 'rule', false, setupOf(schedule));
  expect(replayed.cluster.recorder.events).toEqual(cluster.recorder.events);
});

/** Its nodes only tick, and count that. */
const idleModule = (counts: Record<string, number>): NodeModule => ({
  profiles: ['multi'],
  createNode: ({ node }) => ({
    start: () => ({ timers: [TICK] }),
    propose: () => undefined,
    deliver: () => undefined,
    fire() {
      counts[node] = (counts[node] ?? 0) + 1;
      return { timers: [TICK] };
    },
  }),
});

test.each([
  ['until its end', 230, 3 * 23],
  ['until they have used up its 3,000 steps', 1e6, 3000],
])('a calm start has the same ticks if they run ahead, %s', async (_, calmMs, total) => {
  const counts = {};
  const harness = await createThreeNodeHarness(idleModule(counts));
  await harness.createCluster({ calmMs, runAheadMs: 100 });
  expect(counts).toEqual({ n1: total / 3, n2: total / 3, n3: total / 3 });
});

test.each([
  [{}, 1],
  [{ runAheadMs: 100 }, 10],
])(
  'with %j, a liveness check fires %i ticks at once, but one after its usual steps',
  async (setup, ticks) => {
    const harness = await createThreeNodeHarness(idleModule({}), { quietSteps: 20 });
    const cluster = await harness.createCluster(setup);
    const result = await runLivenessPhase(cluster, harness.livenessPhaseAt('n1', cluster));
    const counts = cluster.performedActions.map(ticksOf);
    expect([result.kind, Math.max(...counts), Math.max(...counts.slice(20))]).toEqual([
      'stuck',
      ticks,
      1,
    ]);
  },
);
