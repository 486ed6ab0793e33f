import { expect, test } from 'vitest';
import { scouts } from '../../../../conformance/subjects/designs/scouts.js';
import { resumingModule } from '../../../../conformance/subjects/nodes/resuming.js';
import {
  createThreeNodeHarness,
  withoutSearchForHarm,
} from '../../../../conformance/subjects/nodes/test-cluster.js';
import { driveCluster } from '../../../library/drive.js';
import type { NodeAction } from '../../../schedule/schedule.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { simulationBoundsFor } from '../options/options.js';
import type { DrivenCluster } from '../run/cluster.js';
import { Leads } from './leads.js';

/** n1 gets "x" chosen if `isElected`, restarts, and prepares its ballot again. */
async function follow(module: NodeModule, isElected: boolean) {
  const harness = await createThreeNodeHarness(module);
  function* actions(cluster: DrivenCluster): Generator<NodeAction> {
    yield { do: 'propose', node: 'n1', value: 'x' };
    while (isElected && cluster.inFlightCount > 0) {
      const { from, to, message } = cluster.inFlightMessages[0]!;
      yield { do: 'deliver', from, to, message };
    }
    yield { do: 'crash', node: 'n1' };
    yield { do: 'restart', node: 'n1' };
    yield { do: 'propose', node: 'n1', value: 'y' };
  }
  const run = await harness.run(actions, 'rule');
  expect(run.cluster.recorder.firstViolation).toBeUndefined();
  const leads = new Leads(harness, simulationBoundsFor({}), () => undefined);
  const continuation = await leads.follow(run);
  return {
    rule: continuation?.cluster.recorder.firstViolation?.rule,
    runs: harness.statistics.runCount - 1,
  };
}

test(
  'a resumed ballot is simplified until a forgotten proposal shows [ballot-owned]',
  { tags: 'long' },
  async () =>
    expect(await follow(resumingModule('forgets-proposal'), true)).toMatchObject({
      rule: 'ballot-owned',
    }),
);

test(
  'a leader that remembers its proposal passes every continuation',
  { tags: 'long' },
  async () => {
    const { rule, runs } = await follow(resumingModule('right'), true);
    expect(rule).toBeUndefined();
    expect(runs).toBeGreaterThan(20);
  },
);

test('a repeated prepare is no lead if the leader had nothing to forget', async () =>
  expect(await follow(resumingModule('forgets-proposal'), false)).toEqual({
    rule: undefined,
    runs: 0,
  }));

test('a pass names the exception', async () => {
  const actions: NodeAction[] = [
    { do: 'propose', node: 'n1', value: 'x' },
    { do: 'crash', node: 'n1' },
    { do: 'restart', node: 'n1' },
    { do: 'quiet', node: 'n1', steps: 100 },
  ];
  const report = await driveCluster(resumingModule('right'), {
    replay: { format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions },
  });
  expect(report.verdict).toBe('conforms');
  expect(report.assumptions).toContainEqual(expect.stringContaining('exception repeated-prepare'));
});

test('a search follows a lead, and its run number finds it again', { tags: 'long' }, async () => {
  const drive = (options: object) =>
    driveCluster(scouts({ bug: 'ballot-reused' }), {
      seed: 2,
      shrinkRuns: 0,
      ...withoutSearchForHarm(),
      ...options,
    });
  const [found] = (await drive({ runs: 10, schedules: 0 })).findings;
  expect(found).toMatchObject({ rule: 'ballot-owned', verdict: 'unsafe' });
  const [repeated] = (await drive({ run: found!.simulatedRun })).findings;
  expect(repeated!.actions).toEqual(found!.actions);
});
