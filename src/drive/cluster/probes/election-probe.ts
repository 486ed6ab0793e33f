/** Watches how a leader is elected, and how it serves when only a majority answers. */

import { RandomChoices } from '../../../base/random-choices.js';
import { driveProfileOf } from '../../adapter/profiles.js';
import { firstMembersOf } from '../declarations/commands.js';
import type { ClusterHarness } from '../harness/harness.js';
import type { ProbeTopic } from '../options/start-allowance.js';
import type { NodeTraits, Pace } from '../run/traits.js';
import { Network } from '../simulation/network.js';
import { NodeTime } from '../simulation/node-time.js';
import { Elections } from '../simulation/policies/elections.js';
import { ALL_WAVES, Waves } from '../simulation/policies/waves.js';
import type { TimerRoles } from '../timers/timer-roles.js';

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
  const candidates = firstMembersOf(harness.hosts.hello, cluster.layout.leaders).toReversed();
  const elections = new Elections(waves, { sendRequestTo });
  return { cluster, waves, elections, sendRequestTo, candidates };
}

export async function watchElection(
  harness: ClusterHarness,
  timers: TimerRoles,
): Promise<Pick<NodeTraits, 'elections' | 'reportsOnlyOutcomes'>> {
  const { cluster, elections, candidates } = await startRun(harness, 'elections', timers);
  await elections.electWithoutFaults(candidates[0]!);
  if (harness.startAllowance.unfinishedProbes.has('elections')) return {};
  const reportsBallots = cluster.recorder.events.some(({ kind }) => BALLOT_KINDS.includes(kind));
  return { elections: elections.style, ...(!reportsBallots && { reportsOnlyOutcomes: true }) };
}

/**
 * Tells what a bare majority needs to complete a request. It needs timeouts after its broadcasts only if
 * every candidate fails without them, because they also help one whose turn to lead has not come.
 */
export async function watchMajority(
  harness: ClusterHarness,
  timers: TimerRoles,
  pace: Pace,
): Promise<Pick<Pace, 'needsTimeouts' | 'leadsInTurn'>> {
  let candidateCount = 1;
  async function serves(tried: Pace, candidateIndex: number): Promise<boolean> {
    const run = await startRun(harness, 'a bare majority', timers, tried);
    const { layout, recorder, profile } = run.cluster;
    const candidate = run.candidates[candidateIndex]!;
    candidateCount = run.candidates.length;
    const group = layout.groupOf([candidate, ...layout.acceptors], layout.majority);
    await run.elections.campaign(candidate);
    await run.waves.spread(group, ALL_WAVES);
    await run.sendRequestTo(candidate);
    await run.waves.spread(group, ALL_WAVES);
    return recorder.events.some(({ kind }) => profile.completionKinds.includes(kind));
  }
  // A majority is no fast quorum, so its timeout would start another ballot.
  if (driveProfileOf(harness.hosts.hello).hasFastBallots) return {};
  const { unfinishedProbes } = harness.startAllowance;
  for (let index = 0; index < candidateCount; index++) {
    if (await serves(pace, index)) return index === 0 ? {} : { leadsInTurn: true };
    if (unfinishedProbes.has('a bare majority')) return {};
  }
  return (await serves({ ...pace, needsTimeouts: true }, 0)) ? { needsTimeouts: true } : {};
}
