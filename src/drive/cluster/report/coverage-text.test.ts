import { expect, test } from 'vitest';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';
import { numberRun } from '../simulation/run-id.js';
import { describeClusterReport } from './report-text.js';

const SMALL_BUDGET = { nodes: 3, schedules: 3, runs: 3, actions: 40 };

test(
  'a pass says what was reached, and what the adapter does not report',
  { tags: 'long' },
  async () => {
    const report = await driveClusterModule(nodeModule('right'), 'a node', SMALL_BUDGET);
    const text = describeClusterReport(report).join('\n');
    expect(report.verdict).toBe('conforms');
    expect(describeClusterReport(report, { verbose: true }).join('\n')).toMatch(
      /^Reached: +\d+ runs \(\d+ with 3 nodes\)/m,
    );
    expect(text).toContain('not reported by the nodes: operations completed\n');
  },
);

test('a log that decides only no-ops does not pass', async () => {
  const module: NodeModule = {
    profiles: ['multi'],
    noop: 'noop',
    complete: ['decided'],
    createNode: () => {
      let slot = 0;
      return {
        propose: () => ({ events: [{ kind: 'decided', slot: ++slot, value: 'noop' }] }),
        deliver: () => undefined,
      };
    },
  };
  expect(
    await driveClusterModule(module, 'a node', { ...SMALL_BUDGET, quietSteps: 0 }),
  ).toMatchObject({ verdict: 'inconclusive', tooLittleEvidence: true });
});

test('a report gives one total of liveness checks, and the part with nodes down', async () => {
  // A single-decree rolling run has one outage, and then a check of the whole cluster.
  const report = await driveClusterModule(nodeModule('right'), 'a node', {
    nodes: 3,
    crashes: 0,
    run: numberRun({ kind: 'rolling' }),
  });
  const text = describeClusterReport(report, { verbose: true }).join('\n');
  expect(text.match(/\d+ liveness check.*/g)).toEqual([
    '2 liveness checks, 1 of which required progress with nodes down',
  ]);
});

test('a pass leaves out only what cannot weaken it', { tags: 'long' }, async () => {
  const report = await driveClusterModule(nodeModule('right'), 'a node', {
    nodes: 3,
    schedules: 3,
    runs: 3,
  });
  const brief = describeClusterReport(report).join('\n');
  const verbose = describeClusterReport(report, { verbose: true }).join('\n');
  for (const detail of [/torn writes/, /faults: .*\d/, /virtual time/, /60 actions/]) {
    expect(brief).not.toMatch(detail);
    expect(verbose).toMatch(detail);
  }
  expect(brief).toMatch(
    /never exercised: .*one-value-per-ballot[^]*crashes within a step[^]*--verbose/,
  );
  expect(brief).not.toMatch(/slot|snapshot|applied|delay.bound|evidence/);
  expect(report.rules.map(({ id }) => id)).toContain('promise-covers-slots');

  const { withoutSlots: _, ...withSlots } = report;
  expect(describeClusterReport(withSlots).join('\n')).toMatch(/snapshots[^]*promise-covers-slots/);
  const withoutCrashes = { ...report, bounds: { ...report.bounds, crashes: 0 } };
  expect(describeClusterReport(withoutCrashes).join('\n')).toContain('0 crashes');
});
