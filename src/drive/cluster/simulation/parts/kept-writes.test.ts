import { expect, test } from 'vitest';
import { logModule } from '../../../../../conformance/subjects/log-node.js';
import { nodeModule } from '../../../../../conformance/subjects/node.js';
import { withBufferedDisk } from '../../../../../conformance/subjects/nodes/buffered-disk.js';
import { raftModule } from '../../../../../conformance/subjects/nodes/raft.js';
import {
  createHarnessOf,
  withoutSearchForHarm,
} from '../../../../../conformance/subjects/nodes/test-cluster.js';
import { registerModule } from '../../../../../conformance/subjects/registers/node.js';
import { readRecordedSchedule, serializeSchedule } from '../../../../schedule/schedule-file.js';
import { type Schedule, keepsWrites } from '../../../../schedule/schedule.js';
import { sampleSize } from '../../../../testing/sample.js';
import type { StateStore } from '../../../adapter/module/model-acceptor.js';
import type { NodeModule } from '../../../adapter/module/node.js';
import { driveClusterModule } from '../../drive.js';
import { recordedScheduleOf } from '../../report/recorded-schedule.js';
import { describeClusterReport } from '../../report/report-text.js';
import { numberRun } from '../run-id.js';
import { simulateRun } from '../simulator.js';

const singleDecree = (store: StateStore) => nodeModule('right', store);
const raft = (store: StateStore) => raftModule('right', { profile: 'whole-log' }, store);

const drive = (module: NodeModule, options = {}) =>
  driveClusterModule(module, 'nodes', { runs: 60, schedules: 1, nodes: 3, threads: 1, ...options });

test.each([
  ['runs with crashes do', false, true],
  ['runs without crashes do not', true, false],
])('%s keep unsynced writes', { tags: 'long' }, async (_, isCrashFree, expected) => {
  const harness = await createHarnessOf(3, withBufferedDisk(singleDecree), { quietSteps: 0 });
  for (let index = 0; index < 10; index++)
    harness.count(
      await simulateRun(
        harness,
        { runs: 10, sizes: [3], actions: 50 },
        numberRun({ index, isCrashFree }),
      ),
    );
  expect('crashesKeepingWrites' in harness.reached.faults).toBe(expected);
});

test('a Raft node may restart with entries that it never reported', async () => {
  const harness = await createHarnessOf(1, withBufferedDisk(raft), { nodes: 1 });
  const { cluster } = await harness.run(
    [
      { do: 'fire', node: 'n1', timer: 'election' },
      { do: 'crash', node: 'n1', keeps: 'writes' },
      { do: 'restart', node: 'n1' },
      { do: 'fire', node: 'n1', timer: 'election' },
      { do: 'fire', node: 'n1', timer: 'sync' },
    ],
    'rule',
  );
  expect(cluster.recorder.events).toContainEqual(expect.objectContaining({ last: [1, 1] }));
  expect(cluster.recorder.hasOwnGap).toBe(true);
  expect(cluster.recorder.firstViolation).toBeUndefined();
});

test.each([
  ['writes', undefined],
  ['syncs', 'restart-remembers'],
] as const)('only kept writes may hide a trim (a crash keeps %s)', async (keeps, rule) => {
  const vote = { kind: 'accepted', slot: 1, ballot: 1, value: 'x' };
  const harness = await createHarnessOf(
    1,
    {
      profiles: ['multi'],
      capabilities: { crash: true, unsynced: true },
      disks: 'names',
      createNode: () => ({
        start: () => ({ events: [{ kind: 'restart', votes: [] }] }),
        propose: () => ({ events: [vote], unsynced: true }),
        deliver: () => undefined,
        keepWrites: () => undefined,
      }),
    },
    { nodes: 1 },
  );
  const { cluster } = await harness.run(
    [
      { do: 'propose', node: 'n1', value: 'x' },
      { do: 'crash', node: 'n1', keeps },
      { do: 'restart', node: 'n1' },
    ],
    'rule',
  );
  expect(cluster.recorder.firstViolation?.rule).toBe(rule);
});

test.each([
  ['single-decree Paxos', singleDecree],
  ['Multi-Paxos', (store: StateStore) => logModule({ trimsOwnDecisions: true }, null, store)],
  ['a register', (store: StateStore) => registerModule('right', store)],
  ['Raft', raft],
])('group commit conforms in %s', { tags: 'long' }, async (_, subject) => {
  const runs = sampleSize(40, 600);
  const report = await drive(withBufferedDisk(subject), { runs, shrinkRuns: 0 });
  expect(report.verdict, describeClusterReport(report).join('\n')).toBe('conforms');
  expect(report.reached.faults.crashesKeepingWrites).toBeGreaterThan(0);
});

test(
  'a harmful unsynced write is found, shrunk, shown and replayed',
  { tags: 'long' },
  async () => {
    const clearsFirst = () => withBufferedDisk(singleDecree, () => ({}));
    const report = await drive(clearsFirst(), { runs: 200, ...withoutSearchForHarm() });
    const finding = report.findings[0]!;
    expect(report.verdict).toBe('unsafe');
    expect(finding.actions.filter(keepsWrites)).toHaveLength(1);
    expect(describeClusterReport(report).join('\n')).toContain('keeping its unsynced writes');

    const replay = readRecordedSchedule(
      serializeSchedule(recordedScheduleOf(finding, report)),
    ) as Schedule;
    expect((await drive(clearsFirst(), { replay })).verdict).toBe('unsafe');
    const refused = await drive(nodeModule('right'), { replay });
    expect(refused.verdict).toBe('inconclusive');
    expect(describeClusterReport(refused).join(' ')).toContain('the capability "unsynced"');
  },
);
