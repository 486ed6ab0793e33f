import { expect, test } from 'vitest';
import { members } from '../../../../../conformance/subjects/designs/members.js';
import { createHarnessOf } from '../../../../../conformance/subjects/nodes/test-cluster.js';
import { sampleOf } from '../../../../testing/sample.js';
import type { NodeModule } from '../../../adapter/module/node.js';
import { learnTraits } from '../../probes/probes.js';
import { type RunKind, numberRun } from '../run-id.js';
import { simulateRun } from '../simulator.js';
import { listUntestedParts } from './parts.js';

/** Makes runs up to the first outage whose quorum needs a new member. */
async function reachOutage(module: NodeModule, kind: RunKind) {
  const harness = await createHarnessOf(5, module, { quietSteps: 50 });
  harness.traits = await learnTraits(harness);
  for (let index = 0; index < 12; index++) {
    const run = await simulateRun(
      harness,
      { runs: 1, sizes: [5], crashes: 0 },
      numberRun({ kind, index }),
    );
    if (run.stuckNode !== null || 'outagesNeedingNewMembers' in run.reached.faults)
      return { harness, run };
  }
  throw new Error('No outage needed a new member');
}

test.each(sampleOf(1, ['rolling', 'deposed'] as const))(
  'correct members get through such an outage in a %s run',
  async (kind) => {
    const { harness, run } = await reachOutage(members({ alpha: 3 }), kind);
    expect(run.stuckNode).toBeNull();
    const listUntested = (faults: Record<string, number>) =>
      listUntestedParts(
        harness.hosts,
        { ...run.reached, faults, commands: { sent: 1, taken: {}, changes: 1 } },
        true,
      ).join();
    expect(listUntested(run.reached.faults)).not.toMatch(/after a change|new member/);
    expect(listUntested({ outagesAfterChanges: 1 })).toMatch(/new member/);
    expect(listUntested({})).toMatch(/after a change/);
  },
);

test(
  'a quorum of all members after a change stalls, also in the replay',
  { tags: 'long' },
  async () => {
    const { harness, run } = await reachOutage(members({ alpha: 1, bug: 'needs-all' }), 'rolling');
    const { stuckNode } = await harness.run(run.actions, 'none', false, run.cluster.setup);
    expect(stuckNode?.property.name).toBe('liveness check with nodes down');
  },
);
