import { expect, test } from 'vitest';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import { formatNodeAction, listTimers } from '../../../report/schedule/action-text.js';
import { findActionProblem } from '../../../schedule/action-fields.js';
import type { Effects } from '../../adapter/module/node.js';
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
  ['changes its delay', { timers: [{ id: 'tick', after: 5000 }] }],
  ['sets no timer', {}],
])('ticks end with the first that %s', async (_, fourth) => {
  const cluster = await startTicking(fourth);
  await cluster.apply({ ...FIRE, ticks: 9 });
  expect([cluster.performedActions, cluster.nowMs]).toEqual([[{ ...FIRE, ticks: 4 }], 40]);
});

test('silent ticks end at their number, which a single one omits', async () => {
  const cluster = await startTicking({});
  for (const ticks of [3, 5]) await cluster.apply({ ...FIRE, ticks });
  expect(cluster.performedActions).toStrictEqual([{ ...FIRE, ticks: 3 }, FIRE]);
  expect(await cluster.apply({ ...FIRE, ticks: 2 })).toBe(false);
});

test('a node may not fire more ticks than it was asked for', () => {
  expect(() => splitTicks('n1', { id: 1, out: [], ticks: 4 }, 3)).toThrow('at most 3');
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
