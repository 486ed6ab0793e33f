/**
 * Tests that a cluster tolerates the failures that its quorums allow. Each test repeats the start
 * of another run, so the search's own runs stay as they are.
 */
import { includesQuorum, membersOf, sizeOf } from '../../../../model/quorum.js';
import { RandomChoices } from '../../../base/random-choices.js';
import { quorumsOf } from '../../../check/rules/compile.js';
import type { HelloAnswer } from '../../../trace/wire/wire.js';
import type { DrivenCluster } from '../cluster.js';
import type { ClusterHarness, ClusterRun } from '../harness.js';
import { finishChanges } from '../liveness-phase.js';
import type { NodeAction } from '../../../report/schedule/schedule.js';
import { cutOf } from '../../../report/schedule/schedule.js';
import { fastQuorumsFor } from '../trace-recorder.js';

const MAX_REPEATED_ACTIONS = 200;
/** Without events that name a leader, it is the node that sent most of this many last messages. */
const RECENT_DELIVERIES = 20;

/** Returns true if a schedule ends with a liveness phase in which nodes are unreachable. */
export const hasNodesDown = (actions: readonly NodeAction[]): boolean =>
  'down' in (actions.at(-1) ?? {});

/** Lists the sets of members without which the others still have a quorum of every kind. */
function listToleratedOutages(
  hello: HelloAnswer,
  { nodes, membership }: DrivenCluster,
): string[][] {
  const fastFamilies = Object.values(fastQuorumsFor(hello, nodes))
    .map((rule) => quorumsOf(rule, nodes))
    .flatMap(({ phase1, phase2 }) => [phase1, phase2]);
  return Array.from({ length: 2 ** nodes.length - 1 }, (_, index) => index + 1)
    .filter((down) => fastFamilies.every((quorums) => includesQuorum(quorums, ~down)))
    .sort((a, b) => sizeOf(b) - sizeOf(a))
    .map((down) => membersOf(down).map((index) => nodes[index]!))
    .filter(
      (down) => down.every((node) => membership.mayBeMember(node)) && membership.tolerates(down),
    );
}

function findLeader({ recorder, performedActions }: DrivenCluster): string | undefined {
  const proposals = recorder.events.filter(({ kind }) => kind === 'accept');
  if (proposals.length > 0) return proposals.at(-1)!.at;
  const senders = performedActions
    .flatMap((action) => (action.do === 'deliver' ? [action.from] : []))
    .slice(-RECENT_DELIVERIES);
  const countOf = (node: string): number => senders.filter((sender) => sender === node).length;
  return [...senders].sort((a, b) => countOf(b) - countOf(a))[0];
}

/** Nodes that change their members without a command may do so during the check. */
const changesMembers = ({ recorder, commandNames }: DrivenCluster): boolean =>
  commandNames.length === 0 && recorder.events.some(({ kind }) => kind === 'configure');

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
  if (changesMembers(original)) return null;
  if (original.takenCommands.length > 0 && (error ?? stuckNode ?? original.recorder.firstViolation))
    return null;
  const random = new RandomChoices(harness.options.seed, variant);
  const start = performedActions.slice(0, MAX_REPEATED_ACTIONS);
  const length = random.pick([...start.keys(), start.length]);
  const run = await harness.attempt(async () => {
    const cluster = await harness.createCluster(nodes.length);
    // After a change, the whole cluster recovers first, so the run may have any faults.
    const hasChanged = original.takenCommands.length > 0 && original.membership.changeCount > 0;
    for (const action of hasChanged ? performedActions : start.slice(0, length)) {
      if (action.do === 'quiet') break;
      // A restarted node may need a quorum of others to recover, and counts as failed until then.
      if (!hasChanged && (action.do === 'crash' || cutOf(action) !== undefined)) break;
      await cluster.apply(action);
    }
    const phase = {
      ...harness.livenessPhaseAt(nodes[0]!, cluster),
      ...harness.catchUpIn(cluster),
    };
    if (cluster.takenCommands.length > 0 && !(await finishChanges(cluster, phase))) return null;
    const outages = listToleratedOutages(harness.hosts.hello, cluster);
    if (outages.length === 0) return null;
    const leader = findLeader(cluster);
    const withLeader = outages.filter((outage) => outage.some((node) => node === leader));
    const candidates = withLeader.length > 0 ? withLeader : outages;
    const down = random.pick(
      candidates.filter((outage) => outage.length === candidates[0]!.length),
    );
    const client = random.pick(nodes.filter((node) => !down.includes(node)));
    return harness.checkLiveness(cluster, client, down);
  });
  return run?.stuckNode && changesMembers(run.cluster) ? null : run;
}
