import { expect, test } from 'vitest';
import { createHarnessOf } from '../../../../../conformance/subjects/nodes/test-cluster.js';
import { type StoreDesign, logStore } from '../../testing/log-store.js';
import { numberRun } from '../run-id.js';
import { simulateRun } from '../simulator.js';
import { canOvertakeWrite } from './overtaken-write.js';

/** A search of 200 runs has so many of this kind. */
const RUN_COUNT = 12;

/** Counts the runs with five nodes, those that violate a rule, and those with a second ballot. */
async function play(design: StoreDesign) {
  const harness = await createHarnessOf(5, logStore(design), { quietSteps: 0 });
  const counts = { runs: 0, violations: 0, contested: 0 };
  for (let index = 0; index < RUN_COUNT; index++) {
    const number = numberRun({ kind: 'overtaking', index });
    const { cluster, actions } = await simulateRun(harness, { runs: 1, sizes: [3, 5] }, number);
    if (cluster.nodes.length < 5) continue;
    counts.runs++;
    const leaders = actions.flatMap((action) =>
      action.do === 'deliver' && (action.message as { type: string }).type === 'accept'
        ? [action.from]
        : [],
    );
    if (new Set(leaders).size > 1) counts.contested++;
    const replay = await harness.run(actions, 'none', false, cluster.setup);
    if (replay.cluster.recorder.firstViolation?.rule === 'linearizable') counts.violations++;
  }
  return counts;
}

test('most runs fail a store whose vote does not raise the promise [linearizable]', async () => {
  const { runs, violations } = await play({ keepsOldPromise: true, choosesLeader: true });
  expect(violations).toBeGreaterThan(runs / 2);
});

test('the repaired store passes the same contests', async () => {
  const { runs, violations, contested } = await play({ choosesLeader: true });
  expect(contested).toBeGreaterThan(runs / 2);
  expect(violations).toBe(0);
});

test('a store that calls one by one, or has separate roles, keeps the usual script', async () => {
  const harness = await createHarnessOf(5, logStore({}));
  expect(canOvertakeWrite(harness)).toBe(true);
  harness.traits = { ...harness.traits, pace: { slowness: 1, callsOneByOne: true } };
  expect(canOvertakeWrite(harness)).toBe(false);
  const nodeRoles = { n1: ['leader', 'acceptor', 'learner'], n2: ['client'] } as const;
  expect(canOvertakeWrite(await createHarnessOf(2, { ...logStore({}), nodeRoles }))).toBe(false);
});

test('a store that encodes its values gets the script that counts rounds', async () => {
  expect((await play({ encodesValues: true })).contested).toBeGreaterThan(0);
});
