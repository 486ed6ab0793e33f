import { describe, expect, test } from 'vitest';
import { POLLING_BUGS, polling } from '../../../../../conformance/subjects/designs/polling.js';
import type { LogDesign } from '../../../../../conformance/subjects/log-designs.js';
import { logModule } from '../../../../../conformance/subjects/log-node.js';
import {
  createHarnessOf,
  reportingOnlyDecisions,
} from '../../../../../conformance/subjects/nodes/test-cluster.js';
import { sampleOf } from '../../../../testing/sample.js';
import type { NodeModule } from '../../../adapter/module/node.js';
import { learnTraits } from '../../probes/probes.js';
import { runNumberOf } from '../mix.js';
import { type RunKind, parseRunNumber } from '../run-id.js';
import { simulateRun } from '../simulator.js';

const BOUNDS = { runs: 600, sizes: [3, 5], evenSize: 4 };

/** Makes a generated test's runs of one kind, and replays the first that fails. */
async function findViolation(module: NodeModule, kind: RunKind, seed: number) {
  const harness = await createHarnessOf(5, module, { seed, quietSteps: 0 });
  harness.traits = await learnTraits(harness);
  const runNumbers = Array.from({ length: BOUNDS.runs }, (_, index) => runNumberOf(index));
  for (const runNumber of runNumbers.filter((number) => parseRunNumber(number).kind === kind)) {
    const { actions, cluster } = await simulateRun(harness, BOUNDS, runNumber);
    if (cluster.recorder.firstViolation === undefined) continue;
    const replay = await harness.run(actions, 'none', false, cluster.setup);
    return replay.cluster.recorder.firstViolation?.rule ?? 'not replayed';
  }
  return undefined;
}

describe.each<[NonNullable<LogDesign['bug']>, RunKind, LogDesign, string]>([
  ['ignores-floor', 'laggard', { trimsOwnDecisions: true, trimInterval: 8 }, 'agreement'],
  ['catches-up-as-leader', 'laggard', { catchesUp: true }, 'one-value-per-ballot'],
  ['takes-half-for-majority', 'rivals', {}, 'agreement'],
])('the bug %s, in %s runs', (bug, kind, design, rule) => {
  test.each(sampleOf(1, [1, 2, 3, 4, 5]))('is found with seed %i', async (seed) => {
    const module = logModule({ ...design, bug });
    const subject = rule === 'agreement' ? reportingOnlyDecisions(module) : module;
    expect(await findViolation(subject, kind, seed)).toBe(rule);
  });

  test('is not seen in the correct node', { tags: 'long' }, async () =>
    expect(await findViolation(logModule(design), kind, 1)).toBeUndefined(),
  );
});

test('a correct leader survives being deposed', { tags: 'long' }, async () =>
  expect(await findViolation(logModule(), 'deposed', 1)).toBeUndefined(),
);

test.each(sampleOf(1, POLLING_BUGS))(
  'a minority that catches up across the cut shows the bug %s',
  async (bug) => {
    expect(await findViolation(reportingOnlyDecisions(polling(bug)), 'deposed', 1)).toBe(
      'agreement',
    );
  },
);

test('a correct minority may catch up', { tags: 'long' }, async () =>
  expect(await findViolation(polling(), 'deposed', 1)).toBeUndefined(),
);
