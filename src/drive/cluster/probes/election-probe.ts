/** Watches how a leader is elected, and how it serves when only a majority answers. */

import { RandomChoices } from '../../../base/random-choices.js';
import { driveProfileOf } from '../../adapter/profiles.js';
import { firstMembersOf } from '../commands.js';
import type { ClusterHarness, NodeTraits, Pace } from '../harness.js';
import { Network } from '../simulation/network.js';
import { NodeTime } from '../simulation/node-time.js';
import { Elections } from '../simulation/policies/elections.js';
import { ALL_WAVES, Waves } from '../simulation/policies/waves.js';
import type { ProbeTopic } from '../start-allowance.js';
import type { TimerRoles } from '../timer-roles.js';

const BALLOT_KINDS = ['promise', 'accept', 'accepted'];

async function startRun(
  harness: ClusterHarness,
  topic: ProbeTopic,
  timers: TimerRoles,
  pace?: Pace,
) {
  const cluster = await harness.createCluster();
  cluster.recorder.stopChecking();
  const mustStop = harness.startAllowance.limitProbe(topic, cluster);
  const random = new RandomChoices(harness.options.seed, 0);
  const time = new NodeTime(cluster, timers);
  const network = new Network(cluster, random, time, mustStop, Infinity, pace);
  const sendRequestTo = async (node: string): Promise<void> =>
    network.request(node, harness.nextRequest(cluster));
  const waves = new Waves(network);
  const members = firstMembersOf(harness.hosts.hello, cluster.layout.leaders);
  const elections = new Elections(waves, { sendRequestTo });
  return { cluster, waves, elections, sendRequestTo, candidate: members.at(-1)! };
}

export async function watchElection(
  harness: ClusterHarness,
  timers: TimerRoles,
): Promise<Pick<NodeTraits, 'elections' | 'reportsOnlyOutcomes'>> {
  const { cluster, elections, candidate } = await startRun(harness, 'elections', timers);
  await elections.electWithoutFaults(candidate);
  if (harness.startAllowance.unfinishedProbes.has('elections')) return {};
  const reportsBallots = cluster.recorder.events.some(({ kind }) => BALLOT_KINDS.includes(kind));
  return { elections: elections.style, ...(!reportsBallots && { reportsOnlyOutcomes: true }) };
}

/** Returns true if a bare majority completes a request only with timeouts after its broadcasts. */
export async function watchMajority(
  harness: ClusterHarness,
  timers: TimerRoles,
  pace: Pace,
): Promise<boolean> {
  async function serves(tried: Pace): Promise<boolean> {
    const run = await startRun(harness, 'a bare majority', timers, tried);
    const { layout, recorder, profile } = run.cluster;
    const group = layout.groupOf([run.candidate, ...layout.acceptors], layout.majority);
    await run.elections.campaign(run.candidate);
    await run.waves.spread(group, ALL_WAVES);
    await run.sendRequestTo(run.candidate);
    await run.waves.spread(group, ALL_WAVES);
    return recorder.events.some(({ kind }) => profile.completionKinds.includes(kind));
  }
  // A majority is no fast quorum, so its timeout would start another ballot.
  if (driveProfileOf(harness.hosts.hello).hasFastBallots) return false;
  if ((await serves(pace)) || harness.startAllowance.unfinishedProbes.has('a bare majority'))
    return false;
  return serves({ ...pace, needsTimeouts: true });
}
