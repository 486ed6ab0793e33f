/** Learns how the nodes behave without faults, once for each search. */
import { RandomChoices } from '../../../base/random-choices.js';
import { driveProfileOf } from '../../adapter/profiles.js';
import { firstMembersOf } from '../commands.js';
import type { ClusterHarness, ClusterRun, NodeTraits } from '../harness.js';
import { clientValueAt } from '../options.js';
import { ReplicaPositions } from '../replica-positions.js';
import { Elections } from '../simulation/elections.js';
import { Network } from '../simulation/network.js';
import { FIRST_WATCHED_RUN } from '../simulation/run-numbers.js';
import { Waves } from '../simulation/waves.js';
import { NodeTime } from '../simulation/node-time.js';
import { serve, watchTimers } from '../timer-probe/probe.js';
import type { TimerRoles } from '../timer-roles.js';
import { UNWATCHED } from '../timer-roles.js';
import { WatchedRun } from '../timer-probe/watched-run.js';

const MAX_REQUESTS = 8;
const EFFORT_PER_REQUEST = 100;

/** `onlyRun` is the number of a single run. `onFailure` gets each run that a node's failure has ended. */
export async function learnTraits(
  harness: ClusterHarness,
  onlyRun?: number,
  onFailure?: (run: ClusterRun) => Promise<void>,
): Promise<NodeTraits> {
  async function probe<Result>(perform: () => Promise<Result>): Promise<Result | undefined> {
    const outcome = await harness.attempt(async () => ({ result: await perform() }));
    if ('result' in outcome) return outcome.result;
    await onFailure?.(outcome);
    return undefined;
  }
  const watchesTimers = (onlyRun ?? Infinity) >= FIRST_WATCHED_RUN;
  const timers = (watchesTimers ? await probe(() => watchTimers(harness)) : undefined) ?? UNWATCHED;
  const catchesUp = (await probe(() => expectsCatchUp(harness, timers))) === true;
  const elections = harness.options.runs > 0 && (await probe(() => watchElection(harness, timers)));
  return { timers, catchesUp, ...(elections && { elections: elections.style }) };
}

async function watchElection(harness: ClusterHarness, timers: TimerRoles): Promise<Elections> {
  const cluster = await harness.createCluster();
  cluster.recorder.stopChecking();
  const { seed, isLate } = harness.options;
  const network = new Network(
    cluster,
    new RandomChoices(seed, 0),
    new NodeTime(cluster, timers),
    () => isLate(),
  );
  const sendRequestTo = async (node: string): Promise<void> =>
    network.perform({ do: 'propose', node, ...harness.nextRequest(cluster) });
  const elections = new Elections(new Waves(network), { sendRequestTo });
  await elections.electWithoutFaults(firstMembersOf(harness.hosts.hello, cluster.nodes).at(-1)!);
  return elections;
}

/** Paxos lets followers stay ignorant, so they must catch up only if they learn decisions unasked. */
async function expectsCatchUp(harness: ClusterHarness, timers: TimerRoles): Promise<boolean> {
  const { hosts, options } = harness;
  const checksLiveness = options.quietSteps > 0 && options.runs + options.schedules > 0;
  if (!checksLiveness || !driveProfileOf(hosts.hello).hasSlots) return false;
  return hosts.caps.catchUp ?? followersLearn(harness, timers);
}

async function followersLearn(harness: ClusterHarness, timers: TimerRoles): Promise<boolean> {
  const cluster = await harness.createCluster();
  const { nodes, recorder } = cluster;
  const run = new WatchedRun(cluster, timers, () => harness.options.isLate());
  const positions = new ReplicaPositions(cluster, nodes);
  const leader = (await serve(harness, run)) && positions.front;
  if (leader === undefined) return false;
  const eventCount = recorder.events.length;
  const haveLearned = (): boolean => positions.findLaggard(leader.position + 1) === undefined;
  for (let count = 0; count < MAX_REQUESTS; count++) {
    await run.request(leader.node, {
      value: clientValueAt(harness.options.values + cluster.proposalCount),
    });
    await run.runFor(EFFORT_PER_REQUEST, haveLearned);
    if (!haveLearned()) continue;
    // A node that has led in the meantime may have learned only for that reason.
    const proposals = recorder.events.slice(eventCount).filter(({ kind }) => kind === 'accept');
    return (
      new Set([leader.node, ...proposals.map(({ at }) => at)]).size <
      nodes.filter((node) => cluster.membership.isMember(node)).length
    );
  }
  return false;
}
