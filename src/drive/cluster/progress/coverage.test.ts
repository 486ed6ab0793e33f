import { expect, test } from 'vitest';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import type { NodeEvent } from '../../../trace/wire/wire.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { type ClusterCoverage, NO_COVERAGE, mergeCoverage, missingEvidence } from './coverage.js';

/** Sends numbered requests to n1, which reports `eventsFor` each, and injects three faults. */
async function coverageOf(
  requestCount: number,
  eventsFor: (request: number) => NodeEvent[],
  complete: string[] = [],
): Promise<ClusterCoverage> {
  const module: NodeModule = {
    profiles: ['multi'],
    noop: 'noop',
    complete,
    capabilities: { crash: true },
    disks: 'names',
    createNode: () => ({
      propose: (value) => ({
        events: typeof value === 'number' ? eventsFor(value) : [decision(1000, value)],
        out: [{ to: 'n2', message: 'hello' }],
        timers: [{ id: 'wait', after: 70 }],
      }),
      deliver: () => undefined,
      fire: () => undefined,
    }),
  };
  const harness = await createThreeNodeHarness(module);
  const cluster = await harness.createCluster();
  for (let value = 1; value <= requestCount; value++)
    await cluster.apply({ do: 'propose', node: 'n1', value });
  await cluster.apply({ do: 'fire', node: 'n1', timer: 'wait' });
  await cluster.apply({ do: 'duplicate', from: 'n1', to: 'n2', message: 'hello' });
  await cluster.apply({ do: 'drop', from: 'n1', to: 'n2', message: 'hello' });
  await cluster.apply({ do: 'crash', node: 'n3' });
  await cluster.apply({ do: 'restart', node: 'n3' });
  const { actions } = await harness.finishRun(cluster, 'n1');
  await harness.run(actions, 'none');
  return harness.reached;
}

const decision = (slot: number, value: unknown): NodeEvent => ({ kind: 'decided', slot, value });

test('counts each slot and ballot once, and neither the liveness phase nor a rerun', async () => {
  const reached = await coverageOf(
    2,
    (slot) => [{ kind: 'prepare', ballot: 1 }, decision(slot, slot), decision(slot, slot)],
    ['snapshot'],
  );
  expect(reached).toEqual({
    runs: 1,
    evidenceRuns: 1,
    simulatedRuns: 0,
    simulatedEvidenceRuns: 0,
    runsByClusterSize: { 3: 1 },
    steps: 7,
    virtualMs: 70,
    faults: { crashes: 1, drops: 1, duplicates: 1 },
    restarts: 1,
    requests: 2,
    ballots: 1,
    elections: null,
    decisions: 2,
    operations: null,
    snapshots: 0,
    livenessChecks: 1,
  });
});

test.each<[string, number, (request: number) => NodeEvent[], number]>([
  ['nothing is decided before the liveness phase', 3, () => [], 0],
  ['only no-ops are decided', 3, (slot) => [decision(slot, 'noop')], 0],
  ['one of 11 requests completes', 11, () => [decision(1, 1)], 0],
  ['one of 10 requests completes', 10, () => [decision(1, 1)], 1],
])('evidence of a run in which %s', async (_, requestCount, eventsFor, evidenceRuns) => {
  expect(await coverageOf(requestCount, eventsFor)).toMatchObject({ evidenceRuns });
});

test('merging adds the counts in either order, and keeps unreported ones unknown', () => {
  const a = { ...NO_COVERAGE, runs: 2, faults: { pauses: 1, drops: 2 }, decisions: 4 };
  const b = { ...NO_COVERAGE, runs: 3, faults: { drops: 5, crashes: 1 } };
  expect(mergeCoverage(a, b)).toMatchObject({
    runs: 5,
    faults: { crashes: 1, drops: 7, pauses: 1 },
    decisions: 4,
    ballots: null,
  });
  expect(JSON.stringify(mergeCoverage(a, b))).toBe(JSON.stringify(mergeCoverage(b, a)));
});

test.each([
  [0, 0, 0, false],
  [1, 0, 19, true],
  [500, 0, 20, false],
  [500, 9, 5000, false],
  [500, 10, 5000, true],
])(
  'evidence from %i runs, %i of %i simulated: enough is %s',
  (evidenceRuns, simulatedEvidenceRuns, simulatedRuns, isEnough) => {
    const reached = { ...NO_COVERAGE, evidenceRuns, simulatedEvidenceRuns, simulatedRuns };
    expect(missingEvidence(reached) === null).toBe(isEnough);
  },
);
