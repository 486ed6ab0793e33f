/** Learns how the nodes behave without faults, once for each search. */
import { RandomChoices } from '../../../base/random-choices.js';
import { driveProfileOf } from '../../adapter/profiles.js';
import { firstMembersOf } from '../commands.js';
import type { ClusterHarness, ClusterRun, NodeTraits } from '../harness.js';
import { runLivenessPhase } from '../liveness-phase.js';
import { clientValueAt } from '../options.js';
import { ReplicaPositions } from '../replica-positions.js';
import { Elections } from '../simulation/elections.js';
import { Network } from '../simulation/network.js';
import { Waves } from '../simulation/waves.js';

const MAX_REQUESTS = 8;
const TIMERS_PER_REQUEST = 20;
const MAX_DELIVERIES_PER_TIMER = 100;

/** `onFailure` gets each run that a node's failure has ended. */
export async function learnTraits(
  harness: ClusterHarness,
  onFailure?: (run: ClusterRun) => Promise<void>,
): Promise<NodeTraits> {
  const catchesUp = await expectsCatchUp(harness);
  if (typeof catchesUp !== 'boolean') await onFailure?.(catchesUp);
  const traits = { catchesUp: catchesUp === true };
  if (harness.options.runs === 0) return traits;
  const elections = await harness.attempt(() => watchElection(harness));
  if (elections instanceof Elections) return { ...traits, elections: elections.style };
  await onFailure?.(elections);
  return traits;
}

async function watchElection(harness: ClusterHarness): Promise<Elections> {
  const cluster = await harness.createCluster();
  cluster.recorder.stopChecking();
  const network = new Network(cluster, new RandomChoices(harness.options.seed, 0), () =>
    harness.options.isLate(),
  );
  const sendRequestTo = async (node: string): Promise<void> =>
    network.perform({ do: 'propose', node, ...harness.nextRequest(cluster) });
  const elections = new Elections(new Waves(network), { sendRequestTo });
  await elections.electWithoutFaults(firstMembersOf(harness.hosts.hello, cluster.nodes).at(-1)!);
  return elections;
}

/** Paxos lets followers stay ignorant, so they must catch up only if they learn decisions unasked. */
async function expectsCatchUp(harness: ClusterHarness): Promise<boolean | ClusterRun> {
  const { hosts, options } = harness;
  const checksLiveness = options.quietSteps > 0 && options.runs + options.schedules > 0;
  if (!checksLiveness || !driveProfileOf(hosts.hello).hasSlots) return false;
  return hosts.caps.catchUp ?? harness.attempt(() => followersLearn(harness));
}

async function followersLearn(harness: ClusterHarness): Promise<boolean> {
  const cluster = await harness.createCluster();
  const { nodes, recorder } = cluster;
  recorder.stopChecking();
  const phase = harness.livenessPhaseAt(nodes[0]!, cluster, harness.options.quietSteps);
  const positions = new ReplicaPositions(cluster, nodes);
  const leader = (await runLivenessPhase(cluster, phase)) === null ? positions.front : undefined;
  if (leader === undefined) return false;
  const eventCount = recorder.events.length;
  for (
    let round = 0;
    round < MAX_REQUESTS * TIMERS_PER_REQUEST && !harness.options.isLate();
    round++
  ) {
    const timer = cluster.earliestTimer();
    if (round % TIMERS_PER_REQUEST === 0)
      await cluster.apply({
        do: 'propose',
        node: leader.node,
        value: clientValueAt(harness.options.values + cluster.proposalCount),
      });
    else if (timer !== undefined)
      await cluster.apply({ do: 'fire', node: timer.node, timer: timer.timer });
    await cluster.deliverOldest(MAX_DELIVERIES_PER_TIMER);
    if (positions.findLaggard(leader.position + 1) !== undefined) continue;
    // A node that has led in the meantime may have learned only for that reason.
    const proposals = recorder.events.slice(eventCount).filter(({ kind }) => kind === 'accept');
    return (
      new Set([leader.node, ...proposals.map(({ at }) => at)]).size <
      nodes.filter((node) => cluster.membership.isMember(node)).length
    );
  }
  return false;
}
