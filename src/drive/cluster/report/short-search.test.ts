import { expect, test } from 'vitest';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import { reportingOnlyDecisions } from '../../../../conformance/subjects/nodes/test-cluster.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { type DriveClusterOptions, driveClusterModule } from '../drive.js';
import { numberRun } from '../simulation/run-id.js';
import { describeClusterReport } from './report-text.js';

const SHORT = { nodes: 3, runs: 10, schedules: 0, quietSteps: 0 };
const full = nodeModule('right');
const decisions = reportingOnlyDecisions(full);
const onSockets = { ...full, capabilities: { ...full.capabilities, sockets: true } };

const drive = (module: NodeModule, options: DriveClusterOptions = {}) =>
  driveClusterModule(module, 'node', { ...SHORT, ...options });

test.each([
  ['only decisions', decisions],
  ['a program on sockets', onSockets],
])('a short pass of %s says so, and gives a longer command', async (_, module) => {
  const report = await drive(module);
  expect(report).toMatchObject({ verdict: 'conforms', shortSearch: true });
  const boundArguments = ['--random-runs', '10', '--nodes', '3', '--max-seconds', '9'];
  const lines = describeClusterReport(report, {
    invocation: { boundArguments, adapterArguments: ['--', 'node'] },
  });
  expect(lines[0]).toContain('so short a search misses many bugs');
  expect(lines).toContainEqual(
    expect.stringMatching(/^Longer: .* --random-runs 600 --nodes 3 -- node$/),
  );
});

test.each<[string, NodeModule, DriveClusterOptions]>([
  ['nodes that report their votes', full, {}],
  ['300 runs', decisions, { runs: 300 }],
  ['a shard of 300 runs', decisions, { runs: 300, shard: { number: 29, shardCount: 29 } }],
  ['a single run', decisions, { run: numberRun({ kind: 'ballots' }) }],
  ['a failure', reportingOnlyDecisions(nodeModule('own-value')), { shrinkRuns: 0 }],
])('%s: the search is not called short', async (_, module, options) => {
  const report = await drive(module, options);
  expect(report.verdict).not.toBe('inconclusive');
  expect(report.shortSearch).toBeUndefined();
  expect(report.summary).not.toContain('so short');
});
