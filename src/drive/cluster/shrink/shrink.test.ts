import { expect, test } from 'vitest';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import type { NodeAction } from '../schedule.js';
import { targetFor } from '../search/failures.js';
import { UserShrinkBudget } from './budget.js';
import { shrinkSchedule } from './shrink.js';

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
