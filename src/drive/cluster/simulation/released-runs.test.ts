/**
 * `--seed S --run K` must keep its run. released-runs.json has digests of the runs that release
 * 0.3.0 made; never record them again. A liveness check only extends a run, so it is left out.
 */

import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { logModule } from '../../../../conformance/subjects/log-node.js';
import { nodeModule } from '../../../../conformance/subjects/node.js';
import { raftModule } from '../../../../conformance/subjects/nodes/raft.js';
import { createHarnessOf } from '../../../../conformance/subjects/nodes/test-cluster.js';
import { registerModule } from '../../../../conformance/subjects/registers/node.js';
import { sampleOf } from '../../../testing/sample.js';
import type { NodeModule } from '../../adapter/module/node.js';
import released from './released-runs.json' with { type: 'json' };
import { simulateRun } from './simulator.js';

const SUBJECTS: Record<string, () => NodeModule> = {
  'single-decree Paxos': () => nodeModule('right'),
  'Multi-Paxos': () => logModule(),
  'Multi-Paxos on FIFO links': () => ({ ...logModule(), links: { fifo: true } }),
  'a register without duplicates': () => ({ ...registerModule(), links: { once: true } }),
  'Raft with reads': () => raftModule('right', { reads: 'confirmed' }),
};

const RUNS_PER_RANGE = 10;

for (const [index, [name, digests]] of Object.entries(released).entries())
  test(`keeps the runs of ${name}`, { tags: index === 0 ? [] : ['long'] }, async () => {
    const harness = await createHarnessOf(5, SUBJECTS[name]!(), { seed: index + 1, quietSteps: 0 });
    const bounds = { runs: 1, sizes: [3, 3, 3, 5], evenSize: 4 };
    const actual: Record<string, string> = {};
    const expected = Object.fromEntries(sampleOf(2, Object.entries(digests), name));
    for (const firstRun of Object.keys(expected)) {
      const hash = createHash('sha256');
      for (let offset = 0; offset < RUNS_PER_RANGE; offset++) {
        const { actions } = await simulateRun(harness, bounds, Number(firstRun) + offset);
        hash.update(JSON.stringify(actions));
      }
      actual[firstRun] = hash.digest('hex').slice(0, 16);
    }
    expect(actual).toEqual(expected);
  });
