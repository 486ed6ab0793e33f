/**
 * `--seed S --run K` must keep the runs that searches make, which depend on the probes. The files in
 * searched-runs/ were recorded from the release that introduced each version of the simulator, with a
 * line for each run. src/drive/cluster/README.md says when they may be recorded again.
 */

import { createHash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { batches } from '../../../../conformance/subjects/designs/batches.js';
import { logModule } from '../../../../conformance/subjects/log-node.js';
import { reconfiguringModule } from '../../../../conformance/subjects/log-reconfiguration.js';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import { raftModule } from '../../../../conformance/subjects/nodes/raft.js';
import { createHarnessOf } from '../../../../conformance/subjects/nodes/test-cluster.js';
import { registerModule } from '../../../../conformance/subjects/registers/node.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { learnTraits } from '../probes/probes.js';
import { simulateRun } from './simulator.js';

const SUBJECTS: Record<string, () => NodeModule> = {
  'single-decree': () => nodeModule('right'),
  'multi-paxos': () => logModule(),
  register: () => registerModule(),
  'raft-reads': () => raftModule('right', { reads: 'confirmed' }),
  commands: () => reconfiguringModule(),
  'cut-steps': () => batches(),
  'lease-unsynced': () => batches({ hasLease: true, hasGroupCommit: true }),
};

const numbers = (billions: number[], indexes: number[]): number[] =>
  billions.flatMap((range) => indexes.map((index) => range * 1e9 + index));

const KINDS = [400, 401, 402, 404, 406, 407, 408, 409];
const BALLOTS_KIND = 405;
const EVEN_AND_CRASH_FREE = [410, 412, 414, 500, 501, 504];
const EARLIER_KINDS = [200, 202, 204, 206, 207, 208, 209, 214];

/** Performs the runs as `--run` does, but without the final liveness check, which only extends one. */
async function digestsOf(module: NodeModule, runs: number[], actions?: number): Promise<string> {
  const harness = await createHarnessOf(
    5,
    module,
    {},
    { postponesConfirmation: true, followsSavedRun: runs[0]! < 400e9 },
  );
  harness.traits = await learnTraits(harness, runs[0]);
  const measureRun = harness.measureRun.bind(harness);
  harness.measureRun = (cluster) => measureRun(cluster, []);
  const bounds = { runs: 1, sizes: [3, 3, 3, 5], evenSize: 4, ...(actions && { actions }) };
  let lines = '';
  for (const number of runs) {
    const run = await simulateRun(harness, bounds, number, {
      onRunStart: (cluster) => cluster.recorder.stopChecking(),
    });
    const hash = createHash('sha256').update(JSON.stringify([run.cluster.savedSetup, run.actions]));
    lines += `${number} ${run.actions.length} ${hash.digest('hex').slice(0, 12)}\n`;
  }
  return lines;
}

describe.each(Object.entries(SUBJECTS))('the node %s', (name, create) => {
  test(
    'keeps the start of one run of each kind',
    { tags: name === 'raft-reads' ? [] : ['long'] },
    async () => {
      const digests = await digestsOf(create(), numbers(KINDS, [0]), 300);
      await expect(digests).toMatchFileSnapshot(`searched-runs/${name}-starts.txt`);
    },
  );

  test('keeps its other runs', { tags: 'long' }, async () => {
    const runs = [...numbers(KINDS, [1, 2, 3, 9]), ...numbers(EVEN_AND_CRASH_FREE, [1])];
    const digests =
      (await digestsOf(create(), runs)) + (await digestsOf(create(), numbers(EARLIER_KINDS, [1])));
    await expect(digests).toMatchFileSnapshot(`searched-runs/${name}.txt`);
  });

  test.each([3, 4, 5, 6])('keeps the runs of version %i', { tags: 'long' }, async (version) => {
    const kinds = version < 5 ? KINDS : [...KINDS, BALLOTS_KIND];
    const runs = [...numbers(kinds, [0, 3]), ...numbers(EVEN_AND_CRASH_FREE, [1])];
    const digests = await digestsOf(
      create(),
      runs.map((number) => number + (version - 2) * 200e9),
    );
    await expect(digests).toMatchFileSnapshot(`searched-runs/${name}-version-${version}.txt`);
  });
});
