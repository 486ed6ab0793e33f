import { expect, test } from 'vitest';
import type { EntryFields } from '../../../src/check/clients/verbatim.js';
import { serve } from '../../../src/drive/cluster/probes/timer-probe.js';
import { WatchedRun } from '../../../src/drive/cluster/probes/watched-run.js';
import { UNWATCHED } from '../../../src/drive/cluster/timers/timer-roles.js';
import { sampleOf } from '../../../src/testing/sample.js';
import { createThreeNodeHarness } from '../nodes/test-cluster.js';
import { DESIGNS } from './designs.js';

test.each(
  sampleOf(
    4,
    DESIGNS.filter(({ bug }) => bug === undefined),
  ),
)('$name completes a request without faults, and all nodes agree on slot 1', async ({ create }) => {
  const harness = await createThreeNodeHarness(create());
  const run = new WatchedRun(await harness.createCluster(), UNWATCHED, () => false);
  expect(await serve(harness, run)).toBeDefined();
  // Followers may learn the decision only from the next heartbeat.
  await run.runFor(20);
  const values = run.cluster.recorder.events
    .filter(({ kind }) => kind === 'decided')
    .map((event) => event as EntryFields)
    .filter(({ slot }) => slot === 1)
    .map(({ value }) => value);
  expect(values).toEqual([values[0], values[0], values[0]]);
});
