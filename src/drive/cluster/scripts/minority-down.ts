/**
 * Repeats the start of a run with a minority down. A search does so for its first schedules, whose
 * counterexamples are the simplest.
 */

import { RandomChoices } from '../../../base/random-choices.js';
import type { ClusterHarness, ClusterRun } from '../harness/harness.js';
import {
  actionsBeforeOutage,
  changesMembersUnasked,
  findLeader,
  listOutages,
} from '../liveness/outages.js';
import { finishChanges } from '../liveness/phase.js';

const MAX_REPEATED_ACTIONS = 200;

/**
 * Repeats the start of a run, and ends it with a liveness phase in which as many nodes as possible
 * are unreachable, the leader among them. `variant` selects the point and the nodes. Returns null
 * if the quorums tolerate no failure.
 */
export async function runWithMinorityDown(
  harness: ClusterHarness,
  { cluster: original, error, stuckNode }: ClusterRun,
  variant: number,
): Promise<ClusterRun | null> {
  const { nodes, performedActions } = original;
  if (changesMembersUnasked(original)) return null;
  if (original.takenCommands.length > 0 && (error ?? stuckNode ?? original.recorder.firstViolation))
    return null;
  const random = new RandomChoices(harness.options.seed, variant);
  const start = performedActions.slice(0, MAX_REPEATED_ACTIONS);
  const length = random.pick([...start.keys(), start.length]);
  const run = await harness.attempt(async () => {
    const cluster = await harness.createCluster(original.setup);
    for (const action of actionsBeforeOutage(original, length))
      if (action.do !== 'quiet') await cluster.apply(action);
    const phase = {
      ...harness.livenessPhaseAt(nodes[0]!, cluster),
      ...harness.goalsIn(cluster),
    };
    if (cluster.takenCommands.length > 0 && !(await finishChanges(cluster, phase))) return null;
    const leader = findLeader(cluster);
    const outages = listOutages(cluster, (outage) => outage.some((node) => node === leader));
    if (outages.length === 0) return null;
    const down = random.pick(outages);
    const client = random.pick(nodes.filter((node) => !down.includes(node)));
    return harness.checkLiveness(cluster, [{ node: client, down }]);
  });
  return run?.stuckNode && changesMembersUnasked(run.cluster) ? null : run;
}
