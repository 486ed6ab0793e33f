/**
 * A scripted schedule with votes in a one-digit and a two-digit ballot, which exposes nodes that
 * compare ballots as text. Simulated runs rarely have conflicting votes at that point.
 */
import type { DrivenCluster } from '../cluster/cluster.js';
import type { ClusterHarness, ClusterRun } from '../cluster/harness.js';
import { startBallot, supportsPairScripts, runBallotScript } from './partial-ballots.js';

/**
 * The number of ballots to open if nodes do not report their ballot numbers. It is enough to count
 * from ballot 2 to a two-digit ballot in steps of one.
 */
const BALLOTS_TO_REACH_TEN = 9;

/**
 * Yields one run with votes in a one-digit and a two-digit ballot, for nodes that retry on a
 * timer.
 */
export async function* twoDigitBallotRuns(harness: ClusterHarness): AsyncGenerator<ClusterRun> {
  const {
    nodes: [firstNode = '', secondNode = '', thirdNode = ''],
    options,
  } = harness;
  if (!supportsPairScripts(harness) || options.schedules === 0) return;
  const cluster = await harness.createCluster();
  // Ballot 1 sorts before ballot 10 even as text and would not expose the bug, so skip one ballot
  // before the first vote.
  await openIsolatedBallots(harness, cluster, firstNode, 1);
  await runBallotScript(harness, cluster, {
    phase1Nodes: [firstNode, secondNode],
    voters: [firstNode],
  });
  await openIsolatedBallots(harness, cluster, secondNode, BALLOTS_TO_REACH_TEN);
  await runBallotScript(harness, cluster, {
    phase1Nodes: [secondNode, thirdNode],
    voters: [secondNode],
  });
  await runBallotScript(harness, cluster, {
    phase1Nodes: [secondNode, firstNode],
    voters: [secondNode, firstNode],
  });
  yield harness.finishRun(cluster, null);
}

/**
 * Makes an isolated leader open up to `maxBallots` ballots, stopping at the first with two digits.
 */
async function openIsolatedBallots(
  harness: ClusterHarness,
  cluster: DrivenCluster,
  leader: string,
  maxBallots: number,
): Promise<void> {
  await cluster.apply({
    do: 'partition',
    groups: [[leader], harness.nodes.filter((node) => node !== leader)],
  });
  const earlierMessages = new Set(cluster.inFlightMessages);
  for (let ballot = 0; ballot < maxBallots && !hasTwoDigitBallot(cluster, leader); ballot++) {
    await startBallot(harness, cluster, leader);
    for (const { from, to, message } of cluster.inFlightMessages.filter(
      (inFlightMessage) => !earlierMessages.has(inFlightMessage),
    ))
      await cluster.apply({ do: to === leader ? 'deliver' : 'drop', from, to, message });
  }
}

function hasTwoDigitBallot({ recorder: { events } }: DrivenCluster, leader: string): boolean {
  const latestPrepare = events
    .filter((event) => event.kind === 'prepare' && event.at === leader)
    .at(-1);
  const ballot = latestPrepare?.kind === 'prepare' ? latestPrepare.ballot : 0;
  return Number(Array.isArray(ballot) ? ballot[0] : ballot) >= 10;
}
