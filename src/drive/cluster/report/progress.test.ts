// What a report says of nodes that do not get on, and of the progress that it cannot see.

import { expect, test } from 'vitest';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import type { NodeEvent } from '../../../trace/wire/wire.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';
import { describeClusterReport } from './report-text.js';

const drive = (module: NodeModule, runs = 0) =>
  driveClusterModule(module, 'nodes', { nodes: 3, schedules: 2, runs, shrinkRuns: 0 });

const reporting = (events: NodeEvent[], fields: Partial<NodeModule> = {}): NodeModule => ({
  ...fields,
  createNode: () => ({ propose: () => ({ events }), deliver: () => undefined }),
});

test('a stall is headed STUCK, and keeps its verdict', async () => {
  const report = await drive(nodeModule('never-retries'), 20);
  expect(report.verdict).toBe('deviates');
  expect(describeClusterReport(report)[0]).toMatch(/^STUCK {2}/);
  expect(describeClusterReport({ ...report, verdict: 'inconclusive' })[0]).toMatch(/^INCONC/);
});

const PROMISE = { kind: 'promise', ballot: 1, votes: [] } as const;

test.each([
  [[], [], /^Make the nodes report events/],
  [[], ['decided'], /^Make the nodes report events/],
  [[PROMISE], [], /^Also report {"kind":"decided"/],
  [[PROMISE], ['decided'], /never to get that far/],
] as const)('nodes that report %j, declare %j and never decide', async (events, kinds, advice) => {
  const { next } = await drive(reporting([...events], { complete: [...kinds] }));
  expect(next[0]).toMatch(advice);
});

test('nodes that report votes are asked only to declare them', async () => {
  const { next } = await drive({ ...nodeModule('right'), complete: ['decided'] });
  expect(next.join()).toContain('If the nodes report every promise');
});

test.each([
  ['multi', true],
  ['synod', false],
] as const)('a test of %s lists lost requests as untested: %s', async (profile, isListed) => {
  const { notChecked } = await drive(reporting([], { profiles: [profile] }));
  expect(notChecked.join().includes('lost requests')).toBe(isListed);
});
