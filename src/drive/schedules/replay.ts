/** Replays a saved schedule. */
import type { Disks } from '../adapter/temp-folder.js';
import { ClusterHarness } from '../cluster/harness.js';
import type { NodeHosts } from '../cluster/hosts.js';
import type { ClusterOptions } from '../cluster/options.js';
import { CLUSTER_DEFAULTS } from '../cluster/options.js';
import type { Schedule } from '../cluster/schedule.js';
import type { ReportedFailure } from './failures.js';
import { classifyFailure } from './failures.js';
import type { ClusterReport } from './report.js';
import { composeClusterReport } from './report.js';
import { analyzeRun } from './triage.js';

/** Replays one schedule without shrinking it. Throws DriverError. */
export async function replaySchedule(
  hosts: NodeHosts,
  disks: Disks,
  schedule: Schedule,
  options: Partial<ClusterOptions> = {},
): Promise<ClusterReport> {
  const harness = new ClusterHarness(hosts, disks, {
    ...CLUSTER_DEFAULTS,
    ...options,
    nodes: schedule.nodes,
    seed: schedule.seed,
  });
  harness.usesPrecheck = false;
  const run = await harness.run(schedule.actions, 'none');
  const failureKind = classifyFailure(run);
  const failures: ReportedFailure[] =
    failureKind === null
      ? []
      : [
          {
            failureKind,
            run,
            result: analyzeRun(harness, failureKind, run),
            rerunDifference: null,
          },
        ];
  return composeClusterReport({
    harness,
    coverage: { systematicResult: null, partialBallotRuns: null, randomRuns: null },
    failures,
    replayed: { schedule, run },
  });
}
