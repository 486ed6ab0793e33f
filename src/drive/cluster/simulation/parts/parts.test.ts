import { expect, test } from 'vitest';
import { batches } from '../../../../../conformance/subjects/designs/batches.js';
import { polling } from '../../../../../conformance/subjects/designs/polling.js';
import { logModule } from '../../../../../conformance/subjects/log-node.js';
import { createHarnessOf } from '../../../../../conformance/subjects/nodes/test-cluster.js';
import { sampleOf } from '../../../../testing/sample.js';
import type { NodeModule } from '../../../adapter/module/node.js';
import { ClusterHarness } from '../../harness/harness.js';
import { SYSTEMATIC_KILL_SHARE } from '../../options/options.js';
import { NO_COVERAGE } from '../../progress/coverage.js';
import { delegateTo } from '../../run/hosts.js';
import { runNumberOf } from '../mix.js';
import { POLICIES } from '../policies/policies.js';
import { type RunId, type RunKind, numberRun, parseRunNumber, streamOf } from '../run-id.js';
import { simulateRun } from '../simulator.js';
import { PARTS, listUntestedParts } from './parts.js';

test('no two parts of a run share a random stream', () => {
  const id = parseRunNumber(0);
  const names = ['time', 'tcpView', ...PARTS.map(({ name }) => name)];
  const streams = [id.stream, ...names.map((name) => streamOf(name, id))];
  expect(new Set(streams).size).toBe(streams.length);
});

test('a run counts under the script that it played', async () => {
  const harness = await createHarnessOf(3, batches({ hasLease: true }), { quietSteps: 0 });
  for (let index = 0; index < 30; index++)
    harness.count(
      await simulateRun(harness, { runs: 1, sizes: [3], actions: 1 }, numberRun({ index })),
    );
  expect(Object.keys(harness.reached.simulatedByKind!.runs)).toEqual(['leaseTakeovers', 'timed']);
});

test.each<[string, NodeModule, RegExp]>([
  ['crashesKeepingWrites', polling(), /keep unsynced writes.*declare caps.unsynced/],
  [
    'crashesKeepingWrites',
    batches({ hasGroupCommit: true }),
    /keep unsynced writes \(no step left one/,
  ],
  ['crashesWithinSteps', polling(), /within a step.*caps.syncs/],
  ['oldRetries', polling(), /retries of old requests/],
  ['releasesAfterCatchingUp', polling(), /just caught up/],
  ['promptReads', batches({ hasLease: true }), /reads just after a write/],
  ['leaseTakeovers', batches({ hasLease: true }), /takeover/],
])('%s are untested until one has occurred (%#)', async (name, module, text) => {
  const { hosts } = await createHarnessOf(3, module);
  expect(listUntestedParts(hosts, NO_COVERAGE, true).join()).toMatch(text);
  expect(
    listUntestedParts(hosts, { ...NO_COVERAGE, faults: { [name]: 1 } }, true).join(),
  ).not.toMatch(text);
});

test('a search of a log without commands says that it made no change of members', async () => {
  const { hosts } = await createHarnessOf(3, polling());
  expect(listUntestedParts(hosts, NO_COVERAGE, true).join()).toMatch(/no "commands"/);
  expect(listUntestedParts(hosts, NO_COVERAGE, false).join()).not.toMatch(/commands/);
});

/** Counts in two successive runs, because one may end before its kill. */
async function countKills({ index = 0, ...id }: Partial<RunId>, kills = 140): Promise<number> {
  const { hosts, disks, options } = await createHarnessOf(3, logModule(), { quietSteps: 0, kills });
  const harness = new ClusterHarness(
    { ...delegateTo(hosts), caps: { restart: true } },
    disks,
    options,
  );
  for (const each of [index, index + 1])
    await simulateRun(
      harness,
      { runs: 1, sizes: [3], actions: 200 },
      numberRun({ ...id, index: each }),
    );
  return harness.statistics.crashCount;
}

test.each(sampleOf(1, Object.keys(POLICIES) as RunKind[]))(
  'the first %s runs kill a node, and --max-kills says how many do',
  async (kind) => {
    expect(await countKills({ kind })).toBeGreaterThan(0);
    expect(await countKills({ kind, index: 20 })).toBe(0);
    expect(await countKills({ kind, index: 20 }, 10_000)).toBeGreaterThan(0);
  },
);

test.each(['stableLeader', 'singleBallots', 'singleBallotsUnseen'] as const)(
  'the shares of the kills add up to --max-kills (%s)',
  (mix) => {
    const kinds = new Set(
      Array.from({ length: 100 }, (_, index) => parseRunNumber(runNumberOf(index, mix)).kind),
    );
    expect(
      [...kinds].reduce((sum, kind) => sum + POLICIES[kind].killShare, SYSTEMATIC_KILL_SHARE),
    ).toBeCloseTo(1);
  },
);
