import { afterEach, expect, test, vi } from 'vitest';
import { instances } from '../../../../conformance/subjects/designs/instances.js';
import { logModule } from '../../../../conformance/subjects/log-node.js';
import { raftModule } from '../../../../conformance/subjects/nodes/raft.js';
import { createHarnessOf } from '../../../../conformance/subjects/nodes/test-cluster.js';
import { registerModule } from '../../../../conformance/subjects/registers/node.js';
import { Precheck } from '../../../check/precheck/precheck.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { simulationBoundsFor } from '../options/options.js';
import { classifyFailure } from '../triage/failures.js';
import { numberRun } from './run-id.js';
import { simulateRun } from './simulator.js';

const RUNS = 6;

/** The first timed run that shows the bug `first-vote`. */
const FIRST_FAILING_INDEX = 7;

afterEach(() => vi.restoreAllMocks());

async function ruleCountsOf(module: NodeModule, usesPrecheck: boolean) {
  const harness = await createHarnessOf(3, module, {}, { usesPrecheck });
  const bounds = simulationBoundsFor({ actions: 400 }, [3]);
  for (let index = 0; index < RUNS; index++) {
    const { cluster } = await simulateRun(harness, bounds, numberRun({ index }));
    expect(cluster.recorder.refusedLine).toBeUndefined();
  }
  return harness.statistics.exercisedCounts;
}

test.each([
  ['Multi-Paxos', () => logModule()],
  ['per-slot', () => instances()],
  ['Raft', () => raftModule('right')],
  ['register', () => registerModule()],
])('simulated %s runs have the same rule counts without the precheck', async (_, createModule) => {
  const summary = vi.spyOn(Precheck.prototype, 'summary');
  const counts = await ruleCountsOf(createModule(), true);
  // A crash within a step can give a run a second reading (cut-steps.ts).
  expect(summary.mock.calls.length).toBeGreaterThanOrEqual(RUNS);
  expect(counts.get('agreement')).toBeGreaterThan(0);
  expect(counts).toEqual(await ruleCountsOf(createModule(), false));
});

test('faulty per-slot runs have the same findings without the precheck', async () => {
  const findingsOf = async (usesPrecheck: boolean) => {
    const harness = await createHarnessOf(
      3,
      instances({ bug: 'first-vote' }),
      {},
      { usesPrecheck },
    );
    const bounds = simulationBoundsFor({ actions: 400 }, [3]);
    const findings = [];
    for (let index = FIRST_FAILING_INDEX; index < FIRST_FAILING_INDEX + RUNS; index++) {
      const { cluster } = await simulateRun(harness, bounds, numberRun({ index }));
      findings.push(cluster.recorder.summary().findings.map(({ rule, line }) => ({ rule, line })));
    }
    return findings;
  };
  const findings = await findingsOf(true);
  expect(findings.flat()).not.toEqual([]);
  expect(findings).toEqual(await findingsOf(false));
});

test('a sampled run exposes a faulty precheck, which later runs then do without', async () => {
  vi.spyOn(Precheck.prototype, 'accepts').mockReturnValue(true);
  const inventingNodes: NodeModule = {
    profiles: ['multi'],
    createNode: () => ({
      propose: () => ({ events: [{ kind: 'decided', slot: 0, value: 'never proposed' }] }),
      deliver: () => undefined,
    }),
    disks: 'names',
  };
  const harness = await createHarnessOf(3, inventingNodes, { seed: 199, quietSteps: 0 });
  const bounds = simulationBoundsFor({ actions: 20 }, [3]);
  const failures = [];
  for (const index of [0, 1, 2])
    failures.push(classifyFailure(await simulateRun(harness, bounds, numberRun({ index }))));
  expect(failures).toEqual([null, 'consensus', 'consensus']);
});
